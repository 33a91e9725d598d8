/**
 * What is simulated: a state machine, and what must hold of it. The types of this module are those
 * of the package, so they need no other package.
 */
import type { recover, step } from "../kernel/index.ts";
import type { Model } from "../linearizability/index.ts";
import type { Timing } from "../shell/base/timers.ts";
import type { StateMachine, withSessions } from "../state-machine/index.ts";

/**
 * What must hold of every state. It returns true or false, or else asserts and returns nothing.
 * `before` is the state before the last command. Before the first, both are the initial state.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a function of assertions returns nothing
export type Invariant<S> = (state: S, before: S) => boolean | void;

/** A kernel, such as one with a bug. */
export interface KernelCode {
  readonly step: typeof step;
  readonly recover: typeof recover;
}

/** Disks with a bug, to see that a simulation notices. */
export interface DiskBugs {
  /** Acknowledges a write that is only in a cache. If the power fails, the last ones are gone. */
  readonly neverSyncs?: boolean;
  /** Replaces all that it holds in place, so half a write also destroys what was there before. */
  readonly writesInPlace?: boolean;
}

/** Bugs around the state machine, to see that a simulation notices them. */
export interface Bugs extends DiskBugs {
  /** A host ends leases by its monotonic clock alone, which is paused in a suspend. */
  readonly ignoresWallClock?: boolean;
  /** Bare drivers do not compare their states. */
  readonly makesNoSeals?: boolean;
  /** A kernel with a bug. */
  readonly kernel?: KernelCode & { readonly withSessions?: typeof withSessions };
  readonly timing?: Partial<Timing>;
  /** The host treats a write as durable after this many milliseconds. */
  readonly writeTimeout?: number;
}

export interface SystemUnderTest<S, R> {
  readonly machine: StateMachine<S, R>;
  readonly invariant?: Invariant<S> | undefined;
  /** What the responses must look like. Default: those of the machine. */
  // biome-ignore lint/suspicious/noExplicitAny: its states matter to nobody else
  readonly model?: Model<any, string, R> | undefined;
  /**
   * The release of the machine that runs today. Servers begin with it, are upgraded and rolled back
   * among the other faults, and end with the new one. Its state may be of another type.
   */
  readonly upgradeFrom?: StateMachine<unknown, unknown> | undefined;
  /**
   * An exception of `apply` is no violation: the command fails, as on a real server. A mistake such
   * as "is not a function" still is one.
   */
  readonly mayThrow?: boolean | undefined;
  readonly bugs?: Bugs | undefined;
  /** Gets the snapshot of the initial state, and of each state that a command has led to. */
  readonly onState?: (snapshot: string) => void;
}
