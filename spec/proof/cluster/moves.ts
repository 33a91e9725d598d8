/**
 * The actions of the model that one step of the kernel is, from the state `s` to `n`.
 *
 * | The step ends | The actions, by their names in `tla/RaftHosts.tla` |
 * | --- | --- |
 * | not as a leader | `Step`, to `nextView` |
 * | as a new leader | `Elect`, then `Submit` for each further entry |
 * | as a leader | perhaps `Commit`; `Change` or `Submit` for each entry; perhaps `Commit` |
 */
import type { Event, LogIndex, State } from "../../../kernel/index.ts";
import { follows, tookEntries } from "../../contract/rules.ts";
import { entry, isQuorum, last, latest, messageOf, termAt } from "../../contract/terms.ts";
import { first } from "../../statement/logic.ts";
import { votersOf } from "../../statement/voters.ts";
import type { Core, CoreEntry, View } from "../model/core.ts";
import { lastTerm, viewOf } from "./link.ts";

const NO_PROMISE: View = {
  term: 0,
  hasVoted: false,
  vote: "",
  last: 0,
  lastTerm: 0,
  commit: 0,
  promise: "none",
  upTo: 0,
  upToTerm: 0,
};

export const plainView = (s: State): View => viewOf(s, NO_PROMISE);

/** The view after a step that does not end as a leader. */
export function nextView(s: State, event: Event, n: State): View {
  const [b, m] = [plainView(n), messageOf(event)];
  if (n.role.kind === "candidate" && n.currentTerm > s.currentTerm) return { ...b, promise: "ask" };
  if (m?.kind === "request-vote-request") {
    const { lastLogIndex, lastLogTerm } = m;
    const isUpToDate =
      lastLogTerm > b.lastTerm || (lastLogTerm === b.lastTerm && lastLogIndex >= last(n));
    if (n.votedFor !== m.from || n.currentTerm !== m.term || !isUpToDate) return b;
    return { ...b, promise: "grant", upTo: lastLogIndex + 1, upToTerm: lastLogTerm };
  }
  if (m?.kind === "append-entries-request" && tookEntries(s, n, m)) {
    return { ...b, promise: "take", upTo: m.prevLogIndex + m.entries.length + 1 };
  }
  const hasSnapshot = m?.kind === "install-snapshot-request" && follows(n, m);
  return hasSnapshot ? { ...b, promise: "take", upTo: n.commitIndex + 1 } : b;
}

/** A moment within a leader's step: how far it has appended and committed. */
export interface Stage {
  readonly last: LogIndex;
  readonly commit: LogIndex;
}

/** The entry of the core for a new entry of the leader. */
export function appendedAt(g: Core, s: State, n: State, index: LogIndex): CoreEntry {
  const { payload } = entry(n, index);
  const config =
    payload.kind === "configuration"
      ? votersOf(payload.configuration)
      : g.entry(lastTerm(s), last(s)).config;
  return { term: s.currentTerm, value: payload, config };
}

/** The core at `stage` of a leader's step. `g` is the core before that step. */
export function coreAt(g: Core, s: State, n: State, stage: Stage): Core {
  const own = s.currentTerm;
  const hasCommitted = stage.commit > s.commitIndex;
  return {
    last: (term) => (term === own ? stage.last : g.last(term)),
    entry: (term, index) => {
      if (term !== own) return g.entry(term, index);
      return index <= last(s) ? g.entry(lastTerm(s), index) : appendedAt(g, s, n, index);
    },
    hasLeader: (term) => term === own || g.hasLeader(term),
    isCommitted: (term, index) =>
      g.isCommitted(term, index) || (hasCommitted && own <= term && index <= stage.commit),
    requested: g.requested,
    voted: g.voted,
    stored: g.stored,
    termOnDisk: g.termOnDisk,
  };
}

/** The leader's view at `stage`. */
export function viewAt(s: State, stage: Stage, rest: View): View {
  const view = viewOf(s, rest);
  return { ...view, last: stage.last + 1, lastTerm: s.currentTerm, commit: stage.commit + 1 };
}

/** Whether the step appends a configuration with other voters. */
export function changesVoters(g: Core, s: State, n: State): boolean {
  const { config } = g.entry(lastTerm(s), last(s));
  return last(n) > last(s) && appendedAt(g, s, n, last(n)).config !== config;
}

/**
 * The leader's commit index in the model at the moment when it appends. That is the index from
 * before the step, unless the voters change: the model must then take its `Commit` first.
 */
export function commitBefore(g: Core, s: State, n: State): LogIndex {
  const { index, configuration } = latest(s);
  const { commitIndex, currentTerm } = s;
  const hasStored = (id: string): boolean => g.stored(id, currentTerm) >= n.commitIndex;
  const isByOldVoters = isQuorum(configuration, hasStored);
  const isOwn = (i: LogIndex): boolean => termAt(s, i) === currentTerm;
  const firstOwn = first(Math.max(index, commitIndex), last(s) + 1, isOwn);
  if (!changesVoters(g, s, n)) return commitIndex;
  return isByOldVoters ? n.commitIndex : firstOwn;
}
