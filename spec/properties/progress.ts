/**
 * Progress: what a cluster can always get to once faults stop. Safety says that nothing bad ever
 * happens, which a cluster that does nothing satisfies; this is the other half, in the form
 * "possible from every state". Each goal is a named predicate over the narrowest view that
 * decides it; a state satisfies Progress where all of them hold at once, somewhere down one path
 * without faults. Thesis §3.9 (timing and availability), §6.2, §9.6; TLA+ would say
 * `\A s \in Reachable: EF Goals`.
 *
 * To add a goal, add it to `quiescence`: nothing else knows them by name.
 */
import {
  baseIndex,
  configurationOf,
  entriesBetween,
  lastIndex,
  lastTerm,
  type State,
  termAt,
} from "../../kernel/index.ts";
import type { Named, RunningServer } from "./property.ts";

/** The name under which a state from which the goals cannot be reached is reported. */
export const PROGRESS = "Progress";

/** The statement of Progress. */
export const PROGRESS_RULE =
  "From every reachable state, if faults stop (no crash, no loss, no duplicate, no partition, no " +
  "election timeout while heartbeats are answered), there is a way to a state in which one " +
  "leader is followed by all, every log is its log and committed, changes of the members, " +
  "transfers and reads have ended, and a new command is committed (§3.9).";

/** The name under which a fair run that never reaches the goals is reported. */
export const FAIR_PROGRESS = "Progress In Every Fair Run";

/** The statement of fair progress. */
export const FAIR_PROGRESS_RULE =
  "From every reachable state, if faults stop, every run gets to such a state in which messages " +
  "arrive, writes complete, and each timer that can fire again and again does (§3.9).";

/** What a client proposes when faults have stopped, to see whether it gets through. */
export const NEW_COMMAND = "new";

/** Must hold when everything is done. All servers run then. */
export type Goal = Named &
  (
    | { readonly over: "server"; readonly holds: (server: RunningServer) => boolean }
    /**
     * A goal over a server and the leader of the highest term. It must hold for every member of
     * that leader's configuration, and for the leader paired with itself.
     */
    | {
        readonly over: "server-leader";
        readonly holds: (server: RunningServer, leader: RunningServer) => boolean;
      }
  );

/** Whether the log of `state` holds a new command of its current term. */
export function holdsNewCommand({ log, currentTerm }: State): boolean {
  for (let at = lastIndex(log); at > baseIndex(log) && termAt(log, at) === currentTerm; at--) {
    const [entry] = entriesBetween(log, at, at);
    if (entry?.payload.kind === "command" && entry.payload.command === NEW_COMMAND) return true;
  }
  return false;
}

/** The goals of a quiescent cluster. */
export const quiescence: readonly Goal[] = [
  {
    name: "Leader Followed",
    rule: "One server leads the highest term, and every member knows it for its leader.",
    over: "server-leader",
    holds: ({ state }, leader) => {
      return state.currentTerm === leader.state.currentTerm && state.leaderId === leader.id;
    },
  },
  {
    // By Log Matching, two logs with the same last index and term are equal. A proposal whose entry
    // is in no log any more is decided too: it was rejected, and its proposer can know that.
    name: "Proposals Decided",
    rule: "Every log is the leader's, stored and committed whole: no proposal is pending.",
    over: "server-leader",
    holds: ({ state }, leader) => {
      const end = lastIndex(leader.state.log);
      const isEqual =
        lastIndex(state.log) === end && lastTerm(state.log) === lastTerm(leader.state.log);
      return isEqual && state.commitIndex === end;
    },
  },
  {
    name: "Joint Configuration Left",
    rule: "The leader's configuration is not joint: every change of the members is done (§4.3).",
    over: "server-leader",
    holds: (_, { state }) => configurationOf(state).outgoingVoters.length === 0,
  },
  {
    name: "Transfers Ended",
    rule: "No leader is handing over: the target leads, or the leader has given up (§3.10).",
    over: "server",
    holds: ({ state: { role } }) => role.kind !== "leader" || role.transferTo === null,
  },
  {
    name: "Reads Ended",
    rule: "No server holds a read: each was answered or rejected (§6.4).",
    over: "server",
    holds: ({ state: { role } }) => {
      if (role.kind === "follower") return role.reads.length === 0;
      if (role.kind !== "leader") return true;
      return role.reads.waiting.length === 0 && (role.reads.round?.reads ?? []).length === 0;
    },
  },
];

/** Everything that must be reached, all at once. */
export const goals: readonly Goal[] = [
  ...quiescence,
  {
    name: "New Command Committed",
    rule: "A command proposed to that leader is in its log: it does not lead in name only.",
    over: "server-leader",
    holds: (_, { state }) => holdsNewCommand(state),
  },
];
