/**
 * Hashes a state that the default snapshot keeps. The order of a list counts. The order of the keys
 * of an object, a Map or a Set does not, nor whether equal parts are one object or two.
 */
import { hashOfAtom, hashOfText, mix, summand } from "./hashes.ts";

/** Work in slices. It yields after each, about once in a millisecond. */
export type Steps<T> = Generator<void, T>;

/** Counts the work of one seal, in values. */
export class Meter {
  values = 0;
  #sliceEnd = SLICE;

  /** True once for each slice that is used up. */
  get hasEndedSlice(): boolean {
    if (this.values < this.#sliceEnd) return false;
    this.#sliceEnd = this.values + SLICE;
    return true;
  }
}

const SLICE = 1 << 15;
/** A part with so many values is hashed only once, however many places it has. */
const LARGE = 64;
/** A cycle gets below any depth, so objects above this one need not be listed. */
const DEEP = 8;

const [RECORD, LIST, SET, MAP] = [11, 12, 13, 14];

type Fields = Record<string, unknown>;

/** An object whose parts are being hashed. */
class Frame {
  kind = RECORD;
  owner: object = {};
  names: readonly string[] = [];
  /** The members of a Set, or the entries of a Map. */
  items: Iterator<unknown> | undefined;
  entry: readonly unknown[] = [];
  position = 0;
  size = 0;
  sum = 0;
  /** The hash of the name or the key of the part that is next. */
  key = 0;
  /** The meter when this object was begun. */
  began = 0;

  open(owner: object, names?: readonly string[]): void {
    this.owner = owner;
    this.position = this.sum = 0;
    if (Array.isArray(owner)) {
      this.kind = LIST;
      this.size = owner.length;
    } else if (isA(owner, Map) || isA(owner, Set)) {
      this.kind = isA(owner, Map) ? MAP : SET;
      this.size = (this.kind === MAP ? 2 : 1) * owner.size;
      this.items = owner[Symbol.iterator]();
    } else {
      this.kind = RECORD;
      this.names = names ?? Object.keys(owner);
      this.size = this.names.length;
    }
  }

  next(): unknown {
    const at = this.position++;
    if (this.kind === LIST) return (this.owner as unknown[])[at];
    if (this.kind === RECORD) {
      const name = this.names[at] as string;
      this.key = hashOfText(1, name);
      return (this.owner as Fields)[name];
    }
    if (this.kind === SET) return this.items?.next().value;
    if (at % 2 === 0) this.entry = this.items?.next().value ?? [];
    return this.entry[at % 2];
  }

  add(hash: number): void {
    if (this.kind === LIST) this.sum = mix(this.sum, hash);
    else if (this.kind === MAP && this.position % 2 === 1) this.key = hash;
    else this.sum = (this.sum + summand(this.kind === SET ? 0 : this.key, hash)) | 0;
  }
}

/** The hash of an object that has no parts to visit; undefined for any other. */
function hashOfLeaf(value: object, meter: Meter): number | undefined {
  if (isA(value, Date)) return mix(15, hashOfAtom(value.getTime()));
  if (!isA(value, Uint8Array)) return undefined;
  meter.values += value.length >> 4;
  let sum = 16;
  for (let at = 0; at < value.length; at++) sum = mix(sum, value[at] as number);
  return sum;
}

/** The names of the last row, with their hashes. The next row usually has the same. */
const rowNames: string[] = [];
const rowKeys: number[] = [];

/** A quicker way to the hash of a small object without objects in it; undefined for any other. */
function hashOfRow(row: object, meter: Meter): number | undefined {
  if (Object.getPrototypeOf(row) !== Object.prototype) return undefined;
  let sum = 0;
  let count = 0;
  let values = 0;
  for (const name in row) {
    const part = (row as Fields)[name];
    if ((typeof part === "object" && part !== null) || values > LARGE) return undefined;
    if (rowNames[count] !== name) {
      rowNames[count] = name;
      rowKeys[count] = hashOfText(1, name);
    }
    if (part !== undefined) sum = (sum + summand(rowKeys[count] as number, hashOfAtom(part))) | 0;
    values += costOf(part);
    count++;
  }
  meter.values += values;
  return mix(RECORD, sum);
}

function costOf(part: unknown): number {
  return typeof part === "string" ? 1 + (part.length >> 4) : 1;
}

/** Hashes an object as a tree, without recursion. */
class Walk {
  hasCycle = false;
  readonly #meter: Meter;
  /** The hash of an object that is not to be visited. */
  readonly #known: (part: object) => number | undefined;
  readonly #large: Map<object, number>;
  readonly #isTree: boolean;
  readonly #deep = new Set<object>();
  readonly #frames = [new Frame()];
  #depth = 0;

  constructor(meter: Meter, large: Map<object, number>, known?: (part: object) => number) {
    this.#meter = meter;
    this.#large = large;
    this.#isTree = known === undefined;
    this.#known = known ?? ((part) => large.get(part));
  }

  /** The sum over the parts of `root`, or over its fields `names`. It ends early at a cycle. */
  *sumOf(root: object, names?: readonly string[]): Steps<number> {
    const first = this.#frames[0] as Frame;
    first.open(root, names);
    while (!this.#runSlice()) yield;
    return first.sum;
  }

  /** Returns whether the walk has ended. */
  #runSlice(): boolean {
    const meter = this.#meter;
    let frame = this.#frames[this.#depth] as Frame;
    while (!this.hasCycle) {
      if (meter.hasEndedSlice) return false;
      if (frame.position >= frame.size) {
        if (this.#depth === 0) break;
        frame = this.#leave(frame);
        continue;
      }
      const part = frame.next();
      meter.values += costOf(part);
      if (typeof part === "object" && part !== null) {
        const mayBeRow = this.#isTree && frame.size > LARGE;
        const row = mayBeRow ? hashOfRow(part, meter) : undefined;
        const hash = row ?? hashOfLeaf(part, meter) ?? this.#known(part);
        if (hash === undefined) frame = this.#enter(part);
        else frame.add(hash);
      } else if (part !== undefined || frame.kind !== RECORD) frame.add(hashOfAtom(part));
    }
    return true;
  }

  #enter(part: object): Frame {
    if (++this.#depth === this.#frames.length) this.#frames.push(new Frame());
    const frame = this.#frames[this.#depth] as Frame;
    frame.open(part);
    frame.began = this.#meter.values;
    if (this.#depth > DEEP) this.hasCycle = this.#deep.size === this.#deep.add(part).size;
    return frame;
  }

  #leave({ kind, sum, owner, began }: Frame): Frame {
    const hash = mix(kind, sum);
    if (this.#meter.values - began > LARGE) this.#large.set(owner, hash);
    if (this.#depth > DEEP) this.#deep.delete(owner);
    const outer = this.#frames[--this.#depth] as Frame;
    outer.add(hash);
    return outer;
  }
}

/** A cycle has no tree. So this adds up the different objects, each with its nearest parts. */
function* sumOfGraph(root: object, names: readonly string[], meter: Meter): Steps<number> {
  const flat = new Map<object, number>();
  const list = (part: object): number => {
    if (part !== root && !flat.has(part)) flat.set(part, 0);
    return 0;
  };
  const first = new Walk(meter, flat, list);
  yield* first.sumOf(root, names);
  for (const part of flat.keys()) flat.set(part, yield* first.sumOf(part));
  const second = new Walk(meter, flat, (part) => flat.get(part) ?? 0);
  const hashes = new Set([yield* second.sumOf(root, names)]);
  for (const part of flat.keys()) hashes.add(yield* second.sumOf(part));
  let sum = 0;
  for (const hash of hashes) sum = (sum + summand(0, hash)) | 0;
  return sum;
}

export function isRecord(value: unknown): value is Fields {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value) ?? Object.prototype;
  return prototype === Object.prototype || Object.getPrototypeOf(prototype) === null;
}

/** Unlike `instanceof`, this knows another realm, like that of `structuredClone` under Jest. */
export function isA<T>(value: object, kind: { prototype: T; name: string }): value is T & object {
  if (value instanceof Object) return value instanceof (kind as never);
  return Object.prototype.toString.call(value) === `[object ${kind.name}]`;
}

export interface Fingerprint {
  /** One sum for each named field that the state has. */
  readonly fields: Readonly<Record<string, number>>;
  /** The sum over all other fields. A field adds the same here as it would have there. */
  readonly sum: number;
}

export function* fingerprintOf(
  state: unknown,
  named: readonly string[],
  meter: Meter,
): Steps<Fingerprint> {
  const root = isRecord(state) ? state : { "": state };
  const large = new Map<object, number>([[root, 0]]);
  const sumOf = function* (names: readonly string[]): Steps<number> {
    const walk = new Walk(meter, large);
    const sum = yield* walk.sumOf(root, names);
    return walk.hasCycle ? yield* sumOfGraph(root, names, meter) : sum;
  };
  const fields = new Map<string, number>();
  for (const name of named) if (Object.hasOwn(root, name)) fields.set(name, yield* sumOf([name]));
  const all = Object.keys(root);
  const rest = fields.size === 0 ? all : all.filter((name) => !fields.has(name));
  return { fields: Object.fromEntries(fields), sum: yield* sumOf(rest) };
}

export function finished<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
