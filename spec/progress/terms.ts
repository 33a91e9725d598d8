/**
 * The definitions that the theorem of progress uses. None calls the kernel, so that a bug in the
 * kernel cannot change what the theorem means.
 */

import type {
  Effect,
  Event,
  KernelConfig,
  LogIndex,
  Message,
  Peer,
  ReadName,
  ServerId,
  State,
} from "../../kernel/index.ts";
import { forwardedBy, isAmong, roundOf, sameRead, waitingIn } from "../contract/reads.ts";
import { isQuorum, latest, messageOf, termAt } from "../contract/terms.ts";
import { all, at, first, some } from "../statement/logic.ts";
import { campaigns } from "../statement/progress/contenders.ts";
import { hearsALeader } from "../statement/progress/messages.ts";
import { isVoter } from "../statement/quorum-words.ts";

/**
 * The server, read, index and live servers that the duties of a step speak of. They are arbitrary:
 * the duties hold for every choice.
 */
export interface Watch {
  /** Another server. */
  readonly peer: ServerId;
  readonly read: ReadName;
  readonly index: LogIndex;
  /** The servers that stay up and connected. */
  readonly up: readonly ServerId[];
}

/** A call of `step`, as it begins. */
export interface Scene {
  readonly config: KernelConfig;
  readonly s: State;
  readonly event: Event;
  readonly watch: Watch;
  /** What a leader knows of the watched server. */
  readonly peer: Peer | null;
}

export function sceneOf(config: KernelConfig, s: State, event: Event, watch: Watch): Scene {
  return { config, s, event, watch, peer: peerIn(s, watch.peer) };
}

export function peerIn({ role }: State, id: ServerId): Peer | null {
  if (role.kind !== "leader") return null;
  const k = first(0, role.peers.length, (j) => at(role.peers, j).id === id);
  return k < role.peers.length ? at(role.peers, k) : null;
}

export const peersOf = ({ role }: State): readonly Peer[] =>
  role.kind === "leader" ? role.peers : [];

/** How far a leader knows that it has written its own entries. */
export const durableIn = ({ role }: State): LogIndex =>
  role.kind === "leader" ? role.durableIndex : 0;

export const sent = (effect: Effect): Message | null =>
  effect.kind === "send" || effect.kind === "send-snapshot" ? effect.message : null;

export const hearsLeader = ({ s, event }: Scene): boolean => hearsALeader(s, event);

/** Whether the event shows a leader that its messages reach the watched server. */
export function hearsAnswer({ s, event, watch }: Scene): boolean {
  const m = messageOf(event);
  const isAnswer =
    m?.kind === "heartbeat-response" ||
    m?.kind === "append-entries-accepted" ||
    m?.kind === "append-entries-rejected";
  return isAnswer && m.from === watch.peer && m.term === s.currentTerm;
}

/** Whether the server must remember that it has heard a leader lately (`leaderContact`). */
export const tracksContact = ({ preVote, checkQuorum }: KernelConfig, s: State): boolean =>
  preVote || checkQuorum || s.leasePromise !== undefined;

/** Whether the event tells a server to begin a campaign. */
export const isStart = ({ kind }: Event): boolean =>
  kind === "election-timeout" || kind === "campaign";

export const isJoint = (s: State): boolean => latest(s).configuration.outgoingVoters.length > 0;

/** Whether the latest configuration is committed, and `id` is no voter of it. */
export const isRemoved = (id: ServerId, s: State): boolean =>
  latest(s).index <= s.commitIndex && !isVoter(latest(s).configuration, id);

export const isQuorumIn = (s: State, up: readonly ServerId[]): boolean =>
  isQuorum(latest(s).configuration, (it) => up.includes(it));

export const hasCommittedInTerm = (s: State): boolean => termAt(s, s.commitIndex) === s.currentTerm;

/** Whether `id` has given its vote or pre-vote in the campaign of `s`. */
export const isCounted = ({ role }: State, id: ServerId): boolean =>
  (role.kind === "candidate" || role.kind === "pre-candidate") && role.votesGranted.includes(id);

/** Whether `m` is a vote or a pre-vote for the campaign of `s`. */
export function isGrant(s: State, m: Message | null): boolean {
  const { role, currentTerm } = s;
  if (m?.kind === "pre-vote-response")
    return m.voteGranted && role.kind === "pre-candidate" && m.term === currentTerm + 1;
  if (m?.kind !== "request-vote-response") return false;
  return m.voteGranted && role.kind === "candidate" && m.term === currentTerm;
}

/** Whether `id` has given its pre-vote since the present campaign began, this event included. */
export function hasPreVoted({ config, s, event }: Scene, id: ServerId): boolean {
  const m = messageOf(event);
  return (
    id === config.id ||
    (!(isStart(event) && campaigns(config.id, s)) &&
      s.role.kind === "pre-candidate" &&
      (isCounted(s, id) || (isGrant(s, m) && m?.from === id)))
  );
}

export const isInRound = (s: State, read: ReadName): boolean =>
  isAmong(roundOf(s)?.reads ?? [], read);

export const isPending = (s: State, read: ReadName): boolean =>
  isInRound(s, read) || isAmong(waitingIn(s), read);

/** Whether some voter in `up` is not `counted`. */
export function lacksOneOf(
  s: State,
  up: readonly ServerId[],
  counted: (id: ServerId) => boolean,
): boolean {
  const isLacking = (id: ServerId): boolean => isVoter(latest(s).configuration, id) && !counted(id);
  return some(0, up.length, (k) => isLacking(at(up, k)));
}

export function sameReads(a: readonly ReadName[], b: readonly ReadName[]): boolean {
  return a.length === b.length && all(0, a.length, (k) => sameRead(at(a, k), at(b, k)));
}

export const pendingIn = (s: State): number =>
  (roundOf(s)?.reads.length ?? 0) + waitingIn(s).length + forwardedBy(s).length;

/** How many reads the event asks for. */
export const readsIn = (event: Event): number =>
  event.kind === "read" || messageOf(event)?.kind === "read-index-request" ? 1 : 0;

export const hasRoom = ({ maxPendingReads }: KernelConfig, pending: number): boolean =>
  maxPendingReads === undefined || pending < maxPendingReads;

/**
 * The first part of a peer's rank, where lower is closer to progress. 0: a probe whose next message
 * follows `matchIndex`, with nothing in flight. 1: any other probe. 2: a pipeline. 3: a snapshot is
 * awaited.
 */
export function tier({ mode, inFlight, matchIndex, nextIndex }: Peer): number {
  if (mode === "probe") return nextIndex === matchIndex + 1 && inFlight.length === 0 ? 0 : 1;
  return mode === "replicate" ? 2 : 3;
}

/**
 * Whether `b` has a lower rank than `a`, at the same `matchIndex`. The rank cannot fall for ever,
 * because `nextIndex` stays above `matchIndex`.
 */
export function isBelow(b: Peer, a: Peer): boolean {
  return tier(b) < tier(a) || (tier(b) === 1 && tier(a) === 1 && b.nextIndex < a.nextIndex);
}
