/**
 * A replicated map from keys to texts (thesis §2.1). A command makes a new state, which shares
 * nearly everything with the old one. So it costs O(log n) for n keys, and the old state stays
 * valid.
 */
import { restoreBy } from "../../shell/snapshots/restore-in-parts.ts";
import { type Applied, continuedAbove, type StateMachine } from "../../state-machine/index.ts";
import { Cursor } from "./cursor.ts";
import { type Item, noItems } from "./items.ts";
import {
  type KeyValueCommand,
  type KeyValueLimits,
  keyValueLimits,
  parseKeyValueCommand,
} from "./key-value-command.ts";
import { type KeyValueState, partsOfKeys, readKeys } from "./key-value-snapshot.ts";

export type { Item, ItemInfo, Items } from "./items.ts";
export type { KeyValueState };

/**
 * The result of a command. `revision` is the key's revision after it, and `previous` the one before
 * it. Both are 0 for an absent key.
 */
export type KeyValueResponse =
  | { readonly kind: "done"; readonly revision: number; readonly previous: number }
  | { readonly kind: "value"; readonly value: string | null; readonly revision: number }
  | {
      readonly kind: "incremented";
      readonly value: number;
      readonly revision: number;
      readonly previous: number;
    }
  /** Nothing changed: the key is not as expected, or is not a number that can be incremented. */
  | { readonly kind: "conflict"; readonly revision: number; readonly detail: string }
  | { readonly kind: "malformed"; readonly detail: string };

type Step = Applied<KeyValueState, KeyValueResponse>;

/** The key-value machine. All servers must have the same `limits` for ever. */
export function keyValueMachine(
  limits: Partial<KeyValueLimits> = {},
): StateMachine<KeyValueState, KeyValueResponse> {
  const allLimits = { ...keyValueLimits, ...limits };
  return {
    initial: { revision: 0, items: noItems() },
    isImmutable: true,
    apply: (state, text) => {
      const parsed = parseKeyValueCommand(text, allLimits);
      if (parsed.command !== null) return applyCommand(state, parsed.command);
      return { state, response: { kind: "malformed", detail: parsed.fault } };
    },
    afterRestore: (state, floor) => ({ ...state, revision: continuedAbove(state.revision, floor) }),
    snapshot: (state) => [...partsOfKeys(state)].join(""),
    snapshotParts: partsOfKeys,
    restore: restoreBy((parts) => readKeys(new Cursor(parts), allLimits)),
  };
}

function applyCommand(state: KeyValueState, command: KeyValueCommand): Step {
  const { key } = command;
  const current = state.items.infoOf(key)?.revision ?? 0;
  switch (command.op) {
    case "get": {
      const value = getKey(state, key)?.value ?? null;
      return { state, response: { kind: "value", value, revision: current } };
    }
    case "put":
      return write(state, key, command.value, current);
    case "delete":
      return write(state, key, undefined, current);
    case "compare-and-set": {
      const detail = mismatch(state, command, current);
      if (detail === null) return write(state, key, command.value, current);
      return { state, response: { kind: "conflict", revision: current, detail } };
    }
    case "increment":
      return increment(state, key, command.by, getKey(state, key));
  }
}

/** Sets `key`, whose revision is `previous`. Without a value, it deletes the key. */
function write(
  state: KeyValueState,
  key: string,
  value: string | undefined,
  previous: number,
): Step {
  const revision = state.revision + 1;
  const response = {
    kind: "done",
    revision: value === undefined ? 0 : revision,
    previous,
  } as const;
  if (value === undefined && previous === 0) return { state, response };
  const items = state.items.clone();
  if (value === undefined) items.delete(key);
  else items.set(key, { value, revision });
  return { state: { revision, items }, response };
}

function mismatch(
  state: KeyValueState,
  command: Extract<KeyValueCommand, { op: "compare-and-set" }>,
  revision: number,
): string | null {
  if ("expectedRevision" in command) {
    if (revision === command.expectedRevision) return null;
    return `expected revision ${command.expectedRevision}, the key has ${revision}`;
  }
  const item = getKey(state, command.key);
  if ((item?.value ?? null) === command.expected) return null;
  return item === undefined ? "the key is absent" : "the key holds another value";
}

function increment(state: KeyValueState, key: string, by: number, item: Item | undefined): Step {
  const previous = item?.revision ?? 0;
  const before = item === undefined ? 0 : wholeOf(item.value);
  const value = before === null ? Number.NaN : before + by;
  if (!Number.isSafeInteger(value)) {
    const detail = before === null ? "the key holds no whole number" : "the sum is out of range";
    return { state, response: { kind: "conflict", revision: previous, detail } };
  }
  const next = write(state, key, String(value), previous).state;
  return {
    state: next,
    response: { kind: "incremented", value, revision: next.revision, previous },
  };
}

function wholeOf(text: string): number | null {
  const value = Number(text);
  return Number.isSafeInteger(value) && String(value) === text ? value : null;
}

/** The value of `key`; undefined if it is absent. */
export function getKey(state: KeyValueState, key: string): Item | undefined {
  return state.items.get(key);
}

/** Which keys to list. */
export interface ListOptions {
  /** Only keys that begin with this text. */
  readonly prefix: string;
  /** Only keys after this one. */
  readonly after?: string | undefined;
  /** The number of keys at most. */
  readonly limit: number;
  /** The list ends with the key at which its keys and values exceed so many characters. */
  readonly maxChars?: number;
}

/** Keys in order with their values, in O(log n + limit). */
export function listKeys(
  state: KeyValueState,
  { prefix, after, limit, maxChars = Infinity }: ListOptions,
): readonly (readonly [key: string, item: Item])[] {
  const found: (readonly [string, Item])[] = [];
  const start = after !== undefined && after > prefix ? after : prefix;
  let chars = 0;
  for (const [key, item] of state.items.entries(start)) {
    if (found.length >= limit || chars > maxChars || !key.startsWith(prefix)) break;
    if (key === after) continue;
    found.push([key, item]);
    chars += key.length + item.value.length;
  }
  return found;
}
