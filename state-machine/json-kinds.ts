/**
 * The kinds of values that the default snapshot keeps beyond JSON. Each is written as a JSON array,
 * its *stand-in*, and a letter at the end of the snapshot says what that array stands for.
 * Snapshots hold these letters and stand-ins, so a change of either needs a new version.
 */
import { fromBase64, toBase64 } from "./base64.ts";
import { isPlain } from "./json.ts";

export interface Kind<V = never, StandIn = never> {
  readonly letter: string;
  /** The items of the stand-in. Absent if the value is written with its own fields or items. */
  readonly itemsOf?: (value: V) => Iterable<unknown>;
  readonly revive: (standIn: StandIn) => unknown;
  /** If present, `revive` returns an empty collection, and this gives it the items. */
  readonly fill?: (empty: V, standIn: StandIn) => void;
}

/** Follows the letter of a shared object. Such objects get the labels 0, 1, 2 and so on. */
export const SHARED = "*";
/** Follows the letter, or `SHARED`, of an object that comes back frozen. */
export const FROZEN = "!";
/** With a label, it takes the place of a letter. Its stand-in is empty. */
export const BACK_REFERENCE = "=";

interface BufferClass {
  readonly prototype: object;
  from(memory: ArrayBufferLike): Uint8Array;
}

/** Browsers lack it. */
const NodeBuffer = (globalThis as { readonly Buffer?: BufferClass }).Buffer;
/** A multiple of 3, so that the pieces of base64 can be joined. */
const PIECE_BYTES = 6144;

/** An object or array of plain JSON. */
export const PLAIN: Kind = { letter: "-", revive: (it) => it };

const WITHOUT_PROTOTYPE: Kind = { letter: "O", revive: (it) => Object.setPrototypeOf(it, null) };

/** The keys and values of a Map in turn. A generator would take several times as long. */
class KeysAndValues implements IterableIterator<unknown> {
  readonly #keys: Iterator<unknown>;
  readonly #values: Iterator<unknown>;
  #isKey = false;

  constructor(map: Map<unknown, unknown>) {
    this.#keys = map.keys();
    this.#values = map.values();
  }

  next(): IteratorResult<unknown> {
    this.#isKey = !this.#isKey;
    return this.#isKey ? this.#keys.next() : this.#values.next();
  }

  [Symbol.iterator](): this {
    return this;
  }
}

export const MAP: Kind<Map<unknown, unknown>, unknown[]> = {
  letter: "M",
  itemsOf: (map) => new KeysAndValues(map),
  revive: () => new Map(),
  fill(map, items) {
    for (let at = 0; at < items.length; at += 2) map.set(items[at], items[at + 1]);
  },
};

export const SET: Kind<Set<unknown>, unknown[]> = {
  letter: "S",
  itemsOf: (set) => set,
  revive: () => new Set(),
  fill(set, items) {
    for (const item of items) set.add(item);
  },
};

export const DATE: Kind<Date, [number]> = {
  letter: "D",
  itemsOf: (date) => [date.getTime()],
  revive: ([time]) => new Date(time),
};

const BIGINT: Kind<bigint, [string]> = {
  letter: "I",
  itemsOf: (it) => [String(it)],
  revive: ([text]) => BigInt(text),
};

const NOT_FINITE: Kind<number, [string]> = {
  letter: "N",
  itemsOf: (it) => [String(it)],
  revive: ([text]) => Number(text),
};

const BYTES: Kind<Uint8Array, string[]> = { letter: "U", itemsOf: piecesOf, revive: bytesOf };

const BUFFER: Kind<Uint8Array, string[]> = {
  letter: "B",
  itemsOf: piecesOf,
  revive(pieces) {
    if (NodeBuffer === undefined) throw new TypeError("it has a Buffer, which this runtime lacks");
    return NodeBuffer.from(bytesOf(pieces).buffer);
  },
};

function* piecesOf(bytes: Uint8Array): Generator<string> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES)
    yield toBase64(bytes.subarray(at, at + PIECE_BYTES));
}

function bytesOf(pieces: readonly string[]): Uint8Array {
  const bytes = fromBase64(pieces.join(""));
  if (bytes === null) throw new TypeError("it has bytes that are not base64");
  return bytes;
}

export const KINDS: readonly Kind[] = [
  PLAIN,
  WITHOUT_PROTOTYPE,
  MAP,
  SET,
  DATE,
  BIGINT,
  NOT_FINITE,
  BYTES,
  BUFFER,
];
export const BY_CLASS_NAME: ReadonlyMap<string, Kind> = new Map<string, Kind>(
  Object.entries({ Map: MAP, Set: SET, Date: DATE, Uint8Array: BYTES }),
);
const BY_PROTOTYPE = new Map<unknown, Kind>([
  [null, WITHOUT_PROTOTYPE],
  [Map.prototype, MAP],
  [Set.prototype, SET],
  [Date.prototype, DATE],
  [Uint8Array.prototype, BYTES],
  [NodeBuffer?.prototype, BUFFER],
]);

/** The kind of a value that is no primitive of JSON. Undefined if no snapshot can keep it. */
export function kindOf(value: unknown): Kind | undefined {
  if (typeof value === "bigint") return BIGINT;
  if (typeof value === "number") return NOT_FINITE;
  if (typeof value !== "object" || value === null) return undefined;
  const prototype = Array.isArray(value) ? Object.prototype : Object.getPrototypeOf(value);
  if (prototype !== Object.prototype) {
    const builtIn = BY_PROTOTYPE.get(prototype);
    if (builtIn !== undefined) return builtIn;
    if (!isPlain(value, "undefined-parts")) return kindInOtherRealm(prototype);
  }
  return hasToJson(value) ? undefined : PLAIN;
}

function hasToJson(value: object): boolean {
  return typeof (value as { toJSON?: unknown }).toJSON === "function";
}

/** Under Jest, for example, `structuredClone` returns a Map of another realm. */
function kindInOtherRealm(prototype: object): Kind | undefined {
  const maker = prototype.constructor;
  const isBuiltIn = maker?.prototype === prototype && String(maker).includes("[native code]");
  return isBuiltIn ? BY_CLASS_NAME.get(maker.name) : undefined;
}
