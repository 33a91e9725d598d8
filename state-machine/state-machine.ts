/**
 * The contract of a replicated state machine. All servers apply the same commands in the same
 * order. If the machine is deterministic, they reach the same state and give the same responses
 * (thesis §2.1). A snapshot replaces the commands that led to it (§5.1).
 */
import type { LogIndex } from "../kernel/types.ts";

/**
 * A state machine with states `S` and responses `R`. Its functions must be deterministic: they read
 * no clock, no random numbers and no other memory. `apply` may change its state in place, except
 * under `checkDeterminism`.
 */
export interface StateMachine<S, R> {
  /** The state before the first command. */
  readonly initial: S;
  /**
   * A promise that `apply` never changes the state that it is given. Commands then go on while a
   * snapshot or a seal is made, and a failed command runs only on the leader.
   */
  readonly isImmutable?: boolean | undefined;
  /**
   * A whole number, which you raise when `apply` is to behave otherwise. A record in the log puts
   * it in force once all members have it. Keep the behaviour of lower ones: the log is replayed.
   */
  readonly version?: number | undefined;
  /**
   * `withSessions` sets it, and a wrapper should pass it on. A server stops at a command whose
   * leader differed in this, because it would apply that command otherwise. Null allows any log.
   */
  readonly hasSessions?: boolean | null | undefined;
  /**
   * What is wrong with a command; null if nothing is. The leader asks before it proposes the
   * command, and refuses a bad one. This saves `apply` from it, but not from commands that older
   * versions let in.
   */
  check?(command: string): string | null;
  /**
   * Applies one committed command. If the machine cannot do what the command asks, it says so in
   * the response. If it throws, the caller gets the error. Nothing undoes what it has changed in
   * place by then, so validate first. `index` is the position of the command in the log. It is the
   * same on every server and grows with each command, but may skip numbers. `version` is the one in
   * force there, 0 at first. A server always gives it.
   */
  apply(state: S, command: string, index: LogIndex, version?: number): Applied<S, R>;
  /**
   * The whole state as text: everything that a later response or read may depend on. The text must
   * have no lone surrogates, because it is stored as UTF-8. `JSON.stringify` escapes them.
   */
  snapshot(state: S): string;
  /**
   * The text of `snapshot` in parts, for machines with much state. The host asks for one part at a
   * time and does other work in between. Keep each part below some thousand characters.
   */
  snapshotParts?(state: S): Iterable<string>;
  /** The state of a snapshot. Throws `SnapshotError` for any text that `snapshot` cannot return. */
  restore(text: string): S;
  /**
   * The state with which a cluster begins that was restored from a backup, before any command.
   * Clients may hold numbers, such as fencing tokens, that were issued after the backup. Continue
   * such counters above `floor`: the time of the restore, in microseconds since 1970. `index` is
   * that of its entry in the log.
   */
  afterRestore?(state: S, floor: number, index?: LogIndex): S;
}

/**
 * The machine `M` without functions for snapshots. It gets the default snapshot, which keeps plain
 * objects, arrays, Map, Set, Date, bigint, Uint8Array and all numbers. It keeps shared objects and
 * cycles, but no classes.
 */
export type WithoutSnapshots<M> = Omit<M, SnapshotMember> & {
  readonly [K in keyof M & SnapshotMember]?: M[K] & NeedsBoth;
};

type SnapshotMember = "snapshot" | "snapshotParts" | "restore";

/**
 * No function has this type. With `never` in its place, TypeScript would not know the type of
 * `text` in `{ ...machine, restore: (text) => ... }`.
 */
interface NeedsBoth {
  readonly "give both snapshot and restore, or neither": never;
}

/** A machine with text commands. It has both `snapshot` and `restore`, or neither. */
export type TextMachineOptions<S, R> = StateMachine<S, R> | WithoutSnapshots<StateMachine<S, R>>;

/** The result of a command. */
export interface Applied<S, R> {
  readonly state: S;
  readonly response: R;
}

/** Thrown by `restore` if the text is no snapshot of this machine. The message says where. */
export class SnapshotError extends Error {
  override readonly name = "SnapshotError";
}
