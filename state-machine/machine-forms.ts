/** The types of all forms of a machine: in memory or stored; with texts, values or bytes. */
import type { BytesMachine, BytesMachineOptions, StoredBytesMachine } from "./bytes-machine.ts";
import type { CommandSchema } from "./command-schema.ts";
import type { Json, JsonLike } from "./json.ts";
import type { StateMachine, TextMachineOptions, WithoutSnapshots } from "./state-machine.ts";
import type { StoredMachine } from "./stored-machine.ts";
import type { StoredTypedMachine, TypedMachineOptions } from "./typed-machine.ts";

/** Any machine that `startServer` takes. Reads give an `S`. */
export type AnyMachine<S, R, I, O> =
  | TextMachineOptions<S, R>
  | TypedMachineOptions<S, R, I, O>
  | StoredMachine<R, S>
  | BytesMachineOptions<S, R>
  | StoredBytesMachine<R, S>;

/**
 * The form that a machine is meant to have, if its members have the names `K`, and its `command`
 * is a `C`. A type error that compares a machine with this form says what it lacks.
 */
export type MachineWith<K, C, S> = [
  "initial" extends K ? never : Extract<K, "open" | "capture" | "install">,
] extends [never]
  ? "command" extends K
    ? [C] extends [string]
      ? SnapshotsWith<K, BytesMachine<S, unknown>>
      : TypedMachineOptions<S, unknown, unknown, CommandOf<C>>
    : SnapshotsWith<K, StateMachine<S, unknown>>
  : "command" extends K
    ? [C] extends [string]
      ? StoredBytesMachine<unknown, S>
      : StoredTypedMachine<unknown, S, unknown, CommandOf<C>>
    : StoredMachine<unknown, S>;

/** A machine that has one of the functions for snapshots is meant to have the others too. */
type SnapshotsWith<K, M> = [Extract<K, "snapshot" | "snapshotParts" | "restore">] extends [never]
  ? WithoutSnapshots<M>
  : M;

/** What the schema `C` makes of a command. `Json` if that is no JSON, so that `C` does not fit. */
export type CommandOf<C> =
  C extends CommandSchema<unknown, infer O> ? ([O] extends [JsonLike<O>] ? O : Json) : Json;
