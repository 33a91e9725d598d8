/**
 * A start that is going to fail must change no file: the directory may be that of a running server,
 * or one that an earlier release still needs. So a start first tries what it can without a write.
 */
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import type { LogFunction } from "./log.ts";

const checks = new WeakMap<object, Effect.Effect<void, unknown>>();

/** Gives a layer or a function a check that fails as it would, but leaves nothing behind. */
export function withStartCheck<P extends object>(part: P, check: Effect.Effect<void, unknown>): P {
  checks.set(part, check);
  return part;
}

/** Runs the checks of those `parts` that have one. `E` is how the parts themselves fail. */
export function checkStart<E>(parts: readonly object[]): Effect.Effect<void, E> {
  const known = parts.flatMap((it) => checks.get(it) ?? []);
  return Effect.all(known, { discard: true }) as Effect.Effect<void, E>;
}

/** Makes durable what a `load` has read, unless it has already. Throws StorageError. */
export type Recovery = (log?: LogFunction) => void;

/**
 * The `load` of our own storage only reads, and gives the rest of its work to this function. A
 * server puts that off until its state machine has accepted the directory. As a part of the
 * context, it also reaches a `load` that a program has wrapped.
 */
export const ScheduleRecovery: Context.Reference<(recover: Recovery) => void> = Context.Reference(
  "quorate/ScheduleRecovery",
  { defaultValue: () => (recover: Recovery) => recover() },
);
