/**
 * A start that is going to fail must change no file: the directory may be that of a running server,
 * or one that an earlier release still needs. So a start first tries what it can without a write.
 */
import * as Effect from "effect/Effect";
import type { Durable } from "../../kernel/index.ts";
import type { LogFunction } from "./log.ts";
import type { StorageError } from "./services.ts";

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

/** `Storage.load` in two steps, between which the state machine can refuse the directory. */
export interface StagedLoad {
  /** Changes nothing, so its result need not be durable yet. */
  readonly read: Effect.Effect<Durable, StorageError>;
  /** Makes that durable, unless it has already. Throws StorageError. */
  readonly recover: (log?: LogFunction) => void;
}

/** By each `load` of our own storage. */
export const stagedLoads: WeakMap<object, StagedLoad> = new WeakMap();
