/**
 * The properties. A live quorum has a voter with all that is committed, and that voter campaigns.
 * So the best candidate has all that is committed too.
 */
import type { Configuration, KernelConfig, ServerId, State } from "../../../../kernel/index.ts";
import { base, each, last, latest, termAt } from "../../../contract/terms.ts";
import { at, first } from "../../../statement/logic.ts";
import { campaigns, knowsVoters } from "../../../statement/progress/contenders.ts";
import { committedPosition, type Run } from "../../../statement/progress/live-quorum.ts";
import { stateOf } from "../../../statement/progress/rounds.ts";
import { isVoter } from "../../../statement/quorum-words.ts";
import { hasVoter } from "../../../statement/voters.ts";
import { probeOf } from "../../cluster/ghost.ts";
import { areVoters, lastTerm } from "../../cluster/link.ts";
import { noChangeBetween } from "../../cluster/members.ts";
import { configurationsMatchModel, knowState, lastTermOf } from "../../cluster/monotonicity.ts";
import {
  ConfigurationsMatch,
  isValid,
  LatestConfigurationMatches,
  matchesModel,
  ServerInvariant,
  StateIsRecorded,
  VotersFollowEntries,
} from "../../cluster/predicates.ts";
import { ChangesAreSerial } from "../../cluster/serial-changes.ts";
import {
  commitCoversEarlierIndexesHolds,
  committedTermsNeverFallHolds,
  everyQuorumHasUpToDateServerHolds,
  leadersLogsMatchHolds,
  logsBeginWithFoundingEntryHolds,
  logsMatchCommittedLogHolds,
  memoryAgreesWithHistoryHolds,
  upToDateLogHasLastCommitHolds,
} from "../../model/fact-lemmas.ts";
import { isBehind } from "../../model/facts.ts";
import { ALL, byVoters, have, lemma, type Model, unfold, value } from "../../tactics.ts";
import { lastCommittedTerm } from "./changes.ts";
import { type Ghost, type Hypothesis, probeWith } from "./invariant.ts";
import { BeginsRight, IsNotAhead } from "./newcomers.ts";

const isKnown = (model: Model, config: KernelConfig, state: State): boolean =>
  isValid(model) && matchesModel(model, config, state) && StateIsRecorded(model, config.id, state);

/**
 * A server campaigns if it is a voter at the last committed index, or at a later `index` of its
 * log. One that knows no voters has no entry of a later term than the last committed one.
 */
export const voterSinceLastCommitCampaigns = lemma({
  takes: "Model Members Config State Int",
  given: (model, members, config, state) =>
    isKnown(model, config, state) &&
    ChangesAreSerial(model) &&
    BeginsRight(members, state) &&
    (members.voters.length > 0 ||
      (IsNotAhead(model, state) && !hasVoter(model.entry(0, 0).config, config.id))),
  shows(model, _members, { id }, state, index) {
    const isInside = index >= model.lastCommitted && index <= last(state);
    const votes = isInside && hasVoter(model.entry(lastTerm(state), index).config, id);
    return {
      campaigns: !votes || campaigns(id, state),
      newcomerIsNotAhead: knowsVoters(state) || lastTerm(state) <= lastCommittedTerm(model),
      commitIsNotAhead:
        state.commitIndex <= model.lastCommitted &&
        termAt(state, state.commitIndex) <= lastCommittedTerm(model),
    };
  },
  proof(model, members, config, state, index) {
    knowState(model, config, state);
    unfold(BeginsRight, members, state);
    if (members.voters.length === 0) unfold(IsNotAhead, model, state);
    const [term, { configurations }] = [lastTermOf(state), state];
    have(() => noChangeBetween(model, state, 0, index));
    const earlier = value(() => at(configurations, Math.max(0, configurations.length - 2)));
    const newest = value(() => latest(state));
    unfold(ChangesAreSerial, model, term, earlier.index, earlier.index);
    unfold(ChangesAreSerial, model, term, earlier.index, newest.index);
    byVoters(earlier.configuration, config.id);
    byVoters(newest.configuration, config.id);
    logsBeginWithFoundingEntryHolds(model, term);
    commitCoversEarlierIndexesHolds(model, term, term, earlier.index);
    committedTermsNeverFallHolds(model);
    configurationsMatchModel(model, config, state);
    unfold(LatestConfigurationMatches, model, state);
    unfold(ConfigurationsMatch, model, state, ALL, index);
    unfold(StateIsRecorded, model, config.id, state);
    unfold(VotersFollowEntries, model, term, base(state), index);
  },
});

/** A state with the highest commit index has the model's last committed voters there. */
export const knowsTheLastCommit = lemma({
  takes: "Model Config State Int",
  given: (model, config, state, position) =>
    isKnown(model, config, state) &&
    state.commitIndex === model.lastCommitted &&
    state.configurations.length > 0 &&
    position === committedPosition(state),
  shows: (model, _config, state, position) =>
    areVoters(
      model.committed(model.lastCommitted),
      at(state.configurations, position).configuration,
    ),
  proof(model, config, state, position) {
    knowState(model, config, state);
    configurationsMatchModel(model, config, state);
    unfold(ConfigurationsMatch, model, state, position, state.commitIndex);
    unfold(StateIsRecorded, model, config.id, state);
    logsBeginWithFoundingEntryHolds(model, lastTermOf(state));
    logsMatchCommittedLogHolds(model, lastTermOf(state));
  },
});

export function concludes(
  { cluster, live }: Run,
  { inner }: Ghost,
  before: Hypothesis,
  config: KernelConfig,
  informed: State,
  committed: Configuration,
  candidate: ServerId,
  voter: ServerId,
): void {
  const { model } = inner.ghost;
  before(probeWith({ config, state: informed }));
  inner.before(probeOf({ part: "changes", config, state: informed }));
  if (!cluster.wasIn(config, informed) || informed.commitIndex !== cluster.requests.committed)
    return;
  unfold(ServerInvariant, model, config, informed);
  if (!value(() => each(live, cluster.isUp))) return;

  const anyLive = (fits: (id: ServerId) => boolean): ServerId =>
    value(() => {
      const position = first(0, live.length, (it) => fits(at(live, it)));
      return position < live.length ? at(live, position) : "";
    });
  const recall = (id: ServerId): void => {
    const turn = cluster.lastTurn(id);
    const { config: settings, state } = cluster.turn(id, turn);
    before(probeWith({ id, turn, newcomer: id }));
    inner.before(probeOf({ id, turnNumber: turn, laterTurn: turn, config: settings, state }));
  };
  // The properties read the end of each live log, so they are defined only if each has one.
  const hasALog = (id: ServerId): boolean =>
    last(stateOf(cluster, id)) >= base(stateOf(cluster, id)) &&
    stateOf(cluster, id).configurations.length > 0;
  const lacking = anyLive((id) => !hasALog(id));
  recall(lacking);
  if (live.includes(lacking))
    unfold(BeginsRight, cluster.history.firstMembers(lacking), stateOf(cluster, lacking));
  have(() => each(live, hasALog));

  logsBeginWithFoundingEntryHolds(model, 0);
  const position = value(() => committedPosition(informed));
  knowsTheLastCommit(model, config, informed, position);
  const current = anyLive((id) => isVoter(committed, id) && !isBehind(model, id));
  everyQuorumHasUpToDateServerHolds(model, committed);
  byVoters({ ...committed }, current);

  const knowServer = (id: ServerId, index: number): void => {
    if (!live.includes(id)) return;
    const turn = cluster.turn(id, cluster.lastTurn(id));
    recall(id);
    knowState(model, turn.config, turn.state);
    memoryAgreesWithHistoryHolds(model, id, 0);
    upToDateLogHasLastCommitHolds(model, lastTermOf(turn.state), last(turn.state));
    const members = cluster.history.firstMembers(id);
    voterSinceLastCommitCampaigns(model, members, turn.config, turn.state, index);
  };
  const [best, asked] = [stateOf(cluster, candidate), stateOf(cluster, voter)];
  knowServer(current, model.lastCommitted);
  knowServer(candidate, 0);
  // If the voter's log continued that of the candidate, the voter would campaign.
  knowServer(voter, last(best));
  if (!live.includes(candidate) || !live.includes(voter)) return;
  byVoters(value(() => latest(best)).configuration, voter);
  const settings = cluster.turn(candidate, cluster.lastTurn(candidate)).config;
  configurationsMatchModel(model, settings, best);
  unfold(LatestConfigurationMatches, model, best);
  leadersLogsMatchHolds(model, lastTermOf(best), lastTermOf(asked));
}
