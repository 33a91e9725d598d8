/**
 * Followers catch up. The rank of a peer is the number of entries that it lacks, and then the order
 * of `isBelow`. A *sure* message is one that the peer must accept, and whose answer raises
 * `matchIndex`. While one is on its way, the rank is lower than any other at that `matchIndex`.
 */
import type { Effect, Event, Peer } from "../../../kernel/index.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { each, excludes, last, latest, leads } from "../../contract/terms.ts";
import { isVoter } from "../../statement/progress/contenders.ts";
import type { Move } from "../duties/deeds.ts";
import { leaderDuties, peerDuties } from "../duties/replication.ts";
import { awaitsCommit, commits, gains, lags } from "../milestones.ts";
import { durableIn, isBelow, isJoint, isQuorumIn, peersOf, tier, type Watch } from "../terms.ts";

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

/** Assumes that the watched peer lags and stays a member. Returns the peer as before the step. */
function laggard(move: Move): Peer {
  const { config, s, n, watch, peer } = move;
  given(peerDuties, move);
  given(lags, s, peer);
  given(situation, {
    isAnother: watch.peer !== config.id,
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
  const peer = laggard(first);
  given(situation, { isSure: a.did.sure, follows: b.s.currentTerm <= a.s.currentTerm });
  given(situation, { stays: isItsLeader(a, c) });
  const answer = answerTo(a, first, (it) => it.sure, b);
  const end = arrival(
    c,
    effectOf(b, answer, (it) => it.answer),
    watch,
  );
  laggard(end);
  show(gains, peer, end.nextPeer);
}

/**
 * Two round trips lower the rank of a peer that lags and waits for no snapshot. The leader sends a
 * heartbeat (`a`), the peer responds (`b`), the leader sends an AppendEntries (`c`), the peer
 * answers (`d`), and the leader takes that answer (`e`).
 */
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

/**
 * When a peer begins to wait for a snapshot, the leader asks its host to send one (`a`). The host's
 * report (`b`) lowers the peer's rank, whether the snapshot was sent or has failed.
 */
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

/**
 * The entry is committed when the last voter of `up` that lacked it has stored it. That voter is
 * the leader itself (`isItself`), or else the watched peer.
 */
export function quorumCommits(watch: Watch, call: Call, event: Event, isItself: boolean): void {
  const move = step(call, event, watch);
  const [{ config, s, n, peer, nextPeer }, { index, up }] = [move, watch];
  given(peerDuties, move);
  given(leaderDuties, move);
  given(awaitsCommit, s, index);
  if (!isItself) given(gains, peer, nextPeer);
  const peers = peersOf(s);
  const latecomer = isItself ? config.id : watch.peer;
  const rises = (from: number, to: number): boolean => from < index && index <= to;
  given(situation, {
    isQuorum: isQuorumIn(s, up) && isVoter(latest(s).configuration, latecomer),
    othersHaveIt:
      each(peers, (it) => it.id === latecomer || !up.includes(it.id) || it.matchIndex >= index) &&
      (isItself || !up.includes(config.id) || durableIn(s) >= index),
    getsIt: isItself
      ? rises(durableIn(s), durableIn(n))
      : rises(peer?.matchIndex ?? 0, nextPeer?.matchIndex ?? 0),
  });
  show(commits, s, n, index);
  show(outcome, { jointIsLeft: n.commitIndex < last(n) || !isJoint(n) });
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
