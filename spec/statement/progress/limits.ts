/** Which commands are within a leader's limits. */
import type { KernelConfig, State } from "../../../kernel/index.ts";
import { each, entry, last } from "../log-words.ts";
import { at, sum, sumsAreExact } from "../logic.ts";

/**
 * No command is too long, and there is room beside the commands that wait for their commit. Once
 * those are committed, there is room for any one command. Sums are exact below 2^53 characters.
 */
export function fit(config: KernelConfig, state: State, commands: readonly string[]): boolean {
  const waiting = uncommittedChars(state);
  const chars = sum(0, commands.length, (position) => at(commands, position).length);
  return (
    sumsAreExact() &&
    commands.length > 0 &&
    each(commands, (it) => it.length <= config.maxCommandChars) &&
    (waiting + chars <= config.maxUncommittedChars || (waiting === 0 && commands.length === 1))
  );
}

/** The characters of the commands that are not committed. */
export function uncommittedChars(state: State): number {
  return sum(state.commitIndex, last(state), (index) => {
    const { payload } = entry(state, index + 1);
    return payload.kind === "command" ? payload.command.length : 0;
  });
}
