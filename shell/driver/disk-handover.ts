/**
 * A leader whose replica waits for a snapshot on its disk serves nobody, though its log may work.
 * So it transfers leadership. It does not withdraw, as for a write that hangs: the disk may only be
 * slow, and a quorum may need this server's log.
 */
import type { ServerId } from "../../kernel/index.ts";
import type { AwakeClock } from "./awake-clock.ts";
import { ableSuccessors, LONGEST_PAUSE, TransferBackoff } from "./leadership-transfer.ts";
import type { ReplicaWatchHost } from "./replica-watch.ts";

/** In election timeouts. */
const PATIENCE = 5;

export interface DiskHandoverHost<S, R> extends ReplicaWatchHost<S, R> {
  readonly awake: AwakeClock;
}

interface Wait {
  readonly kind: "install" | "read";
  readonly since: number;
  readonly backoff: TransferBackoff;
  nextTransferAt: number;
}

/** All times are those of the `AwakeClock`. */
export class DiskHandover<S, R> {
  readonly #host: DiskHandoverHost<S, R>;
  #wait: Wait | null = null;
  #lastReadMs = 0;
  /** The last leader that this server has followed, and when. */
  #predecessor: ServerId | null = null;
  #followedAt = 0;

  constructor(host: DiskHandoverHost<S, R>) {
    this.#host = host;
  }

  finishBatch(): void {
    const { applier, state, awake } = this.#host;
    if (state.role.kind === "follower" && state.leaderId !== null) {
      this.#predecessor = state.leaderId;
      this.#followedAt = awake.now;
    }
    const kind = applier.diskWait;
    if (this.#wait !== null && this.#wait.kind !== kind) {
      if (this.#wait.kind === "read") this.#lastReadMs = awake.now - this.#wait.since;
      this.#wait = null;
    }
    if (kind === null) return;
    this.#wait ??= {
      kind,
      since: awake.now,
      backoff: new TransferBackoff(),
      nextTransferAt: awake.now + this.#patience(kind),
    };
    if (awake.now >= this.#wait.nextTransferAt) this.#handOver(this.#wait);
  }

  /** If reads are always slow, a successor that must rebuild too would only add its own. */
  #patience(kind: Wait["kind"]): number {
    const { electionTimeout } = this.#host.options.timing;
    const usual = kind === "read" ? 2 * this.#lastReadMs : 0;
    return Math.min(Math.max(PATIENCE * electionTimeout, usual), LONGEST_PAUSE * electionTimeout);
  }

  #handOver(wait: Wait): void {
    const { options, state, hears, awake, step, log } = this.#host;
    const { electionTimeout } = options.timing;
    // A leader that has just handed over may be stopping.
    const isRecent = awake.now - this.#followedAt < PATIENCE * electionTimeout;
    const able = ableSuccessors(options.config.id, state, hears).filter(
      (id) => !isRecent || id !== this.#predecessor,
    );
    const attempt = wait.backoff.next(able);
    if (attempt === null) return;
    const { to, timeouts } = attempt;
    wait.nextTransferAt = awake.now + timeouts * electionTimeout;
    const why = `it has waited ${Math.floor(awake.now - wait.since)} ms for a snapshot on its disk`;
    log("warn", "disk", `transfers leadership to ${to}: ${why}`);
    step({ kind: "transfer-leadership", to });
  }
}
