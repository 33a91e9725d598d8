/** The types of all forms of a machine: in memory or stored; with texts, values or bytes. */
import type { BytesMachine, StoredBytesMachine } from "./bytes-machine.ts";
import type { JsonLike } from "./json.ts";
import type { StateMachine } from "./state-machine.ts";
import type { StoredMachine } from "./stored-machine.ts";
import type { StoredTypedMachine, TypedMachineOptions } from "./typed-machine.ts";

/** Any machine that `startServer` takes. Reads give an `S`. */
export type AnyMachine<S, R, I, O extends JsonLike<O>> =
  | StateMachine<S, R>
  | TypedMachineOptions<S, R, I, O>
  | StoredMachine<R, S>
  | BytesMachine<S, R>
  | StoredBytesMachine<R, S>;

/**
 * The form that a machine is meant to have, if its members have the names `K`, and its `command`
 * is a `C`. A type error that compares a machine with this form says what it lacks.
 */
export type MachineWith<K, C, S, O extends JsonLike<O>> = [
  "initial" extends K ? never : Extract<K, "open" | "capture" | "install">,
] extends [never]
  ? "command" extends K
    ? [C] extends [string]
      ? BytesMachine<S, unknown>
      : TypedMachineOptions<S, unknown, unknown, O>
    : StateMachine<S, unknown>
  : "command" extends K
    ? [C] extends [string]
      ? StoredBytesMachine<unknown, S>
      : StoredTypedMachine<unknown, S, unknown, O>
    : StoredMachine<unknown, S>;
