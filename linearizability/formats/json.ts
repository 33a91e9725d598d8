/** The syntax of JSON. `JSON.parse` rounds numbers, drops repeated keys, and keeps no places. */
import { type Form, FormError, Scanner } from "./scanner.ts";

const MAX_DEPTH = 500;
const SPACE = /\s+/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

/** The top-level values of a text, or the items of its single array. */
export function* jsonRecords(text: string): Generator<Form> {
  const scanner = new Scanner(text);
  try {
    if (!accept(scanner, "[")) {
      while (next(scanner) !== "") yield jsonForm(scanner, 0);
    } else if (!accept(scanner, "]")) {
      do yield jsonForm(scanner, 0);
      while (continues(scanner, "]"));
    }
    if (next(scanner) !== "") throw scanner.expected("the end of the history");
  } catch (error) {
    throw error instanceof FormError
      ? new FormError(error.at, `not JSON: ${error.message}`)
      : error;
  }
}

function jsonForm(scanner: Scanner, depth: number): Form {
  const first = next(scanner);
  const { at } = scanner;
  if (depth > MAX_DEPTH) throw new FormError(at, `nested more than ${MAX_DEPTH} deep`);
  if (first === '"') return scanner.string();
  if (scanner.accept("[")) return { at, kind: "list", items: itemsUntil(scanner, "]", depth) };
  if (scanner.accept("{")) return { at, kind: "map", items: itemsUntil(scanner, "}", depth) };
  const text = scanner.take(NUMBER);
  if (text !== null) return { at, kind: "number", text };
  const value = [null, true, false].find((it) => scanner.accept(String(it)));
  if (value === undefined) throw scanner.expected("a value");
  return { at, kind: "constant", value };
}

function itemsUntil(scanner: Scanner, close: string, depth: number): readonly Form[] {
  const items: Form[] = [];
  if (accept(scanner, close)) return items;
  do {
    if (close === "}") {
      if (next(scanner) !== '"') throw scanner.expected("a name in quotes");
      items.push(scanner.string());
      if (!accept(scanner, ":")) throw scanner.expected('":"');
    }
    items.push(jsonForm(scanner, depth + 1));
  } while (continues(scanner, close));
  return items;
}

function continues(scanner: Scanner, close: string): boolean {
  if (accept(scanner, ",")) return true;
  if (accept(scanner, close)) return false;
  throw scanner.expected(`"," or "${close}"`);
}

function next(scanner: Scanner): string {
  scanner.take(SPACE);
  return scanner.peek();
}

function accept(scanner: Scanner, word: string): boolean {
  return next(scanner) === word && scanner.accept(word);
}
