/** What the duties say of one step of the leader, of one of its followers, and of any server. */

import { type Event, type Message, type ServerId, step } from "../../../../kernel/index.ts";
import { each, leads } from "../../../contract/terms.ts";
import { fitsItsReceiver } from "../../../progress/arrivals.ts";
import { peerIn } from "../../../progress/terms.ts";
import { at, first } from "../../../statement/logic.ts";
import { knowsTrueLeader } from "../../../statement/notices.ts";
import { storedBy } from "../../../statement/progress/catch-up.ts";
import { deposes, follows, isBacked, isInOffice } from "../../../statement/progress/office.ts";
import { isThreat } from "../../../statement/progress/rivals.ts";
import { starts } from "../../../statement/progress/rounds.ts";
import { knowState, lastTermOf, recallServer } from "../../cluster/monotonicity.ts";
import {
  after,
  isCurrentState,
  MessageIsTrue,
  mayStep,
  messageAt,
  sendsAt,
} from "../../cluster/predicates.ts";
import {
  atMostOneLeaderPerTermHolds,
  logsBeginWithFoundingEntryHolds,
} from "../../model/fact-lemmas.ts";
import { any, byStep, fold, have, lemma, predicate, unfold, value } from "../../tactics.ts";
import { does, IsSound, isBetween, knowPremises } from "../common.ts";
import { byDuties, byFlow, deedAt } from "../tactics.ts";

/** The leader is a voter, and `up` is a quorum of its members. */
export const IsBacked = predicate({
  takes: "Name State Members",
  body: (id, state, up) => isBacked(id, state, up.voters),
});

/** The leader has heard `id` since its last election timeout. */
export const HasHeard = predicate({
  takes: "State Name",
  body: (state, id) => peerIn(state, id)?.silentFor === 0,
});

export const isBeat = (it: Message, from: ServerId, to: ServerId, term: number): boolean =>
  it.kind === "heartbeat-request" && isBetween(it, from, to, term) && IsSound(it);

export const isEcho = (it: Message, from: ServerId, to: ServerId, term: number): boolean =>
  it.kind === "heartbeat-response" && isBetween(it, from, to, term) && IsSound(it);

export const commitIn = (it: Message): number =>
  it.kind === "heartbeat-request" ? it.leaderCommit : -1;

export const isElectionTimeout = ({ kind }: Event): boolean => kind === "election-timeout";

/** A leader that has heard all of `up` at each of its timeouts stays in office. */
export const leaderKeepsOffice = lemma({
  takes: "Model Config State Event Members",
  given: (model, config, state, event, up) =>
    mayStep(model, config, state, event) &&
    isInOffice(state) &&
    IsBacked(config.id, state, up) &&
    event.kind !== "transfer-leadership" &&
    !deposes(config, event, state.currentTerm) &&
    (!isElectionTimeout(event) || each(up.voters, (it) => it === config.id || HasHeard(state, it))),
  shows(_model, config, state, event, up) {
    const { state: next, effects } = step(config, state, event);
    return {
      leads: leads(next) && next.currentTerm === state.currentTerm,
      serves: !IsBacked(config.id, next, up) || isInOffice(next),
      waitsAnew: !isElectionTimeout(event) || starts(effects, "election"),
    };
  },
  proof(model, config, state, event, up) {
    const next = after(config, state, event);
    const isSilent = (id: ServerId): boolean =>
      id !== config.id && peerIn(state, id)?.silentFor !== 0;
    const place = value(() => first(0, up.voters.length, (it) => isSilent(at(up.voters, it))));
    if (isElectionTimeout(event) && place < up.voters.length)
      unfold(HasHeard, state, at(up.voters, place));
    knowPremises(model, config, state, event);
    unfold(IsBacked, config.id, state, up);
    const names = "invariant rules leaderDuties officeDuties voterDuties timersRun election";
    byDuties(model, config, state, event, "", 0, up, -1, names);
    if (IsBacked(config.id, next, up)) unfold(IsBacked, config.id, next, up);
  },
});

/** The leader sends `id` each heartbeat, and keeps its response in mind until the next timeout. */
export const leaderHearsItsFollower = lemma({
  takes: "Model Config State Event Members Name",
  given: (model, config, state, event, up, id) =>
    mayStep(model, config, state, event) &&
    leads(state) &&
    leads(after(config, state, event)) &&
    IsBacked(config.id, state, up) &&
    IsBacked(config.id, after(config, state, event), up) &&
    up.voters.includes(id) &&
    id !== config.id,
  shows(_model, config, state, event, _up, id) {
    const [next, term] = [after(config, state, event), state.currentTerm];
    const hears = event.kind === "message" && isEcho(event.message, id, config.id, term);
    const knows = HasHeard(state, id) && !isElectionTimeout(event);
    const isItsBeat = (it: Message): boolean =>
      isBeat(it, config.id, id, term) &&
      commitIn(it) === Math.min(state.commitIndex, storedBy(id, state));
    return {
      beats:
        event.kind !== "heartbeat-timeout" ||
        does("beat", [config, state, event], [id, 0], isItsBeat),
      notes: !(hears || knows) || HasHeard(next, id),
    };
  },
  proof(model, config, state, event, up, id) {
    const { state: next, effects } = step(config, state, event);
    const position = deedAt("beat", config, state, event, id, 0);
    knowPremises(model, config, state, event);
    unfold(IsBacked, config.id, state, up);
    unfold(IsBacked, config.id, next, up);
    const names = "invariant peerDuties effectValueRules effectDuties beat";
    byDuties(model, config, state, event, id, 0, up, position, names);
    byFlow(config, state, id, up);
    byFlow(config, next, id, up);
    if (HasHeard(state, id)) unfold(HasHeard, state, id);
    if (event.kind === "message" && IsSound(event.message)) unfold(IsSound, event.message);
    if (value(() => peerIn(next, id)?.silentFor === 0)) fold(HasHeard, next, id);
    if (event.kind === "heartbeat-timeout" && sendsAt(effects, position))
      fold(IsSound, messageAt(effects, position));
  },
});

/** Only a timeout or news of a later term takes a follower from its leader. */
export const followerKeepsItsLeader = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) =>
    mayStep(model, config, state, event) &&
    follows(state, state.currentTerm) &&
    !isElectionTimeout(event) &&
    event.kind !== "minimum-election-timeout" &&
    !deposes(config, event, state.currentTerm),
  shows: (_model, config, state, event) => follows(after(config, state, event), state.currentTerm),
  proof(model, config, state, event) {
    knowPremises(model, config, state, event);
    const names = "invariant rules restraint loyalty voterDuties";
    byDuties(model, config, state, event, "", 0, any("Members"), -1, names);
  },
});

/** No step lowers the commit index. */
export const commitNeverFalls = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows: (_model, config, state, event) =>
    after(config, state, event).commitIndex >= state.commitIndex,
  proof(model, config, state, event) {
    knowPremises(model, config, state, event);
    byStep(model, config, state, event, -1, "rules");
  },
});

/** A server follows and answers a heartbeat of the leader of `term`, and restarts both timers. */
export const heartbeatRestartsTimers = lemma({
  takes: "Model Config State Event Name Int",
  given: (model, config, state, event, leader, term) =>
    event.kind === "message" &&
    isBeat(event.message, leader, config.id, term) &&
    state.currentTerm <= term &&
    isCurrentState(model, config, state) &&
    mayStep(model, config, state, event) &&
    MessageIsTrue(model, event.message) &&
    knowsTrueLeader(model, state) &&
    model.hasLed(leader, term) &&
    leader !== config.id &&
    (config.preVote || config.checkQuorum),
  shows(_model, config, state, event, leader, term) {
    const { state: next, effects } = step(config, state, event);
    const fits = (it: Message): boolean => isEcho(it, config.id, leader, term);
    return {
      follows: follows(next, term),
      learns: event.kind !== "message" || next.commitIndex >= commitIn(event.message),
      answers: does("echo", [config, state, event], ["", 0], fits),
      waitsAnew: starts(effects, "election") && starts(effects, "minimum-election"),
    };
  },
  proof(model, config, state, event, leader) {
    if (event.kind !== "message") return;
    const [{ message }, { effects }] = [event, step(config, state, event)];
    const position = deedAt("echo", config, state, event, "", 0);
    knowState(model, config, state);
    unfold(MessageIsTrue, model, message);
    unfold(IsSound, message);
    recallServer(model, config, state, message.term);
    logsBeginWithFoundingEntryHolds(model, lastTermOf(state));
    logsBeginWithFoundingEntryHolds(model, message.term);
    atMostOneLeaderPerTermHolds(model, leader, state.leaderId ?? "", message.term);
    have(() => fitsItsReceiver(state, message, 0));
    knowPremises(model, config, state, event);
    byFlow(config, state, "", any("Members"));
    const names = "followerDuties effectValueRules effectDuties echo election minimum";
    byDuties(model, config, state, event, "", 0, any("Members"), position, names);
    if (sendsAt(effects, position)) fold(IsSound, messageAt(effects, position));
  },
});

/** A server that stays within `term` sends no threat, if it has a leader or is not in `up`. */
export const stepSendsNoThreat = lemma({
  takes: "Model Config State Event Members Int Int",
  given(model, config, state, event, up, term) {
    const next = after(config, state, event);
    const defends =
      (leads(state) || state.leaderContact) &&
      state.currentTerm === term &&
      !deposes(config, event, term);
    return (
      mayStep(model, config, state, event) &&
      next.currentTerm <= term &&
      (!leads(next) || next.currentTerm < term || isInOffice(next)) &&
      (defends || !up.voters.includes(config.id))
    );
  },
  shows(_model, config, state, event, up, term, position) {
    const { effects } = step(config, state, event);
    return !sendsAt(effects, position) || !isThreat(messageAt(effects, position), up.voters, term);
  },
  proof(model, config, state, event, up, _term, position) {
    const { effects } = step(config, state, event);
    if (!sendsAt(effects, position)) return;
    knowPremises(model, config, state, event);
    byStep(model, config, state, event, position, "rules effectRules noticeRules leaseEffectRules");
    const names = "effectValueRules effectDuties voterDuties grants";
    byDuties(model, config, state, event, "", 0, up, position, names);
  },
});
