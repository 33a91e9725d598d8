import * as Effect from "effect/Effect";
import { StorageError } from "./services.ts";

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

/** Runs `work` of a store, as `abortable` does. Any other error than a StorageError is a defect. */
export function onStore<A>(
  work: (signal: AbortSignal) => Promise<A>,
): Effect.Effect<A, StorageError> {
  return abortable(work, (error) =>
    error instanceof StorageError ? Effect.fail(error) : Effect.die(error),
  );
}
