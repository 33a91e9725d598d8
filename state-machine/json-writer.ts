/** Writes the text of `JSON.stringify` in parts, and checks on its way that nothing is lost. */
import { isPlain, validateJson } from "./json.ts";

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
  /** Null for an array. */
  readonly names: readonly string[] | null;
  readonly length: number;
  /** The position of the field that is being written. -1 before the first field. */
  position: number;
  separator: "" | ",";
}

/** Writes one value. The value must not change until its last part has been taken. */
export class JsonWriter {
  readonly levels: Level[] = [];
  readonly #path: Open[] = [];

  /** Throws TypeError unless `value` is plain JSON, apart from parts that are `undefined`. */
  *parts(value: unknown): Generator<string> {
    yield this.#begin(value);
    while (this.#path.length > 0) yield this.#nextPart();
  }

  #nextPart(): string {
    let text = "";
    while (this.#path.length > 0 && text.length < PART_CHARS) {
      const open = this.#path.at(-1) as Open;
      if (++open.position < open.length) {
        text += this.#field(open);
      } else {
        this.#path.pop();
        text += open.names === null ? "]" : "}";
      }
    }
    return text;
  }

  #field(open: Open): string {
    const { owner, names, position, separator } = open;
    const name = names?.[position] ?? position;
    const value = owner[name];
    // A gap is a field or item that exists and is `undefined`. A hole in an array is refused.
    const isGap = value === undefined && name in owner;
    if (isGap) this.#noteGap(position, String(name));
    if (isGap && names !== null) return "";
    open.separator = ",";
    const label = names === null ? "" : `${JSON.stringify(name)}:`;
    return separator + label + (isGap ? "null" : this.#begin(value));
  }

  /** The opening bracket of an object or array, or the whole text of another value. */
  #begin(value: unknown): string {
    if (!isContainer(value)) return this.#whole(value);
    const depth = this.#path.length;
    if (depth === MAX_DEPTH) throw new RangeError("it is nested too deeply, or contains itself");
    this.levels[depth] ??= { count: 0, gaps: new Map() };
    this.levels[depth].count++;
    // Listing the keys cannot be spread over several parts: even `for in` lists all keys before it
    // gives the first.
    const names = Array.isArray(value) ? null : Object.keys(value);
    const { length } = names ?? (value as unknown[]);
    this.#path.push({ owner: value as Fields, names, length, position: -1, separator: "" });
    return names === null ? "[" : "{";
  }

  #whole(value: unknown): string {
    // `JSON.stringify` writes 0, but `JSON.parse` reads the sign.
    if (Object.is(value, -0)) return "-0";
    if (validateJson(value, "undefined-parts") === null) return JSON.stringify(value) ?? "null";
    const steps = this.#path.map(({ names, position }) =>
      names === null ? `[${position}]` : `.${names[position]}`,
    );
    const error = validateJson(value, "undefined-parts", steps.join(""));
    throw new TypeError(`it is not plain JSON: ${error}`);
  }

  #noteGap(position: number, name: string): void {
    const { count, gaps } = this.levels[this.#path.length - 1] as Level;
    const key = `${position} ${name}`;
    const gap = gaps.get(key);
    if (gap === undefined) gaps.set(key, [position, name, [count - 1]]);
    else gap[2].push(count - 1);
  }
}

function isContainer(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  if (typeof (value as Fields)["toJSON"] === "function") return false;
  return Array.isArray(value) || isPlain(value, "undefined-parts");
}
