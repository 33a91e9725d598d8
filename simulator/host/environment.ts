/** The contract between a user's host and the simulator. */
import type { Configuration, Message, recover, ServerId, step } from "../../kernel/index.ts";

/**
 * Named files. Each write is atomic. The writes of one file become durable in order, and those of
 * different files in any order.
 */
export interface HostDisk {
  /** The durable contents; undefined if there is no such file. */
  read(name: string): string | undefined;
  /** Replaces a file. Calls `done` once it is durable; without `done`, it blocks until then. */
  write(name: string, text: string, done?: () => void): void;
  /** The same, but adds to the end of the file. */
  append(name: string, text: string, done?: () => void): void;
}

/** All I/O of one run of a server. After a crash no callback is called any more. */
export interface HostEnvironment {
  readonly id: ServerId;
  /** The members, for `initialDurable` if the disk is empty. A server that joins has none. */
  readonly bootstrap: Configuration;
  /** Differs at each start of any server, for the names of reads. */
  readonly run: string;
  /** The kernel. Call these instead of importing them: the simulator observes the calls. */
  readonly recover: typeof recover;
  readonly step: typeof step;
  readonly disk: HostDisk;
  /** Sends a message, with the bytes of its snapshot if it has one. It may be lost. */
  send(message: Message, snapshot?: string): void;
  /** Starts a timer. Returns a function that cancels it. */
  after(milliseconds: number, callback: () => void): () => void;
  /** A monotonic clock, in milliseconds. */
  now(): number;
  /** A number from 0 up to 1. */
  random(): number;
}

/** The files of `HostDisk`, with promises. Reads take time too. */
export interface HostFiles {
  read(name: string): Promise<string | undefined>;
  /** Resolves once the write is durable. */
  write(name: string, text: string): Promise<void>;
  append(name: string, text: string): Promise<void>;
}

/** The environment of a host with promises. After a crash none of them is settled any more. */
export interface AsyncHostEnvironment extends HostEnvironment {
  readonly files: HostFiles;
}

/**
 * The files of `HostDisk` behind a page cache. A write can be read as soon as it has begun, even
 * after the process was killed. A power failure loses it, until its file is synced or written.
 */
export interface CachedDisk extends HostDisk {
  /** The contents, durable or not; undefined if there is no such file. */
  read(name: string): string | undefined;
  /** Makes a file durable, if it exists. Calls `done` then; without `done`, it blocks. */
  sync(name: string, done?: () => void): void;
}

/** The environment of a host whose restart is tested behind a page cache. */
export interface SimulatedHostEnvironment extends AsyncHostEnvironment {
  /** Use it instead of `disk` to test that a restart syncs what it gives to `recover`. */
  readonly cachedDisk: CachedDisk;
}

/**
 * Writes under the fault `write-error`. One that throws has written nothing. With `failed`, a write
 * may also fail later, and may then be stored or not. The writes of `files` reject in both cases.
 */
export interface FallibleWrites {
  write(name: string, text: string, done?: () => void, failed?: (error: Error) => void): void;
  append(name: string, text: string, done?: () => void, failed?: (error: Error) => void): void;
}

/** All that `simulateHost` gives a host. With the option `strict`, a host needs these members. */
export interface StrictHostEnvironment extends SimulatedHostEnvironment {
  readonly disk: HostDisk & FallibleWrites;
  readonly cachedDisk: CachedDisk & FallibleWrites;
  /** As `send`, but calls `done` when the transfer has ended, unless it throws. */
  sendSnapshot(message: Message, snapshot: string, done: (hasArrived: boolean) => void): void;
  /**
   * Says that the host has stopped itself. It still gets inputs for 200 ms, and is then restarted.
   * `reason` must be the error of a failed send or write, have it as a `cause`, or quote it. Any
   * reason will do after a write has hung.
   */
  stop(reason: unknown): void;
}

/** For a host whose servers tell each other more than the kernel's messages. */
export interface TextLink {
  /** Brings `text` to `receiveText` of the server `to`, with the same faults as `send`. */
  sendText(to: ServerId, text: string): void;
}

/** A running host. Its state machine is the list of the commands that it has applied. */
export interface HostUnderTest {
  receive(message: Message, snapshot?: string): void;
  /** Takes a text of `sendText`. */
  receiveText?(text: string): void;
  /** Calls `acknowledge` if the command has succeeded. If it is `async`, it may reject. */
  propose(command: string, acknowledge: () => void): void;
  /** A linearizable read. It must be answered if the kernel releases it. */
  read?(answer: (commands: Iterable<string>) => void): void;
  /** The state of the state machine now. */
  commands(): Iterable<string>;
}

/** What a host tells the client of a command. */
export type HostOutcome =
  /** `value` is the state machine's response: the position of the command in the list, from 0. */
  | { readonly kind: "ok"; readonly value: number }
  /** The command did not happen, and never will. */
  | { readonly kind: "refused" }
  | { readonly kind: "unknown" };

/** A running host whose responses and refusals are checked too. */
export interface HostWithOutcomes extends Omit<HostUnderTest, "propose"> {
  /** Is called instead of `propose`. If it is `async` and rejects, the outcome is unknown. */
  proposeWithOutcome(command: string, reply: (outcome: HostOutcome) => void): void;
}

/** More methods that a host may have. Each server is asked, and the outcome is not checked. */
export interface HostOperations {
  /** Proposes these members. If it is `async`, it may reject. */
  changeMembers?(voters: readonly ServerId[], learners: readonly ServerId[]): void;
  /** Hands leadership over. If it is `async`, it may reject. */
  transferLeadership?(to: ServerId): void;
}

/**
 * Starts a host from its disk. It must call `recover` as it starts, and keep no state outside:
 * the simulator also starts hosts on the side, to see what a crash would leave.
 */
export type StartHost = (environment: HostEnvironment) => HostUnderTest;

/** The same for a host with promises. It gets no message or request until it has started. */
export type StartAsyncHost = (environment: AsyncHostEnvironment) => Promise<HostUnderTest>;
