/**
 * State machines whose commands are values instead of text. The server that is given a command runs
 * a schema on it. The log holds what the schema makes of it, as JSON. The schema never runs again,
 * so after it has changed, `apply` still gets old commands in their old shape.
 */

import type { LogIndex } from "../kernel/types.ts";
import { assertSchema, type CommandSchema } from "./command-schema.ts";
import type { JsonLike } from "./json.ts";
import { defaultSnapshot, jsonSnapshot, restoreJson } from "./json-snapshot.ts";
import { inheritSource } from "./source.ts";
import type { Applied, StateMachine } from "./state-machine.ts";
import type { StoredMachine } from "./stored-machine.ts";
import { markedText, SCHEMA } from "./text-commands.ts";
import { convertedFrom } from "./wrapped-initial.ts";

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
    ...{ [SCHEMA]: schema },
    encode: (command) => markedText(schema, command),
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

export function checked<O>(text: string, check: (command: O) => string | null): string | null {
  let command: O;
  try {
    command = JSON.parse(text) as O;
  } catch (error) {
    return `the command is not JSON: ${(error as Error).message}`;
  }
  return check(command);
}
