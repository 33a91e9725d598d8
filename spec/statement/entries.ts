/** Where the entries of a log come from: formulas of the properties in `cluster.ts`. */
import type { Event, LogIndex, State } from "../../kernel/index.ts";
import { base, entry, last, leads } from "./log-words.ts";
import { all, at } from "./logic.ts";

/** Whether `holds` of each index at which a leader appends, in a step from `state` to `next`. */
function eachAppended(state: State, next: State, holds: (index: LogIndex) => boolean): boolean {
  return !leads(next) || all(Math.max(last(state), base(next)) + 1, last(next) + 1, holds);
}

/**
 * Whether each command that a leader appends in a step is the command at that position of `event`.
 * With Log Matching, one proposal then leads to at most one entry.
 */
export function appendsProposedCommands(state: State, event: Event, next: State): boolean {
  const batch = event.kind === "propose-batch" ? event.commands : [];
  const isProposed = (position: number, command: string): boolean =>
    event.kind === "propose"
      ? position === 0 && event.command === command
      : position < batch.length && at(batch, position) === command;
  return eachAppended(state, next, (index) => {
    const { payload } = entry(next, index);
    return payload.kind !== "command" || isProposed(index - last(state) - 1, payload.command);
  });
}
