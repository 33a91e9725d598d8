/** How a run tells its caller what it has reached. */
import type { LogIndex } from "../kernel/index.ts";
import type { AppliedCommands } from "./applied-commands.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export interface ObservedSystem<S, R> extends SystemUnderTest<S, R> {
  /** The machine's `check` has refused a command. */
  readonly onRefusal?: (command: string, reason: string) => void;
  /** A server gives a command to the machine. */
  readonly onCommand?: (index: LogIndex, command: string) => void;
  /** The invariant has held. */
  readonly onInvariant?: (state: S, before: S, returned: unknown) => void;
  /** The run has passed. */
  readonly onApplied?: (applied: AppliedCommands<S, R>) => void;
  /** The model allows the responses. `gap` says why it had to, if it had to. */
  readonly onModel?: (gap: string | null) => void;
}
