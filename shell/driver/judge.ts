/** A server's part in deciding outcomes: what it knows of its leader, and when it records. */
import { type LogIndex, lastIndex, type State, type Term, termAt } from "../../kernel/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { LogFunction } from "../interfaces/log.ts";
import type { Leadership } from "../replica/outcome-rule.ts";
import { Recorder, type RecorderHost } from "../replica/recorder.ts";
import type { Occasion } from "../replica/replica.ts";
import type { Applier } from "./applier.ts";
import type { DriverOptions } from "./host.ts";

export interface JudgeHost
  extends Pick<RecorderHost, "state" | "propose" | "canCarry" | "clusterId"> {
  readonly log: LogFunction;
}

export class Judge<S, R> {
  readonly recorder: Recorder<S, R>;
  readonly #applier: Applier<S, R>;
  readonly #host: JudgeHost;
  readonly #hasReports: boolean;
  readonly #interval: number;
  /** In this batch of inputs. */
  #hasJustRecorded = false;
  #proposedAt = Number.NEGATIVE_INFINITY;
  #unrecordedSince: number | null = null;
  /** A leader that steps down, as after its removal, still answers what it has committed. */
  #ledTerm: Term | null = null;
  /** From the call of `stop` on: the end of the log then, and who waits for that. */
  #stopping: { readonly index: LogIndex; done: (() => void) | null } | null = null;

  constructor(options: DriverOptions<S, R>, applier: Applier<S, R>, host: JudgeHost) {
    const { config, machine, reporting } = options;
    this.#applier = applier;
    this.#host = host;
    this.#interval = options.timing.heartbeatInterval;
    this.#hasReports = reporting !== undefined;
    this.recorder = new Recorder(applier.replica, applier.monitor, {
      ...host,
      config,
      version: versionOf(machine),
      hasReports: this.#hasReports,
      mayMeetEarlierReleases: reporting?.mayMeetEarlierReleases ?? false,
      keepsPlainSnapshots: reporting?.keepsPlainSnapshots ?? false,
    });
  }

  get leadership(): Leadership {
    const { currentTerm: term, leaderId } = this.#host.state();
    const { monitor } = this.#applier;
    const isOwn = this.#ledTerm === term;
    const canJudge = isOwn
      ? this.recorder.canJudge
      : this.#hasReports && (leaderId === null || monitor.canJudge(leaderId));
    return { term, isOwn, canJudge, appliedByPeers: monitor.appliedByPeers };
  }

  stepped({ role, currentTerm }: State): void {
    if (role.kind === "leader") this.#ledTerm = currentTerm;
  }

  /** As `Recorder.admit`. At a leader that stops, proposals wait until the kernel refuses them. */
  admit(proposals: readonly { readonly command: string }[], now: number): number {
    const { role } = this.#host.state();
    const isOpen = role.kind === "leader" && role.transferTo === null;
    if (isOpen && this.#stopping !== null) return 0;
    // Nothing is applied during a pause, so proposals lose nothing by sharing the next write.
    if (isOpen && this.#awaitsVerdict && !this.#hasJustRecorded) return 0;
    this.#proposedAt = now;
    return this.recorder.admit(proposals, now);
  }

  get #awaitsVerdict(): boolean {
    const { recorded, at } = this.#applier.replica.state;
    return recorded.term === this.#ledTerm && recorded.upTo > at.index;
  }

  record(occasion: Occasion): void {
    const verdict = this.recorder.record(this.leadership, occasion);
    if (verdict !== null) this.#hasJustRecorded = true;
    const { log, currentTerm } = this.#host.state();
    if (!verdict?.failure || termAt(log, verdict.upTo) === currentTerm) return;
    const text = `records the failure of entry ${verdict.upTo}, which an earlier leader left open`;
    this.#host.log("warn", "outcome", text, { index: verdict.upTo });
  }

  /** Records successes once the first has waited a heartbeat interval: one verdict serves many. */
  recordSuccesses(now: number): void {
    const isDue =
      this.#host.state().role.kind === "leader" &&
      this.#applier.replica.dueVerdict(this.leadership, "periodic") !== null;
    this.#unrecordedSince = isDue ? (this.#unrecordedSince ?? now) : null;
    if (now - (this.#unrecordedSince ?? now) < this.#interval) return;
    // Under load, the verdict shares a write with the next proposals.
    if (this.#proposedAt < now && now < this.#proposedAt + this.#interval / 2) return;
    this.#unrecordedSince = null;
    this.record("periodic");
  }

  stop(done: () => void): void {
    this.record("last");
    this.#stopping = { index: lastIndex(this.#host.state().log), done };
  }

  /** Ends the wait of `stop` once the last verdict is stored, and earlier commands have ended. */
  finishBatch(pendingRequests: number): void {
    this.#hasJustRecorded = false;
    const stopping = this.#stopping;
    if (!stopping?.done) return;
    const { role } = this.#host.state();
    const { index, done } = stopping;
    const isAnswered = pendingRequests === 0 || this.#applier.replica.at.index >= index;
    if (role.kind === "leader" && (role.durableIndex < index || !isAnswered)) return;
    stopping.done = null;
    done();
  }
}
