/**
 * A snapshot that an earlier release left in the directory of a late founder, with no configuration
 * after it. Either its voters are void, or the cluster has since changed to just these voters. The
 * two directories look alike, so the server does not campaign until its peers or its log tell.
 */
import type { LogIndex, ServerId, Snapshot, State } from "../../kernel/index.ts";
import { RESTORE } from "../interfaces/advice.ts";
import type { Introduction } from "../interfaces/identity.ts";
import { refutes, votersHash } from "./void-configuration.ts";

const RETRY_MS = 5000;

export class UnconfirmedSnapshot {
  readonly #snapshot: Snapshot;
  /** The other voters that have not said that this server is one. */
  readonly #awaited: Set<ServerId>;
  #isConfirmed = false;
  #isRefuted = false;
  #attemptedAt = Number.NEGATIVE_INFINITY;
  #leaderId: ServerId | null = null;

  constructor(id: ServerId, snapshot: Snapshot) {
    this.#snapshot = snapshot;
    this.#awaited = new Set(snapshot.configuration.voters.filter((it) => it !== id));
  }

  get index(): LogIndex {
    return this.#snapshot.lastIndex;
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed && !this.#isRefuted;
  }

  /** Null while a leader is about to settle the question. */
  get alarm(): string | null {
    return this.#leaderId !== null || this.#isRefuted ? null : this.message;
  }

  get message(): string {
    const what = "does not campaign: an earlier release may have stored voters that never were";
    return `${what}; start ${[...this.#awaited].join(", ")}, so that they can tell; ${RESTORE}`;
  }

  /**
   * A peer that sends no `votersHash` may have the same void voters, so its word counts only if it
   * leads, or if all agree. Void voters include the member that showed this server to be late.
   */
  met(peer: ServerId, { votersHash: hash, isVoter, founding }: Introduction): void {
    const agrees = hash === undefined ? isVoter : hash === votersHash(this.#snapshot.configuration);
    if (!agrees || founding !== undefined) return;
    this.#awaited.delete(peer);
    this.#isConfirmed ||= hash !== undefined || peer === this.#leaderId || this.#awaited.size === 0;
  }

  /** Whether an attempt to replace it is due. One may fail, or yield a snapshot begun too early. */
  takeAttempt(now: number): boolean {
    if (Math.abs(now - this.#attemptedAt) < RETRY_MS) return false;
    this.#attemptedAt = now;
    return true;
  }

  stepped({ configurations, leaderId }: State): void {
    this.#leaderId = leaderId;
    const next = configurations[1]?.configuration;
    if (next !== undefined && refutes(next, this.#snapshot.configuration)) this.#isRefuted = true;
  }
}
