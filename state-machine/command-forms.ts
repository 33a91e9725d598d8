/**
 * The types of a machine and its commands, by the type `K` of its member `command`. A call with
 * these needs no overloads, so TypeScript reports a mistake where it is.
 */
import type { StoredBytesMachine } from "./bytes-machine.ts";
import type { CommandSchema } from "./command-schema.ts";
import type { StoredMachine } from "./stored-machine.ts";
import type { TypedMachineOptions } from "./typed-machine.ts";

/** A schema, "bytes", or undefined. A machine of text commands may also have any other value. */
export type CommandForm = object | string | number | boolean | null | undefined;

/** What a caller proposes. */
export type ProposedCommand<K> = K extends "bytes"
  ? Uint8Array
  : K extends CommandSchema<infer I, unknown>
    ? I
    : string;

/** What `apply` and subscribers get. */
export type AppliedCommand<K> = K extends "bytes"
  ? Uint8Array
  : K extends CommandSchema<unknown, infer O>
    ? O
    : string;

export interface MachineInMemory<S, R, K>
  extends Omit<TypedMachineOptions<S, R, unknown, AppliedCommand<K>>, "command"> {
  readonly command?: K;
}

export type MachineOnDisk<V, R, K> = (StoredMachine<R, V> | StoredBytesMachine<R, V>) & {
  readonly command?: K;
};
