/**
 * How the state of a kernel relates to the model of `core.ts`. The proof shows that each step keeps
 * this relation.
 */

import type {
  Configuration,
  Entry,
  LogIndex,
  ServerId,
  State,
  Term,
} from "../../../kernel/index.ts";
import {
  base,
  type Clauses,
  entry,
  inLog,
  last,
  leads,
  type Past,
  sameEntry,
  termAt,
} from "../../contract/terms.ts";
import { at } from "../../statement/logic.ts";
import { votersOf } from "../../statement/voters.ts";
import type { Core, CoreEntry, History, HostRole, View } from "../model/core.ts";

export const lastTerm = (state: State): Term => termAt(state, last(state));

export function roleOf({ role }: State): HostRole {
  return role.kind === "pre-candidate" ? "follower" : role.kind;
}

/** The view of `state`. What a state does not determine is taken from `rest`. */
export function viewOf(state: State, rest: View): View {
  return {
    ...rest,
    term: state.currentTerm,
    hasVoted: state.votedFor !== null,
    vote: state.votedFor ?? rest.vote,
    last: last(state) + 1,
    lastTerm: lastTerm(state),
    commit: state.commitIndex + 1,
  };
}

/** Whether the views agree in all that a state determines. */
export function sameView(view: View, other: View): boolean {
  return (
    view.term === other.term &&
    view.hasVoted === other.hasVoted &&
    (!view.hasVoted || view.vote === other.vote) &&
    view.last === other.last &&
    view.lastTerm === other.lastTerm &&
    view.commit === other.commit
  );
}

/**
 * The history of the cluster that the contract of server `self` refers to, read from the core
 * `model`: how far each server has stored each leader's log, and who has voted for `self` in which
 * term.
 */
export function pastOf(model: Core, self: ServerId): Past {
  return { stored: model.stored, voted: (id, term) => model.voted(id, term, self) };
}

export function isEntry({ term, value }: CoreEntry, index: LogIndex, it: Entry): boolean {
  return sameEntry(it, { index, term, payload: value });
}

/**
 * Whether `members` has the voters of this entry of the core, the abstract record of what disks and
 * leaders have done (`core.ts`). A configuration without voters passes too: a server that joins has
 * one at first, and it has no quorum.
 */
export function areVoters({ config }: CoreEntry, members: Configuration): boolean {
  return members.voters.length === 0 || votersOf(members) === config;
}

/** Holds of each state: its log is a piece of the log of the leader that made its last entry. */
export function isLinked(model: Core, state: State): Clauses {
  const coreEntry = (index: LogIndex): CoreEntry => model.entry(lastTerm(state), index);
  const isInside = last(state) <= model.last(lastTerm(state));
  return {
    length: isInside,
    baseTerm: !isInside || coreEntry(base(state)).term === state.log.baseTerm,
    baseVoters:
      !isInside || areVoters(coreEntry(base(state)), at(state.configurations, 0).configuration),
    entries:
      !isInside || inLog(state, (index) => isEntry(coreEntry(index), index, entry(state, index))),
  };
}

/**
 * Holds for good of each state that server `id` was ever in: if the server leads, or has committed
 * an entry, the model has recorded that.
 */
export function wasReached(model: Core & History, id: ServerId, state: State): Clauses {
  const { commitIndex, currentTerm } = state;
  const isInside = commitIndex === 0 || commitIndex <= model.lastCommitted;
  const isCommitted = (index: LogIndex): boolean =>
    index > commitIndex || isEntry(model.committed(index), index, entry(state, index));
  return {
    led: !leads(state) || model.hasLed(id, currentTerm),
    commit: isInside && model.isCommitted(currentTerm, commitIndex),
    committedBase:
      !isInside || base(state) === 0 || model.committed(base(state)).term === state.log.baseTerm,
    committedEntries: !isInside || inLog(state, isCommitted),
  };
}

/** The last entry that is committed anywhere. Until there is one, it is the founding entry. */
export const commitIndexOf = (model: History): LogIndex => Math.max(0, model.lastCommitted);
export const commitOf = (model: Core & History): CoreEntry =>
  model.lastCommitted < 0 ? model.entry(0, 0) : model.committed(model.lastCommitted);
