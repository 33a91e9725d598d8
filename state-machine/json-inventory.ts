/**
 * The objects that a default snapshot has written, and the check that copies can replace them.
 *
 * A snapshot stores values, and never identity: an order that is both in a Map and in a queue would
 * come back as two orders. So such a state is refused, unless the order is a *constant*: it is
 * frozen, it is a Date, or the machine is immutable. A state of plain JSON is not checked, because
 * programs rely on its snapshots. Whether a state is plain may show only at its last value, so each
 * object is listed at once, and checked later.
 */
import { DATE, hasToJson, KINDS, type Kind, kindOf, MAP, PLAIN, SET } from "./json-kinds.ts";

export const OWN_FUNCTIONS = "write your own `snapshot` and `restore`";

const PART_LETTERS = 1 << 10;
const CHECKS_PER_TURN = 1 << 11;
/** A Set blocks the event loop while it grows, for a time that is proportional to its size. */
const MAX_SET_SIZE = 1 << 20;
/** To list the keys of a larger object or array for the check would cause a pause. */
export const MAX_INSPECTED_FIELDS = 10_000;
/** A large snapshot may have so many copies for each field, item or entry that is in memory. */
const MAX_COPIES = 100;
const LARGE = 1 << 20;
/** The columns of `Inventory.#table`. */
const [OWNER, POSITION, SIZE, KIND, COLUMNS] = [0, 1, 2, 3, 4];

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
  /** Dates are left out. */
  readonly #seen: Set<object>[] = [new Set()];
  /** The fields, items and entries of the objects in `#seen`. */
  #seenSize = 0;
  /** How often an object that is not frozen was written again. */
  #copies = 0;
  /** The number of each constant that is a key of a Map or a member of a Set. */
  readonly #constantKeys = new Map<unknown, number>();
  /** The numbers of the byte arrays in each piece of memory. */
  readonly #views = new Map<ArrayBufferLike, number[]>();
  /** The first loss that `checkField` has found. It counts only if the state is not plain. */
  #fieldLoss: readonly [number: number, loss: string] | null = null;
  readonly #isImmutable: boolean | undefined;

  /** `isImmutable` is the machine's promise, or undefined if the machine is not known. */
  constructor(isImmutable: boolean | undefined) {
    this.#isImmutable = isImmutable;
  }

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
    this.#table[row + KIND] = KINDS.indexOf(kind);
    this.isPlain &&= kind === PLAIN;
    if (this.#isKey(number) && typeof value === "object" && this.#isConstant(value, kind))
      this.#constantKeys.set(value, number);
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
      const end = Math.min(from + PART_LETTERS, this.#values.length);
      this.#checkUpTo(end - 1);
      const letters: string[] = [];
      for (let number = from; number < end; number++) {
        if (this.#constantKeys.size > 0) this.#checkKey(number);
        letters.push(this.#kindAt(number).letter);
      }
      yield letters.join("");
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

  #kindAt(number: number): Kind {
    return KINDS[this.#cell(number, KIND)] as Kind;
  }

  #pathOf(number: number): string {
    return this.pathAt(...this.#placeOf(number));
  }

  #checkUpTo(last: number): void {
    for (; this.#checked <= last; this.#checked++) {
      const value = this.#values[this.#checked];
      if (typeof value === "object" && value !== null) this.#check(value, this.#checked);
    }
  }

  #check(value: object, number: number): void {
    const kind = this.#kindAt(number);
    const mayChange = !this.#isImmutable && kind !== DATE;
    if (kind !== DATE && this.#isNew(value)) {
      const isCollection = kind === MAP || kind === SET;
      this.#seenSize += isCollection ? (value as Set<unknown>).size : this.#cell(number, SIZE);
    } else if (kind !== DATE) this.#checkRepeated(value, kind, number);
    if (!ArrayBuffer.isView(value)) {
      const loss = lossIn(value, kind, this.#cell(number, SIZE));
      if (loss) this.#refuse(number, loss);
    } else if (mayChange && value.byteLength > 0) {
      if (!this.#views.has(value.buffer)) this.#views.set(value.buffer, []);
      this.#views.get(value.buffer)?.push(number);
    }
  }

  #checkRepeated(value: object, kind: Kind, number: number): void {
    if (!this.#isConstant(value, kind)) this.#refuseShared(this.#values.indexOf(value), number);
    // Programs have always been free to share frozen objects.
    if (Object.isFrozen(value)) return;
    // If each state keeps all earlier states, the text doubles with each command.
    if (++this.#copies < Math.max(LARGE, MAX_COPIES * this.#seenSize)) return;
    const place = this.#pathOf(this.#values.indexOf(value));
    const what = `${place} and other objects are shared so often that copies would fill the memory`;
    throw refusal(`${what}. Keep no history inside a history, or ${OWN_FUNCTIONS}`);
  }

  /**
   * The parts of a frozen object get their own check. Freezing does not protect the contents of a
   * Map, a Set or a byte array. A Date could change too, but programs use it as a value.
   */
  #isConstant(value: unknown, kind: Kind): boolean {
    if (this.#isImmutable || kind === DATE) return true;
    return kind.itemsOf === undefined && Object.isFrozen(value);
  }

  /** Adds `value` to the objects that were seen, and says whether it was missing there. */
  #isNew(value: object): boolean {
    const seen = this.#seen;
    for (let at = 1; at < seen.length; at++) if (seen[at]?.has(value)) return false;
    const latest = seen[0] as Set<object>;
    const { size } = latest;
    if (latest.add(value).size === MAX_SET_SIZE) seen.unshift(new Set());
    return latest.size > size;
  }

  /** Even a constant must be in only one place if a Map or a Set finds it by its identity. */
  #checkKey(number: number): void {
    const key = this.#constantKeys.get(this.#values[number]) ?? number;
    if (key !== number) this.#refuseShared(Math.min(key, number), Math.max(key, number));
  }

  #refuse(number: number, loss: string): never {
    throw refusal(`${this.#pathOf(number)} ${loss}. Use plain data, or ${OWN_FUNCTIONS}`);
  }

  #refuseShared(first: number, second: number): never {
    const both = `${this.#pathOf(first)} and ${this.#pathOf(second)}`;
    const what = `${both} are one object, and a restart would make two of it`;
    const advice =
      this.#isKey(first) || this.#isKey(second)
        ? `or ${OWN_FUNCTIONS}. A Map or a Set finds an object by its identity`
        : `store a deep copy from \`structuredClone\`, or ${OWN_FUNCTIONS}. ${this.#ifImmutable}`;
    throw refusal(`${what}. Keep it in one place and refer to it by an id, ${advice}`);
  }

  get #ifImmutable(): string {
    const advice = "If `apply` changes nothing in place, declare `isImmutable`";
    if (this.#isImmutable !== undefined) return advice;
    return `${advice}, and pass the machine: \`defaultSnapshot.call(machine, state)\``;
  }

  #isKey(number: number): boolean {
    const owner = this.#cell(number, OWNER);
    const kind = owner < 0 ? undefined : this.#kindAt(owner);
    return kind === SET || (kind === MAP && this.#cell(number, POSITION) % 2 === 0);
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

/** What a copy of `value` would lack, apart from its identity. Null if it would lack nothing. */
function lossIn(value: object, kind: Kind, size: number): string | null {
  if (kind === PLAIN && hasToJson(value)) return "has a method `toJSON`";
  const isList = Array.isArray(value);
  // Among prototypes, only the `Array.prototype` of a realm is an array itself.
  if (isList && !Array.isArray(Object.getPrototypeOf(value))) return "is of a subclass of Array";
  const symbol = Object.getOwnPropertySymbols(value)[0];
  if (symbol !== undefined) return `has the key ${String(symbol)}`;
  if (size > MAX_INSPECTED_FIELDS && (!isList || showsOnlyItems(value))) return null;
  if (isList || kind.itemsOf) {
    // `Object.keys` would make a text of each index, so it runs only if a field was added.
    if (isList && Object.values(value).length === size) return null;
    const added = Object.keys(value).find((name, at) => at >= size && !isGuard(value, name));
    return added === undefined ? null : `has the added field \`${added}\``;
  }
  for (const name of Object.getOwnPropertyNames(value)) {
    const loss = lossInField(value, name);
    if (loss) return loss;
  }
  return null;
}

/** To freeze a Map or a Set, immer 10 hides each method that changes it behind one that throws. */
function isGuard(owner: object, name: string): boolean {
  const { add, clear, [name]: field } = owner as Record<string, unknown>;
  return typeof field === "function" && field === add && field === clear && Object.isFrozen(owner);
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
