/** Where the entries of a log come from: formulas of the properties in `cluster.ts`. */
import type { Configuration, Event, LogIndex, State, Term } from "../../kernel/index.ts";
import { base, entry, isSameSet, last, leads } from "./log-words.ts";
import { all, at, sameNames } from "./logic.ts";
import { latest } from "./quorum-words.ts";

/** Whether `holds` of each index at which a leader appends, in a step from `state` to `next`. */
function eachAppended(state: State, next: State, holds: (index: LogIndex) => boolean): boolean {
  return !leads(next) || all(Math.max(last(state), base(next)) + 1, last(next) + 1, holds);
}

/**
 * Whether each command that a leader appends in a step is the command at that position of `event`.
 * With Log Matching, one proposal then leads to at most one entry.
 */
export function appendsProposedCommands(state: State, event: Event, next: State): boolean {
  const batch = event.kind === "propose-batch" ? event.commands : [];
  const isProposed = (position: number, command: string): boolean =>
    event.kind === "propose"
      ? position === 0 && event.command === command
      : position < batch.length && at(batch, position) === command;
  return eachAppended(state, next, (index) => {
    const { payload } = entry(next, index);
    return payload.kind !== "command" || isProposed(index - last(state) - 1, payload.command);
  });
}

/** Whether a leader appends an entry with this index and term, in a step from `state` to `next`. */
export function appendsAt(state: State, next: State, index: LogIndex, term: Term): boolean {
  return leads(next) && term === next.currentTerm && index > last(state) && index <= last(next);
}

/**
 * Whether a leader appends a configuration only if `event` proposes it, or to end joint consensus.
 * Besides commands and configurations, the only entries are no-ops.
 */
export function appendsProposedChanges(state: State, event: Event, next: State): boolean {
  return eachAppended(state, next, (index) => {
    const { payload } = entry(next, index);
    if (payload.kind !== "configuration") return true;
    if (last(next) !== last(state) + 1 || state.configurations.length === 0) return false;
    return isAskedFor(latest(state).configuration, event, payload.configuration);
  });
}

function isAskedFor(before: Configuration, event: Event, members: Configuration): boolean {
  const { voters, outgoingVoters, learners } = members;
  const wasJoint = before.outgoingVoters.length > 0;
  if (event.kind !== "propose-configuration") {
    const keepsMembers = sameNames(voters, before.voters) && sameNames(learners, before.learners);
    return wasJoint && outgoingVoters.length === 0 && keepsMembers;
  }
  return (
    !wasJoint &&
    isSameSet(voters, event.voters) &&
    isSameSet(learners, event.learners) &&
    (outgoingVoters.length === 0 || sameNames(outgoingVoters, before.voters))
  );
}
