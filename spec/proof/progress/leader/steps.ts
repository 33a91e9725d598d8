/** What the duties say of one step, in numbers and single messages. */

import {
  type Effect,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../../../kernel/index.ts";
import { last, leads } from "../../../contract/terms.ts";
import { fitsItsLeader, fitsItsReceiver } from "../../../progress/arrivals.ts";
import type { Deeds } from "../../../progress/duties/deeds.ts";
import { peerIn, tier } from "../../../progress/terms.ts";
import { at, first } from "../../../statement/logic.ts";
import { knowsTrueLeader } from "../../../statement/notices.ts";
import { storedBy } from "../../../statement/progress/catch-up.ts";
import { isListed } from "../../../statement/progress/office.ts";
import { starts } from "../../../statement/progress/rounds.ts";
import { knowState, lastTermOf, recallServer } from "../../cluster/monotonicity.ts";
import {
  after,
  eventIsTrue,
  isCurrentState,
  MessageIsTrue,
  mayStep,
  messageAt,
  ServerInvariant,
  sendsAt,
} from "../../cluster/predicates.ts";
import { WellFormedMessage } from "../../cluster/restarts.ts";
import {
  atMostOneLeaderPerTermHolds,
  logsBeginWithFoundingEntryHolds,
  memoryAgreesWithHistoryHolds,
  storedIsWithinLeadersLogHolds,
} from "../../model/fact-lemmas.ts";
import { any, fold, have, lemma, predicate, unfold, value } from "../../tactics.ts";
import { does, IsSound, isBetween, knowPremises } from "../common.ts";
import { byDuties, byFlow, deedAt } from "../tactics.ts";

/** What a leader knows of a peer. The tier is -1 if there is no such record. */
export interface Pace {
  readonly tier: number;
  readonly match: number;
  readonly next: number;
}

export const NO_PEER: Pace = { tier: -1, match: 0, next: 0 };

export function paceOf(state: State, id: ServerId): Pace {
  const peer = peerIn(state, id);
  if (peer === null) return NO_PEER;
  return { tier: tier(peer), match: peer.matchIndex, next: peer.nextIndex };
}

/** The leader's record of the peer `id` has this `Pace`. */
export const Tracks = predicate({
  takes: "State Name Int Int Int",
  body(state, id, tier, match, next) {
    const pace = paceOf(state, id);
    return pace.tier === tier && pace.match === match && pace.next === next;
  },
});

/** The follower must accept it, and its answer raises `match`. */
export const isSure = ({ match }: Pace, it: Message): boolean =>
  it.kind === "install-snapshot-request"
    ? it.snapshot.lastIndex > match
    : it.kind === "append-entries-request" && it.prevLogIndex === match && it.entries.length > 0;

const isProbed = ({ tier, match, next }: Pace, index: number): boolean =>
  tier === 1 ? index === next - 1 : tier === 2 && index > match;

export const isQuestion = (pace: Pace, it: Message): boolean =>
  it.kind === "append-entries-request" && isProbed(pace, it.prevLogIndex);

export const isGain = ({ match }: Pace, it: Message): boolean =>
  it.kind === "append-entries-accepted" && it.matchIndex > match;

/** The answer to a question. */
export const isNews = (pace: Pace, it: Message): boolean =>
  it.kind === "append-entries-accepted"
    ? isGain(pace, it) || (it.matchIndex === pace.match && isProbed(pace, it.matchIndex))
    : it.kind === "append-entries-rejected" &&
      it.prevLogIndex > pace.match &&
      isProbed(pace, it.prevLogIndex);

export const isTransfer = ({ next }: Pace, it: Message): boolean =>
  it.kind === "install-snapshot-request" && it.snapshot.lastIndex === next - 1;

/** The order of `isBelow`, in which a transfer that brings nothing is below any other. */
export const isLower = (b: Pace, a: Pace): boolean =>
  b.tier < a.tier ||
  (b.tier === a.tier && a.tier === 1 && b.next < a.next) ||
  (b.tier === a.tier && a.tier === 3 && b.next === b.match + 1 && b.next < a.next);

/** Each message that a step sends is one that its receiver does not reject as malformed. */
export const sentMessageIsSound = lemma({
  takes: "Model Config State Event Int",
  given(model, config, state, event, position) {
    const { effects } = step(config, state, event);
    const isSent = sendsAt(effects, position) && WellFormedMessage(messageAt(effects, position));
    return mayStep(model, config, state, event) && isSent;
  },
  shows: (_model, config, state, event, position) =>
    IsSound(messageAt(step(config, state, event).effects, position)),
  proof(model, config, state, event, position) {
    const message = value(() => messageAt(step(config, state, event).effects, position));
    const names = "invariant effectRules effectValueRules effectDuties";
    knowPremises(model, config, state, event);
    byFlow(config, state, "", any("Members"));
    byDuties(model, config, state, event, "", 0, any("Members"), position, names);
    unfold(WellFormedMessage, message);
    fold(IsSound, message);
  },
});

/** A server answers the leader of its term or a later one. It has acknowledged up to `match`. */
export const followerAnswers = lemma({
  takes: "Model Config State Event Int",
  given(model, config, state, event, match) {
    if (event.kind !== "message") return false;
    const { kind, from, to, term } = event.message;
    return (
      (kind === "heartbeat-request" ||
        kind === "append-entries-request" ||
        kind === "install-snapshot-request") &&
      isCurrentState(model, config, state) &&
      mayStep(model, config, state, event) &&
      MessageIsTrue(model, event.message) &&
      IsSound(event.message) &&
      knowsTrueLeader(model, state) &&
      model.hasLed(from, term) &&
      to === config.id &&
      from !== to &&
      term >= state.currentTerm &&
      (match === 0 || match <= model.stored(to, term))
    );
  },
  shows(_model, config, state, event, match) {
    if (event.kind !== "message") return true;
    const asked = event.message;
    const fits = (it: Message): boolean => {
      if (!isBetween(it, asked.to, asked.from, asked.term)) return false;
      if (asked.kind === "heartbeat-request") return it.kind === "heartbeat-response";
      if (asked.kind === "install-snapshot-request")
        return it.kind === "append-entries-accepted" && it.matchIndex >= asked.snapshot.lastIndex;
      if (asked.kind !== "append-entries-request") return false;
      return it.kind === "append-entries-accepted"
        ? it.matchIndex >= asked.prevLogIndex + asked.entries.length
        : it.kind === "append-entries-rejected" &&
            it.prevLogIndex === asked.prevLogIndex &&
            it.prevLogIndex > match;
    };
    const call = [config, state, event] as const;
    return asked.kind === "heartbeat-request"
      ? does("echo", call, ["", match], fits)
      : does("answer", call, ["", match], fits);
  },
  proof(model, config, state, event, match) {
    if (event.kind !== "message") return;
    const { message } = event;
    const { from, term } = message;
    knowState(model, config, state);
    unfold(MessageIsTrue, model, message);
    unfold(IsSound, message);
    recallServer(model, config, state, term);
    logsBeginWithFoundingEntryHolds(model, lastTermOf(state));
    logsBeginWithFoundingEntryHolds(model, term);
    atMostOneLeaderPerTermHolds(model, from, state.leaderId ?? "", term);
    have(() => fitsItsReceiver(state, message, match));
    knowPremises(model, config, state, event);
    const names = "followerDuties echo answer";
    byDuties(model, config, state, event, "", match, any("Members"), -1, names);
  },
});

/** A leader's heartbeat timer runs, and is restarted only when it has fired. */
export const heartbeatTimerRuns = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows(_model, config, state, event) {
    const { state: next, effects } = step(config, state, event);
    const restarts = starts(effects, "heartbeat");
    const runs = leads(state) && event.kind !== "heartbeat-timeout";
    return { runs: !leads(next) || runs || restarts, isNotPutOff: !runs || !restarts };
  },
  proof(model, config, state, event) {
    const { effects } = step(config, state, event);
    const isStart = (it: Effect): boolean => it.kind === "reset-timer" && it.timer === "heartbeat";
    const position = value(() => first(0, effects.length, (it) => isStart(at(effects, it))));
    knowPremises(model, config, state, event);
    const names = "invariant rules timersRun heartbeat";
    byDuties(model, config, state, event, "", 0, any("Members"), position, names);
  },
});

/** The record of the peer `id` goes from `a` to `b`. */
export const leaderDoesItsPart = lemma({
  takes: "Model Config State Event Name Int Int Int Int Int Int",
  given: (model, config, state, event, id, tier, match, next, newTier, newMatch, newNext) =>
    isCurrentState(model, config, state) &&
    mayStep(model, config, state, event) &&
    eventIsTrue(model, config.id, event) &&
    Tracks(state, id, tier, match, next) &&
    Tracks(after(config, state, event), id, newTier, newMatch, newNext),
  shows(_model, config, state, event, id, tier, match, next, newTier, newMatch, newNext) {
    const [a, b] = [
      { tier, match, next },
      { tier: newTier, match: newMatch, next: newNext },
    ];
    const sends = (kind: keyof Deeds, holds: (it: Message) => boolean): boolean =>
      does(kind, [config, state, event], [id, 0], (it) => {
        return isBetween(it, config.id, id, state.currentTerm) && holds(it);
      });
    const hears = (holds: (it: Message) => boolean): boolean =>
      event.kind === "message" &&
      isBetween(event.message, id, config.id, state.currentTerm) &&
      IsSound(event.message) &&
      holds(event.message);
    const isReport =
      (event.kind === "snapshot-sent" || event.kind === "snapshot-failed") &&
      event.peer === id &&
      event.term === state.currentTerm &&
      event.lastIndex === next - 1;
    const stillWaits = tier === 3 && newTier === 3 && next === newNext && !isReport;
    const n = after(config, state, event);
    const stays = tier >= 0 && newTier >= 0;
    const isStuck =
      stays && match < last(state) && newMatch === match && !sends("sure", (it) => isSure(a, it));
    const isAlike = isStuck && !isLower(b, a);
    return {
      keepsItsTerm: newTier < 0 || (leads(n) && n.currentTerm === state.currentTerm),
      reportIsOwed: newTier !== 3 || stillWaits || sends("snapshot", (it) => isTransfer(b, it)),
      onlyGrows: !stays || (newMatch >= match && last(n) >= last(state)),
      gains: !stays || !hears((it) => isGain(a, it)) || newMatch > match,
      rankNeverRises: !isAlike || (newTier === tier && (tier === 2 || newNext === next)),
      beats:
        !stays ||
        event.kind !== "heartbeat-timeout" ||
        sends("beat", (it) => it.kind === "heartbeat-request"),
      asks:
        !isAlike ||
        tier === 3 ||
        !hears((it) => it.kind === "heartbeat-response") ||
        sends("question", (it) => isQuestion(a, it)),
      newsHelps: !isAlike || !hears((it) => isNews(a, it)),
      reportHelps: !isAlike || tier !== 3 || !isReport,
    };
  },
  proof(model, config, state, event, id, tier, match, next, newTier, newMatch, newNext) {
    unfold(Tracks, state, id, tier, match, next);
    unfold(Tracks, after(config, state, event), id, newTier, newMatch, newNext);
    knowPremises(model, config, state, event);
    if (event.kind === "message") {
      const { message } = event;
      unfold(MessageIsTrue, model, message);
      if (IsSound(message)) unfold(IsSound, message);
      memoryAgreesWithHistoryHolds(model, config.id, message.term);
      storedIsWithinLeadersLogHolds(model, message.from, message.term);
      have(() => fitsItsLeader(state, message));
    }
    const position = deedAt("snapshot", config, state, event, id, 0);
    const names = "invariant rules peerDuties sure snapshot beat question";
    byDuties(model, config, state, event, id, 0, any("Members"), position, names);
  },
});

/** A leader tracks each other member, within the bounds of its log. */
export const memberIsTracked = lemma({
  takes: "Model Config State Name Int Int Int",
  given: (model, config, state, id, tier, match, next) =>
    ServerInvariant(model, config, state) && Tracks(state, id, tier, match, next),
  shows: (model, config, state, id, tier, match, next) => ({
    isTracked: !leads(state) || id === config.id || !isListed(id, state) || tier >= 0,
    isKnown: storedBy(id, state) === match && tier <= 3 && (tier < 0 || leads(state)),
    isInLog: tier < 0 || (0 <= match && match < next && next <= last(state) + 1),
    isStored: match === 0 || match <= model.stored(id, state.currentTerm),
    isFirstTier: tier !== 0 || next === match + 1,
  }),
  proof(model, config, state, id, tier, match, next) {
    unfold(ServerInvariant, model, config, state);
    unfold(Tracks, state, id, tier, match, next);
    byFlow(config, state, id, any("Members"));
  },
});
