/**
 * The induction: the first cluster, each event, and the properties. Each `have` of this file is a
 * fact for the arguments on paper: see `spec/cluster/README.md`.
 */

import {
  type Event,
  type KernelConfig,
  recover,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import { type Cluster, type Founding, proposes, writeOf } from "../../statement/cluster.ts";
import { isSame } from "../../statement/primitives.ts";
import { votersOf } from "../../statement/voters.ts";
import { firstModel } from "../model/actions.ts";
import { byLogsMatch, byOneLeader, byServerKnows } from "../model/fact-lemmas.ts";
import { hasNoEntries } from "../model/facts.ts";
import { Disks, Lawful, Promises, Reach } from "../model/invariant.ts";
import { leaderIsComplete } from "../model/safety.ts";
import { modelBegins } from "../model/steps.ts";
import {
  any,
  appliedBefore,
  byInitialDurable,
  entryOf,
  fold,
  have,
  lemma,
  unfold,
} from "../tactics.ts";
import { concludeCommands, startInventsNothing, stepInventsNothing } from "./commands.ts";
import { endsViews, Quiet, restarts } from "./disks.ts";
import { type Choice, type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { inForce, know, reached, tip } from "./growth.ts";
import { carry, ofTurn, withNewTurn } from "./invariant.ts";
import { anyStep } from "./leaders.ts";
import {
  leasesAfterStep,
  movePromises,
  sendKeepsLeases,
  startKeepsLeases,
  stepKeepsLeases,
  writeKeepsLeases,
} from "./lease-events.ts";
import { appliedAtStart, knowMachine, startFeeds, stepFeeds } from "./machines.ts";
import {
  AppendOnly,
  after,
  Expected,
  Grows,
  InForce,
  Inv,
  Keeps,
  Kept,
  LatestInForce,
  logsFollow,
  messageAt,
  NO_TERM,
  Reached,
  ready,
  Safe,
  SameLogs,
  Sends,
  sound,
  Told,
  Voters,
  Writes,
} from "./predicates.ts";
import { concludeReads, keepReads, readsAfter, startsWithoutReads } from "./reads.ts";

export function atFirst(f: Founding, founded: (id: ServerId) => void): Choice {
  const rest = any("Model");
  const founding = entryOf(0, votersOf(f.founders));
  const g = firstModel(rest, founding);
  modelBegins(rest, founding);
  const check = ({ id, t }: Probe): void => {
    founded(id);
    byInitialDurable(f.members(id));
    have(() => hasNoEntries(g, t) && g.entry(0, 0).config === votersOf(f.founders));
    fold(Voters, g);
    fold(Grows, g, g);
  };
  const grant = { state: any("State"), event: any("Event") };
  const ghost: Ghost = {
    g,
    position: () => 0,
    applied: () => 0,
    moment: () => g,
    early: () => () => false,
    answer: () => -1,
    grant: () => grant,
    invitation: () => ({ term: 0, by: "" }),
  };
  return { ghost, check };
}

function keepsTheGhost(_cluster: Cluster, ghost: Ghost, before: Hypothesis): Choice {
  return { ghost, check: before };
}

/** For each event of the statement, the proof that it keeps the invariant. */
export const KEEPS = {
  step: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    e: Event,
    k: number,
  ): Choice => {
    const { g } = ghost;
    const now = cluster.lastTurn(id);
    const message = e.kind === "message" ? e.message : any("Message");
    const { config: c, state: s } = cluster.turn(id, now);
    ofTurn(cluster, before, id, now, now, 0, any("Message"));
    ofTurn(cluster, before, id, k, k, 0, message);
    const h = anyStep(g, c, s, e);
    const n = after(c, s, e);
    reached(h, c, n);
    unfold(Reached, h, id, n);
    const withReads = readsAfter(cluster, leasesAfterStep(cluster, ghost, id, e), id, e, n);
    const next = withNewTurn(withReads, h, id, now + 1, (j) => appliedBefore(c, s, e, j));
    have(() => Expected(g, c, s, e) && Grows(g, next.g) && logsFollow(g, next.g, s, n));
    const change = { cluster, before, ghost, next, id };
    const check = (probe: Probe): void => {
      carry(cluster, before, ghost, h, id, g.now(id), probe);
      const { part, j, text } = probe;
      unfold(Sends, h, c, s, e, j);
      before({ ...probe, id, k: now, j: -1, message });
      stepFeeds(g, c, s, e, j);
      if (part === "commands" && !cluster.requests.wasProposed(text) && !proposes(e, text))
        stepInventsNothing(g, c, s, e, j, text);
      if (part === "reads") keepReads(change, e, probe);
      if (part === "leases") stepKeepsLeases(change, e, probe);
    };
    return { ghost: next, check };
  },

  write: (cluster: Cluster, ghost: Ghost, before: Hypothesis, id: ServerId): Choice => {
    const [{ g, position }, k] = [ghost, cluster.lastDurable(id) + 1];
    const [s, { config, state: n }, write] = [
      cluster.turn(id, k - 1).state,
      cluster.turn(id, k),
      writeOf(cluster.turn(id, k)),
    ];
    ofTurn(cluster, before, id, k - 1, k, 0, any("Message"));
    ofTurn(cluster, before, id, k, cluster.lastTurn(id), 0, any("Message"));
    const h = endsViews(g, id, position(id, k));
    if (k > 0 && write === null) unfold(Keeps, s, n, cluster.disk(id));
    if (k > 0 && write !== null) unfold(Writes, s, n, write, cluster.disk(id));
    unfold(Kept, g, h, id, g.now(id), id, position(id, k));
    unfold(Inv, g, config, n);
    unfold(Lawful, h);
    unfold(Disks, h, id);
    const next = { ...ghost, g: h };
    have(() => Grows(g, next.g) && SameLogs(g, next.g, NO_TERM));
    const check = (probe: Probe): void => {
      carry(cluster, before, ghost, h, id, g.now(id), probe);
      if (probe.part === "leases") writeKeepsLeases({ cluster, before, ghost, next, id }, probe);
    };
    return { ghost: next, check };
  },

  send: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    k: number,
    j: number,
  ): Choice => {
    const [{ g, position }, m] = [ghost, messageAt(cluster.turn(id, k).effects, j)];
    ofTurn(cluster, before, id, k, cluster.lastDurable(id), j, m);
    unfold(Lawful, g);
    unfold(Promises, g, id, position(id, k));
    if (!Told(g, m)) fold(Told, g, m);
    const settled = m.kind === "heartbeat-response" ? k : -1;
    const next = movePromises(cluster, ghost, id, settled, cluster.lastDurable(id));
    have(() => isSame(g, next.g));
    const check = (probe: Probe): void => {
      before(probe);
      before({ ...probe, id, k, j });
      if (probe.part === "leases") sendKeepsLeases({ cluster, before, ghost, next, id }, probe);
    };
    return { ghost: next, check };
  },

  feed: (cluster: Cluster, ghost: Ghost, before: Hypothesis, id: ServerId): Choice => {
    knowMachine(cluster, ghost, before, id);
    return { ghost, check: before };
  },

  tick: keepsTheGhost,
  crash: keepsTheGhost,

  start: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    c: KernelConfig,
  ): Choice => {
    const { g } = ghost;
    const done = cluster.lastDurable(id);
    const disk = cluster.disk(id);
    ofTurn(cluster, before, id, done, done, 0, any("Message"));
    const h = restarts(
      g,
      cluster.turn(id, done).config,
      cluster.turn(id, done).state,
      c,
      disk,
      done < 0,
    );
    const n = recover(c, disk).state;
    reached(h, c, n);
    unfold(Reached, h, id, n);
    startsWithoutReads(c, disk);
    const withoutLost = movePromises(cluster, ghost, id, cluster.lastTurn(id), -1);
    const next = withNewTurn(withoutLost, h, id, done + 1, (j) => appliedAtStart(n, j));
    have(() => Grows(g, next.g) && SameLogs(g, next.g, NO_TERM));
    const check = (probe: Probe): void => {
      carry(cluster, before, ghost, h, id, g.done(id), probe);
      unfold(Quiet, c, disk, probe.j);
      unfold(Quiet, c, disk, 0);
      startFeeds(c, disk, probe.j);
      if (probe.part === "leases") startKeepsLeases({ cluster, before, ghost, next, id }, c, probe);
      if (cluster.requests.wasProposed(probe.text)) return;
      before({ ...probe, part: "commands", id, k: done });
      startInventsNothing(disk, cluster.turn(id, done).state, n, probe.text);
    };
    return { ghost: next, check };
  },
};

/** The four properties that compare two states. */
export const twoStates = lemma({
  takes: "Model Config State Config State",
  given: (g, old, a, c, b) =>
    sound(g, old, a) && Reached(g, old.id, a) && ready(g, c, b) && Reached(g, c.id, b),
  shows: (_g, old, a, c, b) => Safe(old.id, a, c.id, b),
  proof: (g, old, a, c, b) => {
    know(g, old, a);
    know(g, c, b);
    unfold(Reached, g, old.id, a);
    unfold(Reached, g, c.id, b);
    byOneLeader(g, old.id, c.id, b.currentTerm);
    byLogsMatch(g, tip(a), tip(b));
    byServerKnows(g, c.id, b.currentTerm);
    leaderIsComplete(g, b.currentTerm);
    unfold(Lawful, g);
    unfold(Reach, g, a.currentTerm, b.currentTerm, a.commitIndex);
    fold(Safe, old.id, a, c.id, b);
  },
});

/** The properties follow from the invariant. */
export function concludes(
  cluster: Cluster,
  ghost: Ghost,
  before: Hypothesis,
  id: ServerId,
  old: KernelConfig,
  a: State,
): void {
  if (!cluster.isUp(id) || !cluster.wasIn(old, a)) return;
  const [now, { config, state }] = [cluster.lastTurn(id), cluster.turn(id, cluster.lastTurn(id))];
  ofTurn(cluster, before, id, now, now, 0, any("Message"));
  before(probeOf({ config: old, state: a }));
  const { g } = ghost;
  inForce(g, config, state);
  have(() => InForce(g, state) && LatestInForce(g, state));
  twoStates(g, old, a, config, state);
  unfold(Safe, old.id, a, id, state);
  const previous = cluster.turn(id, Math.max(0, now - 1));
  ofTurn(cluster, before, id, Math.max(0, now - 1), now, 0, any("Message"));
  if (now > 0) unfold(AppendOnly, previous.state, state);
  unfold(Inv, g, previous.config, previous.state);
  unfold(Inv, g, config, state);
  unfold(Inv, g, old, a);
  knowMachine(cluster, ghost, before, id);
  const { turn } = cluster.machine(id);
  ofTurn(cluster, before, id, turn, turn, 0, any("Message"));
  unfold(Inv, g, cluster.turn(id, turn).config, cluster.turn(id, turn).state);
  concludeCommands(cluster, before, id);
  concludeReads(cluster, before, id);
}
