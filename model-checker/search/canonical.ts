/** Canonical encodings of plain data, and 64-bit keys and digests made from them by SHA-256. */
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

/** Undefined in a browser. It is several times faster than SHA-256 in JavaScript. */
const crypto = globalThis.process?.getBuiltinModule?.("node:crypto");

/** A field's name and how it begins in the text. */
interface Field {
  readonly name: string;
  readonly start: string;
}

/** Objects whose fields were added in the same order: few, so each sorts its fields once. */
interface Shape {
  fields: readonly Field[] | null;
  readonly longer: Map<string, Shape>;
  /** An inline cache of the first transition from this shape, which is usually the only one. */
  usual: string | null;
  usualShape: Shape | null;
}
const newShape = (): Shape => ({ fields: null, longer: new Map(), usual: null, usualShape: null });
const empty = newShape();

function fieldsOf(value: object): readonly Field[] {
  let shape = empty;
  for (const name in value)
    shape = shape.usual === name ? (shape.usualShape as Shape) : longer(shape, name);
  shape.fields ??= Object.keys(value)
    .sort()
    .map((name, i) => ({ name, start: `${i === 0 ? "{" : ","}${JSON.stringify(name)}:` }));
  return shape.fields;
}

function longer(shape: Shape, name: string): Shape {
  const result = shape.longer.get(name) ?? newShape();
  shape.longer.set(name, result);
  if (shape.usual === null) Object.assign(shape, { usual: name, usualShape: result });
  return result;
}

/** Names and kinds recur, and to look one up is faster than to quote it. */
const quotations = new Map<string, string>();
const MOST_QUOTATIONS = 4096;
const LONGEST_QUOTATION = 40;

function quoted(text: string): string {
  if (text.length > LONGEST_QUOTATION) return JSON.stringify(text);
  const known = quotations.get(text);
  if (known !== undefined) return known;
  if (quotations.size === MOST_QUOTATIONS) quotations.clear();
  const result = JSON.stringify(text);
  quotations.set(text, result);
  return result;
}

/**
 * Canonical JSON: keys sorted, every field covered, equal texts only for equal data.
 * @throws TypeError for anything but plain data: all Maps, say, would have one text.
 */
export function encode(value: unknown): string {
  if (typeof value === "string") return quoted(value);
  if (value === null || value === undefined) return String(value);
  if (value === 0) return Object.is(value, -0) ? "-0" : "0";
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  let text = "";
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) text += (i === 0 ? "[" : ",") + encode(value[i]);
    return text === "" ? "[]" : `${text}]`;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    throw new TypeError(`expected plain data, found a ${value.constructor.name}`);
  }
  for (const { name, start } of fieldsOf(value)) {
    text += start + encode((value as Record<string, unknown>)[name]);
  }
  return text === "" ? "{}" : `${text}}`;
}

/** Whether `encode` would give one text. It skips the parts that both share. */
export function isEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) && Array.isArray(b)) {
    for (let i = 0; i < a.length; i++) if (!isEqual(a[i], b[i])) return false;
    return a.length === b.length;
  }
  if (Object.getPrototypeOf(a) !== Object.prototype) return false;
  if (Object.getPrototypeOf(b) !== Object.prototype) return false;
  let extra = 0;
  for (const name in a) {
    if (!Object.hasOwn(b, name) || !isEqual(a[name as keyof object], b[name as keyof object]))
      return false;
    extra++;
  }
  for (const _ in b) extra--;
  return extra === 0;
}

/** Whether two plain values are equal, also in the order of their keys. */
export function isIdentical(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
    for (let i = 0; i < a.length; i++) if (!isIdentical(a[i], b[i])) return false;
    return true;
  }
  const names = Object.keys(b);
  let count = 0;
  for (const name in a) {
    if (name !== names[count++]) return false;
    if (!isIdentical(a[name as keyof object], b[name as keyof object])) return false;
  }
  return count === names.length;
}

const texts = new WeakMap<object, string>();

/** `encode(value)`, cached by object, for values that are compared repeatedly. */
export function textOf(value: object): string {
  let text = texts.get(value);
  if (text === undefined) {
    text = encode(value);
    texts.set(value, text);
  }
  return text;
}

/** A 64-bit key in two 32-bit halves. */
export type Key = readonly [low: number, high: number];

function hashOf(text: string): Uint8Array {
  return crypto?.hash("sha256", text, "buffer") ?? sha256(utf8ToBytes(text));
}

/** The key of a text: the first 64 bits of its SHA-256, little-endian. */
export function keyOf(text: string): Key {
  const { buffer, byteOffset } = hashOf(text);
  const view = new DataView(buffer, byteOffset);
  return [view.getInt32(0, true), view.getInt32(4, true)];
}

/** The first 12 hexadecimal digits of the SHA-256 of a text, as trace files have them. */
export function digestOf(text: string): string {
  return bytesToHex(hashOf(text).subarray(0, 6));
}
