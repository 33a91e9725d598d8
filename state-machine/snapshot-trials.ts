/**
 * The first snapshot comes after thousands of commands, so a bad one would first show in
 * production. While its state is small, a server therefore makes a trial snapshot after each batch
 * of commands, checks it, and drops it. A trial never calls `restore`.
 */

import type { LogIndex } from "../kernel/types.ts";
import type { SnapshotCheck } from "./snapshot-check.ts";
import { inForm, storableForm } from "./snapshot-form.ts";

/** Trials take this share of the server's time. Unused time is saved, up to the burst. */
const SHARE = 0.005;
const BURST_MS = 100;
/** A trial counts for at least this time, because reading the clocks takes time too. */
const LEAST_MS = 0.2;

/** What the trials need from their server, which is the full one or the portable one. */
export interface TrialHost<S> {
  /** Makes the snapshot of `state` in the way in which this server would for storing it. */
  readonly partsOf: (state: S) => Iterable<string>;
  /** Throws if this server could not store `text`. */
  readonly assertStorable?: (text: string) => void;
  /** Starts a stopwatch. The returned function reads it, in milliseconds. */
  readonly stopwatch: () => () => number;
}

/** The servers that may get a snapshot. */
export interface Readers {
  /** Whether one of them needs the copies of `json-copies.ts`. */
  readonly hasOlderMember: boolean;
}

export class SnapshotTrials<S> {
  readonly check: SnapshotCheck<S>;
  readonly #host: TrialHost<S>;
  /**
   * The time by which all trials so far will have taken no more than `SHARE` of the server's time.
   */
  #paidAt = Number.NEGATIVE_INFINITY;
  /** The index of the state in the last trial that did not throw. */
  #tried: LogIndex | null = null;

  constructor(check: SnapshotCheck<S>, host: TrialHost<S>) {
    this.check = check;
    this.#host = host;
  }

  /**
   * Makes a trial if one is due. Returns what it threw, null if the state has a good snapshot, and
   * undefined if there is no news.
   */
  run(
    index: LogIndex,
    state: S,
    now: number,
    cluster: Readers,
  ): { readonly error: unknown } | null | undefined {
    const { check } = this;
    const hasTime = this.#paidAt - now < BURST_MS / SHARE;
    if (!check.isSmall || index === this.#tried || !hasTime) return undefined;
    const elapsed = this.#host.stopwatch();
    try {
      const text = inForm(storableForm(cluster.hasOlderMember), () =>
        check.tryOut(state, this.#host.partsOf),
      );
      if (text !== null) this.#host.assertStorable?.(text);
      this.#tried = index;
      return check.isSmall && !check.hasFailedRoundTrip ? null : undefined;
    } catch (error) {
      return { error };
    } finally {
      this.#paidAt = Math.max(this.#paidAt, now) + Math.max(elapsed(), LEAST_MS) / SHARE;
    }
  }
}
