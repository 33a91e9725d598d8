/**
 * The syntax of EDN, Clojure's notation for data, and of what Clojure prints beyond it in Jepsen's
 * histories. The library edn-data does not do: it rounds integers and accepts `[1 2}`.
 */
import { type AtomKind, type Form, FormError, Scanner } from "./scanner.ts";

const MAX_DEPTH = 100;
const SPACE = /[\s,]+|;[^\n]*/y;
const TAG = /#[A-Za-z:][^\s,;()[\]{}"]*/y;
/** A character, an object as old Clojure prints it, `##Inf`, a var, or any other token. */
const ATOM = /\\\S\w*|#<[^>\n]*>+|(?:#[#']|[^\s,;()[\]{}"#\\^])[^\s,;()[\]{}"\\]*/y;
const CONSTANTS = new Map(Object.entries({ nil: null, true: true, false: false }));
const COLLECTIONS = [
  ["{", "}", "map"],
  ["[", "]", "list"],
  ["(", ")", "list"],
  ["#{", "}", "set"],
] as const;

/** The top-level values of a text, or the items of its single vector or list. */
export function* ednRecords(text: string): Generator<Form> {
  const scanner = new Scanner(text);
  skip(scanner, 0);
  const close = scanner.accept("[") ? "]" : scanner.accept("(") ? ")" : "";
  while (!closes(scanner, close, 0)) yield ednForm(scanner);
  if (!closes(scanner, "", 0)) throw scanner.expected("the end of the history");
}

export function ednForm(scanner: Scanner, depth = 0): Form {
  if (depth > MAX_DEPTH) throw new FormError(scanner.at, `nested more than ${MAX_DEPTH} deep`);
  skip(scanner, depth);
  const { at } = scanner;
  const atom = scanner.take(ATOM);
  if (atom !== null) return atomOf(atom, at);
  if (scanner.peek() === '"') return scanner.string();
  for (const [open, close, kind] of COLLECTIONS) {
    if (!scanner.accept(open)) continue;
    const items: Form[] = [];
    while (!closes(scanner, close, depth)) items.push(ednForm(scanner, depth + 1));
    if (kind !== "map" || items.length % 2 === 0) return { at, kind, items };
    throw new FormError(at, "a map with a key that has no value");
  }
  const tag = scanner.take(TAG);
  if (tag !== null) return { at, kind: "tagged", tag, form: ednForm(scanner, depth + 1) };
  if (scanner.take(/#(?=")/y) === null) throw scanner.expected("a value");
  return { at, kind: "opaque", text: `#"${scanner.quoted()}"` };
}

function atomOf(text: string, at: number): Form {
  if (text.startsWith(":") && text !== ":") return { at, kind: "keyword", text: text.slice(1) };
  const value = CONSTANTS.get(text);
  return value === undefined ? { at, kind: kindOf(text), text } : { at, kind: "constant", value };
}

function kindOf(atom: string): AtomKind {
  // With a leading zero, Clojure reads octal.
  if (/^[+-]?(?:0|[1-9]\d*)N?$/.test(atom)) return "integer";
  if (/^[+-]?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][+-]?\d+)?M?$/.test(atom)) return "number";
  // `...` stands for what *print-length* cut off.
  return /^(?![+.-]\d|\.\.\.$)[\p{L}*!_?$%&=<>/.+-]/u.test(atom) ? "symbol" : "opaque";
}

/** Consumes `close` if it is next; "" stands for the end of the text. */
function closes(scanner: Scanner, close: string, depth: number): boolean {
  skip(scanner, depth);
  if (scanner.peek() === close) return scanner.accept(close);
  if (scanner.peek() === "") throw scanner.expected(`"${close}"`);
  return false;
}

function skip(scanner: Scanner, depth: number): void {
  for (;;) {
    if (scanner.accept("#_")) ednForm(scanner, depth + 1);
    else if (scanner.take(SPACE) === null) return;
  }
}
