/**
 * Converts each form of machine that a server or the simulator takes into one with text commands.
 */

import { type BytesMachine, bytesMachine, decodeBytes } from "./bytes-machine.ts";
import { assertSchema, type CommandSchema, encoded } from "./command-schema.ts";
import { withDefaultSnapshot } from "./default-snapshot.ts";
import { isOfEffect3 } from "./effect-3.ts";
import type { Json } from "./json.ts";
import type { StateMachine } from "./state-machine.ts";
import { isStoredMachine } from "./stored-machine.ts";
import { type TypedMachine, type TypedMachineOptions, typedMachine } from "./typed-machine.ts";

/** Converts between the commands of a program and their texts in the log. */
export interface CommandCodec {
  readonly isBytes: boolean;
  /** Throws TypeError for a bad command. */
  readonly encode: (command: unknown) => string;
  readonly decode: (text: string) => unknown;
}

export interface TextMachine<S, R> {
  readonly machine: StateMachine<S, R>;
  /** Null if the commands are text already. */
  readonly codec: CommandCodec | null;
}

/** A backup finds a running stored machine by its identity, so that one is converted only once. */
const stored = new WeakMap<object, object>();

function overText<S, R>(own: BytesMachine<S, R>): TypedMachine<S, R, Uint8Array> {
  const machine = stored.get(own) ?? bytesMachine(own);
  if (isStoredMachine(own)) stored.set(own, machine);
  return machine as TypedMachine<S, R, Uint8Array>;
}

/** A machine of text commands may have a member `command` for its own purposes. */
export function isEncoding(machine: unknown): machine is object {
  const { command } = Object(machine) as { readonly command?: unknown };
  return command === "bytes" || "~standard" in Object(command) || isOfEffect3(command);
}

/** Throws TypeError if `command` is neither a schema nor "bytes". A stored machine stays one. */
export function textMachineOf<S, R>(given: object): TextMachine<S, R> {
  if (!("command" in given))
    return { machine: withDefaultSnapshot(given as StateMachine<S, R>), codec: null };
  if (given.command === "bytes") {
    const machine = overText(given as BytesMachine<S, R>);
    const encode = machine.encode as CommandCodec["encode"];
    return { machine, codec: { isBytes: true, encode, decode: decodeBytes } };
  }
  assertSchema(given.command);
  const schema = given.command as CommandSchema<unknown, Json>;
  const machine = isStoredMachine(given)
    ? (given as object as StateMachine<S, R>)
    : typedMachine(given as TypedMachineOptions<S, R, unknown, Json>);
  const encode = (command: unknown): string => encoded(schema, command);
  return { machine, codec: { isBytes: false, encode, decode: JSON.parse } };
}
