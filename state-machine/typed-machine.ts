/**
 * State machines whose commands are values instead of text. A schema checks each command before it
 * is proposed. The log holds what the schema makes of it, as JSON. The schema never runs again, so
 * after it has changed, `apply` still gets old commands in their old shape.
 */
import type { LogIndex } from "../kernel/types.ts";
import { isOfEffect3 } from "./effect-3.ts";
import { type JsonLike, plainText } from "./json.ts";
import { defaultSnapshot, jsonSnapshot, restoreJson } from "./json-snapshot.ts";
import { inheritSource } from "./source.ts";
import type { Applied, StateMachine } from "./state-machine.ts";
import type { StoredMachine } from "./stored-machine.ts";
import { convertedFrom } from "./wrapped-initial.ts";

/** A schema of Zod, Valibot, ArkType, Effect and others: see standardschema.dev. */
export interface CommandSchema<I, O> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<O> | Promise<SchemaResult<O>>;
    readonly types?: { readonly input: I; readonly output: O } | undefined;
  };
}

export type SchemaResult<O> =
  | { readonly value: O; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** What to make a typed machine from. */
export interface TypedMachineOptions<S, R, I, O> {
  readonly command: CommandSchema<I, O>;
  readonly initial: S;
  /** A promise that `apply` never changes the state that it is given. */
  readonly isImmutable?: boolean | undefined;
  /** Raise this whole number when `apply` is to behave otherwise: see `StateMachine.version`. */
  readonly version?: number | undefined;
  /** Applies one committed command, as `StateMachine.apply` does, but gets the schema's output. */
  readonly apply: (state: S, command: O, index: LogIndex, version?: number) => Applied<S, R>;
  /**
   * Gets the schema's output before the leader proposes the command. Returns a text that says what
   * is wrong, to refuse the command, or else null. `apply` may still get a bad command that an
   * older version let in.
   */
  readonly check?: (command: O) => string | null;
  /** Without these two, the machine gets the default snapshot: see `WithoutSnapshots`. */
  readonly snapshot?: (state: S) => string;
  readonly restore?: (text: string) => S;
  /**
   * The text of a snapshot in parts, for a large state. The server does other work between parts,
   * so keep each below a few thousand characters. With this, `snapshot` may be left out.
   */
  readonly snapshotParts?: (state: S) => Iterable<string>;
  /**
   * Returns the state with which a cluster begins after the restore of a backup. Raise counters
   * such as fencing tokens above `floor`, the time of the restore in microseconds since 1970.
   */
  readonly afterRestore?: (state: S, floor: number) => S;
}

/** A state machine that takes commands of type `I`. */
export interface TypedMachine<S, R, I> extends StateMachine<S, R> {
  /** The text of a command. Throws TypeError if the schema refuses it, and says what is wrong. */
  encode(command: I): string;
}

/** A stored machine that takes commands of type `I`. Its `apply` gets the JSON text of an `O`. */
export interface StoredTypedMachine<R, V, I, O> extends StoredMachine<R, V> {
  readonly command: CommandSchema<I, O>;
}

/** Makes a state machine with typed commands. The schema must answer at once, not by a promise. */
export function typedMachine<S, R, I, O extends JsonLike<O>>(
  options: TypedMachineOptions<S, R, I, O>,
): TypedMachine<S, R, I> {
  // All that does not take a command is passed on as it is.
  const {
    command: schema,
    initial,
    apply,
    check,
    snapshot,
    snapshotParts,
    restore,
    afterRestore,
    ...rest
  } = options;
  assertSchema(schema);
  const whole = snapshotParts
    ? (state: S): string => [...snapshotParts.call(options, state)].join("")
    : jsonSnapshot;
  const machine: TypedMachine<S, R, I> = {
    ...rest,
    initial,
    encode: (command) => encoded(schema, command),
    apply: (state, text, index, version) =>
      apply.call(options, state, JSON.parse(text) as O, index, version),
    ...(check && { check: (text: string) => checked(text, (it: O) => check.call(options, it)) }),
    // A bound copy of the default would not be recognised, and so not be written in parts.
    snapshot: snapshot === defaultSnapshot ? snapshot : (snapshot?.bind(options) ?? whole),
    ...(snapshotParts && { snapshotParts: snapshotParts.bind(options) }),
    ...(afterRestore && { afterRestore: afterRestore.bind(options) }),
    restore: restore?.bind(options) ?? (restoreJson as (text: string) => S),
  };
  if (restore !== undefined) convertedFrom.set(machine, options);
  return inheritSource(machine, options);
}

export function assertSchema(schema: unknown): void {
  if ("~standard" in Object(schema)) return;
  throw new TypeError(
    isOfEffect3(schema)
      ? "command: it is a schema of Effect 3. Give Schema.standardSchemaV1(schema)"
      : 'command: expected "bytes" or a Standard Schema, such as Schema.toStandardSchemaV1(schema)',
  );
}

export function checked<O>(text: string, check: (command: O) => string | null): string | null {
  let command: O;
  try {
    command = JSON.parse(text) as O;
  } catch (error) {
    return `the command is not JSON: ${(error as Error).message}`;
  }
  return check(command);
}

const ONLY_JSON =
  "The log stores a command as JSON, which has no Date, bigint, Map or class. " +
  "Send a number, a text or a list, such as `date.getTime()`, and convert it in `apply`";

export function encoded<I, O>(schema: CommandSchema<I, O>, command: unknown): string {
  const result = schema["~standard"].validate(command);
  if (result instanceof Promise) throw new TypeError("the schema of commands answers too late");
  if (result.issues !== undefined) {
    throw new TypeError(`the command: ${result.issues.map(issueText).join("; ")}`);
  }
  try {
    return plainText(result.value, "undefined-fields");
  } catch (error) {
    throw error instanceof TypeError ? new TypeError(`${error.message}. ${ONLY_JSON}`) : error;
  }
}

function issueText({ message, path = [] }: SchemaIssue): string {
  const names = path.map((it) => String(typeof it === "object" ? it.key : it));
  return names.length === 0 ? message : `${names.join(".")}: ${message}`;
}
