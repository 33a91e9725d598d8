/**
 * Runs the schema on a command that is proposed as a text: in `withSessions`, on the portable
 * server, and with Effect. The text is the JSON of an input of the schema, or comes from `encode`.
 *
 * Most schemas return their own output unchanged, and need not tell the two apart. Any other would
 * refuse that output, or convert it twice. So `encode` marks such a text. The `encode` of 0.10.0
 * made no mark: where a schema converts, a text also passes if it could be an output.
 */
import {
  type CommandSchema,
  encoded,
  pathOf,
  resultOf,
  type SchemaIssue,
  textOfResult,
} from "./command-schema.ts";
import { conversionsOf, type Place } from "./schema-parts.ts";
import { parseSessionCommand, sessionCommand } from "./session-command.ts";
import { isStoredMachine } from "./stored-machine.ts";
import { innerMachines } from "./wrapped-initial.ts";

type Schema = CommandSchema<unknown, unknown>;

/** Under this key a machine has its schema. A wrapper that spreads the machine passes it on. */
export const SCHEMA: unique symbol = Symbol.for("quorate.schema");

/** White space, which `JSON.parse` skips, and which no other writer of JSON puts at the end. */
const MARK = " \t \t";

const NEEDS_ENCODE = "the schema converts this command: propose the text that `encode` gives";

/** What `encode` returns. */
export function markedText(schema: Schema, command: unknown): string {
  const text = encoded(schema, command);
  return isStable(schema, text) ? text : text + MARK;
}

/**
 * A function that gives the text for the log, or throws why the schema of `machine` refuses the
 * command. Null if the machine has no schema.
 */
export function acceptorOf(machine: object): ((text: string) => string) | null {
  const { initial, hasSessions, command } = Object(machine);
  const inner = innerMachines.get(initial);
  const isTypedOnDisk = isStoredMachine(machine) && "~standard" in Object(command);
  const schema: Schema | undefined = isTypedOnDisk ? command : Object(inner ?? machine)[SCHEMA];
  if (schema === undefined) return null;
  if (inner === undefined && hasSessions !== true) return (text) => accepted(schema, text);
  return (text) => {
    const parsed = parseSessionCommand(text);
    if (parsed.kind !== "command") return text;
    return sessionCommand(parsed.client, parsed.sequence, accepted(schema, parsed.command));
  };
}

function accepted(schema: Schema, text: string): string {
  const given = jsonIn(text);
  if (text.endsWith(MARK)) return text.slice(0, -MARK.length);
  const result = resultOf(schema, given);
  if (result.issues !== undefined) {
    // The schema may have changed `given` in place.
    const command = jsonIn(text);
    if (result.issues.every((issue) => isConverted(schema, issue, command))) return text;
  }
  const output = textOfResult(result);
  if (output === text) return text;
  if (conversionsOf(schema).length === 0 && isStable(schema, output)) return output;
  if (hasSameShape(jsonIn(text), JSON.parse(output))) return text;
  throw new TypeError(NEEDS_ENCODE);
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new TypeError(`the command is not JSON: ${(error as Error).message}`);
  }
}

/** Whether the schema returns the value of `text` unchanged. */
function isStable(schema: Schema, text: string): boolean {
  try {
    return encoded(schema, JSON.parse(text)) === text;
  } catch {
    return false;
  }
}

/** Whether a conversion may have made the part of `command` that `issue` is about. */
function isConverted(schema: Schema, issue: SchemaIssue, command: unknown): boolean {
  const path = pathOf(issue);
  const isMissing = partAt(command, path) === undefined;
  return conversionsOf(schema).some((place) => {
    // A conversion of an object may drop its fields. That of a field needs the field.
    if (isMissing) return follows(path.slice(0, -1), place);
    // A union reports an issue at its own place, above the conversion.
    const names = path.filter((name) => !/^\d+$/.test(name));
    const isAbove = follows(place, names) && isObject(partAt(command, path));
    return follows(path, place) || isAbove;
  });
}

/** Whether `path` has all these `names`, in this order. */
function follows(path: Place, names: Place): boolean {
  return path.reduce((count, name) => count + Number(name === names[count]), 0) >= names.length;
}

function partAt(command: unknown, path: Place): unknown {
  return path.reduce((part, name) => Object(part)[name], command);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Whether two JSON values have the same fields, with values of the same types. */
function hasSameShape(one: unknown, other: unknown): boolean {
  if (!isObject(one) || !isObject(other)) return typeof one === typeof other;
  if (Array.isArray(one) !== Array.isArray(other)) return false;
  return Object.keys({ ...one, ...other }).every((name) => hasSameShape(one[name], other[name]));
}
