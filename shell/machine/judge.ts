/** A server's part in deciding outcomes: what it knows of its leader, and when it records. */

import type { Timing } from "../../host/index.ts";
import { type LogIndex, lastIndex, type State, type Term } from "../../kernel/index.ts";
import type { Monitor } from "./monitor.ts";
import type { Leadership } from "./outcome-rule.ts";
import type { RecorderHost } from "./recorder.ts";
import { Recorder } from "./recorder.ts";
import type { Occasion, Replica } from "./replica.ts";

export interface JudgeHost extends RecorderHost {
  readonly timing: Timing;
}

export class Judge<S, R> {
  readonly recorder: Recorder<S, R>;
  readonly #host: JudgeHost;
  readonly #replica: Replica<S, R>;
  readonly #monitor: Monitor<S, R>;
  /** Whether an outcome record was appended in this batch of inputs. */
  #hasJustRecorded = false;
  #proposedAt = Number.NEGATIVE_INFINITY;
  #unrecordedSince: number | null = null;
  /**
   * The last term that this server has led. If it steps down, as after its removal, it can append
   * no more outcome records. But it counts as the judge until the term changes, so that it can
   * still answer the committed commands that need no further outcome record.
   */
  #ledTerm: Term | null = null;
  /** Set by `stop`: the last index of the log at that time, and the callback that waits for it. */
  #stopping: { readonly index: LogIndex; done: (() => void) | null } | null = null;

  constructor(host: JudgeHost, replica: Replica<S, R>, monitor: Monitor<S, R>) {
    this.#host = host;
    this.#replica = replica;
    this.#monitor = monitor;
    this.recorder = new Recorder(replica, monitor, host);
  }

  get leadership(): Leadership {
    const term = this.#host.core.state.currentTerm;
    return { term, isOwn: this.#ledTerm === term, appliedByPeers: this.#monitor.appliedByPeers };
  }

  stepped({ role, currentTerm }: State): void {
    if (role.kind === "leader") this.#ledTerm = currentTerm;
  }

  /**
   * Returns how many of `proposals` to propose now; the others wait. At a leader that is stopping,
   * all of them wait until the kernel would refuse them.
   */
  admit(proposals: readonly { readonly command: string }[], now: number): number {
    const { role } = this.#host.core.state;
    const isOpen = role.kind === "leader" && role.transferTo === null;
    if (isOpen && this.#stopping !== null) return 0;
    // While the replica is paused until its outcome record is committed, nothing is applied. So
    // proposals lose nothing by waiting here to share the next write.
    if (isOpen && this.#awaitsRecord && !this.#hasJustRecorded) return 0;
    this.#proposedAt = now;
    return this.recorder.admit(proposals, now);
  }

  get #awaitsRecord(): boolean {
    const { recorded, at } = this.#replica.state;
    return recorded.term === this.#ledTerm && recorded.upTo > at.index;
  }

  record(occasion: Occasion): void {
    if (this.recorder.record(this.leadership, occasion)) this.#hasJustRecorded = true;
  }

  /**
   * Appends an outcome record on the successes once the first of them has waited a heartbeat
   * interval, so that one outcome record serves many commands.
   */
  recordSuccesses(now: number): void {
    const interval = this.#host.timing.heartbeatInterval;
    if (this.#unrecordedSince !== null && now - this.#unrecordedSince < interval) return;
    const isDue =
      this.#host.core.state.role.kind === "leader" &&
      this.#replica.dueRecords(this.leadership, "periodic").length > 0;
    this.#unrecordedSince = isDue ? (this.#unrecordedSince ?? now) : null;
    if (now - (this.#unrecordedSince ?? now) < interval) return;
    // Under load, the outcome record shares a write with the next proposals.
    if (this.#proposedAt < now && now < this.#proposedAt + interval / 2) return;
    this.#unrecordedSince = null;
    this.record("periodic");
  }

  stop(done: () => void): void {
    this.record("last");
    this.#stopping = { index: lastIndex(this.#host.core.state.log), done };
  }

  /**
   * Ends the wait of `stop` once the last outcome record is stored, and earlier commands have
   * ended.
   */
  finishBatch(pendingRequests: number): void {
    this.#hasJustRecorded = false;
    const stopping = this.#stopping;
    if (!stopping?.done) return;
    const { role } = this.#host.core.state;
    const { index, done } = stopping;
    const isAnswered = pendingRequests === 0 || this.#replica.at.index >= index;
    if (role.kind === "leader" && (role.durableIndex < index || !isAnswered)) return;
    stopping.done = null;
    done();
  }
}
