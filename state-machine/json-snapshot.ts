/**
 * The snapshot of a machine that has no `snapshot` of its own.
 *
 * JSON drops a field that is `undefined`. A server that restores such a text would then differ from
 * the others, in `Object.keys`, in a spread, and in the order of its keys once the field is set.
 * Yet the text must stay JSON, because a `restore` that a program adds later will parse it. So a
 * list of these fields follows, written in the whitespace that JSON ignores.
 *
 * A state with a Map, a Date or another value of `json-kinds.ts` gets a last line, with one letter
 * for each object and array of the text. So none of the program's keys and texts needs an escape.
 * This form is not JSON, so `JSON.parse` refuses it and loses nothing in silence.
 *
 *   {"due":["tea",[86400000]]}
 *   quorate-values/1 -MD;
 *
 * A state with an object in several places gets version 2 of that line, which has back references.
 *
 *   {"byId":{"tea":{"cents":5}},"queue":[[]]}
 *   quorate-values/2 ---*-=0;
 */

import { revived } from "./json-reviver.ts";
import { type Fields, type Gap, JsonWriter, type Level } from "./json-writer.ts";
import { snapshotForm } from "./snapshot-form.ts";
import { SnapshotError } from "./state-machine.ts";

/** JSON's four kinds of whitespace are the digits of base 4. */
const DIGITS = " \t\n\r";
/** The list begins with this. `JSON.stringify` writes none of its characters. */
const MARK = "\r\t\r\t";

/** No JSON text contains this. */
const LAST_LINE = "\nquorate-values/";
const LAST_LINE_V1 = `${LAST_LINE}1 `;
export const LAST_LINE_V2: string = `${LAST_LINE}2 `;
const END = ";";

/**
 * The default snapshot of `state`. Throws TypeError at a part that it cannot keep, such as an
 * instance of a class. You need it only beside a `restore` of your own, which must then call
 * `defaultRestore`.
 * @example
 * ```ts
 * import { defaultRestore, defaultSnapshot } from "quorate/state-machine";
 *
 * const old = defaultSnapshot({ stock: new Map([["tea", 5]]) });
 * const restore = (text: string) => ({ sold: 0, ...(defaultRestore(text) as object) });
 * console.log(restore(old).sold); // 0
 * ```
 */
export function defaultSnapshot(this: unknown, state: unknown): string {
  return [...jsonSnapshotParts(state, true, this)].join("");
}

/**
 * The method `snapshot` of a machine that has named none. If that machine has its own `restore`,
 * which may know only JSON, the state must be plain JSON. Otherwise no restart could read it.
 */
export function jsonSnapshot(this: unknown, state: unknown): string {
  const { restore = restoreJson } = Object(this);
  return [...jsonSnapshotParts(state, restore === restoreJson, this)].join("");
}

export function* jsonSnapshotParts(
  state: unknown,
  allowsStandIns: boolean,
  machine: unknown,
): Generator<string> {
  const writer = new JsonWriter({
    allowsStandIns,
    form: allowsStandIns ? snapshotForm() : "copies",
    isImmutable: Object(machine).isImmutable === true,
  });
  yield* writer.inventory.paced(writer.parts(state));
  if (writer.levels.some(({ gaps }) => gaps !== undefined)) yield* gapParts(writer.levels);
  const { isPlain, hasReferences } = writer.inventory;
  if (isPlain && !hasReferences) return;
  yield hasReferences ? LAST_LINE_V2 : LAST_LINE_V1;
  yield* writer.inventory.paced(writer.inventory.letters());
  yield END;
}

function* gapParts(levels: readonly Level[]): Generator<string> {
  yield MARK;
  let separator = "[";
  for (const gap of takeGaps(levels)) {
    yield toWhitespace(separator);
    for (const part of new JsonWriter().parts(gap)) yield toWhitespace(part);
    separator = ",";
  }
  yield toWhitespace("]");
}

/** Each gap once, with its owners of all levels, numbered as by `objectsIn`. */
function* takeGaps(levels: readonly Level[]): Generator<Gap> {
  for (const level of levels) {
    for (const [key, [position, name]] of level.gaps ?? []) {
      const owners: number[] = [];
      let above = 0;
      for (const { count, gaps } of levels) {
        for (const number of gaps?.get(key)?.[2] ?? []) owners.push(above + number);
        gaps?.delete(key);
        above += count;
      }
      yield [position, name, owners];
    }
  }
}

/** The state of a default snapshot, or of any JSON text. Throws SnapshotError for another text. */
export function restoreJson(text: string): unknown {
  const at = text.endsWith(END) ? text.lastIndexOf(LAST_LINE) : -1;
  if (at < 0) return parseWithGaps(text);
  if (!text.startsWith(LAST_LINE_V1, at) && !text.startsWith(LAST_LINE_V2, at))
    throw new SnapshotError("the snapshot is of a later release of quorate");
  const parsed = parseWithGaps(text.slice(0, at));
  try {
    return revived(parsed, text.slice(at + LAST_LINE_V1.length, -END.length));
  } catch (error) {
    throw new SnapshotError(`the snapshot is damaged: ${(error as Error).message}`);
  }
}

function parseWithGaps(text: string): unknown {
  try {
    const state: unknown = JSON.parse(text);
    const end = text.trimEnd().length;
    if (text.startsWith(MARK, end))
      fillGaps(state, JSON.parse(fromWhitespace(text.slice(end + MARK.length))));
    return state;
  } catch (error) {
    throw new SnapshotError(`the snapshot is not JSON: ${(error as Error).message}`);
  }
}

/** Numbers the objects and arrays of a state, breadth first. */
function objectsIn(state: unknown): readonly Fields[] {
  const isObject = (it: unknown): it is Fields => typeof it === "object" && it !== null;
  const all = [state].filter(isObject);
  for (const owner of all) {
    for (const part of Object.values(owner)) if (isObject(part)) all.push(part);
  }
  return all;
}

function fillGaps(state: unknown, gaps: readonly Gap[]): void {
  const objects = objectsIn(state);
  const missing = new Map<Fields, string[]>();
  for (const [position, name, owners] of gaps) {
    for (const number of owners) {
      const owner = objects[number] as Fields;
      if (Array.isArray(owner)) owner[position] = undefined;
      else missing.set(owner, Object.assign(missing.get(owner) ?? [], { [position]: name }));
    }
  }
  for (const [owner, names] of missing) insertFields(owner, names);
}

/** `names` has holes where the present fields go. Keys keep the order in which they are defined. */
function insertFields(owner: Fields, names: readonly (string | undefined)[]): void {
  const present = Object.entries(owner).reverse();
  for (const [name] of present) delete owner[name];
  for (let at = 0; at < names.length || present.length > 0; at++) {
    const gap = names[at];
    const [name, value] = gap === undefined ? (present.pop() as [string, unknown]) : [gap];
    // An assignment to a field named `__proto__` would set the prototype instead.
    Object.defineProperty(owner, name, { value, ...ORDINARY });
  }
}

export const ORDINARY: PropertyDescriptor = {
  writable: true,
  enumerable: true,
  configurable: true,
};

/** The four digits of each ASCII character. */
const WHITESPACE = Array.from({ length: 128 }, (_, code) =>
  [6, 4, 2, 0].map((shift) => DIGITS.charAt((code >> shift) & 3)).join(""),
);

/** Escapes a JSON text to ASCII, and writes each character as four digits of whitespace. */
function toWhitespace(json: string): string {
  const escaped = (it: string): string => `\\u${it.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const ascii = json.replace(/[^ -~]/g, escaped);
  let text = "";
  for (let at = 0; at < ascii.length; at++) text += WHITESPACE[ascii.charCodeAt(at)];
  return text;
}

function fromWhitespace(text: string): string {
  return text.replace(/\s{4}/g, (digits) =>
    String.fromCharCode([...digits].reduce((code, it) => 4 * code + DIGITS.indexOf(it), 0)),
  );
}
