/**
 * What `host/` relies on when it calls the kernel. The proof of `spec/statement/system.ts` shows
 * these facts at each call.
 */
import type {
  Configuration,
  Effect,
  Event,
  LogIndex,
  Payload,
  State,
  Term,
} from "../../../kernel/index.ts";
import { isSameSet } from "../../statement/log-words.ts";
import { all, at, sameNames } from "../../statement/logic.ts";
import { isOfLog, type LogEntry } from "../../statement/system-words.ts";
import {
  type Clauses,
  entry,
  isProposal,
  keeps,
  last,
  latest,
  leads,
  sameBase,
  sameLog,
} from "../terms.ts";

/** The committed log of a cluster, from index 1 to `lastCommitted`. */
export interface Committed {
  readonly committed: (index: LogIndex) => LogEntry;
  readonly lastCommitted: LogIndex;
}

export const isCommittedAt = (g: Committed, index: LogIndex, term: Term): boolean =>
  index >= 1 && index <= g.lastCommitted && g.committed(index).term === term;

/** At any time: terms never fall along the committed log. */
export function committedTerms(g: Committed): boolean {
  return all(1, g.lastCommitted + 1, (j) =>
    all(1, j, (i) => g.committed(i).term <= g.committed(j).term),
  );
}

/**
 * Holds of each effect of a step or of `recover`, then and ever after: the state machine gets only
 * committed entries and snapshots.
 */
export function givesCommitted(g: Committed, effect: Effect): boolean {
  return isOfLog(g.committed, g.lastCommitted, effect);
}

/** Whether `holds` of each index at which the step from `s` to `n` appends as a leader. */
function ofAppended(s: State, n: State, holds: (index: LogIndex) => boolean): boolean {
  return !leads(n) || all(last(s) + 1, last(n) + 1, holds);
}

/** For each step, a leader appends what was proposed, or its own entries. */
export function appendsWhatWasAsked(s: State, event: Event, n: State): boolean {
  return ofAppended(s, n, (i) => {
    const { payload } = entry(n, i);
    if (isProposal(event)) return isProposed(s, event, i - last(s) - 1, payload);
    if (payload.kind !== "configuration") return payload.kind === "no-op";
    return leavesTheJoint(latest(s).configuration, payload.configuration);
  });
}

function leavesTheJoint(before: Configuration, next: Configuration): boolean {
  return (
    before.outgoingVoters.length > 0 &&
    next.outgoingVoters.length === 0 &&
    sameNames(next.voters, before.voters) &&
    sameNames(next.learners, before.learners)
  );
}

const sizeOf = (proposal: Event): number =>
  proposal.kind === "propose-batch" ? proposal.commands.length : 1;

/** Whether `payload` is what `event` proposes at the position `k`. */
function isProposed(s: State, event: Event, k: number, payload: Payload): boolean {
  if (k >= sizeOf(event)) return false;
  if (payload.kind === "command") {
    if (event.kind === "propose") return payload.command === event.command;
    return event.kind === "propose-batch" && payload.command === at(event.commands, k);
  }
  if (payload.kind !== "configuration" || event.kind !== "propose-configuration") return false;
  const { voters, outgoingVoters, learners } = payload.configuration;
  const before = latest(s).configuration;
  return (
    isSameSet(voters, event.voters) &&
    isSameSet(learners, event.learners) &&
    before.outgoingVoters.length === 0 &&
    (outgoingVoters.length === 0 || sameNames(outgoingVoters, before.voters))
  );
}

/**
 * Holds of each step: a proposal is either rejected and leaves the log alone, or is appended whole
 * by a leader. An empty batch is always rejected. `isRejected` says whether an effect of the step
 * `rejects` the event.
 */
export function requesting(s: State, event: Event, n: State, isRejected: boolean): Clauses {
  const isTaken = isProposal(event) && !isRejected;
  const isOwn = (i: LogIndex): boolean =>
    entry(n, i).index === i && entry(n, i).term === n.currentTerm;
  return {
    rejectedLeavesTheLog: !isProposal(event) || !isRejected || sameLog(s, n),
    takenByALeader: !isTaken || (leads(s) && leads(n) && n.currentTerm === s.currentTerm),
    takenWhole: !isTaken || (sizeOf(event) > 0 && last(n) === last(s) + sizeOf(event)),
    takenAtTheEnd: !isTaken || (sameBase(s, n) && keeps(s, n, last(s))),
    takenInItsTerm: !isTaken || ofAppended(s, n, isOwn),
    takenAsProposed: !isTaken || appendsWhatWasAsked(s, event, n),
  };
}
