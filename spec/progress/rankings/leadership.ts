/**
 * A leader stays in office until a cause outside it ends that, such as a later term. No server
 * disturbs it without a cause.
 */
import type { Event, ServerId, Term } from "../../../kernel/index.ts";
import { requestIn } from "../../contract/leases.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { each, isQuorum, last, latest, leads, messageOf } from "../../contract/terms.ts";
import { isEligible, isUpToDate } from "../../statement/progress/contenders.ts";
import { deedsOf } from "../duties/deeds.ts";
import { restraint, voterDuties } from "../duties/elections.ts";
import { loyalty, officeDuties, winnerDuties } from "../duties/leadership.ts";
import { arrived } from "../duties/messages.ts";
import { leaderDuties, peerDuties } from "../duties/replication.ts";
import { awaitsCommit, isInOffice, winsElection } from "../milestones.ts";
import {
  durableIn,
  hasPreVoted,
  hearsAnswer,
  isCounted,
  isQuorumIn,
  isStart,
  peerIn,
  peersOf,
  sent,
  termOf,
  tracksContact,
  type Watch,
} from "../terms.ts";
import { timersRun } from "../theorem.ts";
import {
  answerTo,
  anyEffect,
  arrival,
  BEAT,
  type Call,
  effectOf,
  isItsLeader,
  keepsTheRules,
  outcome,
  sameVoters,
  situation,
  step,
  TIMEOUT,
} from "./steps.ts";

export function winnerTakesOffice(watch: Watch, call: Call, event: Event): void {
  const { s, n, did } = call;
  const move = step(call, event, watch);
  given(winsElection, s, n);
  given(winnerDuties, move);
  given(timersRun, move, n, did);
  keepsTheRules(move);
  show(isInOffice, n);
  show(awaitsCommit, n, last(n));
  show(outcome, {
    keepsItsVoters: sameVoters(s, n),
    hasTimeToBeHeard: did.election && did.heartbeat,
    nobodyIsCounted: durableIn(n) < last(n) && (move.nextPeer?.matchIndex ?? 0) < last(n),
  });
}

/**
 * A leader that is not handing over still leads after a step, unless a later term arrives, a
 * transfer is asked for, or CheckQuorum finds no quorum. The clauses of `situation` rule out these
 * three causes.
 */
export function leaderStaysInOffice(watch: Watch, call: Call, event: Event): void {
  const { config, s, n } = call;
  const move = step(call, event, watch);
  given(isInOffice, s);
  for (const duties of [leaderDuties, officeDuties, restraint]) given(duties, move);
  keepsTheRules(move);
  const wasHeard = (id: ServerId): boolean => id === config.id || peerIn(s, id)?.silentFor === 0;
  given(situation, {
    noLaterTermArrives: termOf(messageOf(event)) <= s.currentTerm,
    nobodyAsksForATransfer: event.kind !== "transfer-leadership",
    hearsItsQuorum:
      event.kind !== "election-timeout" ||
      !config.checkQuorum ||
      (isQuorumIn(s, watch.up) && each(watch.up, wasHeard)),
  });
  const isVoter = latest(n).configuration.voters.includes(config.id);
  show(outcome, {
    keepsItsTerm: leads(n) && n.currentTerm === s.currentTerm,
    staysAVoter:
      event.kind === "propose-configuration" ||
      isVoter === latest(s).configuration.voters.includes(config.id),
  });
  if (isVoter || n.commitIndex === s.commitIndex) show(isInOffice, n);
}

/**
 * One heartbeat keeps a leader and its follower in their roles. The leader sends it (`a`), the
 * follower restarts its timers (`b`), and the leader notes that it has heard the follower (`c`).
 */
export function heartbeatKeepsBoth(watch: Watch, a: Call, b: Call, c: Call): void {
  const beat = step(a, BEAT, watch);
  given(peerDuties, beat);
  given(situation, {
    isTracked: beat.peer !== null && beat.nextPeer !== null,
    follows: b.s.currentTerm <= a.s.currentTerm,
    stays: isItsLeader(a, c),
  });
  const echo = answerTo(a, beat, (it) => it.beat, b);
  const response = effectOf(b, echo, (it) => it.echo);
  const end = arrival(c, response, watch);
  given(peerDuties, end);
  given(situation, { isTracked: end.peer !== null && end.nextPeer !== null });
  show(outcome, {
    follows: b.n.leaderId === a.config.id && b.n.currentTerm === a.s.currentTerm,
    waitsAnew: b.did.election && b.n.role.kind === "follower" && b.n.blocksCandidate !== true,
    defends: !tracksContact(b.config, b.n) || (b.n.leaderContact && b.did.minimum),
    isHeard: end.nextPeer?.silentFor === 0 && end.nextPeer.isUnreachable !== true,
  });
}

/** Between two timeouts, a leader neither forgets nor invents that it has heard a peer. */
export function leaderKnowsWhoAnswered(watch: Watch, call: Call, event: Event): void {
  const move = step(call, event, watch);
  const { peer: a, nextPeer: b } = move;
  given(peerDuties, move);
  given(situation, { isTracked: a !== null && b !== null });
  const isTimeout = event.kind === "election-timeout";
  const isSilent = isTimeout || (a?.silentFor !== 0 && !hearsAnswer(move));
  const isReported = event.kind === "peer-unreachable" || event.kind === "snapshot-failed";
  show(outcome, {
    staysHeard: a?.silentFor !== 0 || b?.silentFor === (isTimeout ? 1 : 0),
    staysSilent:
      !isSilent || each(peersOf(call.n), (it) => it.id !== watch.peer || it.silentFor !== 0),
    staysReachable:
      a?.isUnreachable === true ||
      b?.isUnreachable !== true ||
      (isReported && event.peer === watch.peer),
  });
}

/**
 * With CheckQuorum, a leader that has heard no quorum steps down at its election timeout. Here `up`
 * includes the leader and every peer that it has heard.
 */
export function lonelyLeaderStepsDown(watch: Watch, call: Call): void {
  const [{ config, s, n }, { up }] = [call, watch];
  given(leaderDuties, step(call, TIMEOUT, watch));
  given(situation, {
    checks: leads(s) && config.checkQuorum && up.includes(config.id),
    isLonely:
      !isQuorumIn(s, up) && each(peersOf(s), (it) => it.silentFor !== 0 || up.includes(it.id)),
  });
  show(outcome, { yields: !leads(n) });
}

export function followerStays(watch: Watch, call: Call, event: Event): void {
  const { s, n } = call;
  const [move, m] = [step(call, event, watch), messageOf(event)];
  for (const duties of [loyalty, restraint]) given(duties, move);
  given(situation, {
    follows: s.role.kind === "follower",
    hearsItsLeaderInTime: !isStart(event) && event.kind !== "minimum-election-timeout",
    noLaterTermArrives: termOf(m) <= s.currentTerm,
    isNotInvited: m?.kind !== "timeout-now-request",
  });
  show(outcome, {
    doesNotCampaign: n.role.kind === "follower" && n.currentTerm <= s.currentTerm,
    keepsItsLeader: s.leaderId === null || n.leaderId === s.leaderId,
    keepsContact: !s.leaderContact || n.leaderContact,
  });
}

/** If no server and no message has a term above `top`, only an election can bring a later term. */
export function laterTermNeedsElection(watch: Watch, call: Call, event: Event, top: Term): void {
  const { config, s, n } = call;
  const [move, m] = [step(call, event, watch), messageOf(event)];
  given(restraint, move);
  given(situation, { isTheHighest: s.currentTerm <= top && termOf(m) <= top });
  const out = sent(anyEffect(call, move));
  const isInvited = m?.kind === "timeout-now-request";
  const mayBegin = isStart(event) && isEligible(config.id, s);
  const isLater = n.currentTerm > top;
  const supports = (id: ServerId): boolean => hasPreVoted(move, id);
  show(outcome, {
    sendsNoLaterTerm: termOf(out) <= n.currentTerm,
    isAnElection: !isLater || (n.role.kind === "candidate" && n.currentTerm === top + 1),
    hasACause: !isLater || mayBegin || isInvited || s.role.kind === "pre-candidate",
    hasPreVotes:
      !isLater || !config.preVote || isInvited || isQuorum(latest(s).configuration, supports),
    countsNoOthers:
      n.role.kind !== "pre-candidate" || !isCounted(n, watch.peer) || supports(watch.peer),
  });
}

/** A leader and those that hear it give no pre-vote. With CheckQuorum they ignore elections too. */
export function rivalIsRefused(watch: Watch, call: Call, event: Event): void {
  const { config, s, n, did } = call;
  const move = step(call, event, watch);
  for (const duties of [voterDuties, leaderDuties]) given(duties, move);
  const effect = anyEffect(call, move);
  given(situation, { isOfThisStep: did.grants || !deedsOf(move, effect).grants });
  const [m, rival, out] = [messageOf(event), arrived(move), sent(effect)];
  const givesPreVote = out?.kind === "pre-vote-response" && out.voteGranted;
  const isRival =
    rival?.kind === "pre-vote-request"
      ? config.checkQuorum || rival.term <= s.currentTerm + 1
      : rival?.kind === "request-vote-request" && config.checkQuorum && !rival.leadershipTransfer;
  const defends = isRival && (leads(s) || s.leaderContact);
  show(outcome, {
    supportsNoWorseLog:
      !givesPreVote ||
      (m?.kind === "pre-vote-request" && isUpToDate(s, m.lastLogIndex, m.lastLogTerm)),
    refuses: !defends || (!givesPreVote && !did.grants),
    stays: !defends || (n.currentTerm === s.currentTerm && (!leads(s) || leads(n))),
  });
}

/**
 * A promise holds back a campaign, so promises must be bounded. None is longer than `longest`, a
 * bound on the `minimumElectionTimeout` of every server that has leases on.
 */
export function promisesAreBounded(watch: Watch, call: Call, event: Event, longest: number): void {
  const { config, s, n } = call;
  const move = step(call, event, watch);
  given(voterDuties, move);
  given(situation, {
    isLongest: longest >= 0,
    boundsItsOwn: !config.leaseReads || (config.minimumElectionTimeout ?? 0) <= longest,
    heldSoFar: (s.leasePromise ?? 0) <= longest && (requestIn(messageOf(event)) ?? 0) <= longest,
  });
  const effect = anyEffect(call, move);
  show(outcome, {
    storesNoLonger: (n.leasePromise ?? 0) <= longest,
    asksForNoLonger: (requestIn(sent(effect)) ?? 0) <= longest,
    waitsNoLonger: effect.kind !== "reset-timer" || (effect.atLeast ?? 0) <= longest,
  });
}
