/** The kernel that the servers of a world run: the real one, or one with a seeded bug. */
import { durableAfter, initialDurable, recover, step } from "../../../kernel/index.ts";
import { withSessions } from "../../../state-machine/index.ts";

/** The code under test: all that a checker asks of a kernel. */
export interface Kernel {
  readonly step: typeof step;
  readonly recover: typeof recover;
  /** The durable state of a new server. */
  readonly initialDurable: typeof initialDurable;
  /** The durable state after a write. */
  readonly durableAfter: typeof durableAfter;
  /** The sessions of clients, which every replica keeps around its state machine. */
  readonly withSessions: typeof withSessions;
  /**
   * The same code with its assertions off, for `properties: "end-to-end"`. Define it as not
   * enumerable: else `{ ...kernel, step }` would carry it along, and that `step` would not run.
   */
  readonly withoutAssertions?: Kernel;
}

/** The kernel of this project, as it is. */
export const realKernel: Kernel = {
  step,
  recover,
  initialDurable,
  durableAfter,
  withSessions,
};
