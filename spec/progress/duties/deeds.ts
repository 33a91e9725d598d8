/**
 * *Deeds* are the kinds of effects that a duty may demand of a step, such as a heartbeat to the
 * watched peer. The prover keeps one truth value for each kind.
 */
import type { Effect, LogIndex, Message, Peer, State, Term } from "../../../kernel/index.ts";
import { roundOf } from "../../contract/reads.ts";
import { base, givesUp, last, messageOf, termAt } from "../../contract/terms.ts";
import { peerIn, type Scene, sameReads, sent, tier } from "../terms.ts";
import { startedBy, type Timers } from "../theorem.ts";
import { arrived, isPlain } from "./messages.ts";

type OfLeader = "sure" | "question" | "snapshot" | "beat" | "handOver" | "givesUp";
type OfFollower = "echo" | "answer";
type OfElections = "asksPreVote" | "asksVote" | "grants" | "tellsTerm";
type OfReads = "serves" | "readies" | "rejectsRead" | "forwards";
type Some<Kind extends string> = Readonly<Record<Kind, boolean>>;

/** For one effect: to which kinds it belongs. For a step: which kinds occur among its effects. */
export type Deeds = Timers & Some<OfLeader | OfFollower | OfElections | OfReads>;

export const KINDS: readonly (keyof Deeds)[] = [
  ...(["election", "heartbeat", "minimum", "lease"] as const),
  ...(["sure", "question", "snapshot", "beat", "handOver", "givesUp", "echo", "answer"] as const),
  ...(["asksPreVote", "asksVote", "grants", "tellsTerm"] as const),
  ...(["serves", "readies", "rejectsRead", "forwards"] as const),
];

/** A call of `step` that has ended. */
export interface Move extends Scene {
  readonly n: State;
  /** The leader's record of the watched server after the step, or null. */
  readonly nextPeer: Peer | null;
  readonly did: Deeds;
}

export function moveOf(scene: Scene, n: State, did: Deeds): Move {
  return { ...scene, n, nextPeer: peerIn(n, scene.watch.peer), did };
}

export function deedsOf(scene: Scene, effect: Effect): Deeds {
  const message = sent(effect);
  const out = message?.from === scene.config.id ? message : null;
  return {
    ...startedBy(effect),
    ...ofLeader(scene, effect, out),
    ...ofFollower(scene, out),
    ...ofElections(scene, out),
    ...ofReads(scene, effect, out),
  };
}

/** The highest term that the server knows once it has seen the event. Pre-votes name none. */
export function termSeen({ s, event }: Scene): Term {
  const m = messageOf(event);
  const isProposed =
    m?.kind === "pre-vote-request" || (m?.kind === "pre-vote-response" && m.voteGranted);
  return m === null || isProposed ? s.currentTerm : Math.max(s.currentTerm, m.term);
}

/**
 * Whether `m` is a *sure* message: the follower must accept it, and the answer raises the peer's
 * `matchIndex`, whatever happens in between.
 */
function isSure({ matchIndex }: Peer, m: Message): boolean {
  if (m.kind === "install-snapshot-request") return m.snapshot.lastIndex > matchIndex;
  return (
    m.kind === "append-entries-request" && m.prevLogIndex === matchIndex && m.entries.length > 0
  );
}

/**
 * Whether `m` is a *question*: an AppendEntries that lowers the peer's rank (see `isBelow`),
 * whether the follower accepts or rejects it.
 */
function isQuestion(a: Peer, m: Message): boolean {
  if (m.kind !== "append-entries-request" || m.prevLogIndex !== a.nextIndex - 1) return false;
  return tier(a) === 1 || (tier(a) === 2 && m.prevLogIndex > a.matchIndex);
}

/**
 * Whether `m` is a heartbeat that lets peer `a` commit as much as it may. If a round of reads is
 * running that gives no lease, the heartbeat must also carry that round's context.
 */
function isBeatFor(s: State, a: Peer, m: Message): boolean {
  const round = roundOf(s);
  return (
    m.kind === "heartbeat-request" &&
    m.leaderCommit === Math.min(s.commitIndex, a.matchIndex) &&
    (round === null || round.givesLease || sameReads(m.context, round.context))
  );
}

function ofLeader(scene: Scene, effect: Effect, out: Message | null): Some<OfLeader> {
  const { s, event, watch, peer } = scene;
  const isToPeer = out?.to === watch.peer && out.term === s.currentTerm;
  const isEcho = messageOf(event)?.kind === "heartbeat-response";
  const isTracked = out !== null && peer !== null;
  return {
    sure: isTracked && isSure(peer, out) && isToPeer,
    question: isEcho && isTracked && isQuestion(peer, out) && isToPeer,
    snapshot:
      effect.kind === "send-snapshot" && effect.message.snapshot.lastIndex === base(s) && isToPeer,
    beat: event.kind === "heartbeat-timeout" && isTracked && isBeatFor(s, peer, out) && isToPeer,
    handOver: out?.kind === "timeout-now-request" && isToPeer,
    givesUp: givesUp(effect),
  };
}

/** Whether `r` is a proper answer to `m`, from a follower that has acknowledged `match`. */
function answers(m: Message, match: LogIndex, r: Message): boolean {
  if (m.kind === "install-snapshot-request")
    return r.kind === "append-entries-accepted" && r.matchIndex >= m.snapshot.lastIndex;
  if (m.kind !== "append-entries-request") return false;
  if (r.kind === "append-entries-accepted")
    return r.matchIndex >= m.prevLogIndex + m.entries.length;
  return (
    r.kind === "append-entries-rejected" &&
    r.prevLogIndex === m.prevLogIndex &&
    m.prevLogIndex > match
  );
}

function ofFollower(scene: Scene, out: Message | null): Some<OfFollower> {
  const { s, event, watch } = scene;
  const m = messageOf(event);
  if (m === null || out === null) return { echo: false, answer: false };
  const isReply = out.to === m.from && out.term === termSeen(scene);
  return {
    echo:
      m.kind === "heartbeat-request" &&
      out.kind === "heartbeat-response" &&
      isReply &&
      (m.term < s.currentTerm || !isPlain(m.from, m.context) || sameReads(out.context, m.context)),
    answer: answers(m, watch.index, out) && isReply,
  };
}

function ofElections(scene: Scene, out: Message | null): Some<OfElections> {
  const { s, event, watch } = scene;
  const m = messageOf(event);
  const asks =
    (out?.kind === "pre-vote-request" || out?.kind === "request-vote-request") &&
    out.to === watch.peer &&
    out.term === termSeen(scene) + 1 &&
    out.lastLogIndex === last(s) &&
    out.lastLogTerm === termAt(s, last(s));
  const isResponse =
    (m?.kind === "pre-vote-request" && out?.kind === "pre-vote-response") ||
    (m?.kind === "request-vote-request" && out?.kind === "request-vote-response");
  const isInvited = m?.kind === "timeout-now-request";
  return {
    asksPreVote: out?.kind === "pre-vote-request" && asks,
    asksVote:
      out?.kind === "request-vote-request" && asks && (!isInvited || out.leadershipTransfer),
    grants: isResponse && out.to === m.from && out.voteGranted && out.term === m.term,
    tellsTerm: isResponse && out.to === m.from && !out.voteGranted && out.term === s.currentTerm,
  };
}

function ofReads({ s, watch }: Scene, effect: Effect, out: Message | null): Some<OfReads> {
  const { origin, read } = watch.read;
  const isAbout = (m: Message & { read: string }): boolean =>
    m.read === read && m.term === s.currentTerm;
  return {
    serves: out?.kind === "read-index-response" && out.to === origin && isAbout(out),
    readies: effect.kind === "read-ready" && effect.read === read,
    rejectsRead: effect.kind === "reject" && effect.read === read,
    forwards: out?.kind === "read-index-request" && out.to === s.leaderId && isAbout(out),
  };
}

/** The message of the event, if the watched server has sent it in this term. */
export function fromPeer(scene: Scene): Message | null {
  const m = arrived(scene);
  return m?.from === scene.watch.peer && m.term === scene.s.currentTerm ? m : null;
}
