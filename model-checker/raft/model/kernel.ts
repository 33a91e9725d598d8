/** The kernel that the servers of a world run: the real one, or one with a seeded bug. */
import { durableAfter, type Effect, initialDurable, recover, step } from "../../../kernel/index.ts";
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

const AT_START: readonly Effect["kind"][] = ["install-snapshot", "apply", "reset-timer", "ignored"];

/** Throws for an effect of `recover` that a checker would drop, such as a message or a write. */
export function assertEffectsAtStart(effects: readonly Effect[]): void {
  const other = effects.find(({ kind }) => !AT_START.includes(kind));
  if (other === undefined) return;
  throw new Error(`recover returns the effect ${other.kind}, which only step may return`);
}
