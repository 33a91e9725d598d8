/**
 * A leader transfers leadership when it is asked to, or when it is no longer a voter. The attempt
 * ends at the latest with the leader's next election timeout.
 */
import type { Event, Message } from "../../../kernel/index.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { last, latest, leads, targetOf } from "../../contract/terms.ts";
import { campaigns, isVoter } from "../../statement/progress/contenders.ts";
import { candidateDuties, restraint } from "../duties/elections.ts";
import { officeDuties } from "../duties/leadership.ts";
import { leaderDuties, peerDuties } from "../duties/replication.ts";
import { commits, isInOffice } from "../milestones.ts";
import { isJoint, isRemoved, type Watch } from "../terms.ts";
import { timersRun } from "../theorem.ts";
import {
  answerTo,
  arrival,
  BEAT,
  type Call,
  effectOf,
  isItsLeader,
  outcome,
  situation,
  step,
} from "./steps.ts";

/**
 * When a voter's answer commits a configuration in which the leader is no voter, the leader begins
 * a transfer to a voter.
 */
export function outsiderHandsOver(watch: Watch, call: Call, message: Message): void {
  const { config, s, n } = call;
  given(officeDuties, step(call, { kind: "message", message }, watch));
  given(commits, s, n, watch.index);
  const { index, configuration } = latest(s);
  given(situation, {
    isNoVoter: !isJoint(s) && !isVoter(configuration, config.id) && index <= watch.index,
    isOfAVoter: isVoter(configuration, message.from),
  });
  const target = targetOf(n);
  show(outcome, {
    choosesAVoter: target !== null && isVoter(latest(n).configuration, target),
    isRemoved: isRemoved(config.id, n),
  });
}

export function handoverBegins(watch: Watch, call: Call): void {
  const [{ config, s, n, did }, to] = [call, watch.peer];
  const move = step(call, { kind: "transfer-leadership", to }, watch);
  given(isInOffice, s);
  for (const duties of [leaderDuties, officeDuties]) given(duties, move);
  given(situation, { isAnotherVoter: to !== config.id && isVoter(latest(s).configuration, to) });
  show(outcome, { begins: targetOf(n) === to, hasTime: did.election });
}

/**
 * A transfer ends. The leader's log does not grow, except to leave a joint configuration, so the
 * target can catch up. Only a commit restarts the election timer that ends the attempt.
 */
export function handoverEnds(watch: Watch, call: Call, event: Event): void {
  const { config, s, n, did } = call;
  const move = step(call, event, watch);
  for (const duties of [leaderDuties, officeDuties, peerDuties, restraint]) given(duties, move);
  given(timersRun, move, n, did);
  given(situation, { handsOver: targetOf(s) === watch.peer });
  const isTimeout = event.kind === "election-timeout";
  const goesOn = !isTimeout && leads(n);
  const { peer, nextPeer } = move;
  show(outcome, {
    logStandsStill: !goesOn || isJoint(s) || last(n) === last(s),
    keepsItsTarget:
      !goesOn || !isVoter(latest(s).configuration, watch.peer) || targetOf(n) === watch.peer,
    waitsForItsTarget:
      !did.handOver || peer === null || nextPeer === null || nextPeer.matchIndex === last(n),
    isNotPutOff: !goesOn || !did.election || n.commitIndex > s.commitIndex,
    resumesOrYields: !isTimeout || !leads(n) || (isInOffice(n) && !isRemoved(config.id, s)),
    hostLearnsOfTheEnd: targetOf(n) !== null || n.currentTerm > s.currentTerm || did.givesUp,
    outsiderRetires: !isTimeout || !isRemoved(config.id, n) || !campaigns(config.id, n),
  });
}

/**
 * A target that has caught up campaigns. The leader sends a heartbeat (`a`), the target responds
 * (`b`), the leader sends TimeoutNow (`c`), and the target begins an election (`d`).
 */
export function targetTakesOver(watch: Watch, a: Call, b: Call, c: Call, d: Call): void {
  const beat = step(a, BEAT, watch);
  given(peerDuties, beat);
  given(situation, {
    isTracked: beat.peer !== null && beat.nextPeer !== null,
    follows: b.s.currentTerm <= a.s.currentTerm,
    stays: isItsLeader(a, c) && targetOf(c.n) === watch.peer,
  });
  const echo = answerTo(a, beat, (it) => it.beat, b);
  const response = effectOf(b, echo, (it) => it.echo);
  const told = arrival(c, response, watch);
  given(peerDuties, told);
  given(situation, {
    hasCaughtUp: told.peer !== null && told.nextPeer?.matchIndex === last(c.n),
    isTheTarget: d.config.id === watch.peer,
    stillFollows: d.s.leaderId === b.n.leaderId && d.s.currentTerm === b.n.currentTerm,
  });
  const invitation = effectOf(c, told, (it) => it.handOver);
  given(candidateDuties, arrival(d, invitation, watch));
  given(situation, { hasThatLog: isVoter(latest(d.s).configuration, watch.peer) });
  show(outcome, {
    campaigns: d.n.role.kind === "candidate" && d.n.currentTerm === a.s.currentTerm + 1,
    hasTime: d.did.election,
  });
}
