/** The notions of the theorem of progress. None calls the kernel: a bug must not change them. */
import type {
  Configuration,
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
import { isVoter } from "../cluster/electable.ts";
import { all, at, first, some } from "../contract/logic.ts";
import { forwardedBy, isAmong, roundOf, sameRead, waitingIn } from "../contract/reads.ts";
import { each, isQuorum, latest, termAt } from "../contract/terms.ts";

/** What the duties of a step speak of. They hold for every choice. */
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

export const sent = (effect: Effect): Message | null =>
  effect.kind === "send" || effect.kind === "send-snapshot" ? effect.message : null;

export function isOfLeader({ kind }: Message): boolean {
  return (
    kind === "append-entries-request" ||
    kind === "heartbeat-request" ||
    kind === "install-snapshot-request" ||
    kind === "timeout-now-request"
  );
}

/** Whether there are voters, and no name is empty or stands twice in one role. */
export function isSound({ voters, outgoingVoters, learners }: Configuration): boolean {
  const areNames = (list: readonly ServerId[]): boolean =>
    all(0, list.length, (k) => at(list, k) !== "" && list.indexOf(at(list, k)) === k);
  return (
    voters.length > 0 &&
    areNames(voters) &&
    areNames(outgoingVoters) &&
    areNames(learners) &&
    each(learners, (it) => !voters.includes(it))
  );
}

/** Leaders append only such configurations, and messages hold only what leaders have appended. */
export function hasSoundChanges(m: Message): boolean {
  if (m.kind === "install-snapshot-request") return isSound(m.snapshot.configuration);
  const entries = m.kind === "append-entries-request" ? m.entries : [];
  return each(
    entries,
    ({ payload: it }) => it.kind !== "configuration" || isSound(it.configuration),
  );
}

export const isQuorumIn = (s: State, up: readonly ServerId[]): boolean =>
  isQuorum(latest(s).configuration, (it) => up.includes(it));

export const hasCommittedInTerm = (s: State): boolean => termAt(s, s.commitIndex) === s.currentTerm;

/** Whether `id` has given its vote or pre-vote in the campaign of `s`. */
export const isCounted = ({ role }: State, id: ServerId): boolean =>
  (role.kind === "candidate" || role.kind === "pre-candidate") && role.votesGranted.includes(id);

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

export const hasRoom = ({ maxPendingReads }: KernelConfig, pending: number): boolean =>
  maxPendingReads === undefined || pending < maxPendingReads;

/** A peer is best off if its next message follows `matchIndex`, and nothing holds that back. */
export function tier({ mode, inFlight, matchIndex, nextIndex }: Peer): number {
  if (mode === "probe") return nextIndex === matchIndex + 1 && inFlight.length === 0 ? 0 : 1;
  return mode === "replicate" ? 2 : 3;
}

/** The rank of a peer while `matchIndex` stands still. It ends, as `nextIndex` is above that. */
export function isBelow(b: Peer, a: Peer): boolean {
  return tier(b) < tier(a) || (tier(b) === 1 && tier(a) === 1 && b.nextIndex < a.nextIndex);
}
