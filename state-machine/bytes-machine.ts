/**
 * State machines whose commands are bytes. The log holds them as base64, which is well-formed text
 * and has no space, so no command can pass for a record of the server or of a session.
 */

import type { LogIndex } from "../kernel/types.ts";
import { fromBase64, isBase64, toBase64 } from "./base64.ts";
import { defaultsFor } from "./default-snapshot.ts";
import { defaultSnapshot } from "./json-snapshot.ts";
import { inheritSource } from "./source.ts";
import type { Applied, StateMachine, WithoutSnapshots } from "./state-machine.ts";
import { isStoredMachine, type StoredMachine } from "./stored-machine.ts";
import type { TypedMachine } from "./typed-machine.ts";
import { convertedFrom } from "./wrapped-initial.ts";

/** A `StateMachine` whose `apply` and `check` get bytes. Each call gets a copy of its own. */
export interface BytesMachine<S, R> extends Omit<StateMachine<S, R>, "apply" | "check"> {
  readonly command: "bytes";
  check?(command: Uint8Array): string | null;
  apply(state: S, command: Uint8Array, index: LogIndex, version?: number): Applied<S, R>;
}

/** A machine of bytes. It has both `snapshot` and `restore`, or neither. */
export type BytesMachineOptions<S, R> = BytesMachine<S, R> | WithoutSnapshots<BytesMachine<S, R>>;

/** A `StoredMachine` whose `apply` and `check` get bytes. */
export interface StoredBytesMachine<R, V = null>
  extends Omit<StoredMachine<R, V>, "apply" | "check"> {
  readonly command: "bytes";
  check?(command: Uint8Array): string | null;
  apply(command: Uint8Array, index: LogIndex, version: number): R;
}

/** The machine's members that take no command, and so need no conversion from text to bytes. */
const PASSED_ON = [
  ...["snapshot", "snapshotParts", "restore", "afterRestore", "isImmutable"],
  ...[
    "open",
    "capture",
    "install",
    "checkImage",
    "installFolder",
    "lostFile",
    "sync",
    "view",
    "close",
    "storesOnlySuccesses",
  ],
  "rangeDigests",
];
const NOT_BYTES = "the command is not base64, so it is not one of a machine of bytes";

/** The same machine over text commands, for the general options, Effect and `withSessions`. */
export function bytesMachine<S, R>(own: BytesMachineOptions<S, R>): TypedMachine<S, R, Uint8Array>;
export function bytesMachine<R, V>(
  own: StoredBytesMachine<R, V>,
): StoredMachine<R, V> & { encode(command: Uint8Array): string };
export function bytesMachine(own: object): object {
  const parts = own as Readonly<Record<string, unknown>>;
  const bound = (name: string): unknown => {
    const part = parts[name];
    return typeof part === "function" && part !== defaultSnapshot ? part.bind(own) : part;
  };
  const passed = PASSED_ON.filter((name) => name in own).map((name) => [name, bound(name)]);
  const check = bound("check") as BytesMachine<never, never>["check"];
  const checkText = (text: string): string | null => {
    if (!check) return isBase64(text) ? null : NOT_BYTES;
    const bytes = fromBase64(text);
    return bytes === null ? NOT_BYTES : (check(bytes) ?? null);
  };
  const machine = {
    ...Object.fromEntries(passed),
    ...defaultsFor(own),
    ...("initial" in own && { initial: own.initial }),
    version: parts["version"],
    apply: decoding(bound("apply"), isStoredMachine(own) ? 0 : 1),
    check: checkText,
    encode: encodeBytes,
  };
  if (!isStoredMachine(own)) convertedFrom.set(machine, own);
  return inheritSource(machine, { apply: parts["apply"] });
}

/**
 * Wraps `apply` so that its argument number `at` is decoded from base64. An `apply` that is async
 * or no function is returned unwrapped, so that the check of the machine can still refuse it.
 */
function decoding(apply: unknown, at: number): unknown {
  if (typeof apply !== "function" || apply.constructor.name === "AsyncFunction") return apply;
  return (...given: unknown[]): unknown => {
    given[at] = decodeBytes(given[at] as string);
    return apply(...given);
  };
}

/** Throws TypeError if `command` is no `Uint8Array`. */
export function encodeBytes(command: Uint8Array): string {
  // Unlike `instanceof`, this knows the arrays of another realm, as in Jest.
  const isBytes = ArrayBuffer.isView(command) && command[Symbol.toStringTag] === "Uint8Array";
  if (!isBytes) throw new TypeError("the command: expected a Uint8Array");
  return toBase64(command);
}

export function decodeBytes(text: string): Uint8Array {
  const bytes = fromBase64(text);
  if (bytes === null) throw new TypeError(NOT_BYTES);
  return bytes;
}
