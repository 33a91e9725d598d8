/**
 * Subscriptions to the entries that a server applies. The server never waits for a subscriber:
 * each has a bounded buffer, and a gap stands for the entries that it does not get.
 */
import type { Entry, LogIndex } from "../../kernel/index.ts";
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { Stopped } from "../base/errors.ts";
import type {
  AppliedCommand,
  AppliedEvent,
  FailedCommand,
  Gap,
  SubscribeOptions,
} from "../base/events.ts";
import { recordOf } from "../identity/record.ts";
import type { Outcome, Restored } from "./apply-entry.ts";
import type { MachineKind } from "./replica-state.ts";
import { withoutHeader } from "./sessions.ts";

/** Why a subscription ended: a shutdown, or a failure of the server. */
type End = "shut-down" | Stopped;

type At<S> = Pick<Restored<S>, "index" | "state">;

const DEFAULT_CAPACITY = 10_000;

export function assertSubscribeOptions(options: SubscribeOptions): void {
  assertKnownOptions("subscribe", options, { after: 0, capacity: 0 });
  const { after = 0, capacity = 1 } = options;
  if (!Number.isSafeInteger(after) || after < 0) {
    throw new RangeError(`after: expected an index, 0 or more, not ${String(after)}`);
  }
  if (!Number.isSafeInteger(capacity) || capacity < 1) {
    throw new RangeError(`capacity: expected a whole number above 0, not ${String(capacity)}`);
  }
}

/** The buffer of one subscriber. It holds `capacity` events and one gap at most. */
export class Subscription<S, R> {
  readonly #capacity: number;
  readonly #onClose: () => void;
  /** A queue of two stacks: events are pushed on `#newer`, and popped from `#older`. */
  #newer: AppliedEvent<S, R>[] = [];
  #older: AppliedEvent<S, R>[] = [];
  /** The last index that an event covers, or that the subscriber knew. */
  #covered: LogIndex;
  #wakers: (() => void)[] = [];
  #end: End | null = null;

  constructor(after: LogIndex, capacity: number, onClose: () => void) {
    this.#covered = after;
    this.#capacity = capacity;
    this.#onClose = onClose;
  }

  /** Adds the event of an entry, after which the machine has `state`. */
  offer(event: AppliedCommand<R> | FailedCommand, state: S, isLive: boolean): void {
    if (event.index <= this.#covered) return;
    // With `isLive`, commands change the state in place. So the state in a gap that the subscriber
    // has not read yet includes this command by now. Extend the gap, or the subscriber would get
    // the command twice: in that state, and as an event.
    const isInGap = isLive && (this.#newer.at(-1) ?? this.#older[0])?.kind === "gap";
    if (this.#isFull || isInGap) return this.skip("overflow", event.index, state);
    this.#push(event);
  }

  /** Adds a gap up to `index`. Gaps in a row become one, which keeps the first reason. */
  skip(reason: Gap<S>["reason"], index: LogIndex, state: S): void {
    if (index <= this.#covered) return;
    const stack = this.#newer.length > 0 ? this.#newer : this.#older;
    const at = stack === this.#newer ? stack.length - 1 : 0;
    const last = stack[at];
    if (last?.kind !== "gap") {
      return this.#push({ kind: "gap", reason, after: this.#covered, index, state });
    }
    stack[at] = { ...last, index, state };
    this.#covered = index;
  }

  dropLastGap(): void {
    if ((this.#newer.at(-1) ?? this.#older[0])?.kind !== "gap") return;
    if (this.#newer.pop() === undefined) this.#older.shift();
  }

  /** The server applies no more entries. The subscriber still gets what is in the buffer. */
  stop(stopped: End): void {
    this.#end ??= stopped;
    this.#wake();
  }

  close(): void {
    this.#end = "shut-down";
    this.#newer = [];
    this.#older = [];
    this.#onClose();
    this.#wake();
  }

  /** The next event; after the last one null, or a rejection with `Stopped`. */
  async next(): Promise<AppliedEvent<S, R> | null> {
    for (;;) {
      if (this.#older.length === 0) [this.#older, this.#newer] = [this.#newer.reverse(), []];
      const event = this.#older.pop();
      if (event !== undefined) return event;
      if (this.#end === "shut-down") return null;
      if (this.#end !== null) throw this.#end;
      await new Promise<void>((resolve) => this.#wakers.push(resolve));
    }
  }

  get #isFull(): boolean {
    return this.#newer.length + this.#older.length >= this.#capacity;
  }

  #push(event: AppliedEvent<S, R>): void {
    this.#newer.push(event);
    this.#covered = event.index;
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#wakers.splice(0)) wake();
  }
}

/** All subscriptions of one server. The driver reports to it, and no call runs a subscriber. */
export class Subscriptions<S, R> {
  readonly #all = new Set<Subscription<S, R>>();
  readonly #kind: MachineKind;
  #at: At<S>;
  #stopped: End | null = null;
  #suspended: Stopped | null = null;

  constructor(at: At<S>, kind: MachineKind = "immutable") {
    this.#kind = kind;
    this.#at = at;
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /**
   * While there are no subscriptions, one call of this may replace a batch's calls of `applied`.
   */
  reached(at: At<S>): void {
    this.#at = at;
  }

  applied({ index, term, payload }: Entry, outcome: Outcome<R> | undefined, at: At<S>): void {
    this.#at = at;
    if (this.#all.size === 0 || payload.kind !== "command") return;
    const command = withoutHeader(payload.command);
    if (outcome === undefined) {
      // `afterRestore` has changed the state without a command.
      if (recordOf(command)?.floor === undefined) return;
      for (const subscription of this.#all) subscription.skip("restore", index, at.state);
      return;
    }
    const event: AppliedCommand<R> | FailedCommand =
      outcome.failure === null
        ? { kind: "applied", index, term, command, result: outcome.response }
        : { kind: "failed", index, term, command: outcome.command, error: outcome.failure };
    const isLive = this.#kind !== "immutable" && typeof at.state === "object" && at.state !== null;
    for (const subscription of this.#all) subscription.offer(event, at.state, isLive);
  }

  installed(at: At<S>): void {
    this.#at = at;
    for (const subscription of this.#all) subscription.skip("snapshot", at.index, at.state);
  }

  /** The server applies no more entries. */
  stop(stopped: End): void {
    this.#stopped ??= stopped;
    for (const subscription of this.#all) {
      // The machine is about to close the view that a waiting gap has.
      if (this.#kind === "stored") subscription.dropLastGap();
      subscription.stop(stopped);
    }
    this.#all.clear();
  }

  /** Ends all subscriptions, and each new one until `why` is null again. */
  suspend(why: Stopped | null): void {
    this.#suspended = why;
    if (why === null) return;
    for (const subscription of this.#all) {
      // The replica may go on changing a live state, and the gap's index would not follow.
      if (this.#kind !== "immutable") subscription.dropLastGap();
      subscription.stop(why);
    }
    this.#all.clear();
  }

  open(options: SubscribeOptions = {}): Subscription<S, R> {
    assertSubscribeOptions(options);
    const { index, state } = this.#at;
    const { after = index, capacity = DEFAULT_CAPACITY } = options;
    const subscription: Subscription<S, R> = new Subscription(after, capacity, () =>
      this.#all.delete(subscription),
    );
    const isClosed = this.#stopped !== null && this.#kind === "stored";
    if (this.#suspended === null && !isClosed) subscription.skip("late", index, state);
    const end = this.#stopped ?? this.#suspended;
    if (end === null) this.#all.add(subscription);
    else subscription.stop(end);
    return subscription;
  }
}
