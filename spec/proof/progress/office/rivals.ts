/**
 * Why a server outside `up` gets no quorum of pre-votes. Either its voters are near the leader's,
 * and each of its quorums has a server of `up`. Or it lacks an entry that near voters have
 * committed, and each of its quorums has a server with a better log.
 */

import type { Configuration, Event, ServerId, State } from "../../../../kernel/index.ts";
import { each, isQuorum, latest, leads } from "../../../contract/terms.ts";
import { at, first } from "../../../statement/logic.ts";
import { isPreVote } from "../../../statement/progress/messages.ts";
import { isRival, isThreat, preVotesOf } from "../../../statement/progress/rivals.ts";
import { votersOf } from "../../../statement/voters.ts";
import { configurationsMatchModel, knowState } from "../../cluster/monotonicity.ts";
import {
  after,
  isCurrentState,
  LatestConfigurationMatches,
  mayStep,
} from "../../cluster/predicates.ts";
import { isBefore, Quorum, SERVERS } from "../../model/definitions.ts";
import {
  memoryAgreesWithHistoryHolds,
  pendingViewsKeepAcknowledged,
} from "../../model/fact-lemmas.ts";
import { memoryOf, votersIn } from "../../model/facts.ts";
import {
  knowEntry,
  knowModel,
  knowQueue,
  LaterLeadersHave,
  ModelInvariant,
} from "../../model/invariant.ts";
import {
  inCommitQuorum,
  LeaderCompleteness,
  lastEntryOf,
  laterVotersAreNear,
  leaderCompletenessHolds,
  NoNearCommitAfter,
} from "../../model/leader-completeness.ts";
import { define, fold, inBoth, lemma, type Model, unfold, value } from "../../tactics.ts";
import { knowPremises } from "../common.ts";
import { byDuties } from "../tactics.ts";
import { IsBacked } from "./steps.ts";

/** Whether the log in the memory of `id` is more up-to-date than that of `rival`. */
export function isBetter(model: Model, id: ServerId, rival: ServerId): boolean {
  const [theirs, own] = [memoryOf(model, id), memoryOf(model, rival)];
  return isBefore(own.lastTerm, own.last, theirs.lastTerm, theirs.last);
}

const thoseNoBetter = define(SERVERS, "Model Name", (model, rival) => ({
  has: (id) => !isBetter(model, id, rival),
}));

/** The servers outside `up` whose logs are no better are a quorum of `members`. */
const couldElect = (model: Model, rival: ServerId, members: Configuration, up: Configuration) =>
  isQuorum(members, (id) => !up.voters.includes(id) && !isBetter(model, id, rival));

const membersOf = (state: State): Configuration => latest(state).configuration;

/** Each quorum of a rival has a server of `up`, or one with a better log. */
export const rivalLacksAQuorum = lemma({
  takes: "Model Name State Name State Members",
  given: (model, rival, state, leader, own, up) =>
    ModelInvariant(model) &&
    Math.min(state.configurations.length, own.configurations.length) > 0 &&
    model.role(leader) === "leader" &&
    memoryOf(model, rival).lastTerm <= memoryOf(model, leader).term &&
    votersOf(membersOf(state)) === votersIn(model, memoryOf(model, rival)) &&
    votersOf(membersOf(own)) === votersIn(model, memoryOf(model, leader)) &&
    isQuorum(membersOf(own), (id) => up.voters.includes(id)),
  shows: (model, rival, state, _leader, _own, up) =>
    !couldElect(model, rival, membersOf(state), up),
  proof(model, rival, state, leader, own, up) {
    const [members, leaders] = value(() => [membersOf(state), membersOf(own)] as const);
    if (!value(() => couldElect(model, rival, members, up))) return;
    const [{ lastTerm, last }, { term }] = [memoryOf(model, rival), memoryOf(model, leader)];
    const [base, quorum] = [lastEntryOf(model, rival), thoseNoBetter(model, rival)];
    knowModel(model);
    memoryAgreesWithHistoryHolds(model, rival, 0);
    memoryAgreesWithHistoryHolds(model, leader, 0);
    fold(Quorum, base, quorum);
    fold(NoNearCommitAfter, model, lastTerm, last - 1, term, (commitTerm, index) => {
      if (!model.hasCommit(commitTerm, index)) return;
      const server = inCommitQuorum(model, commitTerm, index, base, quorum);
      const view = memoryOf(model, server);
      leaderCompletenessHolds(model, view.term);
      fold(LaterLeadersHave, model, commitTerm, index, view.term, (laterTerm) =>
        unfold(LeaderCompleteness, model, view.term, commitTerm, index, laterTerm),
      );
      knowQueue(model, server);
      pendingViewsKeepAcknowledged(model, server, model.now(server), commitTerm, index);
      knowEntry(model, view.lastTerm, index);
    });
    leaderCompletenessHolds(model, term);
    laterVotersAreNear(model, lastTerm, last - 1, term, model.last(term), term, term);
    const isOutside = (id: ServerId): boolean =>
      !up.voters.includes(id) && !isBetter(model, id, rival);
    inBoth(votersOf(members), isOutside, votersOf(leaders), (id) => up.voters.includes(id));
  },
});

/** Whether the server counts a pre-vote of a better log, and needs nobody of `up`. */
export function countsABetterLog(
  model: Model,
  [id, state, event]: readonly [ServerId, State, Event],
  up: Configuration,
): boolean {
  if (event.kind !== "message" || !isPreVote(event.message)) return false;
  const wouldGrant = (it: ServerId): boolean => !isBetter(model, it, id);
  return (
    state.configurations.length > 0 &&
    isQuorum(latest(state).configuration, (it) => !up.voters.includes(it)) &&
    !(wouldGrant(event.message.from) && each(preVotesOf(state), wouldGrant))
  );
}

/** `own` is the state of the leader, whose settings are `leader`. */
export const outsiderBecomesNoRival = lemma({
  takes: "Model Config State Event Config State Members",
  given: (model, config, state, event, leader, own, up) =>
    mayStep(model, config, state, event) &&
    isCurrentState(model, config, state) &&
    isCurrentState(model, leader, own) &&
    leads(own) &&
    IsBacked(leader.id, own, up) &&
    config.preVote &&
    !up.voters.includes(config.id) &&
    !isRival(state, up.voters, own.currentTerm) &&
    (event.kind !== "message" || !isThreat(event.message, up.voters, own.currentTerm)) &&
    !countsABetterLog(model, [config.id, state, event], up),
  shows: (_model, config, state, event, _leader, own, up) =>
    !isRival(after(config, state, event), up.voters, own.currentTerm),
  proof(model, config, state, event, leader, own, up) {
    const supporter = value(() => {
      const names = preVotesOf(after(config, state, event));
      const place = first(0, names.length, (it) => up.voters.includes(at(names, it)));
      return place < names.length ? at(names, place) : config.id;
    });
    knowPremises(model, config, state, event);
    unfold(IsBacked, leader.id, own, up);
    byDuties(model, config, state, event, supporter, 0, up, -1, "rules restraint");
    if (value(() => membersOf(state).voters.length === 0)) return;
    knowState(model, config, state);
    knowState(model, leader, own);
    configurationsMatchModel(model, config, state);
    configurationsMatchModel(model, leader, own);
    unfold(LatestConfigurationMatches, model, state);
    unfold(LatestConfigurationMatches, model, own);
    rivalLacksAQuorum(model, config.id, state, leader.id, own, up);
  },
});
