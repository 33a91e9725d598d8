/** The commands of the key-value machine as JSON, and their limits. */

/** The limits of a command. All servers must have the same, for ever. */
export interface KeyValueLimits {
  /** Bytes of UTF-8; 1,024. */
  readonly maxKeyBytes: number;
  /** Bytes of UTF-8; 262,144. */
  readonly maxValueBytes: number;
}

/** The defaults of `KeyValueLimits`. */
export const keyValueLimits: KeyValueLimits = { maxKeyBytes: 1024, maxValueBytes: 256 * 1024 };

/**
 * A command. The revision of a key is the number of changes of all keys up to its own last one. An
 * absent key has the revision 0 and the value null. `compare-and-set` expects one of the two.
 */
export type KeyValueCommand =
  | { readonly op: "get"; readonly key: string }
  | { readonly op: "put"; readonly key: string; readonly value: string }
  | { readonly op: "delete"; readonly key: string }
  | {
      readonly op: "compare-and-set";
      readonly key: string;
      readonly value: string;
      readonly expected: string | null;
    }
  | {
      readonly op: "compare-and-set";
      readonly key: string;
      readonly value: string;
      readonly expectedRevision: number;
    }
  /** Adds to a decimal number. An absent key counts as 0. */
  | { readonly op: "increment"; readonly key: string; readonly by: number };

/** A command, or what is wrong with the text. */
export type ParsedCommand =
  | { readonly command: KeyValueCommand }
  /** `fault` is the validation error. */
  | { readonly command: null; readonly fault: string };

type Fields = Readonly<Record<string, unknown>>;

/** The fields of each operation. `compare-and-set` has one more. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  get: ["op", "key"],
  put: ["op", "key", "value"],
  delete: ["op", "key"],
  "compare-and-set": ["op", "key", "value"],
  increment: ["op", "key", "by"],
};

/** Parses a command, and checks its limits. Never throws. */
export function parseKeyValueCommand(text: string, limits: KeyValueLimits): ParsedCommand {
  let fields: unknown;
  try {
    fields = JSON.parse(text);
  } catch (error) {
    return { command: null, fault: `not JSON: ${(error as Error).message}` };
  }
  const problem = validateCommand(fields, limits);
  return problem === null
    ? { command: fields as KeyValueCommand }
    : { command: null, fault: problem };
}

/**
 * What is wrong with a command, and where; null if nothing is. These texts must never change: they
 * are responses, which sessions store, and servers of all versions must store the same.
 */
export function validateCommand(value: unknown, limits: KeyValueLimits): string | null {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return "expected an object";
  }
  const fields = value as Fields;
  const op = fields["op"];
  if (typeof op !== "string" || !Object.hasOwn(FIELDS, op)) {
    return `op: expected one of ${Object.keys(FIELDS).join(", ")}, got ${shown(op)}`;
  }
  const allowed = FIELDS[op] as readonly string[];
  return (
    validateNames(fields, op, allowed) ??
    validateText("key", fields["key"], 1, limits.maxKeyBytes) ??
    (allowed.includes("value")
      ? validateText("value", fields["value"], 0, limits.maxValueBytes)
      : null) ??
    (op === "compare-and-set" ? validateExpectation(fields, limits) : null) ??
    (op === "increment" ? validateInteger("by", fields["by"], Number.MIN_SAFE_INTEGER) : null)
  );
}

function validateNames(fields: Fields, op: string, allowed: readonly string[]): string | null {
  for (const name of Object.keys(fields)) {
    const isExpectation = name === "expected" || name === "expectedRevision";
    if (allowed.includes(name) || (op === "compare-and-set" && isExpectation)) continue;
    return `${shown(name)}: no field of ${op}`;
  }
  return null;
}

function validateExpectation(fields: Fields, limits: KeyValueLimits): string | null {
  const { expected, expectedRevision } = fields;
  if ((expected === undefined) === (expectedRevision === undefined)) {
    return "expected one of expected and expectedRevision";
  }
  if (expected === undefined) return validateInteger("expectedRevision", expectedRevision, 0);
  return expected === null ? null : validateText("expected", expected, 0, limits.maxValueBytes);
}

function validateText(name: string, value: unknown, min: number, max: number): string | null {
  if (typeof value !== "string") return `${name}: expected a text, got ${shown(value)}`;
  if (!value.isWellFormed()) return `${name}: holds half of a surrogate pair`;
  const bytes = value.length * 3 <= max ? value.length : Buffer.byteLength(value);
  if (bytes >= min && bytes <= max) return null;
  return `${name}: ${bytes} bytes, expected ${min} to ${max}`;
}

function validateInteger(name: string, value: unknown, min: number): string | null {
  if (Number.isSafeInteger(value) && (value as number) >= min) return null;
  return `${name}: expected a whole number${min === 0 ? " from 0" : ""}, got ${shown(value)}`;
}

function shown(value: unknown): string {
  const text = JSON.stringify(pruned(value, 41)) ?? "nothing";
  return text.length > 40 ? `${text.slice(0, 40)}...` : text;
}

/** `value` without what is nested deeper: `JSON.stringify` would run out of stack. */
function pruned(value: unknown, depth: number): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (depth === 0) return 0;
  if (Array.isArray(value)) return value.map((it) => pruned(it, depth - 1));
  return Object.fromEntries(Object.entries(value).map(([k, it]) => [k, pruned(it, depth - 1)]));
}
