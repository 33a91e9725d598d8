/**
 * The probabilities of a run of reigns (swarm testing). A deep bug needs several of them to be high
 * or low together, so a run draws a theme, and then one value from each of the theme's lists.
 */

import type { Chance } from "../../../lib/tables/chance.ts";
import type { Setup } from "./bounds.ts";

const ANY = {
  /** A server crashes before it gets messages. */
  crash: [0, 0, 0.05, 0.25],
  snapshot: [0, 0.15, 0.6],
  /** Entries overtake a snapshot. */
  overtake: [0],
  read: [0, 0, 0.3, 0.7],
  propose: [0.3, 0.6, 0.9],
  /** A leader gets proposals that it replicates no more. */
  burst: [0.1, 0.5],
  configure: [0.3, 0.8],
  /** The last answers of a server stay in flight. */
  hold: [0, 0.15, 0.4],
  /** Messages that were held arrive. */
  late: [0.05, 0.2, 0.6],
  /** A candidate times out before it has asked enough servers. */
  giveUp: [0, 0, 0.3],
  /** Another server campaigns at the same time. */
  contest: [0.15, 0.4],
  /** A leader replicates at all, and it goes on after a round. */
  rule: [0.8],
  stay: [0.3, 0.6],
  /** A leader replicates until it commits. */
  commit: [0.25, 0.6, 0.9],
  /** A reign prefers the servers that the last one left out. */
  split: [0.3, 0.9],
  /** Two servers take turns as leader. */
  feud: [0, 0.9],
  /** A leader loses its entries to a rival, and is elected again. */
  comeback: [0, 0.2],
  disconnect: [0, 0, 0.4],
  lose: [0, 0, 0.1],
};

export type Odds = Readonly<Record<keyof typeof ANY, number>>;
type Theme = Partial<typeof ANY>;

const QUIET: Theme = {
  crash: [0, 0.05],
  snapshot: [0],
  read: [0, 0.2],
  burst: [0.1],
  comeback: [0],
  giveUp: [0],
  lose: [0],
};

const ELECTIONS: Theme = {
  ...QUIET,
  crash: [0.1, 0.5],
  giveUp: [0.2, 0.5],
  contest: [0.5],
  hold: [0.2, 0.6],
  late: [0.3, 0.8],
  rule: [0.1, 0.3],
  stay: [0],
  propose: [0.2],
  feud: [0],
};
const DIVERGING_LOGS: Theme = {
  ...QUIET,
  crash: [0, 0, 0.15],
  contest: [0.05],
  hold: [0.3, 0.7],
  late: [0.3, 0.7],
  feud: [0.95],
  rule: [0.6, 0.9],
  stay: [0.2, 0.5],
  commit: [0.05, 0.3],
  propose: [0.3, 0.7],
  burst: [0.1, 0.4],
  comeback: [0, 0.6],
};
const SNAPSHOTS: Theme = {
  ...QUIET,
  snapshot: [0.4, 0.8],
  overtake: [0, 0.3],
  crash: [0, 0.2],
  hold: [0.3],
  late: [0.3, 0.7],
  contest: [0.1],
  rule: [1],
  stay: [0.4, 0.9],
  commit: [0.6],
  propose: [0.8],
  burst: [0.3, 0.8],
};
const READS: Theme = {
  ...QUIET,
  read: [0.3, 0.7],
  hold: [0.5],
  late: [0.1],
  contest: [0.1],
  split: [0.9],
  feud: [0],
  rule: [1],
  stay: [0.3, 0.6],
  commit: [0.9],
  propose: [0.9],
};
const MEMBERS: Theme = {
  ...QUIET,
  crash: [0, 0, 0.1],
  hold: [0],
  late: [0.05],
  contest: [0.05],
  feud: [0, 0.9],
  split: [0.5, 0.9],
  rule: [1],
  stay: [0.3, 0.6],
  commit: [0.6, 0.9],
  propose: [0.2, 0.6],
  configure: [0.4, 0.8],
};

const OF_FIXED_MEMBERS = [
  {},
  ELECTIONS,
  DIVERGING_LOGS,
  DIVERGING_LOGS,
  SNAPSHOTS,
  SNAPSHOTS,
  READS,
];
const MEMBERS_AND_SNAPSHOTS: Theme = { ...MEMBERS, snapshot: [0.5, 0.9] };
const OF_CHANGES = [{}, READS, MEMBERS, MEMBERS, MEMBERS_AND_SNAPSHOTS, MEMBERS_AND_SNAPSHOTS];

export function drawOdds({ hasChanges }: Setup, chance: Chance): Odds {
  const theme = { ...ANY, ...chance.pick(hasChanges ? OF_CHANGES : OF_FIXED_MEMBERS) };
  const drawn = Object.entries(theme).map(([name, all]) => [name, chance.pick(all)]);
  return Object.fromEntries(drawn);
}
