/**
 * Machines that change their state in place. Whole servers run them as they are. The other checks
 * keep and compare old states, so there `apply` gets a copy. The copy is made as the state was: by
 * the same commands, from the same beginning. One from a snapshot would hide what that forgets.
 */
import { isDeepStrictEqual } from "node:util";
import { readInitial } from "../shell/machine/state-copies.ts";
import { assertSameTypes, ContractError } from "../state-machine/contract.ts";
import { type Applied, type StateMachine, snapshotParts } from "../state-machine/index.ts";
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
      const applied = applyOrKeep(machine, before, copy, ...command);
      noted(applied?.state, begin, [...steps, (it) => machine.apply(it, ...command).state]);
      return applied;
    },
    snapshot: (state) => {
      if (isObject(state)) hasSnapshot.add(state);
      return machine.snapshot(state);
    },
    ...(machine.snapshotParts && { snapshotParts: (state) => snapshotParts(machine, state) }),
    restore: (text) => noted(machine.restore(text), () => machine.restore(text)),
  };
}

/** `machine` without copies, as a real server runs it. */
export function inPlace<S, R>(machine: StateMachine<S, R>): StateMachine<S, R> {
  return {
    initial: readInitial(machine),
    version: versionOf(machine),
    apply: (state, ...command) => applyOrKeep(machine, machine.snapshot(state), state, ...command),
    snapshot: (state) => machine.snapshot(state),
    snapshotParts: (state) => snapshotParts(machine, state),
    restore: (text) => machine.restore(text),
  };
}

/** If `apply` throws, the state must still have the snapshot `before`. */
function applyOrKeep<S, R>(
  machine: StateMachine<S, R>,
  before: string | null,
  ...call: Parameters<StateMachine<S, R>["apply"]>
): Applied<S, R> {
  try {
    return machine.apply(...call);
  } catch (error) {
    if (before === null || machine.snapshot(call[0]) === before) throw error;
    const advice = "A server keeps that change: throw before the first one";
    throw new ContractError(`\`apply\` changed its state, and then threw ${error}. ${advice}`);
  }
}

/** Applies `commands` without copies, and yields after each one that succeeds. */
export function* stepsInPlace<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
  version: number = versionOf(machine),
): Generator<{ readonly command: string; readonly response: R }> {
  let state = machine.restore(machine.snapshot(readInitial(machine)));
  for (const [at, command] of commands.entries()) {
    try {
      const { state: next, response } = machine.apply(state, command, at + 1, version);
      state = next;
      yield { command, response };
    } catch {
      // Other checks decide whether it may throw.
    }
  }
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
