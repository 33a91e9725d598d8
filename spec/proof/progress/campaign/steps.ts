/** What the duties say of one step of a candidate or a voter. `first` is the candidate at first. */

import {
  type Configuration,
  type Event,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../../../kernel/index.ts";
import {
  base,
  each,
  isQuorum,
  last,
  latest,
  leads,
  sameMembers,
  termAt,
} from "../../../contract/terms.ts";
import { hasCounts } from "../../../contract/values.ts";
import { isCounted, isGrant } from "../../../progress/terms.ts";
import { writeOf } from "../../../statement/cluster.ts";
import { hasTermOf, reportsTerm } from "../../../statement/progress/campaign.ts";
import { isNoBetter } from "../../../statement/progress/contenders.ts";
import { isOfALeader, termOfSender } from "../../../statement/progress/messages.ts";
import { isBacked, isInOffice } from "../../../statement/progress/office.ts";
import { isToldToCampaign, starts } from "../../../statement/progress/rounds.ts";
import { isVoter } from "../../../statement/quorum-words.ts";
import { after, mayStep } from "../../cluster/predicates.ts";
import { any, fold, lemma, predicate, unfold } from "../../tactics.ts";
import { does, knowPremises } from "../common.ts";
import { byDuties, byFlow, deedAt } from "../tactics.ts";

const hasALog = (it: State): boolean => last(it) >= base(it) && it.configurations.length > 0;

/** The state has the members and the end of the log of `first`, and `up` is a quorum of voters. */
export const Stands = predicate({
  takes: "State State Members",
  body: (first, state, { voters }) =>
    hasALog(first) &&
    last(state) === last(first) &&
    termAt(state, last(state)) === termAt(first, last(first)) &&
    sameMembers(latest(state).configuration, latest(first).configuration) &&
    each(voters, (it) => isVoter(latest(first).configuration, it)) &&
    isQuorum(latest(first).configuration, (it) => voters.includes(it)),
});

/** The server has no leader, and no better log than `first`. */
export const IsFree = predicate({
  takes: "State State",
  body: (first, state) => !leads(state) && !state.leaderContact && isNoBetter(state, first),
});

/** A request that names the log of `first`. */
export const Asks = predicate({
  takes: "State Message",
  body: (first, it) =>
    (it.kind === "pre-vote-request" || it.kind === "request-vote-request") &&
    hasALog(first) &&
    it.lastLogIndex === last(first) &&
    it.lastLogTerm === termAt(first, last(first)) &&
    hasCounts(it),
});

export const isPre = ({ role }: State): boolean => role.kind === "pre-candidate";
export const isReal = ({ role }: State): boolean => role.kind === "candidate";

export const isRequest = (own: State, it: Message): boolean =>
  it.kind === (isPre(own) ? "pre-vote-request" : "request-vote-request") &&
  it.term === own.currentTerm + (isPre(own) ? 1 : 0);

export const isVote = (own: State, it: Message): boolean =>
  isGrant(own, it) && hasCounts(it) && it.from !== "";

export const lacksOneOf = (state: State, { voters }: Configuration): boolean =>
  !each(voters, (it) => isCounted(state, it));

/** No leader is heard, and no term after `top`. */
function isQuiet(state: State, event: Event, top: number): boolean {
  if (event.kind !== "message" || event.message.term < state.currentTerm) return true;
  return !isOfALeader(event.message) && termOfSender(event.message) <= Math.max(0, top);
}

/** An undisturbed candidate asks each voter, counts each vote, and goes on until it has won. */
export const candidateGoesOn = lemma({
  takes: "Model Config State Event State Members Name",
  given: (model, config, state, event, first, up) =>
    mayStep(model, config, state, event) &&
    Stands(first, state, up) &&
    up.voters.includes(config.id) &&
    !leads(state) &&
    (isToldToCampaign({ event, state }) ||
      ((isPre(state) || isReal(state)) &&
        !leads(after(config, state, event)) &&
        isQuiet(state, event, state.currentTerm))),
  shows(_model, config, state, event, first, up, id) {
    const next = after(config, state, event);
    const elects = next.currentTerm > state.currentTerm;
    const begins = elects || isToldToCampaign({ event, state });
    const isOther = up.voters.includes(id) && id !== config.id;
    const asks = (it: Message): boolean =>
      it.from === config.id && it.to === id && isRequest(next, it) && Asks(first, it);
    const kept = next.role.kind === state.role.kind && next.currentTerm === state.currentTerm;
    const brings = (voter: ServerId): boolean =>
      event.kind === "message"
        ? event.message.from === voter &&
          event.message.to === config.id &&
          voter !== config.id &&
          isVote(state, event.message)
        : voter === config.id && isReal(state) && reportsTerm(event, state);
    const counts = !begins && up.voters.includes(id) && brings(id);
    const call = [config, state, event] as const;
    const write = writeOf(step(config, state, event));
    return {
      stands: Stands(first, next, up) && config.id !== "",
      elects:
        !elects ||
        (isReal(next) &&
          next.currentTerm === state.currentTerm + 1 &&
          (isPre(state) || isToldToCampaign({ event, state })) &&
          write !== null &&
          hasTermOf(write, next)),
      asksFirst:
        elects ||
        !begins ||
        (isPre(next) &&
          next.currentTerm === state.currentTerm &&
          isCounted(next, config.id) &&
          lacksOneOf(next, up)),
      asks:
        !begins ||
        !isOther ||
        (elects ? does("asksVote", call, [id, 0], asks) : does("asksPreVote", call, [id, 0], asks)),
      keeps: begins || (kept && (!isCounted(state, id) || isCounted(next, id))),
      counts: !counts || (isCounted(next, id) && lacksOneOf(next, up)),
    };
  },
  proof(model, config, state, event, first, up, id) {
    const { state: next, effects } = step(config, state, event);
    const kind = next.currentTerm > state.currentTerm;
    const position = kind
      ? deedAt("asksVote", config, state, event, id, 0)
      : deedAt("asksPreVote", config, state, event, id, 0);
    knowPremises(model, config, state, event);
    unfold(Stands, first, state, up);
    byFlow(config, state, id, up);
    const names =
      "invariant rules writeRules candidateDuties effectValueRules asksVote asksPreVote";
    byDuties(model, config, state, event, id, 0, up, position, names);
    fold(Stands, first, next, up);
    const effect = position >= 0 && position < effects.length ? effects[position] : undefined;
    const begins = kind || isToldToCampaign({ event, state });
    if (effect?.kind !== "send" && effect?.kind !== "send-snapshot") return;
    if (begins) fold(Asks, first, effect.message);
  },
});

/** The step in which the candidate wins. */
export const winnerMayServe = lemma({
  takes: "Model Config State Event State Members",
  given: (model, config, state, event, first, up) =>
    mayStep(model, config, state, event) &&
    Stands(first, state, up) &&
    up.voters.includes(config.id) &&
    !leads(state) &&
    leads(after(config, state, event)),
  shows(_model, config, state, event, _first, up) {
    const { state: next, effects } = step(config, state, event);
    const isLeaving = !latest(next).configuration.voters.includes(config.id);
    return {
      serves: isInOffice(next) && next.currentTerm === state.currentTerm,
      waitsAnew: starts(effects, "election"),
      isBacked:
        next.configurations.length > 0 && (isLeaving || isBacked(config.id, next, up.voters)),
    };
  },
  proof(model, config, state, event, first, up) {
    knowPremises(model, config, state, event);
    unfold(Stands, first, state, up);
    byDuties(model, config, state, event, "", 0, up, -1, "invariant rules winnerDuties election");
  },
});

/** `own` is the present state of the candidate `id`. */
export const voterStaysFree = lemma({
  takes: "Model Config State Event State State Name",
  given(model, config, state, event, first, own, id) {
    const next = after(config, state, event);
    const isRival =
      event.kind === "message" &&
      event.message.kind === "request-vote-request" &&
      event.message.from !== id &&
      event.message.term >= state.currentTerm;
    return (
      mayStep(model, config, state, event) &&
      isFreeFor(first, own, id, state) &&
      isQuiet(state, event, own.currentTerm) &&
      (isPre(own) || isReal(own)) &&
      id !== config.id &&
      id !== "" &&
      !isRival &&
      !leads(next) &&
      !(isReal(next) && next.currentTerm > state.currentTerm)
    );
  },
  shows(_model, config, state, event, first, own, id) {
    const it = event.kind === "message" ? event.message : null;
    const isAsked = it?.from === id && it.to === config.id && isRequest(own, it) && Asks(first, it);
    const grants = (out: Message): boolean =>
      out.from === config.id && out.to === id && isVote(own, out);
    return {
      staysFree: isFreeFor(first, own, id, after(config, state, event)),
      grants: !isAsked || does("grants", [config, state, event], ["", 0], grants),
    };
  },
  proof(model, config, state, event, first) {
    const position = deedAt("grants", config, state, event, "", 0);
    knowPremises(model, config, state, event);
    unfold(IsFree, first, state);
    if (event.kind === "message" && Asks(first, event.message)) unfold(Asks, first, event.message);
    byFlow(config, state, "", any("Members"));
    const names =
      "invariant rules effectRules effectValueRules candidateDuties voterDuties restraint grants";
    byDuties(model, config, state, event, "", 0, any("Members"), position, names);
    fold(IsFree, first, after(config, state, event));
  },
});

/** The server can still vote for the candidate `id`, whose state is `own`. */
export function isFreeFor(first: State, own: State, id: ServerId, state: State): boolean {
  const hasItsVote = isPre(own) || state.votedFor === null || state.votedFor === id;
  const isBehind = state.currentTerm < own.currentTerm;
  return (
    IsFree(first, state) && (isBehind || (state.currentTerm === own.currentTerm && hasItsVote))
  );
}
