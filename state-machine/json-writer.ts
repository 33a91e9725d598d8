/**
 * Writes the text of `JSON.stringify` in parts, with a stand-in for each value that JSON lacks. It
 * checks on its way that nothing is lost.
 */
import { validateJson } from "./json.ts";
import { Inventory, MAX_INSPECTED_FIELDS, OWN_FUNCTIONS, refusal } from "./json-inventory.ts";
import { type Kind, kindOf, PLAIN } from "./json-kinds.ts";

const PART_CHARS = 1 << 13;
/** Deeper than `JSON.stringify` gets on Node's default stack. */
const MAX_DEPTH = 10_000;

export type Fields = Record<string, unknown>;
/** An `undefined` field: its position among the keys, its name, and the numbers of its owners. */
export type Gap = readonly [position: number, name: string, owners: number[]];

/**
 * The objects and arrays at one depth: how many have begun, and their gaps. A gap names its owners
 * by their numbers at this depth, counted from 0 in the order of the text.
 */
export interface Level {
  count: number;
  readonly gaps: Map<string, Gap>;
}

/** An object or array whose text has begun. */
interface Open {
  readonly owner: Fields;
  /** Its number in the inventory. */
  readonly number: number;
  /** The items that a stand-in has left. Undefined for an ordinary object or array. */
  readonly items: Iterator<unknown> | undefined;
  /** Null for an array or a stand-in. */
  readonly names: readonly string[] | null;
  readonly length: number;
  /** The position of the field that is being written. -1 before the first field. */
  position: number;
  separator: "" | ",";
}

/** Writes one value. The value must not change until its last part has been taken. */
export class JsonWriter {
  readonly levels: Level[] = [];
  readonly inventory: Inventory = new Inventory();
  readonly #path: Open[] = [];
  readonly #allowsStandIns: boolean;

  constructor(allowsStandIns = false) {
    this.#allowsStandIns = allowsStandIns;
  }

  /** Throws TypeError at a part of `value` that it cannot keep, such as a function. */
  *parts(value: unknown): Generator<string> {
    yield this.#begin(value);
    while (this.#path.length > 0) yield this.#nextPart();
  }

  #nextPart(): string {
    let text = "";
    while (this.#path.length > 0 && text.length < PART_CHARS) {
      const open = this.#path.at(-1) as Open;
      const item = open.items?.next();
      open.position++;
      if (item ? !item.done : open.position < open.length) {
        text += this.#field(open, item);
      } else {
        this.#path.pop();
        text += open.names === null ? "]" : "}";
      }
    }
    return text;
  }

  #field(open: Open, item: IteratorResult<unknown> | undefined): string {
    const { owner, names, position, separator } = open;
    const name = names?.[position] ?? position;
    const value = item ? item.value : owner[name];
    if (names && names.length > MAX_INSPECTED_FIELDS)
      this.inventory.checkField(open.number, String(name));
    // A gap is a field or item that exists and is `undefined`. A hole in an array is refused.
    const isGap = value === undefined && (item !== undefined || name in owner);
    if (isGap) this.#noteGap(position, String(name));
    if (isGap && names !== null) return "";
    open.separator = ",";
    const label = names === null ? "" : `${JSON.stringify(name)}:`;
    return separator + label + (isGap ? "null" : this.#begin(value));
  }

  /** The opening bracket of an object or array, or the whole text of another value. */
  #begin(value: unknown): string {
    if (typeof value === "string") return JSON.stringify(value);
    // `JSON.stringify` writes 0, but `JSON.parse` reads the sign.
    if (Object.is(value, -0)) return "-0";
    if (value === null || typeof value === "boolean" || Number.isFinite(value))
      return JSON.stringify(value);
    const kind = kindOf(value);
    if (kind === undefined) return this.#whole(value);
    if (kind === PLAIN || this.#allowsStandIns) return this.#open(value as Fields, kind);
    const advice = "Pass `snapshot: defaultSnapshot`, and let your `restore` call `defaultRestore`";
    throw refusal(
      `${this.#describe(value)}, but your own \`restore\` expects plain JSON. ${advice}`,
    );
  }

  #open(owner: Fields, kind: Kind): string {
    const depth = this.#path.length;
    if (depth === MAX_DEPTH) throw new RangeError("it is nested too deeply, or contains itself");
    this.levels[depth] ??= { count: 0, gaps: new Map() };
    this.levels[depth].count++;
    const items = kind.itemsOf?.(owner as never)[Symbol.iterator]();
    // Listing the keys cannot be spread over several parts: even `for in` lists all keys before it
    // gives the first.
    const names = items || Array.isArray(owner) ? null : Object.keys(owner);
    const length = items ? 0 : ((names ?? owner).length as number);
    const number = this.#list(owner, kind, length);
    this.#path.push({ owner, number, items, names, length, position: -1, separator: "" });
    return names === null ? "[" : "{";
  }

  #list(value: unknown, kind: Kind, size: number): number {
    const open = this.#path.at(-1);
    return this.inventory.add(value, kind, open?.number ?? -1, open?.position ?? 0, size);
  }

  /** Of the values without a kind, only plain data with a hidden `toJSON` is written. */
  #whole(value: unknown): string {
    if (validateJson(value, "undefined-parts") !== null) {
      const kept = "plain objects, arrays, Map, Set, Date, bigint and Uint8Array";
      throw refusal(`${this.#describe(value)}. Use ${kept}, or ${OWN_FUNCTIONS}`);
    }
    this.#list(value, PLAIN, 0);
    return JSON.stringify(value) ?? "null";
  }

  #describe(value: unknown): string {
    const open = this.#path.at(-1);
    return `${this.inventory.pathAt(open?.number ?? -1, open?.position ?? 0)} is ${nameOf(value)}`;
  }

  #noteGap(position: number, name: string): void {
    const { count, gaps } = this.levels[this.#path.length - 1] as Level;
    const key = `${position} ${name}`;
    const gap = gaps.get(key);
    if (gap === undefined) gaps.set(key, [position, name, [count - 1]]);
    else gap[2].push(count - 1);
  }
}

function nameOf(value: unknown): string {
  if (value === undefined) return "missing";
  if (typeof value === "number") return String(value);
  if (typeof value !== "object" || value === null) return `a ${typeof value}`;
  if (Object.hasOwn(value, "toJSON")) return "an object with a method `toJSON`";
  const name: unknown = Object.getPrototypeOf(value)?.constructor?.name;
  return name && name !== "Object" ? `an instance of ${name}` : "not a plain object";
}
