/** What the duties say of the election timers, of requests and refusals, and of terms. */

import { type Effect, type Message, type State, step } from "../../../../kernel/index.ts";
import { last, leads, termAt } from "../../../contract/terms.ts";
import { hasCounts } from "../../../contract/values.ts";
import { neededBy } from "../../../progress/theorem.ts";
import { at, first } from "../../../statement/logic.ts";
import { inventsNoExcuse, isTruthful } from "../../../statement/progress/conduct.ts";
import { campaigns } from "../../../statement/progress/contenders.ts";
import { hearsALeader } from "../../../statement/progress/messages.ts";
import { blocks, mustAsk } from "../../../statement/progress/refusals.ts";
import { isIntact, isToldToCampaign, starts } from "../../../statement/progress/rounds.ts";
import { stirs } from "../../../statement/progress/vacancy.ts";
import { after, mayStep } from "../../cluster/predicates.ts";
import { any, lemma, value } from "../../tactics.ts";
import { does, knowPremises } from "../common.ts";
import { byDuties, byFlow, deedAt } from "../tactics.ts";

/** A request for votes or pre-votes that `candidate` sends at its timeout. */
export const isRequestOf = (candidate: State, it: Message): boolean =>
  (it.kind === "pre-vote-request" || it.kind === "request-vote-request") &&
  isIntact(candidate) &&
  it.term === candidate.currentTerm + 1 &&
  it.lastLogIndex === last(candidate) &&
  it.lastLogTerm === termAt(candidate, last(candidate)) &&
  hasCounts(it) &&
  it.from !== "";

/** The term of the sender of a request. */
export const termOfAsker = (it: Message): number =>
  it.term - (it.kind === "pre-vote-request" ? 1 : 0);

export const isRefusal = (it: Message): boolean =>
  (it.kind === "pre-vote-response" || it.kind === "request-vote-response") &&
  !it.voteGranted &&
  hasCounts(it) &&
  it.from !== "";

/** Each timer that a server needs is running, and none is restarted without a cause. */
export const electionTimersRun = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows(_model, config, state, event) {
    const { state: next, effects } = step(config, state, event);
    const [before, now] = [neededBy(config, state), neededBy(config, next)];
    const [election, minimum] = [starts(effects, "election"), starts(effects, "minimum-election")];
    const hadContact = state.leaderContact && event.kind !== "minimum-election-timeout";
    const isAlone = !leads(state) && !leads(next) && !hearsALeader(state, event);
    const idles = isAlone && campaigns(config.id, state) && !stirs({ event, state, next });
    return {
      isIntact: isIntact(state) && isIntact(next),
      electionRuns:
        !now.election || election || (before.election && event.kind !== "election-timeout"),
      minimumRuns: !next.leaderContact || minimum || hadContact,
      contactFades: !isAlone || !minimum,
      waitsOn: !idles || (campaigns(config.id, next) && !election),
      termNeverFalls: next.currentTerm >= state.currentTerm,
    };
  },
  proof(model, config, state, event) {
    const { effects } = step(config, state, event);
    const positionOf = (timer: string): number => {
      const isIt = (it: Effect): boolean => it.kind === "reset-timer" && it.timer === timer;
      return value(() => first(0, effects.length, (it) => isIt(at(effects, it))));
    };
    knowPremises(model, config, state, event);
    const names = "invariant rules timersRun candidateDuties election minimum";
    const know = (timer: string): void =>
      byDuties(model, config, state, event, "", 0, any("Members"), positionOf(timer), names);
    know("election");
    know("minimum-election");
  },
});

/** A server that begins a campaign asks each voter for a vote or a pre-vote. */
export const timeoutAsksEachVoter = lemma({
  takes: "Model Config State Event Name",
  given: (model, config, state, event, voter) =>
    mayStep(model, config, state, event) &&
    isToldToCampaign({ event, state }) &&
    voter !== config.id &&
    mustAsk(config.id, state, voter),
  shows(_model, config, state, event, voter) {
    const next = after(config, state, event);
    const asks = (it: Message): boolean =>
      it.from === config.id &&
      it.to === voter &&
      isRequestOf(state, it) &&
      termOfAsker(it) === next.currentTerm;
    const kind = next.currentTerm > state.currentTerm;
    const call = [config, state, event] as const;
    return (
      !leads(next) &&
      (kind
        ? does("asksVote", call, [voter, 0], asks)
        : does("asksPreVote", call, [voter, 0], asks))
    );
  },
  proof(model, config, state, event, voter) {
    const position =
      after(config, state, event).currentTerm > state.currentTerm
        ? deedAt("asksVote", config, state, event, voter, 0)
        : deedAt("asksPreVote", config, state, event, voter, 0);
    knowPremises(model, config, state, event);
    byFlow(config, state, voter, any("Members"));
    const names = "invariant rules candidateDuties effectValueRules asksVote asksPreVote";
    byDuties(model, config, state, event, voter, 0, any("Members"), position, names);
  },
});

/** A voter tells a candidate of an earlier term its own, and a blocker joins in. */
export const voterAnswersARequest = lemma({
  takes: "Model Config State Event State",
  given: (model, config, state, event, candidate) =>
    mayStep(model, config, state, event) &&
    event.kind === "message" &&
    event.message.to === config.id &&
    event.message.from !== config.id &&
    isRequestOf(candidate, event.message),
  shows(_model, config, state, event, candidate) {
    if (event.kind !== "message") return true;
    const { message } = event;
    const tells = (it: Message): boolean =>
      it.from === config.id &&
      it.to === message.from &&
      it.term === state.currentTerm &&
      isRefusal(it);
    return {
      tellsItsTerm:
        termOfAsker(message) >= state.currentTerm ||
        does("tellsTerm", [config, state, event], ["", 0], tells),
      joinsIn:
        !blocks(config.id, state, candidate) ||
        !blocks(config.id, after(config, state, event), candidate),
    };
  },
  proof(model, config, state, event) {
    const position = deedAt("tellsTerm", config, state, event, "", 0);
    knowPremises(model, config, state, event);
    byFlow(config, state, "", any("Members"));
    const names = "invariant voterDuties effectValueRules tellsTerm";
    byDuties(model, config, state, event, "", 0, any("Members"), position, names);
  },
});

/** A server that does not lead takes the term of a refusal. */
export const candidateLearnsATerm = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) =>
    mayStep(model, config, state, event) &&
    !leads(state) &&
    event.kind === "message" &&
    event.message.to === config.id &&
    event.message.from !== config.id &&
    isRefusal(event.message),
  shows: (_model, config, state, event) =>
    event.kind !== "message" || after(config, state, event).currentTerm >= event.message.term,
  proof(model, config, state, event) {
    knowPremises(model, config, state, event);
    byDuties(model, config, state, event, "", 0, any("Members"), -1, "candidateDuties");
  },
});

/** No step makes up a term, a contact or a leader's message. */
export const stepInventsNoExcuse = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows(_model, config, state, event) {
    const { state: next, effects } = step(config, state, event);
    return inventsNoExcuse({ config, state, event, next, effects });
  },
  proof(model, config, state, event) {
    const { state: next, effects } = step(config, state, event);
    const isFalse = (it: number): boolean => !isTruthful({ next }, at(effects, it));
    const position = value(() => first(0, effects.length, isFalse));
    knowPremises(model, config, state, event);
    const names = "invariant rules effectRules noticeRules effectValueRules restraint voterDuties";
    byDuties(model, config, state, event, "", 0, any("Members"), position, names);
  },
});
