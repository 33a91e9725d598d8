/**
 * One text for everything that is equal, and one for everything that differs: canonical
 * encodings, and 64-bit keys made from them by a strong hash.
 */
import { sha256 } from "./sha256.ts";

/** Of Node, where this runs in Node: it is several times faster. */
const crypto = globalThis.process?.getBuiltinModule?.("node:crypto");

/** A field's name and how it begins in the text. */
type Field = readonly [name: string, start: string];

/** Objects whose fields were added in the same order: few, so each sorts its fields once. */
interface Shape {
  fields: readonly Field[] | null;
  readonly longer: Map<string, Shape>;
  /** The field that came next at first, and the shape with it: mostly it is the only one. */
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
    .map((name, i) => [name, `${i === 0 ? "" : ","}${JSON.stringify(name)}:`]);
  return shape.fields;
}

function longer(shape: Shape, name: string): Shape {
  const result = shape.longer.get(name) ?? newShape();
  shape.longer.set(name, result);
  if (shape.usual === null) Object.assign(shape, { usual: name, usualShape: result });
  return result;
}

/**
 * Canonical JSON: keys sorted, every field covered, equal texts only for equal data.
 * @throws TypeError for anything but plain data: all Maps, say, would have one text.
 */
export function encode(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (value === null || value === undefined) return String(value);
  if (value === 0) return Object.is(value, -0) ? "-0" : "0";
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  let text = "";
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) text += (i === 0 ? "" : ",") + encode(value[i]);
    return `[${text}]`;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    throw new TypeError(`expected plain data, found a ${value.constructor.name}`);
  }
  for (const [name, start] of fieldsOf(value)) {
    text += start + encode((value as Record<string, unknown>)[name]);
  }
  return `{${text}}`;
}

const texts = new WeakMap<object, string>();

/** `encode(value)`, kept as long as the value: for what is compared again and again. */
export function textOf(value: object): string {
  let text = texts.get(value);
  if (text === undefined) {
    text = encode(value);
    texts.set(value, text);
  }
  return text;
}

/** A 64-bit key in two 32-bit lanes. */
export type Key = readonly [low: number, high: number];

/** The key of a text: the first 64 bits of its SHA-256. */
export function keyOf(text: string): Key {
  if (crypto === undefined) {
    const [low = 0, high = 0] = sha256(text);
    return [low, high];
  }
  const digest = crypto.hash("sha256", text, "buffer");
  return [digest.readInt32LE(0), digest.readInt32LE(4)];
}

/** A short digest of a text, for people and for trace files. */
export function digestOf(text: string): string {
  if (crypto !== undefined) {
    return crypto.createHash("sha256").update(text).digest("hex").slice(0, 12);
  }
  const words = [...sha256(text)].map((word) => (word >>> 0).toString(16).padStart(8, "0"));
  return words.join("").slice(0, 12);
}
