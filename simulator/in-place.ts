/**
 * The checks keep and compare old states, so `apply` gets a copy that it may change. The copy is
 * made as the state was: by the same commands, from the same beginning. One from a snapshot would
 * hide what the snapshot forgets.
 */
import { isDeepStrictEqual } from "node:util";
import { readInitial } from "../shell/outcomes/state-copies.ts";
import { assertSameTypes, ContractError } from "../state-machine/contract.ts";
import { type StateMachine, snapshotParts } from "../state-machine/index.ts";
import { versionOf } from "../state-machine/version.ts";

/** How a state came about. */
interface Recipe<S> {
  readonly begin: () => S;
  readonly steps: readonly ((state: S) => S)[];
}

/** `machine`, with an `apply` that leaves the state that it is given as it is. */
export function onCopies<S, R>(machine: StateMachine<S, R>): StateMachine<S, R> {
  if (machine.isImmutable === true) return machine;
  const recipes = new WeakMap<object, Recipe<S>>();
  const hasSnapshot = new WeakSet<object>();
  const noted = (state: S, begin: () => S, steps: Recipe<S>["steps"] = []): S => {
    if (!isObject(state)) return state;
    // What comes twice is a constant of the program. Servers share it too, so it must not change.
    recipes.set(state, recipes.has(state) ? { begin: () => state, steps: [] } : { begin, steps });
    return state;
  };
  const recipeOf = (state: S): Recipe<S> => {
    if (!isObject(state)) return { begin: () => state, steps: [] };
    return recipes.get(state) ?? { begin: copierOf(machine, state), steps: [] };
  };
  return {
    get initial() {
      return readInitial(machine);
    },
    version: versionOf(machine),
    apply: (state, ...command) => {
      const { begin, steps } = recipeOf(state);
      const copy = steps.reduce((it, step) => step(it), begin());
      // A `snapshot` that changes the state must show.
      const before = hasSnapshot.has(state as object) ? machine.snapshot(copy) : null;
      try {
        const applied = machine.apply(copy, ...command);
        noted(applied?.state, begin, [...steps, (it) => machine.apply(it, ...command).state]);
        return applied;
      } catch (error) {
        if (before === null || machine.snapshot(copy) === before) throw error;
        const advice = "A server keeps that change: throw before the first one";
        throw new ContractError(`\`apply\` changed its state, and then threw ${error}. ${advice}`);
      }
    },
    snapshot: (state) => {
      if (isObject(state)) hasSnapshot.add(state);
      return machine.snapshot(state);
    },
    ...(machine.snapshotParts && { snapshotParts: (state) => snapshotParts(machine, state) }),
    restore: (text) => noted(machine.restore(text), () => machine.restore(text)),
  };
}

function isObject<S>(state: S): state is S & object {
  return typeof state === "object" && state !== null;
}

/** Makes copies of an initial state: if possible, also of what its snapshot lacks. */
function copierOf<S, R>(machine: StateMachine<S, R>, initial: S & object): () => S {
  const text = machine.snapshot(initial);
  const restored = (): S => machine.restore(text);
  const mended = (): S => Object.assign(restored() as S & object, structuredClone({ ...initial }));
  const isExact = (copy: () => S): boolean => {
    try {
      const state = copy();
      return state !== initial && isDeepStrictEqual(state, initial);
    } catch {
      return false;
    }
  };
  const exact = [restored, () => structuredClone(initial), mended].find(isExact);
  if (exact === undefined) assertSameTypes(initial, restored());
  return exact ?? restored;
}
