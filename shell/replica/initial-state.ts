/**
 * A machine has one `initial`, and `apply` may change it in place. But a program may give that
 * machine to several servers, start one again or back it up, and a replica may rebuild its state.
 */
import { inspect, isDeepStrictEqual } from "node:util";
import type { StateMachine } from "../../state-machine/index.ts";
import { innerMachines } from "../../state-machine/wrapped-initial.ts";
import { type SavedState, savedState } from "./saved-state.ts";

/** The initial states that a replica has taken, as they were then. */
const taken = new WeakMap<object, SavedState<unknown>>();

const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null, customInspect: false };

/** Without a snapshot there is no way back, but a change must not pass unnoticed. */
function unsaved(initial: object): SavedState<never> {
  const text = inspect(initial, WHOLE);
  return {
    isIntact: () => inspect(initial, WHOLE) === text,
    copy: () => {
      const what = "the machine has changed its initial state, and gave no snapshot of it";
      throw new Error(`${what}: restart this server with a new machine`);
    },
  };
}

/**
 * An initial state that the caller may change. The first caller gets `initial` itself. Throws if
 * that is changed, and no copy can be made.
 */
export function takeInitial<S, R>(machine: StateMachine<S, R>): S {
  const { initial, isImmutable } = machine;
  if (isImmutable === true || typeof initial !== "object" || initial === null) return initial;
  // Each server may have wrapped the same machine anew.
  const inner = innerMachines.get(initial);
  if (inner !== undefined) return { ...initial, machine: takeInitial(inner) };
  const original = taken.get(initial) as SavedState<S> | undefined;
  if (original === undefined) {
    taken.set(initial, savedState(machine, initial) ?? unsaved(initial));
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
