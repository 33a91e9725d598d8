/**
 * The actions of the model that one step of the kernel is, from `state` to `next`.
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

export const plainView = (state: State): View => viewOf(state, NO_PROMISE);

/** The view after a step that does not end as a leader. */
export function nextView(state: State, event: Event, next: State): View {
  const [view, message] = [plainView(next), messageOf(event)];
  if (next.role.kind === "candidate" && next.currentTerm > state.currentTerm)
    return { ...view, promise: "ask" };
  if (message?.kind === "request-vote-request") {
    const { lastLogIndex, lastLogTerm } = message;
    const isUpToDate =
      lastLogTerm > view.lastTerm || (lastLogTerm === view.lastTerm && lastLogIndex >= last(next));
    if (next.votedFor !== message.from || next.currentTerm !== message.term || !isUpToDate)
      return view;
    return { ...view, promise: "grant", upTo: lastLogIndex + 1, upToTerm: lastLogTerm };
  }
  if (message?.kind === "append-entries-request" && tookEntries(state, next, message)) {
    return { ...view, promise: "take", upTo: message.prevLogIndex + message.entries.length + 1 };
  }
  const hasSnapshot = message?.kind === "install-snapshot-request" && follows(next, message);
  return hasSnapshot ? { ...view, promise: "take", upTo: next.commitIndex + 1 } : view;
}

/** A moment within a leader's step: how far it has appended and committed. */
export interface Stage {
  readonly last: LogIndex;
  readonly commit: LogIndex;
}

/** The entry of the core for a new entry of the leader. */
export function appendedAt(model: Core, state: State, next: State, index: LogIndex): CoreEntry {
  const { payload } = entry(next, index);
  const config =
    payload.kind === "configuration"
      ? votersOf(payload.configuration)
      : model.entry(lastTerm(state), last(state)).config;
  return { term: state.currentTerm, value: payload, config };
}

/** The core at `stage` of a leader's step. `model` is the core before that step. */
export function coreAt(model: Core, state: State, next: State, stage: Stage): Core {
  const own = state.currentTerm;
  const hasCommitted = stage.commit > state.commitIndex;
  return {
    last: (term) => (term === own ? stage.last : model.last(term)),
    entry: (term, index) => {
      if (term !== own) return model.entry(term, index);
      return index <= last(state)
        ? model.entry(lastTerm(state), index)
        : appendedAt(model, state, next, index);
    },
    hasLeader: (term) => term === own || model.hasLeader(term),
    isCommitted: (term, index) =>
      model.isCommitted(term, index) || (hasCommitted && own <= term && index <= stage.commit),
    requested: model.requested,
    voted: model.voted,
    stored: model.stored,
    termOnDisk: model.termOnDisk,
  };
}

/** The leader's view at `stage`. */
export function viewAt(state: State, stage: Stage, rest: View): View {
  const view = viewOf(state, rest);
  return { ...view, last: stage.last + 1, lastTerm: state.currentTerm, commit: stage.commit + 1 };
}

/** Whether the step appends a configuration with other voters. */
export function changesVoters(model: Core, state: State, next: State): boolean {
  const { config } = model.entry(lastTerm(state), last(state));
  return last(next) > last(state) && appendedAt(model, state, next, last(next)).config !== config;
}

/**
 * The leader's commit index in the model at the moment when it appends. That is the index from
 * before the step, unless the voters change: the model must then take its `Commit` first.
 */
export function commitBefore(model: Core, state: State, next: State): LogIndex {
  const { index: changeIndex, configuration } = latest(state);
  const { commitIndex, currentTerm } = state;
  const hasStored = (id: string): boolean => model.stored(id, currentTerm) >= next.commitIndex;
  const isByOldVoters = isQuorum(configuration, hasStored);
  const isOwn = (index: LogIndex): boolean => termAt(state, index) === currentTerm;
  const firstOwn = first(Math.max(changeIndex, commitIndex), last(state) + 1, isOwn);
  if (!changesVoters(model, state, next)) return commitIndex;
  return isByOldVoters ? next.commitIndex : firstOwn;
}
