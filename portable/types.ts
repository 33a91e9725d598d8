/** What a program gives to a server, and what it gets. */
import type { Configuration, Role, recover, step } from "../kernel/index.ts";
import type { RoomOptions } from "../state-machine/heap-room.ts";
import type { StateMachine } from "../state-machine/state-machine.ts";

/**
 * A list of texts that only one server uses at a time. A write stores all its texts or none, and
 * they are durable when it ends. Each call begins after the last has ended, and may be `async`.
 */
export interface Store {
  /** All texts, in order. */
  load(): readonly string[] | Promise<readonly string[]>;
  /** Adds texts at the end. */
  append(texts: readonly string[]): unknown;
  /** Puts these texts in the place of all others. */
  replace(texts: readonly string[]): unknown;
}

/** The argument of `startServer`. For a machine without `snapshot`, `M` is `TextMachineOptions`. */
export interface ServerOptions<S, R, M = StateMachine<S, R>> extends RoomOptions {
  /** A name that no other server of the cluster has, or ever had. */
  readonly id: string;
  /** The same on all servers. Stores and messages of other clusters are refused. */
  readonly cluster: string;
  /**
   * Allows an empty store, so give it only at the very first start. It lists the founding voters,
   * the same on each of them, and that start waits for them all. For a server that you will add
   * later, it is `[]`.
   */
  readonly create?: readonly string[] | undefined;
  readonly machine: M;
  readonly store: Store;
  /**
   * Brings `text` to `receive` of the server `to`. It may lose, repeat or reorder texts, and fail.
   * If it returns a promise, the rest of a long message waits for that.
   */
  send(to: string, text: string): unknown;
  /**
   * Called when another server leads, with its name, or when none is known, with null. Null also
   * comes when this server stops, or while its write hangs. A leader that is cut off learns late
   * that another one leads. If the function throws, the server raises an alarm and goes on.
   */
  readonly onLeader?: OnLeader | undefined;
  /**
   * Called with each text that appears in `status().alarms`. Without it, the server writes only
   * these to the console: that it waits for a founder, refuses a server, can take no snapshot, is
   * full, or has found a wrong state.
   */
  readonly onAlarm?: ((alarm: string) => void) | undefined;
  /** In milliseconds. By default, 400 and a fifth of `electionTimeout`. */
  readonly timing?: { readonly electionTimeout?: number; readonly heartbeatInterval?: number };
  /** A snapshot is due when the log outgrows the last one and 1 MB, or after `every` entries. */
  readonly snapshots?: { readonly every?: number };
  /**
   * How the server looks for data that a snapshot loses. By default it compares the state with the
   * snapshot's text. With `"round-trip"` it also restores each snapshot before it stores it, which
   * is safe only if `restore` has no side effects. `false` checks nothing.
   */
  readonly checkSnapshots?: boolean | "round-trip";
  /**
   * The text, whole or in parts, that equal states have in common. Seals then hash that, in place
   * of the state or its snapshot. `false` makes no seals.
   */
  readonly digest?: ((state: S) => string | Iterable<string>) | false | undefined;
  /**
   * Accepts that a replay of the log up to this entry gives another state than it did. The server's
   * refusal names the entry. Later seals are still checked, so the option may stay.
   */
  readonly rewriteHistory?: number | undefined;
  /** How many requests may wait at a time. The default is 10,000. */
  readonly maxRequests?: number;
  /** The most bytes, in UTF-8, of one text for `store` or `send`. The default is 60,000. */
  readonly maxTextBytes?: number;
  /** For tests in virtual time. */
  readonly runtime?: Runtime;
}

/** The option `onLeader`. `term` is the leader's term, which no other leader has. */
export type OnLeader = (leaderId: string | null, term: number) => void;

/** The kernel, the clock and chance, as in the environment of `simulateHost`. */
export interface Runtime {
  readonly step: typeof step;
  readonly recover: typeof recover;
  /** A name for this run of the server. It must differ at each start. */
  readonly run: string;
  now(): number;
  random(): number;
  /** Starts a timer, and returns a function that cancels it. */
  after(milliseconds: number, callback: () => void): () => void;
}

/**
 * A running server. Its requests reject with `NotLeader`, `Refused` or `Stopped` if nothing
 * happened, and with `OutcomeUnknown` if they may have taken effect or still may.
 */
export interface Server<S, R> {
  readonly id: string;
  /** Takes a text that another server gave to `send`. It never throws. */
  receive(text: string): void;
  /** At the leader: returns the machine's response once the command is committed and applied. */
  propose(command: string): Promise<R>;
  /** At any server: a copy of the state, or of its `part`, with all commands answered so far. */
  read<V = S>(part?: (state: S) => V): Promise<V>;
  /** Like `read`, but from this server's own state without asking the leader, so it may be old. */
  stale<V = S>(part?: (state: S) => V): V;
  /** At the leader: changes the members. A new server must be a learner before it may vote. */
  changeMembers(members: MembersWanted): Promise<void>;
  /** At the leader: transfers leadership. Resolves when this server follows `to`. */
  transfer(to: string): Promise<void>;
  /**
   * Tells `listener` what this server applies from now on, until you call the result. The server
   * may have a state already, such as its stored snapshot, so begin with `stale()`.
   */
  onApplied(listener: (event: AppliedEvent<R>) => void): () => void;
  status(): Status;
  /** Resolves once the store is free for another start. Rejects if a write does not end. */
  stop(): Promise<void>;
  /** Gives the reason when the server has stopped, also by `stop`, and its store is free. */
  readonly failed: Promise<Error>;
}

/** What `startServer` gives. A mock of `Server` needs none of these members. */
export interface RunningServer<S, R> extends Server<S, R> {
  /**
   * Resolves when this server knows a leader and has applied all that was committed before the
   * call. Rejects with `Stopped` if the server stops before that, and with the reason of `signal`
   * if that aborts. It has no time limit, but after five seconds an alarm says what it waits for.
   */
  ready(options?: { readonly signal?: Signal | undefined }): Promise<void>;
  /**
   * Starts an election now, unless this server leads, hears a leader or is no voter. Call it on one
   * server of a new cluster, which otherwise has no leader for one or two election timeouts.
   */
  campaign(): void;
}

/** The part of an `AbortSignal` that the server uses. ES2022 alone does not declare that class. */
export interface Signal {
  readonly aborted: boolean;
  readonly reason?: unknown;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}

/** All members after a change. */
export interface MembersWanted {
  readonly voters: readonly string[];
  readonly learners?: readonly string[];
}

/** A command, or a `gap`: a snapshot has replaced the state, so look at `stale()` again. */
export type AppliedEvent<R> =
  | {
      readonly kind: "applied";
      readonly index: number;
      readonly command: string;
      readonly result: R;
    }
  | { readonly kind: "gap"; readonly index: number };

/** What a leader knows of another member, which may be a learner. */
export interface Follower {
  readonly id: string;
  /** It has stored the log up to this entry. */
  readonly matchIndex: number;
  /** It has not answered for a whole election timeout, or never in this term. */
  readonly isSilent: boolean;
}

/** A server at one moment. A real server sets the optional fields too, but a mock need not. */
export interface Status {
  readonly id: string;
  readonly role: Role["kind"] | "stopped";
  readonly term: number;
  readonly leaderId: string | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  /** The log begins after this entry. */
  readonly snapshotIndex: number;
  readonly configuration: Configuration;
  /** The other members, if this server leads. Otherwise it is empty. */
  readonly followers?: readonly Follower[];
  /** Whether this server has learned that it was removed. A removed learner may never learn it. */
  readonly isRemoved?: boolean;
  /** Why this server does not take part or answers nobody, if that is so. */
  readonly trouble: string | undefined;
  /** What needs your attention although the server runs, such as the last text that it refused. */
  readonly alarms: readonly string[];
}
