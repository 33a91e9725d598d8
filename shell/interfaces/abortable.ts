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
