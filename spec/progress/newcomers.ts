/**
 * A server that starts without voters cannot campaign until its log has a change of members. Until
 * then, that log must not be better than those of all voters, or it could block each election.
 *
 * It is not, because only a leader with a change in its log sends it entries, and a change follows
 * the commit of an entry of its term. So no entry before a change has a later term than the last
 * committed one.
 */
import type {
  Configuration,
  Event,
  LogIndex,
  Message,
  ServerId,
  State,
  Term,
} from "../../kernel/index.ts";
import { base, type Clauses, entry, excludes, inLog, isChange } from "../contract/terms.ts";
import { lastTerm } from "../proof/cluster/link.ts";
import type { Committed, Core, CoreEntry, History } from "../proof/model/core.ts";
import { all, at, some } from "../statement/logic.ts";
import { hasVoter } from "../statement/voters.ts";

/** The one server that the proof follows. It may be any server of a live quorum. */
export interface Joiner {
  readonly id: ServerId;
  /** Whether it first started without voters. */
  readonly isNew: boolean;
}

/**
 * Assumed of the `members` with which each server `id` first starts: they do not list `x` if `x` is
 * new. And `x` is new exactly if its own first `members` have no voters.
 */
export function startsApart(x: Joiner, id: ServerId, members: Configuration): boolean {
  const isAsSaid = id !== x.id || x.isNew === (members.voters.length === 0);
  return isAsSaid && (!x.isNew || excludes(members, x.id));
}

/** Assumed: a server that first started without voters is no founding voter. */
export function isNoFounder(x: Joiner, founding: CoreEntry): boolean {
  return !x.isNew || !hasVoter(founding.config, x.id);
}

export function commitTermOf(g: Committed): Term {
  return g.lastCommitted < 1 ? 0 : Math.max(0, g.committed(g.lastCommitted).term);
}

const changes = ({ value }: CoreEntry): boolean => value.kind === "configuration";

/**
 * Holds of each leader's log: if a configuration stands at or after index `i`, the entry at `i` has
 * no later term than the last committed entry.
 */
export function changesFollowCommits(g: Core, h: Committed, term: Term, i: LogIndex): boolean {
  return (
    i < 1 ||
    all(i, g.last(term) + 1, (j) => !changes(g.entry(term, j))) ||
    g.entry(term, i).term <= commitTermOf(h)
  );
}

/** A snapshot at `index` lists a new server only if it covers a committed configuration entry. */
function wasAdded(g: Committed, x: Joiner, index: LogIndex, members: Configuration): boolean {
  if (!x.isNew || excludes(members, x.id)) return true;
  return index <= g.lastCommitted && some(1, index + 1, (i) => changes(g.committed(i)));
}

/**
 * Holds of each state that server `id` was ever in. Above all, a new server that has neither a
 * snapshot nor a configuration entry has no entry of a later term than the last committed one.
 */
export function joinsInOrder(g: Committed, x: Joiner, id: ServerId, s: State): Clauses {
  const members = at(s.configurations, 0).configuration;
  const hasItsFirstBase = id === x.id && base(s) === 0;
  const waits = hasItsFirstBase && x.isNew && inLog(s, (i) => !isChange(entry(s, i)));
  return {
    wasAdded: wasAdded(g, x, base(s), members),
    keepsItsStart: !hasItsFirstBase || x.isNew === (members.voters.length === 0),
    isNotAhead: !waits || lastTerm(s) <= commitTermOf(g),
  };
}

/**
 * Holds for good of each message: entries for a new server come from a leader whose log has a
 * configuration entry, and a snapshot satisfies `wasAdded`.
 */
export function followsAChange(g: Core & History, x: Joiner, m: Message): boolean {
  if (m.kind === "install-snapshot-request")
    return wasAdded(g, x, m.snapshot.lastIndex, m.snapshot.configuration);
  if (m.kind !== "append-entries-request" || m.to !== x.id || !x.isNew) return true;
  return some(1, g.last(m.term) + 1, (j) => changes(g.entry(m.term, j)));
}

export function hearsAfterAChange(g: Core & History, x: Joiner, event: Event): boolean {
  return event.kind !== "message" || followsAChange(g, x, event.message);
}
