/**
 * A machine has one `initial`, and `apply` may change it in place. But a program may give that
 * machine to several servers, start one again or back it up, and a replica may rebuild its state.
 */
import { isDeepStrictEqual } from "node:util";
import type { StateMachine } from "../../state-machine/index.ts";
import { innerMachines } from "../../state-machine/wrapped-initial.ts";
import { type SavedState, savedState } from "./saved-state.ts";

/** The initial states that a replica has taken, as they were then. */
const taken = new WeakMap<object, SavedState<unknown>>();

/** An initial state that the caller may change. The first caller gets `initial` itself. */
export function takeInitial<S, R>(machine: StateMachine<S, R>): S {
  const { initial, isImmutable } = machine;
  if (isImmutable === true || typeof initial !== "object" || initial === null) return initial;
  // Each server may have wrapped the same machine anew.
  const inner = innerMachines.get(initial);
  if (inner !== undefined) return { ...initial, machine: takeInitial(inner) };
  const original = taken.get(initial) as SavedState<S> | undefined;
  if (original === undefined) {
    const saved = savedState(machine, initial);
    if (saved !== null) taken.set(initial, saved);
    return initial;
  }
  if (!original.isIntact()) return original.copy();
  try {
    // A machine whose snapshots lose something works as long as it takes none.
    const copy = original.copy();
    return isDeepStrictEqual(copy, initial) ? copy : initial;
  } catch {
    return initial;
  }
}

/** The initial state as it was before any command, only to be read. */
export function readInitial<S, R>({ initial }: StateMachine<S, R>): S {
  const inner = innerMachines.get(initial as object);
  if (inner !== undefined) return { ...initial, machine: readInitial(inner) };
  const original = taken.get(initial as object) as SavedState<S> | undefined;
  return original === undefined || original.isIntact() ? initial : original.copy();
}
