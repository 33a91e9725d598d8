/** Wakes a driver. It has one timer, which is set anew only for an earlier time. */
import * as Effect from "effect/Effect";
import type * as Fiber from "effect/Fiber";
import type { Runtime } from "./runtime.ts";

/** The function that asks for the input `wake` at `deadline` or before. */
export function wakeTimerOf<S, R>({
  offer,
  fork,
}: Pick<Runtime<S, R>, "offer" | "fork">): (deadline: number, now: number) => void {
  let set: { readonly deadline: number; readonly fiber: Fiber.Fiber<void> } | null = null;
  const ring = Effect.sync(() => {
    set = null;
    offer({ kind: "wake" });
  });
  return (deadline, now) => {
    if (set !== null && set.deadline <= deadline) return;
    set?.fiber.interruptUnsafe();
    // Rounded up, so that the timer has run out by then.
    const ms = Math.max(1, Math.ceil(deadline - now));
    set = { deadline, fiber: fork(Effect.delay(ring, ms)) };
  };
}
