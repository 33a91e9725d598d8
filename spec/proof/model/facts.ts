/**
 * Facts that hold in every state of the model, for all further arguments. The lemmas of
 * `fact-lemmas.ts` prove them, and say each in words. The proof of progress uses them too.
 */
import type { Configuration, LogIndex, ServerId, Term } from "../../../kernel/index.ts";
import { type Clauses, isQuorum } from "../../contract/terms.ts";
import { all } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { type Voters, votersOf } from "../../statement/voters.ts";
import { commitIndexOf, commitOf } from "../cluster/link.ts";
import type { Core, History, Queues, View } from "./core.ts";

type Model = Core & History & Queues;

/** The view in the memory of `id`: the newest in its queue. */
export const memoryOf = (model: Queues, id: ServerId): View => model.view(id, model.now(id));

/** The voters at the last entry of the view's log. */
export const votersIn = (model: Core, view: View): Voters =>
  model.entry(view.lastTerm, view.last - 1).config;

/** The log of the leader of `leaderTerm` has an entry of the term `entryTerm` at `index`. */
export const leaderHas = (
  model: Core,
  leaderTerm: Term,
  entryTerm: Term,
  index: LogIndex,
): boolean =>
  0 <= index &&
  index <= model.last(leaderTerm) &&
  model.entry(leaderTerm, index).term === entryTerm;

/** Whether the leader of `term` has created an entry at `index`: the entry (term, index). */
export const leaderCreated = (model: Core, term: Term, index: LogIndex): boolean =>
  leaderHas(model, term, term, index);

/** Whether the view's log has an entry of `term` at `index`. */
export const viewHas = (model: Core, view: View, term: Term, index: LogIndex): boolean =>
  index < view.last && leaderHas(model, view.lastTerm, term, index);

/** The log of `view` has the entry that the leader of `term` has at `index`. */
export const shares = (model: Core, view: View, term: Term, index: LogIndex): boolean =>
  index <= model.last(term) && viewHas(model, view, model.entry(term, index).term, index);

/** The term has no log, except that term 0 has the founding entry. */
export const hasNoEntries = (model: Core, term: Term): boolean =>
  model.last(term) === (term === 0 ? 0 : -1);

export function logsBeginWithFoundingEntry(model: Core & History, term: Term): Clauses {
  const founding = model.entry(0, 0);
  return {
    first: model.last(0) === 0 && founding.term === 0,
    inLogs: model.last(term) < 0 || isSame(model.entry(term, 0), founding),
    isCommitted: model.lastCommitted >= 0 && isSame(model.committed(0), founding),
    lastTerm: model.committed(model.lastCommitted).term >= 0,
  };
}

export const atMostOneLeaderPerTerm = (
  model: History,
  server: ServerId,
  other: ServerId,
  term: Term,
): boolean => !model.hasLed(server, term) || !model.hasLed(other, term) || server === other;

/** Whether `holds` is true for all `earlier <= index <= last`. */
const inPairs = (last: LogIndex, holds: (index: LogIndex, earlier: LogIndex) => boolean): boolean =>
  all(0, last + 1, (index) => all(0, index + 1, (earlier) => holds(index, earlier)));

export const leadersLogsMatch = (model: Core, term: Term, otherTerm: Term): boolean =>
  inPairs(
    model.last(term),
    (index, earlier) =>
      !leaderHas(model, otherTerm, model.entry(term, index).term, index) ||
      isSame(model.entry(term, earlier), model.entry(otherTerm, earlier)),
  );

export const logMatchesCreatorsLog = (model: Core, term: Term): boolean =>
  inPairs(model.last(term), (index, earlier) => {
    const entryTerm = model.entry(term, index).term;
    return (
      0 <= entryTerm &&
      entryTerm <= term &&
      index <= model.last(entryTerm) &&
      isSame(model.entry(term, earlier), model.entry(entryTerm, earlier))
    );
  });

export const termsInLogNeverFall = (model: Core, term: Term): boolean =>
  inPairs(
    model.last(term),
    (index, earlier) => model.entry(term, earlier).term <= model.entry(term, index).term,
  );

export function storedIsWithinLeadersLog(model: Core, id: ServerId, term: Term): boolean {
  const index = model.stored(id, term);
  return index === 0 || (0 < index && index <= model.last(term) && term <= model.termOnDisk(id));
}

export const commitCoversEarlierIndexes = (
  model: Core & History,
  term: Term,
  laterTerm: Term,
  index: LogIndex,
): boolean =>
  !model.isCommitted(term, index) ||
  (index <= model.lastCommitted &&
    (laterTerm < term || all(0, index + 1, (earlier) => model.isCommitted(laterTerm, earlier))));

export const logsMatchCommittedLog = (model: Core & History, term: Term): boolean =>
  inPairs(
    model.lastCommitted,
    (index, earlier) =>
      !leaderHas(model, term, model.committed(index).term, index) ||
      isSame(model.entry(term, earlier), model.committed(earlier)),
  );

export const committedTermsNeverFall = (model: History): boolean =>
  inPairs(
    model.lastCommitted,
    (index, earlier) => model.committed(earlier).term <= model.committed(index).term,
  );

export const committedEntriesHaveCreators = (model: Core & History): boolean =>
  all(
    0,
    model.lastCommitted + 1,
    (index) =>
      model.committed(index).term >= 0 && leaderCreated(model, model.committed(index).term, index),
  );

/** Whether a log with this end is as up-to-date as the committed sequence. TLA+: IsCurrent. */
export const isCurrent = (model: Core & History, term: Term, index: LogIndex): boolean =>
  term > commitOf(model).term || (term === commitOf(model).term && index >= commitIndexOf(model));

export function upToDateLogHasLastCommit(
  model: Core & History,
  term: Term,
  index: LogIndex,
): boolean {
  const commitIndex = model.lastCommitted;
  if (!leaderCreated(model, term, index) || !isCurrent(model, term, index)) return true;
  return (
    commitIndex <= index && isSame(model.entry(term, commitIndex), model.committed(commitIndex))
  );
}

export function memoryAgreesWithHistory(model: Model, id: ServerId, term: Term): Clauses {
  const view = memoryOf(model, id);
  const stored = model.stored(id, view.term);
  const hasItsTerm =
    model.hasLeader(view.term) && model.hasLed(id, view.term) && view.lastTerm === view.term;
  const hasAsked = model.termOnDisk(id) < view.term || model.voted(id, view.term, id);
  return {
    place: leaderCreated(model, view.lastTerm, view.last - 1),
    term: model.termOnDisk(id) <= view.term,
    commit: model.isCommitted(view.term, view.commit - 1),
    laterLeader:
      !model.hasLeader(term) || term < view.term || shares(model, view, term, view.commit - 1),
    stored: stored === 0 || shares(model, view, view.term, stored),
    leader: model.role(id) !== "leader" || (hasItsTerm && view.last - 1 === model.last(view.term)),
    candidate: model.role(id) !== "candidate" || (hasAsked && !model.hasLed(id, view.term)),
  };
}

/** The term of a candidate with a quorum of votes has no log yet. */
export function winnersTermHasNoLog(model: Model, id: ServerId, members: Configuration): boolean {
  const view = memoryOf(model, id);
  const hasWon = isQuorum(members, (server) => model.voted(server, view.term, id));
  if (model.role(id) !== "candidate" || votersOf(members) !== votersIn(model, view)) return true;
  return !hasWon || model.last(view.term) < 0;
}

/** Whether the log in the memory of `id` is less up-to-date than the committed log. */
export const isBehind = (model: Model, id: ServerId): boolean =>
  !isCurrent(model, memoryOf(model, id).lastTerm, memoryOf(model, id).last - 1);

/** Each quorum of the last committed configuration has a server with all that is committed. */
export const everyQuorumHasUpToDateServer = (model: Model, members: Configuration): boolean =>
  !isQuorum(members, (server) => isBehind(model, server)) ||
  votersOf(members) !== model.committed(model.lastCommitted).config;
