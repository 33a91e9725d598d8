/**
 * A leader is elected. `up` lists the servers that stay up and connected. The rank is, in this
 * order: how many of them do not campaign, how far the candidate is behind the highest term,
 * whether it still asks for pre-votes, and how many voters of `up` it has not yet counted.
 */
import type { Event, PersistEffect, ServerId, State, Term } from "../../../kernel/index.ts";
import { hasBounds } from "../../contract/host/life.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { writeRules } from "../../contract/rules.ts";
import { each, last, latest, leads, messageOf, termAt } from "../../contract/terms.ts";
import { at } from "../../statement/logic.ts";
import { campaigns, isUpToDate, isVoter, mustJoinIn } from "../../statement/progress/contenders.ts";
import type { Move } from "../duties/deeds.ts";
import { candidateDuties, restraint, voterDuties } from "../duties/elections.ts";
import { electable, type Live } from "../live-quorum.ts";
import { isFavourite, winsElection } from "../milestones.ts";
import {
  hearsLeader,
  isCounted,
  isGrant,
  isOfLeader,
  isQuorumIn,
  isStart,
  lacksOneOf,
  termOf,
  type Watch,
} from "../terms.ts";

import {
  arrival,
  type Call,
  contractOf,
  effectOf,
  outcome,
  sameVoters,
  situation,
  step,
  TIMEOUT,
} from "./steps.ts";

const lastTerm = (s: State): number => termAt(s, last(s));
const hasWon = ({ s, n }: Call): boolean =>
  s.role.kind === "candidate"
    ? leads(n)
    : s.role.kind !== "follower" && n.role.kind === "candidate";
const awaitsAVote = ({ s, n }: Call, { up }: Watch): boolean =>
  !isQuorumIn(s, up) || lacksOneOf(s, up, (it) => isCounted(n, it));

/**
 * Whether the event leaves a campaign undisturbed: it starts no new campaign, is no message of a
 * current leader, and tells of no later term.
 */
function isQuiet(s: State, event: Event): boolean {
  const m = messageOf(event);
  if (m === null) return event.kind !== "election-timeout" && event.kind !== "campaign";
  const isProposed =
    m.kind === "pre-vote-request" || (m.kind === "pre-vote-response" && m.voteGranted);
  return m.term < s.currentTerm || (!isOfLeader(m) && (isProposed || m.term === s.currentTerm));
}

export function campaignIsNeverSetBack(watch: Watch, call: Call, event: Event): void {
  const { config, s, n } = call;
  const move = step(call, event, watch);
  given(candidateDuties, move);
  given(voterDuties, move);
  given(situation, { isUndisturbed: !leads(s) && !leads(n) && isQuiet(s, event) });
  const isSame = n.role.kind === s.role.kind && n.currentTerm === s.currentTerm;
  show(outcome, {
    keepsItsLog: last(n) === last(s) && lastTerm(n) === lastTerm(s) && sameVoters(s, n),
    keepsCampaigning: !campaigns(config.id, s) || campaigns(config.id, n),
    keepsItsVotes:
      hasWon(call) || (isSame && (!isCounted(s, watch.peer) || isCounted(n, watch.peer))),
    contactRunsOut:
      !n.leaderContact || (s.leaderContact && event.kind !== "minimum-election-timeout"),
  });
}

/** A campaign begins at a timeout, or after its pre-votes. */
function begin(watch: Watch, a: Call, event: Event): Move {
  const { config, s, n } = a;
  const first = step(a, event, watch);
  given(candidateDuties, first);
  const isTimeout = event.kind === "election-timeout" && campaigns(config.id, s);
  given(situation, {
    begins: !leads(s) && (isTimeout || (isQuiet(s, event) && hasWon(a) && !leads(n))),
  });
  const isVote = n.role.kind === "candidate";
  show(outcome, {
    campaigns: isVote || (n.role.kind === "pre-candidate" && awaitsAVote(a, watch)),
  });
  return first;
}

/**
 * A candidate's own vote comes to count. Step `a` begins the election, and step `b` takes the
 * report that its write is durable. A sole voter has then won.
 */
export function ownVoteIsStored(
  watch: Watch,
  a: Call,
  event: Event,
  write: PersistEffect | null,
  b: Call,
): void {
  given(writeRules, contractOf(begin(watch, a, event)), write);
  given(situation, {
    isAnElection: a.n.role.kind === "candidate" && b.s.role.kind === "candidate",
    goesOn: b.config.id === a.config.id && b.s.currentTerm === a.n.currentTerm,
  });
  show(outcome, { asksForAWrite: write !== null });
  const { currentTerm, lastIndex, lastTerm } = write as PersistEffect;
  given(candidateDuties, step(b, { kind: "persisted", currentTerm, lastIndex, lastTerm }, watch));
  if (!isCounted(b.n, b.config.id) || !awaitsAVote(b, watch)) show(winsElection, b.s, b.n);
}

/** The watched voter takes the request of a campaign that begins. */
function request(watch: Watch, a: Call, event: Event, b: Call): Move {
  const first = begin(watch, a, event);
  given(situation, {
    isWatched: b.config.id === watch.peer && watch.peer !== a.config.id,
    isVoter: isVoter(latest(a.s).configuration, watch.peer),
  });
  const isVote = a.n.role.kind === "candidate";
  const effect = effectOf(a, first, (it) => (isVote ? it.asksVote : it.asksPreVote));
  const answer = arrival(b, effect, watch);
  given(voterDuties, answer);
  return answer;
}

export function refusalTeachesTerm(watch: Watch, a: Call, b: Call, c: Call): void {
  const answer = request(watch, a, TIMEOUT, b);
  given(situation, {
    isAhead: b.s.currentTerm > a.n.currentTerm,
    isTheCandidate: c.config.id === a.config.id && !leads(c.s),
  });
  given(
    candidateDuties,
    arrival(
      c,
      effectOf(b, answer, (it) => it.tellsTerm),
      watch,
    ),
  );
  show(outcome, { learnsTheTerm: c.n.currentTerm >= b.s.currentTerm });
}

export function haveBounds(states: readonly State[]): boolean {
  return each(states, (it) => hasBounds(it));
}

/**
 * Some server that is up campaigns. Of those that do, the one with the best log needs no server
 * that is down. `id` is that candidate, `peer` is any server of `up`, and `states` has the state of
 * each server of `up`.
 */
export function quorumHasFavourite(
  { up, peer }: Watch,
  states: readonly State[],
  id: ServerId,
): void {
  given(situation, { areUp: states.length === up.length && up.includes(id) && up.includes(peer) });
  given(haveBounds, states);
  const stateOf = (name: ServerId): State => at(states, up.indexOf(name));
  const s = stateOf(id);
  const isPassive = (name: ServerId): boolean => !campaigns(name, stateOf(name));
  given(electable, { names: up, stateOf } as Live, id, peer);
  show(outcome, { someServerCampaigns: !each(up, isPassive) });
  given(situation, {
    hasTheBestLog:
      !isPassive(id) &&
      each(up, (it) => isPassive(it) || isUpToDate(stateOf(it), last(s), lastTerm(s))),
  });
  show(outcome, { needsNobodyElse: isQuorumIn(s, up) });
  show(isFavourite, id, s, peer, stateOf(peer));
}

const hasNoLeader = (s: State): boolean => !leads(s) && !s.leaderContact;

/** Whether `s` can still vote for `id` in `term`. */
const hasAVote = (s: State, id: ServerId, term: Term): boolean =>
  s.currentTerm < term || (s.currentTerm === term && (s.votedFor === null || s.votedFor === id));

/**
 * A server stays able to vote for the watched server in `term`, unless it campaigns itself, hears a
 * leader or a later term, or votes for another candidate.
 */
export function voteIsKept(watch: Watch, call: Call, event: Event, term: Term): void {
  const [{ s, n }, m] = [call, messageOf(event)];
  const move = step(call, event, watch);
  for (const duties of [voterDuties, restraint]) given(duties, move);
  given(situation, {
    hasAVote: hasAVote(s, watch.peer, term) && termOf(m) <= term,
    doesNotCampaign: !isStart(event) && !isGrant(s, m) && !hearsLeader(move),
    grantsNobodyElse: !call.did.grants || m?.kind === "pre-vote-request" || m?.from === watch.peer,
  });
  show(outcome, { hasAVote: hasAVote(n, watch.peer, term) });
}

export function blockerJoinsIn(watch: Watch, a: Call, b: Call): void {
  request(watch, a, TIMEOUT, b);
  given(isFavourite, a.config.id, a.s, watch.peer, b.s);
  given(situation, {
    isFree: b.s.currentTerm <= a.s.currentTerm && hasNoLeader(b.s),
    isBetter: !isUpToDate(b.s, last(a.s), lastTerm(a.s)),
  });
  show(outcome, { rankFalls: !campaigns(watch.peer, b.s) && campaigns(watch.peer, b.n) });
}

export function voteIsWon(watch: Watch, a: Call, event: Event, b: Call, c: Call): void {
  const answer = request(watch, a, event, b);
  const isVote = a.n.role.kind === "candidate";
  const isUnbound = !b.config.checkQuorum && b.s.leasePromise === undefined;
  given(isFavourite, a.config.id, a.s, watch.peer, b.s);
  given(situation, {
    isFree: isVote
      ? hasAVote(b.s, a.config.id, a.n.currentTerm)
      : b.s.currentTerm <= a.s.currentTerm,
    defendsNobody: hasNoLeader(b.s) || (isUnbound && b.s.currentTerm < a.s.currentTerm),
    isNoBlocker: campaigns(watch.peer, b.s) || !mustJoinIn(b.s, last(a.s), lastTerm(a.s)),
    isTheCandidate: c.config.id === a.config.id,
    goesOn: c.s.role.kind === a.n.role.kind && c.s.currentTerm === a.n.currentTerm,
  });
  given(
    candidateDuties,
    arrival(
      c,
      effectOf(b, answer, (it) => it.grants),
      watch,
    ),
  );
  given(situation, { keepsItsVoters: sameVoters(a.s, c.s) });
  show(outcome, {
    rankFalls: hasWon(c) || (isCounted(c.n, watch.peer) && awaitsAVote(c, watch)),
    voterWaits: !isVote || b.did.election,
  });
  if (isVote && (leads(c.n) || !awaitsAVote(c, watch))) show(winsElection, c.s, c.n);
}
