/**
 * The ranking arguments, as lemmas over the duties. They know nothing else of the kernel, so a duty
 * that is too weak fails here. Each says that no step raises a rank, or that some steps lower it.
 */
import type { Effect, Event, KernelConfig, Message, Peer, State } from "../../kernel/index.ts";
import { given, show } from "../clients/words.ts";
import { fitsItsLeader, fitsItsReceiver } from "../cluster/arrivals.ts";
import { campaigns, isUpToDate, isVoter, mustJoinIn } from "../cluster/electable.ts";
import { effectRules } from "../contract/effects.ts";
import { invariant } from "../contract/invariant.ts";
import { forwardedBy, roundOf } from "../contract/reads.ts";
import {
  type Clauses,
  each,
  excludes,
  last,
  latest,
  leads,
  messageOf,
  sameMembers,
  termAt,
} from "../contract/terms.ts";
import { type Deeds, deedsOf, type Move, moveOf } from "../duties/deeds.ts";
import { candidateDuties, voterDuties } from "../duties/elections.ts";
import { flow, hasAName } from "../duties/flow.ts";
import { effectDuties } from "../duties/messages.ts";
import { followerReadDuties, leaderReadDuties } from "../duties/reads.ts";
import { followerDuties, leaderDuties, peerDuties } from "../duties/replication.ts";
import {
  hasCommittedInTerm,
  hasRoom,
  hasSoundChanges,
  isBelow,
  isCounted,
  isInRound,
  isOfLeader,
  isPending,
  isQuorumIn,
  lacksOneOf,
  pendingIn,
  sameReads,
  sceneOf,
  sent,
  tier,
  type Watch,
} from "./terms.ts";
import { timersRun } from "./theorem.ts";

/** Any call of `step`, but for its event. `effect` is any of its effects. */
export interface Call {
  readonly config: KernelConfig;
  readonly s: State;
  readonly n: State;
  readonly did: Deeds;
  readonly effect: Effect;
}

/** Which steps a lemma is about. */
export function situation(clauses: Clauses): Clauses {
  return clauses;
}

export function outcome(clauses: Clauses): Clauses {
  return clauses;
}

const BEAT: Event = { kind: "heartbeat-timeout" };
const TIMEOUT: Event = { kind: "election-timeout" };

/** The contract is weakest for the past in which everybody has stored and voted for everything. */
const pastOf = (s: State) => ({ stored: () => last(s), voted: () => true });

function step({ config, s, n, did }: Call, event: Event, watch: Watch): Move {
  given(hasAName, config);
  for (const state of [s, n]) given(invariant, config, state, pastOf(state));
  const move = moveOf(sceneOf(config, s, event, watch), n, did);
  given(flow, config, s, watch, move.peer);
  given(flow, config, n, watch, move.nextPeer);
  return move;
}

/** Shows that the step has an effect of some kind, and then takes that one. */
function effectOf({ effect }: Call, move: Move, isOfKind: (did: Deeds) => boolean): Effect {
  show(outcome, { effectIsGiven: isOfKind(move.did) });
  given(situation, { isThatEffect: isOfKind(deedsOf(move, effect)) });
  given(effectDuties, move, move.n, effect);
  given(effectRules, { ...move, past: pastOf(move.n) }, effect);
  return effect;
}

/** The step that takes the message of `effect`. Its addressee has acknowledged `watch.index`. */
function arrival(call: Call, effect: Effect, watch: Watch): Move {
  const message = sent(effect) as Message;
  show(outcome, { reachesItsAddressee: message.to === call.config.id });
  const move = step(call, { kind: "message", message }, watch);
  given(hasSoundChanges, message);
  given(fitsItsLeader, call.s, message);
  if (isOfLeader(message) && message.term >= call.s.currentTerm)
    given(fitsItsReceiver, call.s, message, watch.index);
  return move;
}

/** The watched server takes the effect of a kind, which a leader has given, and answers. */
function answerTo(call: Call, move: Move, isOfKind: (did: Deeds) => boolean, follower: Call): Move {
  const { config, watch, peer } = move;
  given(situation, { isWatched: follower.config.id === watch.peer && watch.peer !== config.id });
  const effect = effectOf(call, move, isOfKind);
  const answer = arrival(follower, effect, { ...watch, index: (peer as Peer).matchIndex });
  given(followerDuties, answer);
  return answer;
}

/** Whether `call` is a step of the server of `first` in that term, as leader before and after. */
function isItsLeader(first: Call, { config, s, n }: Call): boolean {
  const isSame = config.id === first.config.id && s.currentTerm === first.s.currentTerm;
  return isSame && leads(s) && leads(n);
}

// Followers catch up. The rank of a peer: the entries that it lacks, and then `isBelow`. While a
// sure message is on its way, the rank is lower than all of those.

/** Takes it that the watched peer lags and stays a member. Returns it as it was. */
function laggard(move: Move): Peer {
  const { config, s, n, watch, peer } = move;
  given(peerDuties, move);
  given(situation, {
    lags: peer !== null && peer.matchIndex < last(s) && watch.peer !== config.id,
    staysMember: leads(n) && !excludes(latest(n).configuration, watch.peer),
  });
  return peer as Peer;
}

const isBetter = ({ nextPeer: b, did }: Move, a: Peer): boolean =>
  b !== null && (b.matchIndex > a.matchIndex || did.sure || isBelow(b, a));

const isAlike = (a: Peer, b: Peer | null): boolean =>
  b !== null && a.matchIndex === b.matchIndex && !isBelow(a, b) && !isBelow(b, a);

export function peerIsNeverSetBack(watch: Watch, call: Call, event: Event): void {
  const move = step(call, event, watch);
  const a = laggard(move);
  show(outcome, {
    matchNeverFalls: move.nextPeer !== null && move.nextPeer.matchIndex >= a.matchIndex,
    rankNeverRises: isBetter(move, a) || isAlike(a, move.nextPeer),
  });
}

export function sureMessageGains(watch: Watch, a: Call, event: Event, b: Call, c: Call): void {
  const first = step(a, event, watch);
  const { matchIndex } = laggard(first);
  given(situation, { isSure: a.did.sure, follows: b.s.currentTerm <= a.s.currentTerm });
  given(situation, { stays: isItsLeader(a, c) });
  const answer = answerTo(a, first, (it) => it.sure, b);
  const end = arrival(
    c,
    effectOf(b, answer, (it) => it.answer),
    watch,
  );
  laggard(end);
  show(outcome, { matchRises: (end.nextPeer as Peer).matchIndex > matchIndex });
}

/** A heartbeat, its response, entries or a question, and their answer. */
export function heartbeatHelps(watch: Watch, a: Call, b: Call, c: Call, d: Call, e: Call): void {
  const beat = step(a, BEAT, watch);
  const peer = laggard(beat);
  given(situation, {
    awaitsNoSnapshot: tier(peer) < 3,
    stays: isItsLeader(a, c) && isItsLeader(a, e),
    follows: b.s.currentTerm <= a.s.currentTerm && d.s.currentTerm <= a.s.currentTerm,
  });
  const echo = answerTo(a, beat, (it) => it.beat, b);
  const ask = arrival(
    c,
    effectOf(b, echo, (it) => it.echo),
    watch,
  );
  given(situation, { hasNotFallen: isAlike(peer, laggard(ask)) && !isBetter(ask, peer) });
  const answer = answerTo(c, ask, (it) => it.question, d);
  const end = arrival(
    e,
    effectOf(d, answer, (it) => it.answer),
    watch,
  );
  given(situation, { hasNotFallen: isAlike(peer, laggard(end)) });
  show(outcome, { rankFalls: isBetter(end, peer) });
}

/** A peer begins to wait for a snapshot. The host is asked for it, and either report helps. */
export function reportHelps(watch: Watch, a: Call, event: Event, b: Call, isSent: boolean): void {
  const first = step(a, event, watch);
  const { peer: was, nextPeer: peer } = first;
  given(peerDuties, first);
  given(situation, {
    begins:
      peer?.mode === "snapshot" && !(was?.mode === "snapshot" && was.nextIndex === peer.nextIndex),
    stays: isItsLeader(a, b),
  });
  const effect = effectOf(a, first, (it) => it.snapshot);
  const { to, term, snapshot } = (effect as Extract<Effect, { kind: "send-snapshot" }>).message;
  const kind = isSent ? "snapshot-sent" : "snapshot-failed";
  const end = step(b, { kind, peer: to, term, lastIndex: snapshot.lastIndex }, watch);
  const now = laggard(end);
  given(situation, { stillWaits: now.mode === "snapshot" && now.nextIndex === peer?.nextIndex });
  show(outcome, { asksTheHost: effect.kind === "send-snapshot", rankFalls: isBetter(end, now) });
}

/** A peer of a later term does not follow. Then the leader learns that term, and steps down. */
export function staleLeaderYields(watch: Watch, a: Call, b: Call, c: Call): void {
  const beat = step(a, BEAT, watch);
  given(peerDuties, beat);
  given(situation, {
    isTracked: beat.peer !== null && beat.nextPeer !== null,
    isAhead: b.s.currentTerm > a.s.currentTerm,
    leads: leads(c.s) && c.config.id === a.config.id && c.s.currentTerm === a.s.currentTerm,
  });
  const echo = answerTo(a, beat, (it) => it.beat, b);
  given(
    leaderDuties,
    arrival(
      c,
      effectOf(b, echo, (it) => it.echo),
      watch,
    ),
  );
  show(outcome, { yields: !leads(c.n) && c.n.currentTerm === b.s.currentTerm });
}

// Entries are committed. The rank: how many voters of `up` lack the entry, as the leader knows.

/** The last of them is the leader itself, or the watched peer. */
export function quorumCommits(watch: Watch, call: Call, event: Event, isItself: boolean): void {
  const move = step(call, event, watch);
  const [{ config, s, n, peer, nextPeer }, { index, up }] = [move, watch];
  given(peerDuties, move);
  given(leaderDuties, move);
  const durableIn = ({ role }: State): number => (role.kind === "leader" ? role.durableIndex : 0);
  const peers = s.role.kind === "leader" ? s.role.peers : [];
  const latecomer = isItself ? config.id : watch.peer;
  const rises = (from: number, to: number): boolean => from < index && index <= to;
  given(situation, {
    isOwn: leads(s) && rises(s.commitIndex, last(s)) && termAt(s, index) === s.currentTerm,
    isQuorum: isQuorumIn(s, up) && isVoter(latest(s).configuration, latecomer),
    othersHaveIt:
      each(peers, (it) => it.id === latecomer || !up.includes(it.id) || it.matchIndex >= index) &&
      (isItself || !up.includes(config.id) || durableIn(s) >= index),
    getsIt: isItself
      ? rises(durableIn(s), durableIn(n))
      : peer !== null && nextPeer !== null && rises(peer.matchIndex, nextPeer.matchIndex),
  });
  const isJoint = latest(n).configuration.outgoingVoters.length > 0;
  show(outcome, {
    isCommitted: n.commitIndex >= index,
    jointIsLeft: n.commitIndex < last(n) || !isJoint,
  });
}

export function commitSpreads(watch: Watch, a: Call, b: Call): void {
  const beat = step(a, BEAT, watch);
  given(peerDuties, beat);
  given(situation, {
    isStored: beat.peer !== null && beat.nextPeer !== null && beat.peer.matchIndex >= watch.index,
    isCommitted: a.s.commitIndex >= watch.index,
    follows: b.s.currentTerm <= a.s.currentTerm,
  });
  answerTo(a, beat, (it) => it.beat, b);
  show(outcome, { followerCommits: b.n.commitIndex >= watch.index });
}

// Reads are answered. The rank: a read waits, or is in the round; that may give a lease, or not;
// and then the voters of `up` that have not responded to it.

function advances({ config, s, n, watch: { read }, did }: Move): boolean {
  const isAnswered = read.origin === config.id ? did.readies : did.serves;
  return isAnswered || (!isInRound(s, read) && isInRound(n, read));
}

const hasResponded = ({ id }: KernelConfig, s: State, voter: string): boolean =>
  voter === id || roundOf(s)?.acknowledgedBy.includes(voter) === true;

/** A server that leads or knows its leader takes a new read, unless it has too many. */
export function readIsAccepted(watch: Watch, call: Call): void {
  const [{ config, s, n, did }, { origin, read }] = [call, watch.read];
  const move = step(call, { kind: "read", read }, watch);
  for (const duties of [leaderDuties, leaderReadDuties, followerReadDuties]) given(duties, move);
  const holdsIt = (it: State): boolean =>
    isPending(it, watch.read) || forwardedBy(it).includes(read);
  given(situation, {
    isNew: origin === config.id && !holdsIt(s),
    hasRoom: s.leaderId !== null && hasRoom(config, pendingIn(s)),
  });
  show(outcome, { isTaken: holdsIt(n) || did.readies, isNotRejected: !did.rejectsRead });
}

export function readIsNeverSetBack(watch: Watch, call: Call, event: Event): void {
  const move = step(call, event, watch);
  const [{ config, s, n }, { read, peer, up }] = [call, watch];
  given(leaderReadDuties, move);
  given(timersRun, move, n, move.did);
  given(situation, { waits: isPending(s, read) && leads(n) && !advances(move) });
  const [round, next, isOwn] = [roundOf(s), roundOf(n), read.origin === config.id];
  const isKept =
    round === null
      ? next === null ||
        !isQuorumIn(n, up) ||
        lacksOneOf(n, up, (it) => hasResponded(config, n, it))
      : next !== null &&
        sameReads(next.context, round.context) &&
        (!next.givesLease || (round.givesLease && !move.did.lease)) &&
        (!hasResponded(config, s, peer) || hasResponded(config, n, peer));
  show(outcome, {
    keepsItsPlace: isPending(n, read) && isInRound(n, read) === isInRound(s, read),
    keepsItsRound: isKept,
    leaseIsGivenUp: event.kind !== "lease-timeout" || round === null || next?.givesLease === false,
    isNotRejected: !isOwn || !move.did.rejectsRead || event.kind === "read",
    hasARound: next !== null || !hasCommittedInTerm(n),
  });
}

export function heartbeatConfirms(watch: Watch, a: Call, b: Call, c: Call): void {
  const beat = step(a, BEAT, watch);
  const [round, later] = [roundOf(a.s), roundOf(c.s)];
  given(peerDuties, beat);
  given(situation, {
    isTracked: beat.peer !== null && beat.nextPeer !== null,
    follows: b.s.currentTerm <= a.s.currentTerm,
    stays: isItsLeader(a, c) && isPending(c.s, watch.read),
    goesOn:
      round?.givesLease === false && later !== null && sameReads(later.context, round.context),
  });
  const echo = answerTo(a, beat, (it) => it.beat, b);
  const end = arrival(
    c,
    effectOf(b, echo, (it) => it.echo),
    watch,
  );
  given(leaderReadDuties, end);
  given(situation, { isTracked: end.peer !== null, isQuorum: isQuorumIn(c.n, watch.up) });
  const counts = (voter: string): boolean => hasResponded(c.config, c.n, voter);
  show(outcome, {
    rankFalls: advances(end) || (counts(watch.peer) && lacksOneOf(c.n, watch.up, counts)),
  });
}

/** A follower asks again (`a`), its leader takes the read (`b`), answers (`c`), and is heard. */
export function forwardingEnds(watch: Watch, a: Call, b: Call, c: Call, d: Call): void {
  const { origin, read } = watch.read;
  const holdsIt = ({ config, s }: Call): boolean =>
    config.id === origin && s.currentTerm === b.s.currentTerm && forwardedBy(s).includes(read);
  const ask = step(a, BEAT, watch);
  given(followerReadDuties, ask);
  given(situation, {
    follows: holdsIt(a) && holdsIt(d) && a.s.leaderId === b.config.id && origin !== b.config.id,
    hasRoom: leads(b.s) && hasRoom(b.config, pendingIn(b.s)),
    answers: isItsLeader(b, c) && c.did.serves,
  });
  given(
    leaderReadDuties,
    arrival(
      b,
      effectOf(a, ask, (it) => it.forwards),
      watch,
    ),
  );
  show(outcome, { isTaken: b.did.serves || isPending(b.n, watch.read) });
  const end = arrival(
    d,
    effectOf(c, step(c, BEAT, watch), (it) => it.serves),
    watch,
  );
  given(followerReadDuties, end);
  const effect = effectOf(d, end, (it) => it.readies);
  show(outcome, { isReady: effect.kind === "read-ready" && effect.read === read });
}

// A leader is elected. The rank: the servers of `up` that do not campaign; the candidate's distance
// from the highest term; whether it asks for pre-votes; and the voters of `up` that it lacks.

const lastTerm = (s: State): number => termAt(s, last(s));
const sameVoters = (s: State, n: State): boolean =>
  sameMembers(latest(s).configuration, latest(n).configuration);
const hasWon = ({ s, n }: Call): boolean =>
  s.role.kind === "candidate"
    ? leads(n)
    : s.role.kind !== "follower" && n.role.kind === "candidate";
const awaitsAVote = ({ s, n }: Call, { up }: Watch): boolean =>
  !isQuorumIn(s, up) || lacksOneOf(s, up, (it) => isCounted(n, it));

/** Whether the event is no start of a campaign, no message of a leader, and of no later term. */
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
  const isWritten = event.kind === "persisted" && event.currentTerm === s.currentTerm;
  const isOwnVote = isWritten && event.lastIndex >= 0 && event.lastTerm >= 0;
  show(outcome, {
    keepsItsLog: last(n) === last(s) && lastTerm(n) === lastTerm(s) && sameVoters(s, n),
    keepsCampaigning: !campaigns(config.id, s) || campaigns(config.id, n),
    keepsItsVotes:
      hasWon(call) || (isSame && (!isCounted(s, watch.peer) || isCounted(n, watch.peer))),
    countsItsOwn:
      s.role.kind !== "candidate" ||
      !isOwnVote ||
      (isCounted(n, config.id) && awaitsAVote(call, watch)),
    contactRunsOut:
      !n.leaderContact || (s.leaderContact && event.kind !== "minimum-election-timeout"),
  });
}

/** A campaign begins at a timeout, or after its pre-votes. The watched voter takes the request. */
function request(watch: Watch, a: Call, event: Event, b: Call): Move {
  const { config, s, n } = a;
  const first = step(a, event, watch);
  given(candidateDuties, first);
  const isTimeout = event.kind === "election-timeout" && campaigns(config.id, s);
  given(situation, {
    begins: !leads(s) && (isTimeout || (isQuiet(s, event) && hasWon(a) && !leads(n))),
    isWatched: b.config.id === watch.peer && watch.peer !== config.id,
    isVoter: isVoter(latest(s).configuration, watch.peer),
  });
  const isVote = n.role.kind === "candidate";
  show(outcome, {
    campaigns: isVote || (n.role.kind === "pre-candidate" && awaitsAVote(a, watch)),
  });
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

const isFree = (a: Call, { s }: Call): boolean =>
  s.currentTerm <= a.s.currentTerm && !leads(s) && !s.leaderContact;

export function blockerJoinsIn(watch: Watch, a: Call, b: Call): void {
  request(watch, a, TIMEOUT, b);
  given(situation, { blocks: isFree(a, b) && mustJoinIn(b.s, last(a.s), lastTerm(a.s)) });
  show(outcome, { campaigns: campaigns(b.config.id, b.n) });
}

export function voteIsWon(watch: Watch, a: Call, event: Event, b: Call, c: Call): void {
  const answer = request(watch, a, event, b);
  given(situation, {
    isNoBetter: isFree(a, b) && isUpToDate(b.s, last(a.s), lastTerm(a.s)),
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
  });
}
