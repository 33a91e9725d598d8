/**
 * The first snapshot comes after tens of thousands of commands, so a bad one would first show in
 * production. While its state is small, a server therefore tries one out after each batch.
 */
import type { LogIndex } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { SnapshotCheck } from "../../state-machine/snapshot-check.ts";
import { messageOf, unlessThrows } from "../interfaces/error-message.ts";
import type { LogFunction } from "../interfaces/log.ts";
import type { Restored } from "../outcomes/apply-entry.ts";
import { snapshotCheckOf } from "../outcomes/state-copies.ts";

/** Trials take this share of the time. Unused time is saved, up to the burst. */
const SHARE = 0.005;
const BURST_MS = 100;
/** What a trial counts for at least, because reading the clocks takes time too. */
const LEAST_MS = 0.2;

export class SnapshotTrials<S> {
  readonly #check: SnapshotCheck<S>;
  readonly #log: LogFunction;
  /** When the time of all trials so far will have been earned. */
  #paidAt = Number.NEGATIVE_INFINITY;
  #tried: LogIndex | null = null;
  #hasWarned = false;

  constructor(machine: StateMachine<S, unknown>, log: LogFunction) {
    this.#check = snapshotCheckOf(machine);
    this.#log = log;
  }

  /** The state is that of a snapshot with so many bytes. */
  restored(state: S, bytes: number): void {
    unlessThrows(() => this.#check.restored(state, bytes));
  }

  /** Why the state has no snapshot; null if it has one; undefined if that was not tried. */
  run({ index, state }: Restored<S>, now: number): string | null | undefined {
    const hasTime = this.#paidAt - now < BURST_MS / SHARE;
    if (!this.#check.isSmall || index === this.#tried || !hasTime) return undefined;
    const [began, usage] = [performance.now(), process.cpuUsage()];
    try {
      this.#check.tryOut(state, index === 0);
      this.#tried = index;
      return this.#check.isSmall ? null : undefined;
    } catch (error) {
      return `the state machine gives no snapshot: ${messageOf(error)}`;
    } finally {
      // A stall of the process is no cost of the trial.
      const ms = Math.min(performance.now() - began, process.cpuUsage(usage).user / 1000);
      this.#paidAt = Math.max(this.#paidAt, now) + Math.max(ms, LEAST_MS) / SHARE;
      this.#warnOfSplit();
    }
  }

  /** The `parts` of the snapshot of `state`. Throws before the first if they would lose data. */
  *approved(state: S, parts: Iterable<string>): Generator<string> {
    this.#check.approve(state);
    this.#warnOfSplit();
    yield* parts;
  }

  #warnOfSplit(): void {
    const { split } = this.#check;
    if (split === undefined || this.#hasWarned) return;
    this.#hasWarned = true;
    const text =
      `may lose changes after a restart: ${split}, and a snapshot makes two of it. ` +
      "Keep it in one place, and refer to it by an id. " +
      "If `apply` never changes it, freeze it, or declare `isImmutable`";
    this.#log("warn", "shared-object", text);
  }
}
