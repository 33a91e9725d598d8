/**
 * The entries at which `apply` threw, compared with the other replicas. A command that fails on all
 * is harmless. One that fails only here, as on old code during an upgrade, splits the state.
 *
 * An acknowledged outcome wins, then that of a quorum. Otherwise success wins: code that throws is
 * mostly code that does not know the command.
 */
import type { LogIndex, ServerId, Term } from "../../kernel/index.ts";
import type { FailureVote, ReplicaReport, ReplicaSet } from "../interfaces/replica-report.ts";

/** The maximum number of failures in one report. */
export const MAX_REPORTED = 1024;
/** The minimum number of failures retained. Older outcomes are unknown. */
const REMEMBERED = 50_000;

/** A failure of this replica that is not confirmed yet. */
export interface OpenFailure {
  readonly index: LogIndex;
  readonly since: number;
  readonly votes: Map<ServerId, FailureVote>;
}

/** Another replica has applied the entry at which this one threw. */
export interface ConflictingVote {
  readonly index: LogIndex;
  readonly by: ServerId;
}

/** The failures of one replica, and its votes on those of others. */
export class Failures {
  /** All failures after `#knownAfter`, in ascending order. */
  readonly #indexes: LogIndex[] = [];
  #knownAfter: LogIndex;
  readonly #open = new Map<LogIndex, OpenFailure>();
  /** Each peer agrees with all failures up to here. */
  readonly #agreed = new Map<ServerId, LogIndex>();
  /** The failures of each peer on which this replica has not voted. */
  readonly #asked = new Map<ServerId, readonly LogIndex[]>();
  /** For each term in which this server answered clients: the first and the last such entry. */
  readonly #acknowledged = new Map<Term, { first: LogIndex; last: LogIndex }>();
  /** The last entry that has succeeded here, and whose failure elsewhere is confirmed. */
  #outvotedAt: LogIndex = 0;

  constructor(index: LogIndex) {
    this.#knownAfter = index;
  }

  add(index: LogIndex, now: number): OpenFailure {
    this.#indexes.push(index);
    if (this.#indexes.length > 2 * REMEMBERED && this.#open.size < REMEMBERED) {
      this.#knownAfter = this.#indexes.splice(0, REMEMBERED).at(-1) as LogIndex;
    }
    const failure = { index, since: now, votes: new Map() };
    this.#open.set(index, failure);
    return failure;
  }

  /** The entry's success was acknowledged to a client. */
  acknowledged(index: LogIndex, term: Term): void {
    const range = this.#acknowledged.get(term);
    if (range === undefined) this.#acknowledged.set(term, { first: index, last: index });
    else range.last = index;
  }

  /**
   * Whether a failure is confirmed; the conflicting vote if it is refuted. Until `hasWaited`, every
   * live member must vote. `reportOf` gives a member's latest report, or null for an earlier
   * release.
   */
  verdictOn(
    { index, votes }: OpenFailure,
    replicas: ReplicaSet,
    hasWaited: boolean,
    reportOf: (id: ServerId) => ReplicaReport | null | undefined,
  ): "confirmed" | "open" | ConflictingVote {
    const hasVoted = (id: ServerId): boolean => votes.has(id) || reportOf(id) === null;
    const isAwaited = (id: ServerId): boolean =>
      !hasVoted(id) && replicas.isLive(id) && (!hasWaited || id === replicas.leaderId);
    if (replicas.members.some(isAwaited)) return "open";
    const by = replicas.members.find((id) => votes.get(id) === "succeeded");
    const agrees = by === undefined ? hasVoted : (id: ServerId) => votes.get(id) === "failed";
    // Raft lets a follower work that reaches only its leader, so one healthy peer must suffice.
    const isHealthyPeer = (id: ServerId): boolean => {
      const report = reportOf(id);
      if (report === null) return id === replicas.leaderId;
      return report?.health === "sound" && report.confirmed >= index;
    };
    const hasHealthyPeer = replicas.members.some((id) => agrees(id) && isHealthyPeer(id));
    if (!hasHealthyPeer && !replicas.isQuorumWith(agrees))
      return by === undefined ? "open" : { index, by };
    this.#open.delete(index);
    return "confirmed";
  }

  /** `peer` has restarted, so it is asked about all failures again. */
  restarted(peer: ServerId): void {
    this.#agreed.delete(peer);
  }

  /**
   * Records the votes of `peer`. Returns a conflict if it acknowledged an entry that failed here.
   */
  takeVotes(peer: ServerId, { votes }: ReplicaReport): ConflictingVote | null {
    const voted = new Map(votes);
    for (const [index, vote] of voted) {
      if (vote === "acknowledged" && this.#hasFailed(index)) return { index, by: peer };
      const open = this.#open.get(index);
      // A peer that has diverged since does not take its vote back.
      if (vote !== "unknown" || !open?.votes.has(peer)) open?.votes.set(peer, vote);
    }
    for (const index of voted.size === 0 ? [] : this.unvotedBy(peer)) {
      if ((voted.get(index) ?? "succeeded") === "succeeded") break;
      this.#agreed.set(peer, index);
    }
    return null;
  }

  /**
   * Takes the failures of `peer`. Returns an entry that has succeeded here, up to `confirmed`,
   * although the cluster has confirmed its failure; null if there is no new one.
   */
  takeFailures(peer: ServerId, report: ReplicaReport, confirmed: LogIndex): LogIndex | null {
    this.#asked.set(peer, report.failures);
    const outvoted = report.failures.findLast(
      (index) => index <= report.confirmed && this.#voteOn(index, confirmed) === "succeeded",
    );
    if (outvoted !== undefined) this.#outvotedAt = outvoted;
    return outvoted ?? null;
  }

  /** The failures to report to `peer`. */
  unvotedBy(peer: ServerId): readonly LogIndex[] {
    const first = this.#positionAfter(this.#agreed.get(peer) ?? 0);
    return this.#indexes.slice(first, first + MAX_REPORTED);
  }

  /** Whether `takeOwnVotes` would give any. */
  hasVotes(confirmed: LogIndex): boolean {
    for (const [first] of this.#asked.values()) {
      if (first !== undefined && this.#voteOn(first, confirmed) !== null) return true;
    }
    return false;
  }

  /** The peers that wait for votes. They need not be members, as far as this replica knows. */
  get waitingPeers(): readonly ServerId[] {
    return [...this.#asked].flatMap(([peer, indexes]) => (indexes.length > 0 ? [peer] : []));
  }

  /** The votes that `peer` has asked for, each once. A replica that has diverged knows nothing. */
  takeOwnVotes(peer: ServerId, confirmed: LogIndex, isHealthy: boolean): ReplicaReport["votes"] {
    const votes: (readonly [LogIndex, FailureVote])[] = [];
    const rest: LogIndex[] = [];
    for (const index of this.#asked.get(peer) ?? []) {
      const vote = isHealthy ? this.#voteOn(index, confirmed) : "unknown";
      if (vote === null) rest.push(index);
      else votes.push([index, vote]);
    }
    this.#asked.set(peer, rest);
    return votes;
  }

  /** Null until it is known: a success after an open failure may come from a wrong state. */
  #voteOn(index: LogIndex, confirmed: LogIndex): FailureVote | null {
    if (this.#hasFailed(index)) return "failed";
    if (index <= this.#knownAfter || index <= this.#outvotedAt) return "unknown";
    if (index > confirmed) return null;
    const ranges = [...this.#acknowledged.values()];
    const isAcknowledged = ranges.some(({ first, last }) => first <= index && index <= last);
    return isAcknowledged ? "acknowledged" : "succeeded";
  }

  #hasFailed(index: LogIndex): boolean {
    return this.#indexes[this.#positionAfter(index) - 1] === index;
  }

  /** The position of the first failure after entry `index`. */
  #positionAfter(index: LogIndex): number {
    let [low, high] = [0, this.#indexes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#indexes[middle] as LogIndex) <= index) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
