/** Reachability properties of client sessions: retries and late commands. Thesis §6.3. */
import type { Log } from "../../kernel/index.ts";
import { parseSessionCommand } from "../../state-machine/index.ts";
import { entriesOf } from "./logs.ts";
import { once } from "./memoise.ts";
import type { KernelStep, Sometimes } from "./property.ts";

interface Numbered {
  readonly index: number;
  readonly client: number;
  readonly sequence: number;
}

/** The commands of sessions in a log, in order. Most steps leave the log as it is. */
const commandsIn = once((log: Log): readonly Numbered[] =>
  entriesOf(log).flatMap(({ index, payload }) => {
    if (payload.kind !== "command") return [];
    const command = parseSessionCommand(payload.command);
    return command.kind === "command" ? [{ ...command, index }] : [];
  }),
);

/** The commands of sessions that the server knows to be committed after a step. */
function committedCommands({ after }: KernelStep): readonly Numbered[] {
  return commandsIn(after.log).filter(({ index }) => index <= after.commitIndex);
}

function sometimes(
  name: string,
  rule: string,
  isReached: (command: Numbered, earlier: Numbered) => boolean,
): Sometimes {
  const needs = { sessions: true, proposals: 5, log: 6 };
  const reached = (step: KernelStep): boolean => {
    const commands = committedCommands(step);
    return commands.some((command, i) =>
      commands
        .slice(0, i)
        .some((earlier) => earlier.client === command.client && isReached(command, earlier)),
    );
  };
  return { kind: "sometimes", name, rule, needs, over: "step", reached };
}

export const sessionsSometimes: readonly Sometimes[] = [
  sometimes(
    "retry committed",
    "A client's command is committed a second time (§6.3).",
    (command, earlier) => command.sequence === earlier.sequence,
  ),
  sometimes(
    "late command committed",
    "A command is committed after a later one of its session (§6.3).",
    (command, earlier) => command.sequence < earlier.sequence,
  ),
];
