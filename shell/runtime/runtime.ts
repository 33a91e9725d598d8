/** The fibers of one server, the queue of its driver's inputs, and its shutdown. */

import { AsyncResource } from "node:async_hooks";
import * as Cause from "effect/Cause";
import * as Clock from "effect/Clock";
import * as Context from "effect/Context";
import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Fiber from "effect/Fiber";
import * as Scope from "effect/Scope";
import type { Driver } from "../driver/driver.ts";
import type { Input } from "../driver/driver-io.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { Stopped } from "../interfaces/server.ts";
import { JournalError, StorageError } from "../interfaces/services.ts";
import { Durations } from "../metrics/exposition.ts";
import { SnapshotSize } from "../metrics/snapshot-size.ts";
import { type Diagnosis, tagged, within } from "../participation/codes.ts";
import { diagnose } from "../storage/errors.ts";

export interface Runtime<S, R> {
  /** The driver is constructed later, because its host needs the runtime. */
  readonly driver: () => Driver<S, R>;
  /** Closes when the server stops. */
  readonly scope: Scope.Scope;
  readonly inbox: Inbox<Input<S, R>>;
  readonly failed: Deferred.Deferred<Stopped>;
  /** How long the writes of the storage took. */
  readonly writes: Durations;
  readonly snapshotSize: SnapshotSize;
  readonly offer: (input: Input<S, R>) => boolean;
  /** Starts a fiber that ends with the scope. */
  readonly fork: <A, E>(effect: Effect.Effect<A, E>) => Fiber.Fiber<A, E>;
  /** Starts a fiber that may outlive the scope. */
  readonly run: <A, E>(effect: Effect.Effect<A, E>) => Fiber.Fiber<A, E>;
  /** Gives `input` to the driver when the storage has done `work`. A failure stops the server. */
  readonly whenStored: <A>(
    work: Effect.Effect<A, StorageError>,
    input: (result: A) => Input<S, R>,
  ) => void;
  /** The same without a fiber, for one `work` at a time. The scope closes only after its end. */
  readonly whenSettled: (work: Promise<void>, input: () => Input<S, R>) => void;
  /** Stops the server, and logs why. */
  readonly fail: (error: unknown) => Effect.Effect<void>;
  /** Stops the server unless it has failed, and waits until the scope has closed. */
  readonly shutDown: Effect.Effect<void>;
}

/** The milliseconds by which calls end. `LocalCluster` supplies its own, for fake timers. */
export const CallClock: Context.Reference<() => number> = Context.Reference(
  "quorate/shell/runtime/CallClock",
  { defaultValue: () => () => performance.now() },
);

export function monotonicMs(clock: Clock.Clock): number {
  return Number(clock.monotonicTimeNanosUnsafe()) / 1e6;
}

export const makeRuntime = Effect.fnUntraced(function* <S, R>(
  driver: () => Driver<S, R>,
  log: LogFunction,
  heapPerSnapshotByte: number,
): Effect.fn.Return<Runtime<S, R>, never, Scope.Scope> {
  const scope = yield* Scope.fork(yield* Effect.scope);
  const clock = yield* Clock.Clock;
  const run = Effect.runForkWith(yield* Effect.context<never>());
  const fork = <A, E>(effect: Effect.Effect<A, E>): Fiber.Fiber<A, E> =>
    Fiber.runIn(run(effect), scope);
  const inbox = new Inbox<Input<S, R>>();
  const failed = yield* Deferred.make<Stopped>();
  let closing: Fiber.Fiber<void> | null = null;
  const stop = (reason: Diagnosis): Effect.Effect<void> =>
    Effect.sync(() => {
      const { message, code } = reason;
      const isFirst = !Deferred.isDoneUnsafe(failed);
      if (isFirst && code)
        log("error", "failed", `has stopped: ${message}`, { reason: message, code });
      driver().stop(reason, monotonicMs(clock));
      Deferred.doneUnsafe(failed, Exit.succeed(new Stopped(reason)));
      inbox.deliverTo((inputs) => driver().refuseAll(inputs));
      // Another fiber closes the scope, because this one may end with it.
      closing ??= run(Scope.close(scope, Exit.void));
    });
  const fail = (error: unknown) => stop(tagged(failureOf(error), "server-failed"));
  const { offer } = inbox;
  const whenStored: Runtime<S, R>["whenStored"] = (work, input) =>
    void fork(
      work.pipe(
        Effect.map((result) => offer(input(result))),
        Effect.catchCause((cause) => fail(Cause.squash(cause))),
      ),
    );
  let settled: Promise<unknown> = Promise.resolve();
  const lastWork = Effect.promise(() => settled);
  yield* Scope.addFinalizer(scope, lastWork);
  const whenSettled: Runtime<S, R>["whenSettled"] = (work, input) => {
    settled = work.then(
      () => offer(input()),
      (error) => run(fail(error)),
    );
  };
  const ended = Effect.suspend(() => (closing === null ? Effect.void : Fiber.join(closing)));
  const shutDown = Effect.andThen(stop({ message: "the server was shut down" }), ended);
  const snapshotSize = new SnapshotSize(log, heapPerSnapshotByte);
  const parts = { driver, scope, inbox, failed, writes: new Durations(), snapshotSize };
  return { ...parts, offer, fork, run, whenStored, whenSettled, fail, shutDown };
});

/** Only unexpected errors get a stack trace. */
function failureOf(error: unknown): Diagnosis {
  const found = diagnose(error);
  if (error instanceof JournalError) return within("the journal failed", found);
  if (error instanceof StorageError) return within("the storage failed", found);
  const why = found.code !== undefined ? found : { message: Cause.pretty(Cause.die(error)) };
  return within("the server failed", why);
}

/**
 * The inputs of a driver. All that arrive in one turn of the event loop are one batch. Each write
 * passes here four times or more, which is too often to wake a fiber.
 */
export class Inbox<A> {
  #inputs: A[] = [];
  #handle: ((batch: readonly A[]) => void) | null = null;
  readonly #lossy = new Map<string, number>();

  /** Drops `input` if `max` of its kind wait already. No other input takes their room. */
  offerLossy(input: A, kind: string, max: number): boolean {
    const waiting = this.#lossy.get(kind) ?? 0;
    if (waiting >= max) return false;
    this.#lossy.set(kind, waiting + 1);
    return this.offer(input);
  }

  readonly offer = (input: A): boolean => {
    if (this.#inputs.push(input) === 1 && this.#handle !== null) setImmediate(this.#deliver);
    return true;
  };

  /** Gives the waiting inputs to `handle` now, and each later batch. */
  deliverTo(handle: (batch: readonly A[]) => void): void {
    // Or a batch would see the `AsyncLocalStorage` of whichever caller came first.
    this.#handle = AsyncResource.bind(handle);
    this.#deliver();
  }

  readonly #deliver = (): void => {
    const batch = this.#inputs;
    this.#inputs = [];
    this.#lossy.clear();
    if (batch.length > 0) this.#handle?.(batch);
  };
}

/** The function that asks for the input `wake` at `deadline` or before. */
export function wakeTimerOf<S, R>({
  offer,
  fork,
}: Pick<Runtime<S, R>, "offer" | "fork">): (deadline: number, now: number) => void {
  // No timer is cancelled: a lone write asks for an early one, and then for the later one again.
  let deadlines: readonly number[] = [];
  return (deadline, now) => {
    if ((deadlines.at(-1) ?? Number.POSITIVE_INFINITY) <= deadline) return;
    deadlines = [...deadlines, deadline];
    const ring = Effect.sync(() => {
      deadlines = deadlines.filter((it) => it !== deadline);
      offer({ kind: "wake" });
    });
    // Rounded up, so that the timer has run out by then.
    fork(Effect.delay(ring, Math.max(1, Math.ceil(deadline - now))));
  };
}
