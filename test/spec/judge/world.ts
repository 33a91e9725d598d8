/** What the schedule of a run shares with its hosts. */
import type { Configuration, Event, KernelConfig } from "../../../kernel/index.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import type { Packet } from "./machine.ts";
import type { Users } from "./users.ts";

export const [LEASE_MS, ELECTION_MS] = [300, 400];

/** The name of one of a statement's `EVENTS`, its server, and its further arguments. */
export type Noted = readonly [name: string, id: string, ...args: unknown[]];

export interface World {
  readonly kernel: Kernel;
  readonly users: Users;
  readonly network: Packet[];
  readonly noted: Noted[];
  now: number;
}

/** A server that keeps the manual's rules, reports to the users, and notes what it does. */
export interface Host {
  readonly id: string;
  /** Only the schedule reads this, to aim its requests. */
  readonly leads: boolean;
  readonly isWriting: boolean;
  restart(config: KernelConfig): void;
  pass(event: Event): void;
  propose(commands: readonly string[]): void;
  read(read: string): void;
  receive(packet: Packet): void;
  /** Stores a snapshot now, and returns the function that tells the kernel. */
  takeSnapshot(): () => void;
  endTransfer(): void;
  /** Call this when time has passed, before any other event. */
  expireLease(): void;
  /** Ends the oldest pending write, and performs the effects that have waited for it. */
  endWrite(): void;
}

export type NewHost = (world: World, id: string, members: Configuration) => Host;
