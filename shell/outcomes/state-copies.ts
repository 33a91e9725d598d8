/**
 * Copies of a state, to go back to after a change in place. The initial state needs one too: a
 * machine has only one, but several servers, restarts, backups and rebuilds may begin with it.
 */

import { inspect, isDeepStrictEqual } from "node:util";
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { innerMachines } from "../../state-machine/wrapped-initial.ts";
import { unlessThrows } from "../interfaces/error-message.ts";
import { SnapshotEncoder } from "../interfaces/snapshot-source.ts";

export interface SavedState<S> {
  /** Whether the state is still as it was. */
  readonly isIntact: () => boolean;
  readonly copy: () => S;
}

/** Null if the machine gives no snapshot. */
export function savedState<S, R>(machine: StateMachine<S, R>, state: S): SavedState<S> | null {
  const bytes = bytesOf(machine, state);
  if (bytes === undefined) return null;
  return {
    isIntact: () => bytesOf(machine, state)?.equals(bytes) === true,
    copy: () => machine.restore(bytes.toString()),
  };
}

function bytesOf<S, R>(machine: StateMachine<S, R>, state: S): Buffer | undefined {
  const encoder = () => new SnapshotEncoder(snapshotParts(machine, state), new Uint8Array());
  return unlessThrows(() => Buffer.concat([...encoder().chunks()]));
}

/** The initial states that a replica has taken, as they were then. */
const taken = new WeakMap<object, SavedState<unknown>>();

const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null, customInspect: false };

/** Without a snapshot there is no way back, but a change must not pass unnoticed. */
function unsaved(initial: object): SavedState<never> {
  const text = inspect(initial, WHOLE);
  return {
    isIntact: () => inspect(initial, WHOLE) === text,
    copy: () => {
      const what = "the machine may have changed its initial state, and gave no snapshot of it";
      throw new Error(`${what}: restart this server with a new machine`);
    },
  };
}

/** Plain data is also kept as a clone, because a snapshot may miss a part of it. */
function originalOf<S, R>(machine: StateMachine<S, R>, initial: S & object): SavedState<S> {
  const saved = savedState(machine, initial) ?? unsaved(initial);
  const clone = ifEqual(() => structuredClone(initial), initial);
  if (clone === null) return saved;
  return {
    isIntact: () => isDeepStrictEqual(initial, clone),
    copy: () => ifEqual(saved.copy, clone) ?? structuredClone(clone),
  };
}

/** The result of `copy`; null if that throws, or differs from `state`. */
function ifEqual<S>(copy: () => S, state: S): S | null {
  try {
    const result = copy();
    return isDeepStrictEqual(result, state) ? result : null;
  } catch {
    return null;
  }
}

/**
 * An initial state that the caller may change. The first caller gets `initial` itself, and a later
 * one a copy. Throws if none can be made. With `mayShare`, a later caller gets an `initial` that
 * looks unchanged instead of an inexact copy, which suits a machine that returns new states.
 */
export function takeInitial<S, R>(machine: StateMachine<S, R>, mayShare = false): S {
  const { initial, isImmutable } = machine;
  if (isImmutable === true || typeof initial !== "object" || initial === null) return initial;
  // Each server may have wrapped the same machine anew.
  const inner = innerMachines.get(initial);
  if (inner !== undefined) return { ...initial, machine: takeInitial(inner, mayShare) };
  const original = taken.get(initial) as SavedState<S> | undefined;
  if (original === undefined) {
    taken.set(initial, originalOf(machine, initial));
    return initial;
  }
  if (!mayShare || !original.isIntact()) return original.copy();
  return ifEqual(original.copy, initial) ?? initial;
}

/** The initial state as it was before any command, only to be read. */
export function readInitial<S, R>({ initial }: StateMachine<S, R>): S {
  const inner = innerMachines.get(initial as object);
  if (inner !== undefined) return { ...initial, machine: readInitial(inner) };
  const original = taken.get(initial as object) as SavedState<S> | undefined;
  return original === undefined || original.isIntact() ? initial : original.copy();
}
