/**
 * Reads are answered. The rank of a read is, in this order: whether it still waits for a round,
 * whether the running round may give a lease, and how many voters of `up` (the servers that stay up
 * and connected) have not responded to that round.
 */
import type { Event, KernelConfig, ReadName, State } from "../../../kernel/index.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { forwardedBy, roundOf } from "../../contract/reads.ts";
import { leads, messageOf } from "../../contract/terms.ts";
import type { Move } from "../duties/deeds.ts";
import { loyalty } from "../duties/leadership.ts";
import { followerReadDuties, leaderReadDuties } from "../duties/reads.ts";
import { leaderDuties, peerDuties } from "../duties/replication.ts";
import {
  hasCommittedInTerm,
  hasRoom,
  isInRound,
  isPending,
  isQuorumIn,
  lacksOneOf,
  pendingIn,
  readsIn,
  sameReads,
  termOf,
  type Watch,
} from "../terms.ts";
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

function advances({ config, s, n, watch: { read }, did }: Move): boolean {
  const isAnswered = read.origin === config.id ? did.readies : did.serves;
  return isAnswered || (!isInRound(s, read) && isInRound(n, read));
}

const holds = (s: State, name: ReadName): boolean =>
  isPending(s, name) || forwardedBy(s).includes(name.read);

const hasResponded = ({ id }: KernelConfig, s: State, voter: string): boolean =>
  voter === id || roundOf(s)?.acknowledgedBy.includes(voter) === true;

/** A server that leads or knows its leader takes a new read, unless it has too many. */
export function readIsAccepted(watch: Watch, call: Call): void {
  const [{ config, s, n, did }, { origin, read }] = [call, watch.read];
  const move = step(call, { kind: "read", read }, watch);
  for (const duties of [leaderDuties, leaderReadDuties, followerReadDuties]) given(duties, move);
  given(situation, {
    isNew: origin === config.id && !holds(s, watch.read),
    hasRoom: s.leaderId !== null && hasRoom(config, pendingIn(s)),
  });
  show(outcome, { isTaken: holds(n, watch.read) || did.readies, isNotRejected: !did.rejectsRead });
}

/**
 * A server keeps each read of its own until it answers or rejects it. `host/` asks for one read at
 * a time, so a lost read would hold up all others.
 */
export function readIsNotLost(watch: Watch, call: Call, event: Event): void {
  const [{ config, s, n, did }, { origin, read }] = [call, watch.read];
  const move = step(call, event, watch);
  for (const duties of [leaderReadDuties, followerReadDuties, loyalty]) given(duties, move);
  given(situation, { isOwn: origin === config.id });
  const isAsked = event.kind === "read" && event.read === read;
  const isOpen = isAsked || holds(s, watch.read);
  const isTaken = holds(n, watch.read) || did.readies;
  const isForwarded = forwardedBy(s).includes(read);
  const keepsLeader = n.leaderId === s.leaderId && termOf(messageOf(event)) <= s.currentTerm;
  const ended = isInRound(s, watch.read) && did.readies ? 1 : 0;
  show(outcome, {
    isHeldOrAnswered: !isOpen || isTaken || did.rejectsRead,
    waitsForItsLeader: !isForwarded || !keepsLeader || (isTaken && (isAsked || !did.rejectsRead)),
    waitsNoLonger: !isForwarded || event.kind !== "election-timeout" || !holds(n, watch.read),
    roomComesBack: pendingIn(n) <= pendingIn(s) + readsIn(event) - ended,
  });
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

/**
 * A forwarded read is answered. The follower asks again (`a`), its leader takes the read (`b`) and
 * answers (`c`), and the follower receives that answer (`d`).
 */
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
  show(outcome, {
    isReady: effect.kind === "read-ready" && effect.read === read,
    makesRoom: !forwardedBy(d.n).includes(read),
  });
}
