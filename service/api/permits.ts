import * as Effect from "effect/Effect";
import type { FifoSemaphore } from "../../shell/base/fifo-semaphore.ts";

/** Runs `effect` once `amount` of `permits` is free. An amount above their maximum runs alone. */
export function withPermits<A, E>(
  permits: FifoSemaphore,
  amount: number,
  effect: Effect.Effect<A, E>,
): Effect.Effect<A, E> {
  return Effect.acquireUseRelease(
    Effect.sync(() => permits.claim(amount)),
    (claim) =>
      Effect.callback<A, E>((resume) => {
        if (claim.isTaken) resume(effect);
        else claim.wake = () => resume(effect);
      }),
    (claim) => Effect.sync(() => permits.release(claim)),
  );
}
