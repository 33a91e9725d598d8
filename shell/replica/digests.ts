/**
 * Digests of the state, compared with the other replicas. They detect silent divergence: code
 * that ignores a command, computes something else, or reads a clock.
 *
 * Replicas need no messages to agree on indexes. Under load each takes a digest at the multiples of
 * a power of two, which grows with the load. When idle, all have applied the same entry.
 */
import type { LogIndex, ServerId } from "../../kernel/index.ts";
import type { ReplicaReport, ReplicaSet } from "../interfaces/replica-report.ts";

/** Digests that a replica keeps and reports. */
export const MAX_DIGESTS = 8;
/** After a digest of so many characters, the next waits 1 ms longer. That bounds their cost. */
const CHARS_PER_MS = 1000;

/** A digest that the host has made; `digest` is null if the machine gave no text. */
export interface Digested {
  readonly index: LogIndex;
  readonly digest: string | null;
  readonly chars: number;
  /** One state has given two texts, so earlier digests mean nothing either. */
  readonly isUnstable?: boolean;
}

/** The latest comparison with a peer: the last index that agreed, or the first that did not. */
interface Comparison {
  readonly index: LogIndex;
  readonly agrees: boolean;
}

export class Digests {
  readonly #pause: number;
  readonly #own = new Map<LogIndex, string | null>();
  readonly #others = new Map<ServerId, ReplicaReport["digests"]>();
  readonly #comparisons = new Map<ServerId, Comparison>();
  #period = 1;
  #isBusy = false;
  /** No digest is due before this time. */
  #notBefore = Number.NEGATIVE_INFINITY;
  /** When the period is halved, unless a digest under load comes first. */
  #shrinksAt = Number.NEGATIVE_INFINITY;
  /** The state is disputed from this entry on, until a quorum has the same digest. */
  #outvotedAt: LogIndex | null = null;
  #undecidedSince: number | null = null;

  /** `pause` is the minimum time between digests, and the timeout of an undecided mismatch. */
  constructor(pause: number) {
    this.#pause = pause;
  }

  /** Whether a digest is due after entry `index`, which was just applied. */
  isCheckpoint(index: LogIndex, now: number): boolean {
    if (index % this.#period !== 0) return false;
    if (!this.#isBusy && now >= this.#notBefore) return true;
    this.#period *= 2;
    return false;
  }

  /** Whether a digest is due after entry `index`, the last one applied. */
  isDueAt(index: LogIndex, isAtRest: boolean, isWanted: boolean, now: number): boolean {
    if (now >= this.#shrinksAt) {
      this.#period = Math.max(1, this.#period / 2);
      this.#shrinksAt = now + this.#pause;
    }
    if (this.#isBusy || this.#own.has(index)) return false;
    const isAsked = [...this.#others.values()].some((all) => all.some(([at]) => at === index));
    return isWanted || isAsked || (isAtRest && now >= this.#notBefore);
  }

  begun(): void {
    this.#isBusy = true;
  }

  made({ index, digest, chars, isUnstable }: Digested, now: number): void {
    if (isUnstable) this.forget();
    const pause = this.#pause + chars / CHARS_PER_MS;
    this.#isBusy = false;
    this.#notBefore = now + pause;
    this.#shrinksAt = now + 2 * pause;
    this.#own.set(index, digest);
    if (this.#own.size > MAX_DIGESTS) this.#own.delete(this.#own.keys().next().value as LogIndex);
  }

  /** The digests to report: those of states whose failures are confirmed. */
  upTo(confirmed: LogIndex): ReplicaReport["digests"] {
    return [...this.#own].flatMap(([index, digest]) =>
      index <= confirmed && digest !== null ? [[index, digest] as const] : [],
    );
  }

  take(peer: ServerId, { digests, health }: ReplicaReport): void {
    this.#others.set(peer, digests);
    if (health === "stopped") this.#comparisons.delete(peer);
  }

  /** Whether the digest after entry `index` needs no more waiting for `peer`. */
  isSettled(index: LogIndex, peer: ServerId): boolean {
    const own = this.#own.get(index);
    const others = this.#others.get(peer) ?? [];
    return own === null || (own !== undefined && others.some(([at]) => at === index));
  }

  /** The cluster has confirmed that entry `index` fails, which has succeeded here. */
  outvoted(index: LogIndex): void {
    this.#outvotedAt = index;
  }

  /** The reason for `outvoted`, until a quorum has this state; else null. */
  get outvote(): string | null {
    const index = this.#outvotedAt;
    return index === null ? null : `entry ${index} succeeded here, but a quorum threw at it`;
  }

  /** A snapshot of the leader has replaced the state. */
  forget(): void {
    this.#own.clear();
    this.#comparisons.clear();
    this.#outvotedAt = null;
  }

  /** The peers whose state differs, and from which entry on that is known. */
  differing(replicas: ReplicaSet): readonly (readonly [ServerId, LogIndex])[] {
    return replicas.members.flatMap((id) => {
      const found = this.#comparisons.get(id);
      return found?.agrees === false ? [[id, found.index] as const] : [];
    });
  }

  /** Why this replica must serve nobody: it differs, and no quorum agrees with it. Else null. */
  verdict(replicas: ReplicaSet, confirmed: LogIndex, now: number): string | null {
    for (const peer of replicas.members) this.#compare(peer, confirmed);
    const differing = this.differing(replicas);
    const disputed = Math.max(this.#outvotedAt ?? -1, ...differing.map(([, index]) => index));
    const agrees = (id: ServerId): boolean => {
      const found = this.#comparisons.get(id);
      return found?.agrees === true && found.index >= disputed;
    };
    if (disputed < 0 || replicas.isQuorumWith(agrees)) {
      this.#outvotedAt = this.#undecidedSince = null;
      return null;
    }
    if (this.#outvotedAt !== null) return this.outvote;
    this.#undecidedSince ??= now;
    const mayAgree = replicas.isQuorumWith((id) => !differing.some(([other]) => other === id));
    if (mayAgree && now - this.#undecidedSince < this.#pause) return null;
    const names = differing.map(([id]) => id).join(", ");
    const hint = "if only the snapshots differ, see the option `digest`";
    return `its state after entry ${disputed} differs from that of ${names} (${hint})`;
  }

  #compare(peer: ServerId, confirmed: LogIndex): void {
    const common = (this.#others.get(peer) ?? []).findLast(
      ([index]) => index <= confirmed && typeof this.#own.get(index) === "string",
    );
    if (common === undefined) return;
    const [index, digest] = common;
    const agrees = digest === this.#own.get(index);
    if (agrees || this.#comparisons.get(peer)?.agrees !== false) {
      this.#comparisons.set(peer, { index, agrees });
    }
  }
}
