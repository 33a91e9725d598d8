/**
 * Two features together. A bug of two features needs a server at which both are at work at once, so
 * each pair is a situation that some scope must reach.
 */
import { baseIndex, configurationOf, lastIndex, latestConfiguration } from "../../kernel/index.ts";
import { reliesOnLease } from "./host.ts";
import type { RunningServer, ServerView, Situation } from "./property.ts";

/** When each feature is at work at a server. */
const AT_WORK: Readonly<Record<string, (server: RunningServer) => boolean>> = {
  snapshots: ({ state }) => baseIndex(state.log) > 0,
  "membership changes": ({ state }) => latestConfiguration(state).index > state.commitIndex,
  learners: ({ state }) => configurationOf(state).learners.length > 0,
  reads: ({ state: { role } }) =>
    role.kind === "leader"
      ? role.reads.round !== null || role.reads.waiting.length > 0
      : role.kind === "follower" && role.reads.length > 0,
  // A transfer ends a lease, so a leader never has both. `sentTimeoutNow`, which forbids further
  // leases, counts as well, so that the two features can meet at a leader.
  leases: ({ state: { role, leasePromise } }) =>
    reliesOnLease(role) ||
    leasePromise !== undefined ||
    (role.kind === "leader" && role.sentTimeoutNow),
  transfers: ({ state: { role } }) => role.kind === "leader" && role.transferTo !== null,
  "late writes": ({ state, durable: { currentTerm, snapshot, entries, leasePromise } }) =>
    currentTerm !== state.currentTerm ||
    leasePromise !== state.leasePromise ||
    snapshot.lastIndex !== baseIndex(state.log) ||
    snapshot.lastIndex + entries.length !== lastIndex(state.log),
};

const CRASHES = "crashes";

/** The features of the kernel and its host of which each pair must meet. */
export const features: readonly string[] = [...Object.keys(AT_WORK), CRASHES];

function pairsOf(names: readonly string[]): readonly (readonly [string, string])[] {
  const known = features.filter((it) => names.includes(it));
  return known.flatMap((one, at) => known.slice(at + 1).map((other) => [one, other] as const));
}

/** The names of the situations in which each two of these features meet. */
export function meetingsOf(...names: readonly string[]): readonly string[] {
  return pairsOf(names).map(([one, other]) => `${one} meet ${other}`);
}

/** One situation for each pair of features. */
export const meetings: readonly Situation[] = pairsOf(features).map(([one, other]): Situation => {
  const name = `${one} meet ${other}`;
  const reached = (server: ServerView): boolean =>
    server.state !== null &&
    [one, other].every((it) => it === CRASHES || AT_WORK[it]?.(server as RunningServer));
  if (other !== CRASHES) {
    return {
      name,
      rule: `Both ${one} and ${other} are at work at a server.`,
      over: "server",
      reached,
    };
  }
  const rule = `A server crashes at which ${one} are at work.`;
  return { kind: "sometimes", name, rule, needs: {}, over: "crash", reached };
});
