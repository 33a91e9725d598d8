/**
 * Copies of a state, to go back to after a change in place. The initial state needs a copy too: a
 * machine has only one `initial`, but several servers, restarts, backups and rebuilds may begin
 * with it, and the first of them may have changed it.
 */

import { inspect, isDeepStrictEqual } from "node:util";
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { initialFieldsOf } from "../../state-machine/initial-fields.ts";
import { isCollection, isObject } from "../../state-machine/state-parts.ts";
import { convertedFrom, innerMachines } from "../../state-machine/wrapped-initial.ts";
import { CodedError } from "../base/codes.ts";
import { unlessThrows } from "../base/error-message.ts";
import { SnapshotEncoder } from "../base/snapshot-source.ts";

export interface SavedState<S> {
  /** Whether the state is still as it was. */
  readonly isIntact: () => boolean;
  /**
   * Makes a copy of the saved state. `by` must be the caller's own machine, because its `restore`
   * may also reset the fields of that machine.
   */
  readonly copy: (by: StateMachine<S, unknown>) => S;
  /** A clone of the state, if that is an initial state of plain data. Nobody may change it. */
  readonly clone?: S;
}

/** Null if the machine gives no snapshot. */
export function savedState<S, R>(machine: StateMachine<S, R>, state: S): SavedState<S> | null {
  const bytes = bytesOf(machine, state);
  if (bytes === undefined) return null;
  return {
    isIntact: () => bytesOf(machine, state)?.equals(bytes) === true,
    copy: (by) => by.restore(bytes.toString()),
  };
}

function bytesOf<S, R>(machine: StateMachine<S, R>, state: S): Buffer | undefined {
  const encoder = () => new SnapshotEncoder(snapshotParts(machine, state), new Uint8Array());
  return unlessThrows(() => Buffer.concat([...encoder().chunks()]));
}

/** The initial states that a replica has taken, as they were then. */
const taken = new WeakMap<object, SavedState<unknown>>();

/** The snapshot of each machine before its first command, if it gave one. */
const firstSnapshots = new WeakMap<object, Buffer | undefined>();

const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null, customInspect: false };

/**
 * Stands in for an initial state of which the machine gives no snapshot. It can make no copy, but
 * it can tell whether the state has changed, so that no replica silently begins with changed data.
 */
function unsaved<S>(initial: S): SavedState<S> {
  const text = inspect(initial, WHOLE);
  return {
    isIntact: () => inspect(initial, WHOLE) === text,
    copy: () => {
      const what = "the machine may have changed its initial state, and gave no snapshot of it";
      throw new CodedError("wrong-machine", `${what}: restart this server with a new machine`);
    },
  };
}

/**
 * Saves `initial`. Plain data is also kept as a clone, because a snapshot may miss a part of it.
 */
function originalOf<S, R>(machine: StateMachine<S, R>, initial: S & object): SavedState<S> {
  const saved = savedState<S, R>(machine, initial) ?? unsaved<S>(initial);
  const clone = ifEqual(() => structuredClone(initial), initial);
  if (clone === null) return saved;
  return {
    clone,
    isIntact: () => isDeepStrictEqual(initial, clone),
    copy: (by) => ifLike<S>(by, () => saved.copy(by), clone) ?? structuredClone(clone),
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
 * The result of `restore`; null if that throws, or has plainly lost a part of `state`. `restore`
 * may have pointed an outer variable at its result, so the result is kept even if it has further
 * fields, or other values in fields that no snapshot shows.
 */
function ifLike<S>(machine: StateMachine<S, unknown>, restore: () => S, state: S): S | null {
  const result = unlessThrows(restore);
  if (result === undefined) return null;
  if (isDeepStrictEqual(result, state)) return result;
  if (!unlessThrows(() => hasFieldsOf(result, state))) return null;
  const [bytes, expected] = [bytesOf(machine, result), bytesOf(machine, state)];
  return bytes !== undefined && (expected?.equals(bytes) ?? true) ? result : null;
}

/** Whether `copy` has each field of `original` at any depth, and objects of the same classes. */
function hasFieldsOf(copy: unknown, original: unknown, seen = new Set<object>()): boolean {
  if (!isObject(original) || seen.has(original)) return true;
  if (!isObject(copy) || Object.getPrototypeOf(copy) !== Object.getPrototypeOf(original))
    return false;
  if (isCollection(original)) return (copy as typeof original).size === original.size;
  seen.add(original);
  return Object.entries(original).every(([name, field]) =>
    name in copy ? hasFieldsOf(Reflect.get(copy, name), field, seen) : field === undefined,
  );
}

/**
 * An initial state that the caller may change. The first caller gets `initial` itself, and a later
 * one a copy. Throws if none can be made. With `mayShare`, a later caller gets an `initial` that
 * looks unchanged instead of an inexact copy, which suits a machine that returns new states.
 */
export function takeInitial<S, R>(machine: StateMachine<S, R>, mayShare = false): S {
  const { initial, isImmutable } = machine;
  // This is the last moment at which `initial` is certain to have its own fields.
  initialFieldsOf(machine);
  if (isImmutable === true) return initial;
  // Each server may have wrapped the same machine anew.
  const inner = innerMachines.get(initial as object);
  if (inner === undefined) return rewound(machine, unshared(machine, initial, mayShare));
  return rewound(machine, { ...initial, machine: takeInitial(inner, mayShare) });
}

/**
 * `state`, or else the machine's first snapshot restored, if its snapshot now differs from that. A
 * machine may keep data of an earlier run in its own fields, which only its snapshot shows.
 */
function rewound<S, R>(machine: StateMachine<S, R>, state: S): S {
  const bytes = bytesOf(machine, state);
  const own = convertedFrom.get(machine) ?? machine;
  if (!firstSnapshots.has(own)) firstSnapshots.set(own, bytes);
  const first = firstSnapshots.get(own);
  return first === undefined || bytes?.equals(first) ? state : machine.restore(first.toString());
}

function unshared<S, R>(machine: StateMachine<S, R>, initial: S, mayShare: boolean): S {
  if (typeof initial !== "object" || initial === null) return initial;
  const original = taken.get(initial) as SavedState<S> | undefined;
  if (original === undefined) {
    taken.set(initial, originalOf(machine, initial) as SavedState<unknown>);
    return initial;
  }
  if (!mayShare || !original.isIntact()) return original.copy(machine);
  return ifLike<S>(machine, () => original.copy(machine), initial) ?? initial;
}

/**
 * The initial state as it was before any command, only to be read. If commands have changed it in
 * place, this calls `restore`, so a running server must use `peekInitial` instead.
 */
export function readInitial<S, R>(machine: StateMachine<S, R>): S {
  const { initial } = machine;
  const inner = innerMachines.get(initial as object);
  if (inner !== undefined) return { ...initial, machine: readInitial(inner) };
  const original = taken.get(initial as object) as SavedState<S> | undefined;
  return original === undefined || original.isIntact() ? initial : original.copy(machine);
}

/** As `readInitial`, but undefined where only `restore` could bring the initial state back. */
export function peekInitial<S, R>({ initial }: StateMachine<S, R>): S | undefined {
  const inner = innerMachines.get(initial as object);
  if (inner !== undefined) {
    const machine = peekInitial(inner);
    return machine === undefined ? undefined : { ...initial, machine };
  }
  const original = taken.get(initial as object) as SavedState<S> | undefined;
  return original === undefined || original.isIntact() ? initial : original.clone;
}

/** Whether `state`, which began with `takeInitial`, still has the snapshot that it had then. */
export function isInitial<S, R>(machine: StateMachine<S, R>, state: S): boolean {
  const own = convertedFrom.get(machine) ?? machine;
  const first = firstSnapshots.get(own) ?? bytesOf(machine, machine.initial);
  return first !== undefined && bytesOf(machine, state)?.equals(first) === true;
}
