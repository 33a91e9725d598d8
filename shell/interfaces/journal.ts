import type { Durable, Effect, Event, KernelConfig, State } from "../../kernel/index.ts";

/**
 * Records what a kernel does, for an audit. Plain functions, because they run at every step. A
 * journal gets the kernel's own objects, and must not change them.
 */
export interface StepJournal {
  /** A kernel started from this durable state. Called once, before `stepped`. */
  readonly started: (config: KernelConfig, durable: Durable, state: State) => void;
  /** The kernel took `event`, which led to `state` and `effects`. */
  readonly stepped: (event: Event, state: State, effects: readonly Effect[]) => void;
  /**
   * Writes what was recorded so far. The driver calls it before any effect of these steps becomes
   * visible. So a crash loses no step that another server has seen. Throws `JournalError`.
   */
  readonly flush: () => void;
}
