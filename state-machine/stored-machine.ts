/** The contract of a state machine that keeps its state on disk, such as a database. */
import type { LogIndex } from "../kernel/types.ts";

/**
 * A deterministic machine with responses `R`, which changes its own files. Reads give a `V`. It is
 * given only committed commands, each once, unless a crash has lost it or its failure.
 */
export interface StoredMachine<R, V = null> {
  /**
   * A whole number, which you raise when `apply` is to behave otherwise. It comes into force once
   * all members have it. Keep the behaviour of lower versions, because the log is replayed.
   */
  readonly version?: number | undefined;
  /**
   * Set this if `apply` is that of `storedSessions`. A server stops at a command whose leader
   * differed in this field, because it would apply that command otherwise. Null allows any log.
   */
  readonly hasSessions?: boolean | null | undefined;
  /**
   * Called once, first. Resolves with the index of the last command that the state includes: 0 if
   * it is new. `owner` names the server and its log. A machine that keeps it from its first `open`
   * on, also through an `install`, and gives it back, is refused beside any other log.
   */
  open(owner: string): Promise<LogIndex | OpenedMachine>;
  /**
   * Returns what is wrong with a command, or null if nothing is. The leader calls this before it
   * proposes the command, and refuses a bad one. `apply` may still get a bad command that an older
   * version let in.
   */
  check?(command: string): string | null;
  /**
   * Applies a command, and stores `index` with its effects: a crash leaves both or neither. They
   * need not be durable yet. If it throws, it must have changed nothing but the index.
   */
  apply(command: string, index: LogIndex, version: number): R;
  /**
   * A promise that a throw leaves the index as it was, too. After a crash the server then knows the
   * outcomes of the last commands, and notices if a later leader contradicts them.
   */
  readonly storesOnlySuccesses?: boolean | undefined;
  /**
   * An image of the state and its index. Commands go on while it is read, so the machine must fix
   * the image before its first `await`.
   */
  capture(): AsyncIterable<Uint8Array>;
  /**
   * Replaces the state by an image, durably. A crash, or an error of `bytes`, leaves the old state
   * or the new. No `apply` is called meanwhile.
   */
  install(bytes: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * Rejects if an image is damaged. A machine that has this function must also make `capture`
   * reject instead of giving a damaged image. So the server calls it only for an image from a peer
   * whose machine lacks this function, before that image replaces the log.
   */
  checkImage?(bytes: AsyncIterable<Uint8Array>): Promise<void>;
  /** Where `install` writes its copy. The server takes no image that would not fit there. */
  installFolder?(): string;
  /** A file that the next start needs, and that is gone; or null. The server raises an alarm. */
  lostFile?(): string | null;
  /**
   * Makes durable all that was applied before the call. With it, the log is compacted without an
   * image, and one is captured only for a server that needs it.
   */
  sync?(): Promise<void>;
  /** With it, replicas compare their states, and one that differs refuses clients. */
  readonly rangeDigests?: RangeDigests | undefined;
  /** What `read` and `stale` give, such as a connection that cannot write. */
  view?(): V;
  /**
   * Called before the first new command of a cluster that was restored from a backup. Raise
   * counters such as fencing tokens above `floor`, the time of the restore in microseconds since
   * 1970. Store `index` as `apply` does.
   */
  afterRestore?(floor: number, index: LogIndex): void;
  /** Called last, when the server has stopped. */
  close?(): void | Promise<void>;
}

/** How a state on disk is hashed: one range at a time, which takes a few milliseconds. */
export interface RangeDigests {
  /** Names this way of hashing. Replicas with different schemes are not compared. */
  readonly scheme: string;
  /** `from` is "" for the first range, or a `next` that any replica gave for an earlier state. */
  of(from: string): RangeDigest;
}

export interface RangeDigest {
  readonly digest: string;
  /** Where the next range begins, as a short text; "" after the last one. */
  readonly next: string;
  /** Why this range cannot be compared. The server logs it, and the pass goes on at `next`. */
  readonly failure?: string;
}

/** Where a machine stands, and the `owner` that it was first opened with. */
export interface OpenedMachine {
  readonly index: LogIndex;
  readonly owner: string;
}

/** Whether `machine` is meant as a `StoredMachine`, even if it lacks a part of one. */
export function isStoredMachine(machine: unknown): machine is StoredMachine<unknown, unknown> {
  const parts = Object(machine) as object;
  return !("initial" in parts) && ["open", "capture", "install"].some((name) => name in parts);
}

/**
 * For the simulator: maps the `apply` of a stored machine to a function that opens an empty machine
 * of the same kind in `file`.
 */
export const scratchCopies: WeakMap<object, (file: string) => StoredMachine<unknown, unknown>> =
  new WeakMap();

export const NEEDS_BYTES_MACHINE = "commands are text here: give `bytesMachine(machine)`";

/** Validates the shape of a machine. Returns the error, or null. */
export function validateStoredMachine(machine: StoredMachine<unknown, unknown>): string | null {
  if ("command" in machine && machine.command === "bytes") return NEEDS_BYTES_MACHINE;
  const missing = (["open", "apply", "capture", "install"] as const).find(
    (name) => typeof machine[name] !== "function",
  );
  if (missing !== undefined) {
    const form = "{ open, apply, capture, install }";
    return `the stored machine has no function \`${missing}\`. It needs ${form}`;
  }
  if (machine.apply.constructor.name !== "AsyncFunction") return null;
  return "`apply` is async. Return the response at once";
}
