/**
 * The part of the proof that all actions share. For each predicate of the invariant, it names the
 * facts about `model` from which the predicate follows for `newModel`, after an action of `id`.
 */
import type { ServerId } from "../../../kernel/index.ts";
import { ModelGrows, QueuesKept } from "../cluster/predicates.ts";
import { fold, type Model, unfold } from "../tactics.ts";
import { memoryOf } from "./facts.ts";
import {
  CandidatesHaveAcknowledged,
  CandidatesKeepTheirLog,
  ChangesFollowCommits,
  CommitsHaveQuorums,
  CommittedIsALeadersLog,
  DisksKeepAcknowledged,
  DisksMatchHistory,
  HighestCommits,
  HistoryInvariant,
  knowQueue,
  LaterLeadersHave,
  LeaderLogShape,
  LeadersHaveAcknowledged,
  LeadersHoldTheirLog,
  LeadersWereElected,
  LogMatching,
  ModelInvariant,
  OneVotePerTerm,
  OneVoteRequestPerTerm,
  PromisesAreRecorded,
  ViewsFollowRules,
  ViewsHaveCommitted,
} from "./invariant.ts";

/** What only one action needs. */
interface Hints {
  /** Learns what the guard says of a member of its quorum. */
  readonly member?: (server: ServerId) => void;
  /** Learns why the disk keeps the entry (term, index). */
  readonly disk?: (term: number, index: number) => void;
  /**
   * Learns why a new vote in `otherTerm`, for a log with this end, respects the entry (term,
   * index).
   */
  readonly vote?: (
    term: number,
    index: number,
    otherTerm: number,
    lastTerm: number,
    lastIndex: number,
  ) => void;
}

/**
 * Derives `LaterLeadersHave` for `model` from that for `newModel`. Leaders append only entries of
 * their own term, so a later leader that has the entry now had it before.
 */
export function leadersHadEntryBefore(
  model: Model,
  newModel: Model,
  term: number,
  index: number,
  upToInNew: number,
  upToInOld: number,
): void {
  if (
    LaterLeadersHave(newModel, term, index, upToInNew) &&
    (upToInOld <= upToInNew || (upToInOld === upToInNew + 1 && !model.hasLeader(upToInOld)))
  )
    fold(LaterLeadersHave, model, term, index, upToInOld, (laterTerm) =>
      unfold(LaterLeadersHave, newModel, term, index, upToInNew, laterTerm),
    );
}

/** Shows `HistoryInvariant` after an action of `id`. */
export function keepHistoryInvariant(
  model: Model,
  newModel: Model,
  id: ServerId,
  hints: Hints,
): void {
  keepVotesAndLogs(model, newModel, id, hints);
  keepAcknowledged(model, newModel, id, hints);
  fold(HistoryInvariant, newModel);
}

function keepVotesAndLogs(model: Model, newModel: Model, id: ServerId, { member }: Hints): void {
  const { lastTerm: ownLastTerm } = memoryOf(model, id);
  fold(OneVotePerTerm, newModel, (server, term, candidate, rival) => {
    unfold(DisksMatchHistory, model, server);
    unfold(OneVotePerTerm, model, server, term, candidate, rival);
    unfold(OneVotePerTerm, model, server, term, rival, candidate);
  });
  fold(
    OneVoteRequestPerTerm,
    newModel,
    (candidate, term, index, otherTerm, otherIndex, lastTerm) => {
      unfold(OneVoteRequestPerTerm, model, candidate, term, index, otherTerm, otherIndex, lastTerm);
      unfold(OneVoteRequestPerTerm, model, candidate, term, otherIndex, lastTerm, index, otherTerm);
    },
  );
  fold(LeadersWereElected, newModel, (term, server) => {
    unfold(LeadersWereElected, model, term, server);
    if (member !== undefined) member(server);
  });
  fold(CommitsHaveQuorums, newModel, (term, commitIndex, server) => {
    unfold(CommitsHaveQuorums, model, term, commitIndex, server);
    if (member !== undefined) member(server);
  });
  fold(ChangesFollowCommits, newModel, (term, otherIndex, index) => {
    unfold(ChangesFollowCommits, model, term, otherIndex, index);
    unfold(CommitsHaveQuorums, model, term, model.commitAtAppend(term, otherIndex), "");
    unfold(LogMatching, model, ownLastTerm, otherIndex);
  });
  fold(LeaderLogShape, newModel, (term, index) => {
    unfold(LeaderLogShape, model, term, index);
    unfold(LeaderLogShape, model, ownLastTerm, index);
    unfold(LogMatching, model, ownLastTerm, index);
  });
  fold(LogMatching, newModel, (term, index) => {
    unfold(LogMatching, model, term, index);
    unfold(LogMatching, model, ownLastTerm, index);
  });
}

function keepAcknowledged(
  model: Model,
  newModel: Model,
  id: ServerId,
  { member, disk, vote }: Hints,
): void {
  const { term: ownTerm, last: ownLast, lastTerm: ownLastTerm } = memoryOf(model, id);
  fold(LeadersHaveAcknowledged, newModel, (server, term, index, otherTerm) => {
    unfold(LeadersHaveAcknowledged, model, server, term, index, otherTerm);
    unfold(DisksKeepAcknowledged, model, server, term, index);
    unfold(LeadersWereElected, model, otherTerm, server);
    unfold(OneVotePerTerm, model, server, otherTerm, model.leader(otherTerm), server);
    unfold(
      CandidatesHaveAcknowledged,
      model,
      server,
      term,
      index,
      id,
      ownTerm,
      ownLast - 1,
      ownLastTerm,
    );
    leadersHadEntryBefore(
      model,
      newModel,
      term,
      index,
      otherTerm - 1,
      model.hasLeader(otherTerm) ? otherTerm - 1 : otherTerm,
    );
    if (member !== undefined) member(server);
  });
  fold(DisksKeepAcknowledged, newModel, (server, term, index) => {
    unfold(DisksMatchHistory, model, server);
    unfold(DisksKeepAcknowledged, model, server, term, index);
    leadersHadEntryBefore(
      model,
      newModel,
      term,
      index,
      newModel.termOnDisk(server),
      model.termOnDisk(server),
    );
    if (disk !== undefined) disk(term, index);
  });
  fold(
    CandidatesHaveAcknowledged,
    newModel,
    (server, term, index, candidate, otherTerm, lastIndex, lastTerm) => {
      unfold(
        CandidatesHaveAcknowledged,
        model,
        server,
        term,
        index,
        candidate,
        otherTerm,
        lastIndex,
        lastTerm,
      );
      unfold(DisksKeepAcknowledged, model, server, term, index);
      unfold(OneVotePerTerm, model, server, otherTerm, candidate, candidate);
      unfold(
        OneVoteRequestPerTerm,
        model,
        candidate,
        otherTerm,
        lastIndex,
        lastTerm,
        lastIndex,
        lastTerm,
      );
      leadersHadEntryBefore(model, newModel, term, index, otherTerm, otherTerm);
      if (vote !== undefined) vote(term, index, otherTerm, lastTerm, lastIndex);
    },
  );
}

/**
 * Shows the rest of `ModelInvariant`, that the model has grown, and that `id` keeps its views up to
 * the position `to`.
 */
export function keepOtherInvariants(model: Model, newModel: Model, id: ServerId, to: number): void {
  fold(ModelGrows, model, newModel);
  fold(QueuesKept, model, newModel, id, to);
  fold(DisksMatchHistory, newModel, (server) => unfold(DisksMatchHistory, model, server));
  fold(PromisesAreRecorded, newModel, (server, position) =>
    unfold(PromisesAreRecorded, model, server, position),
  );
  fold(CandidatesKeepTheirLog, newModel, (server, position) => {
    unfold(CandidatesKeepTheirLog, model, server, position);
    unfold(ViewsFollowRules, model, server, position);
    unfold(LeadersWereElected, model, memoryOf(newModel, server).term, server);
  });
  fold(LeadersHoldTheirLog, newModel, (server, commitIndex) => {
    unfold(LeadersHoldTheirLog, model, server, commitIndex);
    unfold(LeadersWereElected, model, memoryOf(model, server).term, server);
    unfold(CommitsHaveQuorums, model, memoryOf(model, server).term, commitIndex, server);
  });
  fold(ViewsFollowRules, newModel, (server, position) => {
    knowQueue(model, server);
    unfold(ViewsFollowRules, model, server, position);
    unfold(ViewsFollowRules, model, server, position - 1);
  });
  unfold(CommittedIsALeadersLog, model);
  fold(CommittedIsALeadersLog, newModel);
  fold(HighestCommits, newModel, (term, otherTerm, commitIndex) =>
    unfold(HighestCommits, model, term, otherTerm, commitIndex),
  );
  fold(ViewsHaveCommitted, newModel, (server, position) => {
    unfold(ViewsFollowRules, model, server, position);
    unfold(ViewsHaveCommitted, model, server, position);
    unfold(ViewsHaveCommitted, model, id, model.now(id));
  });
  fold(ModelInvariant, newModel);
}
