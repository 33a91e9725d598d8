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

export const lastTerm = (s: State): Term => termAt(s, last(s));

export function roleOf({ role }: State): HostRole {
  return role.kind === "pre-candidate" ? "follower" : role.kind;
}

/** The view of `s`. What a state does not determine is taken from `rest`. */
export function viewOf(s: State, rest: View): View {
  return {
    ...rest,
    term: s.currentTerm,
    hasVoted: s.votedFor !== null,
    vote: s.votedFor ?? rest.vote,
    last: last(s) + 1,
    lastTerm: lastTerm(s),
    commit: s.commitIndex + 1,
  };
}

/** Whether the views agree in all that a state determines. */
export function sameView(a: View, b: View): boolean {
  return (
    a.term === b.term &&
    a.hasVoted === b.hasVoted &&
    (!a.hasVoted || a.vote === b.vote) &&
    a.last === b.last &&
    a.lastTerm === b.lastTerm &&
    a.commit === b.commit
  );
}

/**
 * The history of the cluster that the contract of server `self` refers to, read from the core `g`:
 * how far each server has stored each leader's log, and who has voted for `self` in which term.
 */
export function pastOf(g: Core, self: ServerId): Past {
  return { stored: g.stored, voted: (id, term) => g.voted(id, term, self) };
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
export function isLinked(g: Core, s: State): Clauses {
  const coreEntry = (index: LogIndex): CoreEntry => g.entry(lastTerm(s), index);
  const isInside = last(s) <= g.last(lastTerm(s));
  return {
    length: isInside,
    baseTerm: !isInside || coreEntry(base(s)).term === s.log.baseTerm,
    baseVoters: !isInside || areVoters(coreEntry(base(s)), at(s.configurations, 0).configuration),
    entries: !isInside || inLog(s, (i) => isEntry(coreEntry(i), i, entry(s, i))),
  };
}

/**
 * Holds for good of each state that server `id` was ever in: if the server leads, or has committed
 * an entry, the model has recorded that.
 */
export function wasReached(g: Core & History, id: ServerId, s: State): Clauses {
  const { commitIndex, currentTerm } = s;
  const isInside = commitIndex === 0 || commitIndex <= g.lastCommitted;
  const isCommitted = (i: LogIndex): boolean =>
    i > commitIndex || isEntry(g.committed(i), i, entry(s, i));
  return {
    led: !leads(s) || g.hasLed(id, currentTerm),
    commit: isInside && g.isCommitted(currentTerm, commitIndex),
    committedBase: !isInside || base(s) === 0 || g.committed(base(s)).term === s.log.baseTerm,
    committedEntries: !isInside || inLog(s, isCommitted),
  };
}

/** The last entry that is committed anywhere. Until there is one, it is the founding entry. */
export const commitIndexOf = (g: History): LogIndex => Math.max(0, g.lastCommitted);
export const commitOf = (g: Core & History): CoreEntry =>
  g.lastCommitted < 0 ? g.entry(0, 0) : g.committed(g.lastCommitted);
