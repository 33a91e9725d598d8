/**
 * What a cluster replicates: your `StateMachine`. `withSessions` makes retried commands take effect
 * once, and `checkDeterminism` tests your machine.
 * @module quorate/state-machine
 */
export {
  type BytesMachine,
  type BytesMachineOptions,
  bytesMachine,
  type StoredBytesMachine,
} from "./bytes-machine.ts";
export type { CommandSchema, SchemaIssue, SchemaResult } from "./command-schema.ts";
export { continuedAbove } from "./continued-above.ts";
export * from "./determinism.ts";
export type { Json, JsonLike, JsonPart } from "./json.ts";
export { defaultSnapshot, restoreJson as defaultRestore } from "./json-snapshot.ts";
export type { AnyMachine, CommandOf, MachineWith } from "./machine-forms.ts";
export * from "./session-command.ts";
export type { Sessions } from "./session-snapshot.ts";
export type { SessionTable } from "./session-table.ts";
export {
  type Refusal,
  type SessionOptions,
  type SessionResponse,
  withSessions,
} from "./sessions.ts";
export { differsAt, endOfCharacter, snapshotParts } from "./snapshot-parts.ts";
export * from "./state-machine.ts";
export type { OpenedMachine, RangeDigest, RangeDigests, StoredMachine } from "./stored-machine.ts";
export { type SessionStore, type StoredSessions, storedSessions } from "./stored-sessions.ts";
export {
  type StoredTypedMachine,
  type TypedMachine,
  type TypedMachineOptions,
  typedMachine,
} from "./typed-machine.ts";
