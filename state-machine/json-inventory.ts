/**
 * The objects that a default snapshot has written, and the check that copies can replace them.
 *
 * A snapshot stores values, and never identity: an order that is both in a Map and in a queue would
 * come back as two orders. So such a state is refused. A state of plain JSON is not checked,
 * because programs rely on its snapshots. Whether a state is plain may show only at its last value,
 * so each object is listed at once, and checked later.
 */
import { type Kind, kindOf, MAP, PLAIN, SET } from "./json-kinds.ts";

export const OWN_FUNCTIONS = "write your own `snapshot` and `restore`";

const PART_LETTERS = 1 << 10;
const CHECKS_PER_TURN = 1 << 11;
/** A Set blocks the event loop while it grows, for a time that is proportional to its size. */
const MAX_SET_SIZE = 1 << 20;
/** To list the keys of a larger object or array for the check would cause a pause. */
export const MAX_INSPECTED_FIELDS = 10_000;
/** The columns of `Inventory.#table`. */
const [OWNER, POSITION, SIZE, COLUMNS] = [0, 1, 2, 3];

export function refusal(why: string): TypeError {
  return new TypeError(`the default snapshot cannot keep this state: ${why}`);
}

export class Inventory {
  /** Whether all values so far are plain JSON. */
  isPlain = true;
  /** In the order of the text. A value's *number* is its index here. */
  readonly #values: unknown[] = [];
  /** A row for each value. It is outside the heap, which a large state may have nearly filled. */
  #table = new Int32Array(4 * COLUMNS);
  #checked = 0;
  readonly #seen: Set<object>[] = [new Set()];
  /** The frozen objects that are keys of a Map or members of a Set. */
  readonly #frozenKeys = new Set<object>();
  /** The numbers of the byte arrays in each piece of memory. */
  readonly #views = new Map<ArrayBufferLike, number[]>();
  /** The first loss that `checkField` has found. It counts only if the state is not plain. */
  #fieldLoss: readonly [number: number, loss: string] | null = null;

  /**
   * Lists a value with `size` fields or items, and returns its number. It is at `position` in the
   * value number `owner`, which is -1 for the state itself.
   */
  add(value: unknown, kind: Kind, owner: number, position: number, size: number): number {
    const number = this.#values.push(value) - 1;
    const row = number * COLUMNS;
    if (row === this.#table.length) {
      const larger = new Int32Array(2 * row);
      larger.set(this.#table);
      this.#table = larger;
    }
    this.#table[row + OWNER] = owner;
    this.#table[row + POSITION] = position;
    this.#table[row + SIZE] = size;
    this.isPlain &&= kind === PLAIN;
    // With two checks for each new value, the check catches up without a pause.
    if (!this.isPlain) this.#checkUpTo(Math.min(number, this.#checked + 1));
    return number;
  }

  /** Checks one field of the value `number`, which is too large to be checked at once. */
  checkField(number: number, name: string): void {
    const loss = lossInField(this.#values[number] as object, name);
    if (loss) this.#fieldLoss ??= [number, loss];
  }

  /** The letters of the kinds of all values, in parts. It finishes the check on its way. */
  *letters(): Generator<string> {
    if (this.#fieldLoss) this.#refuse(...this.#fieldLoss);
    for (let from = 0; from < this.#values.length; from += PART_LETTERS) {
      const values = this.#values.slice(from, from + PART_LETTERS);
      this.#checkUpTo(from + values.length - 1);
      yield values.map((it) => (kindOf(it) as Kind).letter).join("");
    }
    for (const numbers of this.#views.values()) if (numbers.length > 1) this.#checkViews(numbers);
  }

  /** `parts`, with an empty part after much checking. There a server lets other work happen. */
  *paced(parts: Iterable<string>): Generator<string> {
    let before = this.#checked;
    for (const part of parts) {
      yield part;
      if (this.#checked - before < CHECKS_PER_TURN) continue;
      before = this.#checked;
      yield "";
    }
  }

  /** Names a position in the value number `owner`, such as `state.jobs.get("a").tries[0]`. */
  pathAt(owner: number, position: number): string {
    let path = "";
    for (let [number, at] = [owner, position]; number >= 0; [number, at] = this.#placeOf(number))
      path = stepInto(this.#values[number] as object, at) + path;
    return `state${path}`;
  }

  #placeOf(number: number): [owner: number, position: number] {
    return [this.#cell(number, OWNER), this.#cell(number, POSITION)];
  }

  #cell(number: number, column: number): number {
    return this.#table[number * COLUMNS + column] as number;
  }

  #pathOf(number: number): string {
    return this.pathAt(...this.#placeOf(number));
  }

  #checkUpTo(last: number): void {
    for (; this.#checked <= last; this.#checked++) {
      const [number, value] = [this.#checked, this.#values[this.#checked]];
      if (typeof value !== "object" || value === null) continue;
      if (this.#seen.some((it) => it.has(value))) this.#checkRepeated(value, number);
      else this.#checkNew(value, number);
    }
  }

  #checkNew(value: object, number: number): void {
    if (this.#seen[0]?.add(value).size === MAX_SET_SIZE) this.#seen.unshift(new Set());
    if (ArrayBuffer.isView(value)) {
      if (!this.#views.has(value.buffer)) this.#views.set(value.buffer, []);
      if (value.byteLength > 0) this.#views.get(value.buffer)?.push(number);
      return;
    }
    if (Object.isFrozen(value) && this.#isKey(number)) this.#frozenKeys.add(value);
    const loss = lossIn(value, this.#cell(number, SIZE));
    if (loss) this.#refuse(number, loss);
  }

  #refuse(number: number, loss: string): never {
    throw refusal(`${this.#pathOf(number)} ${loss}. Use plain data, or ${OWN_FUNCTIONS}`);
  }

  /** A frozen object may be repeated. Its parts are then repeated too, and get their own check. */
  #checkRepeated(value: object, number: number): void {
    const canFreeze = kindOf(value)?.itemsOf === undefined;
    const isConstant = canFreeze && Object.isFrozen(value);
    if (isConstant && !this.#isKey(number) && !this.#frozenKeys.has(value)) return;
    const first = this.#values.indexOf(value);
    const both = `${this.#pathOf(first)} and ${this.#pathOf(number)}`;
    const what = `${both} are one object, and a restart would make two of it`;
    const advice = adviceOnSharing(canFreeze, this.#isKey(first) || this.#isKey(number));
    throw refusal(`${what}. Keep it in one place and refer to it by an id, ${advice}`);
  }

  #isKey(number: number): boolean {
    const [owner, position] = this.#placeOf(number);
    const kind = kindOf(this.#values[owner]);
    return kind === SET || (kind === MAP && position % 2 === 0);
  }

  /** Small Buffers lie side by side in one pool, so only an overlap counts as sharing. */
  #checkViews(numbers: number[]): void {
    const view = (number: number): Uint8Array => this.#values[number] as Uint8Array;
    numbers.sort((one, other) => view(one).byteOffset - view(other).byteOffset);
    for (const [at, next] of numbers.slice(1).entries()) {
      const last = numbers[at] as number;
      if (view(last).byteOffset + view(last).length <= view(next).byteOffset) continue;
      const what = `${this.#pathOf(last)} and ${this.#pathOf(next)} share their bytes`;
      throw refusal(`${what}, and a restart would part them. Store a copy, or ${OWN_FUNCTIONS}`);
    }
  }
}

function adviceOnSharing(canFreeze: boolean, isKey: boolean): string {
  const noUse = "It does not help to freeze it, because";
  if (isKey) return `or ${OWN_FUNCTIONS}. ${noUse} a Map or a Set finds an object by its identity`;
  if (!canFreeze) return `store a copy, or ${OWN_FUNCTIONS}. ${noUse} it could still change`;
  const when = "A restored object is not frozen, so freeze it each time that you share it";
  return `store a copy, freeze it, or ${OWN_FUNCTIONS}. ${when}`;
}

/** What a copy of `value` would lack, apart from its identity. Null if it would lack nothing. */
function lossIn(value: object, size: number): string | null {
  const kind = kindOf(value);
  if (kind === undefined) return "has a method `toJSON`";
  const isList = Array.isArray(value);
  // Among prototypes, only the `Array.prototype` of a realm is an array itself.
  if (isList && !Array.isArray(Object.getPrototypeOf(value))) return "is of a subclass of Array";
  const [symbol] = Object.getOwnPropertySymbols(value);
  if (symbol !== undefined) return `has the key ${String(symbol)}`;
  if (size > MAX_INSPECTED_FIELDS && (!isList || showsOnlyItems(value))) return null;
  if (isList || kind.itemsOf) {
    const added = Object.keys(value)[size];
    return added === undefined ? null : `has the added field \`${added}\``;
  }
  for (const name of Object.getOwnPropertyNames(value)) {
    const loss = lossInField(value, name);
    if (loss) return loss;
  }
  return null;
}

function lossInField(owner: object, name: string): string | null {
  const field = Object.getOwnPropertyDescriptor(owner, name);
  if (field === undefined) return null;
  if (!("value" in field)) return `has the getter or setter \`${name}\``;
  return field.enumerable ? null : `has the field \`${name}\`, which is not enumerable`;
}

interface NodeProcess {
  getBuiltinModule?(name: "node:util"): { inspect(value: unknown, options: object): string };
}

/**
 * Only Node's `inspect` finds the added fields of an array without listing all its indexes. In
 * other runtimes this returns false, and the caller lists them.
 */
function showsOnlyItems(list: readonly unknown[]): boolean {
  const util = (globalThis as { process?: NodeProcess }).process?.getBuiltinModule?.("node:util");
  const options = { maxArrayLength: 0, depth: 0, compact: true, showHidden: false };
  return util?.inspect(list, options) === `[ ... ${list.length} more items ]`;
}

function stepInto(owner: object, position: number): string {
  const kind = kindOf(owner);
  if (kind === SET) return `.values()[${position}]`;
  if (kind !== MAP)
    return Array.isArray(owner) ? `[${position}]` : `.${Object.keys(owner)[position]}`;
  const entry = Math.floor(position / 2);
  if (position % 2 === 0) return `.keys()[${entry}]`;
  const key = [...(owner as Map<unknown, unknown>).keys()][entry];
  if (Object(key) === key) return `.values()[${entry}]`;
  return `.get(${typeof key === "string" ? JSON.stringify(key) : String(key)})`;
}
