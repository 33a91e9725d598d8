/**
 * Gives a restored state the fields that a deploy has added to `initial`. A field that a snapshot
 * lacks may be new, or `apply` may have deleted it. To tell which, a server records the names of
 * the top-level fields of `initial` beside the text of each snapshot.
 */

import { defaultSnapshot, ORDINARY, restoreJson } from "./json-snapshot.ts";
import { inForm } from "./snapshot-form.ts";
import type { StateMachine } from "./state-machine.ts";
import { isCollection, isObject } from "./state-parts.ts";
import { innerMachines } from "./wrapped-initial.ts";

type Machine = StateMachine<unknown, unknown>;
type Fields = Record<string, unknown>;

interface Initial {
  readonly names: readonly string[];
  /** The source of new fields. Absent if the program's own `restore` has to add them. */
  readonly snapshot?: string;
}

/** Each initial state as it was at first. `apply` may have changed it in place since. */
const initials = new WeakMap<object, Initial>();

/**
 * The names of the top-level fields of `initial`, inside `withSessions` if the machine has that.
 * Call this before the first command runs: later calls then return the same names.
 */
export function initialFieldsOf<S>(machine: StateMachine<S, unknown>): readonly string[] {
  return initialOf(ownMachine(machine)).names;
}

/**
 * The names to record beside a snapshot of `state`: those of `initial`, and those of the `earlier`
 * names that the state still has. These came from the `initial` of another release.
 */
export function fieldsToRecord<S>(
  machine: StateMachine<S, unknown>,
  state: S,
  earlier: readonly string[] = [],
): readonly string[] {
  const names = initialFieldsOf(machine);
  const own = ownState(machine, state);
  if (earlier.length === 0 || !hasFields(own)) return names;
  return [...new Set([...names, ...earlier.filter((name) => Object.hasOwn(own, name))])];
}

/** Whether `withNewFields` can add fields to the states of `machine`. */
export function getsNewFields<S>(machine: StateMachine<S, unknown>): boolean {
  return ownMachine(machine).restore === restoreJson;
}

/**
 * A state that `restore` has just returned, with each field of `initial` that was not `recorded`.
 * It gets none if the snapshot has no record, or if the machine has its own `restore`.
 */
export function withNewFields<S>(
  machine: StateMachine<S, unknown>,
  state: S,
  recorded: readonly string[] | undefined,
): S {
  const inner = innerMachines.get(machine.initial as object);
  if (!hasFields(state) || recorded === undefined) return state;
  if (inner !== undefined) {
    const own = withNewFields(inner, state["machine"], recorded);
    return own === state["machine"] ? state : { ...state, machine: own };
  }
  const { names, snapshot } = initialOf(machine as Machine);
  const known = new Set(recorded);
  const isNew = (name: string): boolean => !known.has(name) && !Object.hasOwn(state, name);
  if (snapshot === undefined || !getsNewFields(machine) || !names.some(isNew)) return state;
  return withFields(state, restoreJson(snapshot) as Fields, new Set(names.filter(isNew))) as S;
}

/**
 * Each added field follows the field that precedes it in `initial`, as on a server that has begun
 * with `initial`. The state is changed in place if possible, because its parts may refer to it.
 */
function withFields(state: Fields, initial: Fields, added: ReadonlySet<string>): Fields {
  const fields: [string, unknown][] = [];
  const followers = new Map<string, [string, unknown][]>();
  let run = fields;
  for (const [name, value] of Object.entries(initial)) {
    if (added.has(name)) run.push([name, value]);
    else if (Object.hasOwn(state, name)) {
      run = [];
      followers.set(name, run);
    }
  }
  for (const [name, value] of Object.entries(state)) {
    fields.push([name, value]);
    for (const follower of followers.get(name) ?? []) fields.push(follower);
  }
  if (Object.isFrozen(state)) return Object.fromEntries(fields);
  for (const [name, value] of fields) {
    delete state[name];
    Object.defineProperty(state, name, { value, ...ORDINARY });
  }
  return state;
}

function initialOf({ initial, restore }: Machine): Initial {
  if (!hasFields(initial)) return { names: [] };
  const known = initials.get(initial);
  if (known !== undefined) return known;
  const first = { names: Object.keys(initial), ...(restore === restoreJson && saved(initial)) };
  initials.set(initial, first);
  return first;
}

function saved(initial: Fields): Pick<Initial, "snapshot"> {
  try {
    return { snapshot: inForm("references", () => defaultSnapshot(initial)) };
  } catch {
    // The default cannot restore such a state either, which the check of snapshots reports.
    return {};
  }
}

function ownMachine<S>(machine: StateMachine<S, unknown>): Machine {
  const inner = innerMachines.get(machine.initial as object);
  return inner === undefined ? (machine as Machine) : ownMachine(inner);
}

function ownState<S>(machine: StateMachine<S, unknown>, state: S): unknown {
  const inner = innerMachines.get(machine.initial as object);
  return inner === undefined ? state : ownState(inner, Object(state).machine);
}

function hasFields(value: unknown): value is Fields {
  if (!isObject(value) || Array.isArray(value)) return false;
  return !isCollection(value) && !ArrayBuffer.isView(value) && !(value instanceof Date);
}
