/**
 * Converts parsed forms to `Data` injectively. A value that JSON cannot express becomes an object
 * with a reserved key: `{"#number": "9007199254740993"}`.
 */
import type { Data } from "../data.ts";
import { type AtomKind, type Form, FormError, pairsOf } from "./scanner.ts";

const MAX_DEPTH = 100;
/** A user's key of this form gets one more `#`. */
const RESERVED = /^#+(?:number|set|symbol|tagged)$/;

/** Converts the values of one history. Its methods throw `FormError`. */
export class ValueReader {
  readonly #kinds = new Map<string, AtomKind>();

  data(form: Form, depth = 0): Data {
    const { at } = form;
    if (depth > MAX_DEPTH) throw new FormError(at, `"value" is nested more than ${MAX_DEPTH} deep`);
    const inner = (it: Form): Data => this.data(it, depth + 1);
    switch (form.kind) {
      case "constant":
        return form.value;
      case "text":
      case "keyword":
        return this.name(form, "value");
      case "integer":
      case "number": {
        const digits = this.name(form, "number");
        return String(Number(digits)) === digits ? Number(digits) : { "#number": digits };
      }
      case "symbol":
        return { "#symbol": form.text };
      case "tagged":
        return { "#tagged": [form.tag, inner(form.form)] };
      case "list":
        return form.items.map(inner);
      case "set": {
        const items = form.items.map(inner).map((it) => [JSON.stringify(it), it] as const);
        return { "#set": sorted(items, at).map(([, it]) => it) };
      }
      case "map": {
        const entries = pairsOf(form.items).map(
          ([key, it]) => [this.name(key, "map key").replace(RESERVED, "#$&"), inner(it)] as const,
        );
        return Object.fromEntries(sorted(entries, at));
      }
      case "opaque":
        throw new FormError(at, `${form.text} cannot be compared exactly: write it as a text`);
    }
  }

  /**
   * An atom as a text. That loses its kind, so a history may not use `:a` and `"a"`, or `1` and
   * `1.0` of EDN, in the same role.
   */
  name(form: Form, role: string): string {
    if (!("text" in form) || form.kind === "opaque") {
      throw new FormError(form.at, `a ${role} that is no name`);
    }
    const { kind, text, at } = form;
    const name = kind === "integer" || kind === "number" ? canonicalNumber(text, at) : text;
    const earlier = this.#kinds.get(`${role}:${name}`);
    if (earlier === undefined) this.#kinds.set(`${role}:${name}`, kind);
    else if (earlier !== kind) {
      const what = `the ${role} ${name} is written as ${kind} here, and as ${earlier} before`;
      throw new FormError(at, `${what}: write it in one way`);
    }
    return name;
  }
}

type Entry = readonly [string, Data];

function sorted(entries: Entry[], at: number): readonly Entry[] {
  entries.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  const twice = entries.find(([key], index) => key === entries[index + 1]?.[0]);
  if (twice !== undefined) throw new FormError(at, `${twice[0]} is given twice`);
  return entries;
}

const MAX_DIGITS = 1000;
const DECIMAL = /^\+?(-?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d{1,9}))?[NM]?$/;

/** One spelling for each number: that of ECMAScript's Number::toString, with all digits. */
function canonicalNumber(text: string, at: number): string {
  if (String(Number(text)) === text) return text;
  const parts = text.length > MAX_DIGITS ? null : DECIMAL.exec(text);
  if (parts === null) throw new FormError(at, `a number of more than ${MAX_DIGITS} digits`);
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = parts;
  const padded = (whole + fraction).replace(/^0+/, "");
  const digits = padded.replace(/0+$/, "");
  if (digits === "") return "0";
  const point = padded.length - fraction.length + Number(exponent);
  const split = (count: number): string =>
    sign +
    (digits.length > count
      ? `${digits.slice(0, count)}.${digits.slice(count)}`
      : digits.padEnd(count, "0"));
  if (point > 21 || point <= -6) return `${split(1)}e${point > 0 ? "+" : ""}${point - 1}`;
  return point > 0 ? split(point) : `${sign}0.${"0".repeat(-point)}${digits}`;
}
