/** What must become of the watched read: it waits, joins a round, and is answered. */
import type { ServerId } from "../../../kernel/index.ts";
import { forwardedBy, roundOf } from "../../contract/reads.ts";
import { type Clauses, last, latest, leads } from "../../contract/terms.ts";
import {
  hasRoom,
  isInRound,
  isPending,
  isQuorumIn,
  lacksOneOf,
  pendingIn,
  readsIn,
  sameReads,
} from "../terms.ts";
import { fromPeer, type Move, termSeen } from "./deeds.ts";
import { arrived, haveOrigins } from "./messages.ts";

export function leaderReadDuties(move: Move): Clauses {
  const { config, s, event, n, watch, did } = move;
  if (!leads(s)) return {};
  const { read, peer, up } = watch;
  const [m, r, round, next] = [arrived(move), fromPeer(move), roundOf(s), roundOf(n)];
  const isOwn = read.origin === config.id;
  const isAsked =
    event.kind === "read"
      ? isOwn && read.read === event.read
      : m?.kind === "read-index-request" &&
        m.term === s.currentTerm &&
        m.from === read.origin &&
        m.read === read.read;
  const isAnswered = isOwn ? did.readies : did.serves;
  const isLive = isPending(s, read) && leads(n);
  const advances = isAnswered || (!isInRound(s, read) && isInRound(n, read));
  const isEcho =
    r?.kind === "heartbeat-response" &&
    move.peer !== null &&
    round !== null &&
    haveOrigins(r.context) &&
    sameReads(r.context, round.context);
  const hasResponded = (id: ServerId): boolean =>
    id === config.id || next?.acknowledgedBy.includes(id) === true;
  const isTaken = isAnswered || isPending(n, read);
  const isFull = !hasRoom(config, pendingIn(s));
  const mayBeComplete = round === null || isEcho || latest(n).index > last(s);
  return {
    readIsTaken: !isAsked || isFull || isTaken,
    refusedReadIsRejected: !isAsked || !isOwn || isTaken || did.rejectsRead,
    readIsKept:
      !isLive || isAnswered || (isInRound(s, read) ? isInRound(n, read) : isPending(n, read)),
    readIsNotDropped:
      !isOwn || !did.rejectsRead || !leads(n) || (isAsked && (isFull || isPending(s, read))),
    lostReadIsRejected: !isOwn || !isPending(s, read) || leads(n) || did.rejectsRead,
    answerMakesRoom:
      pendingIn(n) + (isInRound(s, read) && isAnswered ? 1 : 0) <= pendingIn(s) + readsIn(event),
    roundIsKept:
      !isLive ||
      round === null ||
      advances ||
      (next !== null &&
        sameReads(next.context, round.context) &&
        (round.givesLease || !next.givesLease) &&
        !did.lease &&
        (!round.acknowledgedBy.includes(peer) || next.acknowledgedBy.includes(peer))),
    responseIsCounted: !isEcho || !isLive || advances || hasResponded(peer),
    quorumEndsRound:
      !mayBeComplete || next === null || !isQuorumIn(n, up) || lacksOneOf(n, up, hasResponded),
  };
}

/** A follower keeps a read while it has its leader, and asks again at each heartbeat timeout. */
export function followerReadDuties(move: Move): Clauses {
  const { config, s, event, n, watch, did } = move;
  if (leads(s)) return {};
  const { read } = watch.read;
  const m = arrived(move);
  const [wasHeld, isHeld] = [forwardedBy(s).includes(read), forwardedBy(n).includes(read)];
  const isAsked = event.kind === "read" && event.read === read;
  const isResponse = m?.kind === "read-index-response" && m.term === s.currentTerm;
  const keepsLeader = n.leaderId === s.leaderId && termSeen(move) === s.currentTerm;
  const mayForward = s.leaderId !== null && hasRoom(config, forwardedBy(s).length);
  return {
    readIsHeld: !(wasHeld || isAsked) || isHeld || did.readies || did.rejectsRead,
    readWaitsForItsLeader: !wasHeld || !keepsLeader || isHeld || did.readies,
    rejectionHasAReason: !did.rejectsRead || (isAsked ? wasHeld || !mayForward : !keepsLeader),
    readIsForwardedAgain: !wasHeld || event.kind !== "heartbeat-timeout" || did.forwards,
    responseEndsRead: !wasHeld || !isResponse || m.read !== read || (did.readies && !isHeld),
    onlyReadsTakeRoom: pendingIn(n) <= pendingIn(s) + readsIn(event),
  };
}
