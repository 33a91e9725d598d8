/**
 * Writes the text of `JSON.stringify` in parts, with a stand-in for each value that JSON lacks. It
 * checks on its way that nothing is lost. Commands may wait for it, so measure each change with
 * `bench/snapshot.ts`.
 */

import { validateJson } from "./json.ts";
import {
  Inventory,
  MAX_INSPECTED_FIELDS,
  OWN_FUNCTIONS,
  REFERENCE,
  refusal,
} from "./json-inventory.ts";
import { BY_CLASS_NAME, DATE, type Kind, kindOf, PLAIN } from "./json-kinds.ts";
import type { SnapshotForm } from "./snapshot-form.ts";

const PART_CHARS = 1 << 13;
const NOT_FLAT = PART_CHARS + 1;
const MAX_SHORT_RUN = 4;
const MAX_SHORT_TEXT = 16;
/** An object with more fields is no row of a table, but a table itself. */
const MAX_ROW_FIELDS = 32;
/** Deeper than `JSON.stringify` gets on Node's default stack. */
const MAX_DEPTH = 10_000;
/** Objects that refer to each other nest as deeply as their longest chain, as in a linked list. */
const MAX_CHAIN = 1 << 22;
/** The rows of a table repeat their few names. An object that serves as a Map never does. */
const MAX_LABELS = 1 << 10;
/** Matches each text that may need an escape in JSON. */
const ESCAPES = /["\\]|[^ -\ud7ff\ue000-\uffff]/;
const ANY_TEXT = /^/;

export type Fields = Record<string, unknown>;
/** An `undefined` field: its position among the keys, its name, and the numbers of its owners. */
export type Gap = readonly [position: number, name: string, owners: number[]];

/**
 * The objects and arrays at one depth: how many have begun, and their gaps. A gap names its owners
 * by their numbers at this depth, counted from 0 in the order of the text.
 */
export interface Level {
  count: number;
  gaps: Map<string, Gap> | undefined;
}

interface WriterOptions {
  readonly allowsStandIns?: boolean;
  readonly form?: SnapshotForm;
  /** The machine's promise. */
  readonly isImmutable?: boolean;
}

/** The text that precedes the value of a field. */
type Label = readonly [ifFirst: string, ifLater: string];

/** An object or array whose text has begun. */
interface Open {
  readonly owner: Fields;
  /** Its number in the inventory. */
  readonly number: number;
  /** The items that a stand-in has left. Undefined for an ordinary object or array. */
  readonly items: Iterator<unknown> | undefined;
  /** Null for an array or a stand-in. */
  readonly names: readonly string[] | null;
  /** Those of `names`, if `valuesOf` gives them. */
  readonly values: readonly unknown[] | undefined;
  readonly length: number;
  /** The position of the field that is being written. -1 before the first field. */
  position: number;
  /** Whether a field has been written, so that the next one needs a comma. */
  hasText: boolean;
}

/** Writes one value. The value must not change until its last part has been taken. */
export class JsonWriter {
  readonly levels: Level[] = [];
  readonly inventory: Inventory;
  readonly #path: Open[] = [];
  readonly #allowsStandIns: boolean;
  readonly #maxDepth: number;
  readonly #labels = new Map<string, Label>();

  constructor(options: WriterOptions = {}) {
    const { allowsStandIns = false, form = "copies", isImmutable = false } = options;
    this.inventory = new Inventory(form, isImmutable);
    this.#allowsStandIns = allowsStandIns;
    this.#maxDepth = form === "copies" ? MAX_DEPTH : MAX_CHAIN;
  }

  /** Throws TypeError at a part of `value` that it cannot keep, such as a function. */
  *parts(value: unknown): Generator<string> {
    yield this.#begin(value);
    while (this.#path.length > 0) yield this.#nextPart();
  }

  #nextPart(): string {
    const path = this.#path;
    let text = "";
    while (path.length > 0 && text.length < PART_CHARS) {
      const open = path[path.length - 1] as Open;
      if (open.names === null) text += this.#nextItems(open, PART_CHARS - text.length);
      else text += this.#nextField(open, open.names[++open.position]);
    }
    // V8 keeps a sum of texts as a tree, until a match joins it. A caller that collects the parts
    // would otherwise hold millions of nodes, whose garbage collection triples the time.
    ANY_TEXT.test(text);
    return text;
  }

  #nextField(open: Open, name: string | undefined): string {
    if (name === undefined) return this.#close("}");
    const value = open.values ? open.values[open.position] : open.owner[name];
    if (value === undefined && name in open.owner) {
      this.#noteGap(open.position, name);
      return "";
    }
    const { hasText } = open;
    open.hasText = true;
    if (open.length <= MAX_LABELS) return this.#labelOf(name)[hasText ? 1 : 0] + this.#begin(value);
    return `${hasText ? "," : ""}${quoted(name)}:${this.#begin(value)}`;
  }

  /**
   * The next items of an array or a stand-in, in about `room` characters. Most items of a large
   * state are *flat*: a primitive of JSON, or a small record of such primitives. One call of
   * `JSON.stringify` writes a run of those much faster than this class does.
   */
  #nextItems(open: Open, room: number): string {
    const { owner, items } = open;
    const comma = open.position < 0 ? "" : ",";
    const run: unknown[] = [];
    let rest = "";
    for (let left = room; left > 0 && rest === "";) {
      const item = items?.next();
      const position = ++open.position;
      if (item ? item.done : position === open.length) {
        rest = this.#close("]");
        break;
      }
      const value = item ? item.value : owner[position];
      let text: string;
      if (!isRecord(value)) {
        const chars = charsOf(value);
        if (chars < NOT_FLAT) {
          run.push(value);
          left -= chars;
          continue;
        }
        text = this.#item(open, value);
      } else if (this.inventory.isRepeated(value)) {
        text = this.#reference(value);
      } else {
        const names = Object.keys(value);
        const chars = charsOfRecord(value, names);
        if (chars < NOT_FLAT) {
          this.#list(value, PLAIN, names.length);
          run.push(value);
          left -= chars;
          continue;
        }
        text = this.#open(value, PLAIN, names);
      }
      rest = position === 0 ? text : `,${text}`;
    }
    return run.length === 0 ? rest : comma + textOfRun(run) + rest;
  }

  #item({ owner, items, position }: Open, value: unknown): string {
    // An item that is `undefined` is a gap, but a hole in an array is refused.
    if (value !== undefined || !(items || position in owner)) return this.#begin(value);
    this.#noteGap(position, String(position));
    return "null";
  }

  #close(bracket: string): string {
    this.#path.pop();
    return bracket;
  }

  #labelOf(name: string): Label {
    const known = this.#labels.get(name);
    if (known !== undefined) return known;
    const first = `${quoted(name)}:`;
    const label: Label = [first, `,${first}`];
    if (this.#labels.size < MAX_LABELS) this.#labels.set(name, label);
    return label;
  }

  /** The opening bracket of an object or array, or the whole text of another value. */
  #begin(value: unknown): string {
    if (typeof value === "string") return quoted(value);
    if (isLiteral(value)) return `${value}`;
    // `JSON.stringify` writes 0, but `JSON.parse` reads the sign.
    if (Object.is(value, -0)) return "-0";
    const kind = kindOf(value);
    if (kind === undefined) return this.#whole(value);
    if (typeof value === "object" && this.inventory.isRepeated(value as object))
      return this.#reference(value);
    if (kind === PLAIN || this.#allowsStandIns) return this.#open(value as Fields, kind);
    const advice = "Pass `snapshot: defaultSnapshot`, and let your `restore` call `defaultRestore`";
    throw refusal(
      `${this.#describe(value)}, but your own \`restore\` expects plain JSON. ${advice}`,
    );
  }

  #reference(value: unknown): string {
    this.#list(value, PLAIN, REFERENCE);
    return "[]";
  }

  /** `keys` are those of `owner`, if the caller has listed them already. */
  #open(owner: Fields, kind: Kind, keys?: readonly string[]): string {
    const time = kind === DATE ? (owner as object as Date).getTime() : Number.NaN;
    // Dates are so common that a valid one is written in one step.
    if (!Number.isNaN(time)) {
      this.#list(owner, kind, 0);
      return `[${time}]`;
    }
    if (kind === PLAIN && isShortList(owner)) {
      this.#list(owner, kind, owner.length);
      return `[${textOfRun(owner)}]`;
    }
    const items = kind.itemsOf?.(owner as never)[Symbol.iterator]();
    // Listing the keys cannot be spread over several parts: even `for in` lists all keys before it
    // gives the first.
    const names = items || Array.isArray(owner) ? null : (keys ?? Object.keys(owner));
    const length = items ? 0 : ((names ?? owner).length as number);
    const number = this.#list(owner, kind, length);
    if (names && length > MAX_INSPECTED_FIELDS) this.inventory.noteWide(number, names);
    const depth = this.#path.length;
    // Among copies, a cycle soon repeats the object at half the depth (Floyd). To wait for
    // `MAX_DEPTH` would write all that precedes the cycle thousands of times.
    if (depth === this.#maxDepth || this.#path[depth >> 1]?.owner === owner)
      throw new RangeError(
        `it is nested too deeply, beyond ${this.#maxDepth} levels, or contains itself`,
      );
    const values = names === null ? undefined : valuesOf(owner, names);
    this.#path.push({ owner, number, items, names, values, length, position: -1, hasText: false });
    return names === null ? "[" : "{";
  }

  /** Counts an object or array at its level, and returns its number in the inventory. */
  #list(value: unknown, kind: Kind, size: number): number {
    const depth = this.#path.length;
    this.levels[depth] ??= { count: 0, gaps: undefined };
    this.levels[depth].count++;
    return this.#addToInventory(value, kind, size);
  }

  #addToInventory(value: unknown, kind: Kind, size: number): number {
    const open = this.#path[this.#path.length - 1];
    return this.inventory.add(value, kind, open?.number ?? -1, open?.position ?? 0, size);
  }

  /** Of the values without a kind, only plain data with a hidden `toJSON` is written. */
  #whole(value: unknown): string {
    if (validateJson(value, "undefined-parts") !== null) {
      const kept = "plain objects, arrays, Map, Set, Date, bigint and Uint8Array";
      throw refusal(`${this.#describe(value)}. Use ${kept}, or ${OWN_FUNCTIONS}`);
    }
    this.inventory.noteConverted(this.#addToInventory(value, PLAIN, 0));
    return JSON.stringify(value) ?? "null";
  }

  #describe(value: unknown): string {
    const open = this.#path.at(-1);
    return `${this.inventory.pathAt(open?.number ?? -1, open?.position ?? 0)} is ${nameOf(value)}`;
  }

  #noteGap(position: number, name: string): void {
    const level = this.levels[this.#path.length - 1] as Level;
    level.gaps ??= new Map();
    const { count, gaps } = level;
    const key = `${position} ${name}`;
    const gap = gaps.get(key);
    if (gap === undefined) gaps.set(key, [position, name, [count - 1]]);
    else gap[2].push(count - 1);
  }
}

function isRecord(value: unknown): value is Fields {
  return typeof value === "object" && !Array.isArray(value) && kindOf(value) === PLAIN;
}

/** The values of a row. One call reads them several times as fast as a look-up of each name. */
function valuesOf(record: Fields, names: readonly string[]): readonly unknown[] | undefined {
  const values = names.length <= MAX_ROW_FIELDS ? Object.values(record) : undefined;
  // A getter may have deleted a field.
  return values?.length === names.length ? values : undefined;
}

/** Whether `value` is an array of a few flat items, which is written in one step. */
function isShortList(value: object): value is readonly unknown[] {
  if (!Array.isArray(value) || value.length > MAX_SHORT_RUN) return false;
  let chars = 0;
  for (let at = 0; at < value.length; at++) chars += charsOf(value[at]);
  return chars < NOT_FLAT;
}

/** Whether `value` is no text, and JSON writes it as `String` does, without loss. */
function isLiteral(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  return value === null || typeof value === "boolean";
}

/** About how many characters a primitive of JSON takes. `NOT_FLAT` for any other value. */
function charsOf(value: unknown): number {
  if (typeof value === "string") return value.length + 3;
  return isLiteral(value) ? 12 : NOT_FLAT;
}

/** About how many characters a flat record takes. At least `NOT_FLAT` for any other record. */
function charsOfRecord(record: Fields, names: readonly string[]): number {
  if (names.length > MAX_LABELS) return NOT_FLAT;
  let chars = 3;
  // V8 reads the fields of such a loop without looking up their names.
  for (const name in record) {
    chars += name.length + 3 + charsOf(record[name]);
    if (chars >= NOT_FLAT) break;
  }
  return chars;
}

/** A short list, or the key before a value that is not flat, is not worth a native call. */
function textOfRun(run: readonly unknown[]): string {
  if (run.length > MAX_SHORT_RUN) return JSON.stringify(run).slice(1, -1);
  let text = "";
  for (const it of run) {
    if (text !== "") text += ",";
    if (typeof it === "string") text += quoted(it);
    else text += isLiteral(it) ? `${it}` : JSON.stringify(it);
  }
  return text;
}

function quoted(text: string): string {
  return mayNeedEscape(text) ? JSON.stringify(text) : `"${text}"`;
}

/** For a short text, a loop is faster than the call of a regular expression. */
function mayNeedEscape(text: string): boolean {
  if (text.length > MAX_SHORT_TEXT) return ESCAPES.test(text);
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < 0x20 || code === 0x22 || code === 0x5c || code >= 0xd800) return true;
  }
  return false;
}

function nameOf(value: unknown): string {
  if (value === undefined) return "missing";
  if (typeof value === "number") return String(value);
  if (typeof value !== "object" || value === null) return `a ${typeof value}`;
  if (Object.hasOwn(value, "toJSON")) return "an object with a method `toJSON`";
  const name: unknown = Object.getPrototypeOf(value)?.constructor?.name;
  // Immutable.js has classes named Map and Set.
  if (BY_CLASS_NAME.has(name as string))
    return `an instance of a ${name} that is not the built-in one`;
  return name && name !== "Object" ? `an instance of ${name}` : "not a plain object";
}
