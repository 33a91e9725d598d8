import * as Effect from "effect/Effect";

/** Completes after the event loop has handled what is ready: I/O, timers, and sends. */
export const nextTurn: Effect.Effect<void> = Effect.callback((resume) => {
  const immediate = setImmediate(() => resume(Effect.void));
  return Effect.sync(() => clearImmediate(immediate));
});
