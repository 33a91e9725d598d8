/**
 * The objects that a default snapshot has written, and the check that the text loses nothing of
 * them, such as a getter. A state of plain JSON is not checked, because programs rely on its
 * snapshots. Whether a state is plain may show only at its last value, so each object is listed at
 * once, and checked later.
 */

import { CopyCheck, UNTIL_UPGRADED } from "./json-copies.ts";
import { KINDS, type Kind, kindOf, MAP, PLAIN, SET } from "./json-kinds.ts";
import { Sharing } from "./json-sharing.ts";
import type { SnapshotForm } from "./snapshot-form.ts";

export const OWN_FUNCTIONS = "write your own `snapshot` and `restore`";

const PART_LETTERS = 1 << 10;
const CHECKS_PER_TURN = 1 << 11;
/** To list the keys of a larger object or array for the check would cause a pause. */
export const MAX_INSPECTED_FIELDS = 10_000;
/** The columns of `Inventory.#table`. */
const [OWNER, POSITION, SIZE, KIND, COLUMNS] = [0, 1, 2, 3, 4];
/** The size of a back reference. */
export const REFERENCE = -1;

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
  /** Exactly one of these two is present. */
  readonly #sharing: Sharing | undefined;
  readonly #copyCheck: CopyCheck | undefined;
  /** The numbers of the byte arrays in each piece of memory. */
  readonly #views = new Map<ArrayBufferLike, number[]>();
  /** The names of the fields of each value that is too large to be checked at once. */
  readonly #wide: (readonly [number: number, names: readonly string[]])[] = [];
  /** The first value that its `toJSON` has written. No letters fit that text. */
  #converted: number | undefined;
  readonly #allowsOverlap: boolean;

  constructor(form: SnapshotForm, isImmutable: boolean) {
    this.#allowsOverlap = isImmutable || form === "values";
    if (form === "copies") this.#copyCheck = new CopyCheck(isImmutable);
    else this.#sharing = new Sharing(form === "values");
  }

  get hasReferences(): boolean {
    return this.#sharing?.hasReferences === true;
  }

  /** Call it once for each place of an object. Says whether to write a back reference there. */
  isRepeated(value: object): boolean {
    return this.#sharing?.isRepeated(value) === true;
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
    if (kind !== PLAIN) {
      this.#table[row + KIND] = KINDS.indexOf(kind);
      this.isPlain = false;
    }
    if (this.isPlain) return number;
    if (kind === PLAIN && this.#isKey(number)) this.#sharing?.noteKey(value as object);
    // With two checks for each new value, the check catches up without a pause.
    this.#checkUpTo(Math.min(number, this.#checked + 1));
    return number;
  }

  /** The value `number` was written as its `toJSON` wants it. */
  noteConverted(number: number): void {
    this.#converted ??= number;
  }

  /** The value `number` has more than `MAX_INSPECTED_FIELDS` fields, with these names. */
  noteWide(number: number, names: readonly string[]): void {
    this.#wide.push([number, names]);
  }

  /** The letters of the kinds of all values, in parts. It finishes the check on its way. */
  *letters(): Generator<string> {
    if (!this.isPlain) for (const wide of this.#wide) yield* this.#checkWide(...wide);
    if (this.#converted !== undefined) this.#refuse(this.#converted, "has a method `toJSON`");
    const { length } = this.#values;
    const isConstant = this.hasReferences ? new Uint8Array(length) : undefined;
    for (let from = 0; from < length; from += PART_LETTERS) {
      const end = Math.min(from + PART_LETTERS, length);
      if (!this.isPlain) this.#checkUpTo(end - 1);
      const letters: string[] = [];
      for (let number = from; number < end; number++)
        letters.push(isConstant ? this.#marked(number, isConstant) : this.#kindAt(number).letter);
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

  /** `isConstant` says of each earlier value whether it comes back frozen. */
  #marked(number: number, isConstant: Uint8Array): string {
    const [sharing, value] = [this.#sharing as Sharing, this.#values[number]];
    const { letter } = this.#kindAt(number);
    const owner = this.#cell(number, OWNER);
    if (typeof value !== "object" || value === null) return letter;
    if (!(owner >= 0 && isConstant[owner]) && !sharing.isShared(value)) return letter;
    isConstant[number] = Number(Object.isFrozen(value));
    return sharing.marked(letter, value);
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

  /** Yields an empty part now and then, where a server lets other work happen. */
  *#checkWide(number: number, names: readonly string[]): Generator<string> {
    const owner = this.#values[number] as object;
    for (let at = 0; at < names.length; at++) {
      const loss = lossInField(owner, names[at] as string);
      if (loss) this.#refuse(number, loss);
      if (at % CHECKS_PER_TURN === 0) yield "";
    }
  }

  #check(value: object, number: number): void {
    const kind = this.#kindAt(number);
    const size = this.#cell(number, SIZE);
    if (size === REFERENCE) return;
    if (this.#copyCheck?.allows(value, kind, size, this.#isKey(number)) === false) {
      const both = `${this.#pathOf(this.#values.indexOf(value))} and ${this.#pathOf(number)}`;
      throw refusal(`${both} are one object. ${UNTIL_UPGRADED}`);
    }
    if (!ArrayBuffer.isView(value)) {
      const loss = lossIn(value, kind, size);
      if (loss) this.#refuse(number, loss);
    } else if (!this.#allowsOverlap && value.byteLength > 0) {
      if (!this.#views.has(value.buffer)) this.#views.set(value.buffer, []);
      this.#views.get(value.buffer)?.push(number);
    }
  }

  #refuse(number: number, loss: string): never {
    throw refusal(`${this.#pathOf(number)} ${loss}. Use plain data, or ${OWN_FUNCTIONS}`);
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
