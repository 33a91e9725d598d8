/**
 * A replicated map from keys to texts (thesis §2.1). A command makes a new state, which shares
 * nearly everything with the old one. So it costs O(log n) for n keys, and the old state stays
 * valid.
 */
import sorted from "sorted-btree";
import {
  type Applied,
  continuedAbove,
  differsAt,
  SnapshotError,
  type StateMachine,
} from "../../state-machine/index.ts";
import { sizeOf } from "./data-size.ts";
import {
  type KeyValueCommand,
  type KeyValueLimits,
  keyValueLimits,
  parseKeyValueCommand,
  validateCommand,
} from "./key-value-command.ts";

/** The value of a key. `revision` is the revision of the machine at its last change. */
export interface Item {
  readonly value: string;
  readonly revision: number;
}

/** The interface of a copy-on-write B+ tree. A clone shares its nodes with the original. */
export interface Items {
  readonly size: number;
  get(key: string): Item | undefined;
  /** All from `first` on, in the order of their keys. */
  entries(first?: string): Iterable<[key: string, item: Item]>;
  clone(): Items;
  set(key: string, item: Item): boolean;
  delete(key: string): boolean;
}

/** All keys. Ordered by UTF-16 code units. */
export interface KeyValueState {
  /** It rises by one with each change, and jumps at the restore of a backup. */
  readonly revision: number;
  /** It is never changed in place: a command changes a clone. */
  readonly items: Items;
  /** The size of all keys and values. Only a server with `maxDataBytes` counts it. */
  readonly bytes?: number;
}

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

/** Characters of keys and values in one part of a snapshot. */
const PART_CHARS = 1 << 14;

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** The key-value machine. All servers must have the same `limits` for ever. */
export function keyValueMachine(
  limits: Partial<KeyValueLimits> = {},
): StateMachine<KeyValueState, KeyValueResponse> {
  const allLimits = { ...keyValueLimits, ...limits };
  return {
    initial: { revision: 0, items: new sorted.default([], compare) },
    isImmutable: true,
    apply: (state, text) => {
      const parsed = parseKeyValueCommand(text, allLimits);
      if (parsed.command !== null) return applyCommand(state, parsed.command);
      return { state, response: { kind: "malformed", detail: parsed.fault } };
    },
    afterRestore: (state, floor) => ({ ...state, revision: continuedAbove(state.revision, floor) }),
    snapshot: (state) => [...partsOf(state)].join(""),
    snapshotParts: partsOf,
    restore: (text) => readSnapshot(text, allLimits),
  };
}

/** The key-value machine, whose states also have `bytes`. Snapshots do not contain that number. */
export function sizedKeyValueMachine(): StateMachine<KeyValueState, KeyValueResponse> {
  const machine = keyValueMachine();
  return {
    ...machine,
    initial: withSize(machine.initial),
    restore: (text) => withSize(machine.restore(text)),
  };
}

function withSize(state: KeyValueState): KeyValueState {
  let bytes = 0;
  for (const [key, { value }] of state.items.entries()) bytes += sizeOf(key, value);
  return { ...state, bytes };
}

function applyCommand(state: KeyValueState, command: KeyValueCommand): Step {
  const { key } = command;
  const item = state.items.get(key);
  const current = item?.revision ?? 0;
  switch (command.op) {
    case "get":
      return { state, response: { kind: "value", value: item?.value ?? null, revision: current } };
    case "put":
      return write(state, key, command.value, item);
    case "delete":
      return write(state, key, undefined, item);
    case "compare-and-set": {
      const detail = mismatch(command, item);
      if (detail === null) return write(state, key, command.value, item);
      return { state, response: { kind: "conflict", revision: current, detail } };
    }
    case "increment":
      return increment(state, key, command.by, item);
  }
}

/** Replaces the item `old` of `key`. Without a value, it deletes the key. */
function write(
  state: KeyValueState,
  key: string,
  value: string | undefined,
  old: Item | undefined,
): Step {
  const revision = state.revision + 1;
  const previous = old?.revision ?? 0;
  const response = {
    kind: "done",
    revision: value === undefined ? 0 : revision,
    previous,
  } as const;
  if (value === undefined && old === undefined) return { state, response };
  const items = state.items.clone();
  if (value === undefined) items.delete(key);
  else items.set(key, { value, revision });
  if (state.bytes === undefined) return { state: { revision, items }, response };
  const bytes = state.bytes + sizeOf(key, value) - sizeOf(key, old?.value);
  return { state: { revision, items, bytes }, response };
}

function mismatch(
  command: Extract<KeyValueCommand, { op: "compare-and-set" }>,
  item: Item | undefined,
): string | null {
  if ("expectedRevision" in command) {
    const revision = item?.revision ?? 0;
    if (revision === command.expectedRevision) return null;
    return `expected revision ${command.expectedRevision}, the key has ${revision}`;
  }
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
  const next = write(state, key, String(value), item).state;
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
}

/** Keys in order with their values, in O(log n + limit). */
export function listKeys(
  state: KeyValueState,
  { prefix, after, limit }: ListOptions,
): readonly (readonly [key: string, item: Item])[] {
  const found: (readonly [string, Item])[] = [];
  const start = after !== undefined && after > prefix ? after : prefix;
  for (const [key, item] of state.items.entries(start)) {
    if (found.length >= limit || !key.startsWith(prefix)) break;
    if (key !== after) found.push([key, item]);
  }
  return found;
}

/** The text of a snapshot, in parts of some thousand characters, or of one large item. */
function* partsOf({ revision, items }: KeyValueState): Generator<string> {
  yield `{"revision":${revision},"items":[`;
  let rows: (readonly [key: string, value: string, revision: number])[] = [];
  let chars = 0;
  let separator = "";
  for (const [key, item] of items.entries()) {
    rows.push([key, item.value, item.revision]);
    chars += key.length + item.value.length;
    if (chars < PART_CHARS) continue;
    yield separator + JSON.stringify(rows).slice(1, -1);
    separator = ",";
    rows = [];
    chars = 0;
  }
  if (rows.length > 0) yield separator + JSON.stringify(rows).slice(1, -1);
  yield "]}";
}

function fail(error: string): never {
  throw new SnapshotError(`snapshot of keys: ${error}`);
}

function readSnapshot(text: string, limits: KeyValueLimits): KeyValueState {
  let fields: { revision?: unknown; items?: unknown } | null;
  try {
    fields = JSON.parse(text);
  } catch (error) {
    return fail((error as Error).message);
  }
  const revision = fields?.revision;
  if (!isWhole(revision, 0)) return fail("revision: expected a whole number from 0");
  if (!Array.isArray(fields?.items)) return fail("items: expected a list");
  const seen = new Set<number>();
  let last: string | null = null;
  const pairs = fields.items.map((item: unknown, at): [string, Item] => {
    const [key, held] = readItem(item, `items[${at}]`, revision, limits);
    if (last !== null && last >= key) fail(`items[${at}][0]: not behind the key before`);
    if (seen.has(held.revision)) fail(`items[${at}][2]: revision ${held.revision} came before`);
    seen.add(held.revision);
    last = key;
    return [key, held];
  });
  const state: KeyValueState = { revision, items: new sorted.default(pairs, compare) };
  const at = differsAt(text, partsOf(state));
  if (at >= 0) fail(`not the canonical text from character ${at}`);
  return state;
}

function readItem(
  item: unknown,
  place: string,
  newest: number,
  limits: KeyValueLimits,
): [string, Item] {
  if (!Array.isArray(item) || item.length !== 3) {
    return fail(`${place}: expected key, value and revision`);
  }
  const [key, value, revision] = item as unknown[];
  const error = validateCommand({ op: "put", key, value }, limits);
  if (error !== null) fail(`${place}: ${error}`);
  if (!isWhole(revision, 1) || revision > newest) {
    return fail(`${place}[2]: expected a whole number from 1 to ${newest}`);
  }
  return [key as string, { value: value as string, revision }];
}

function isWhole(value: unknown, min: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= min;
}
