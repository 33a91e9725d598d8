import * as Effect from "effect/Effect";

/**
 * Runs `work`. An interruption aborts it and waits for its end, so nothing is written after a file
 * is closed or its lock released.
 */
export function abortable<A, E>(
  work: (signal: AbortSignal) => Promise<A>,
  onError: (error: unknown) => Effect.Effect<never, E>,
): Effect.Effect<A, E> {
  return Effect.callback<A, E>((resume, signal) => {
    const end = work(signal).then(
      (value) => resume(Effect.succeed(value)),
      (error) => resume(onError(error)),
    );
    return Effect.promise(() => end);
  });
}

/** Completes after the event loop has handled what is ready: I/O, timers, and sends. */
export const nextTurn: Effect.Effect<void> = Effect.callback((resume) => {
  const immediate = setImmediate(() => resume(Effect.void));
  return Effect.sync(() => clearImmediate(immediate));
});
