/** The flags that drive another Raft library through an adapter. */
import type * as Command from "effect/cli/Command";
import { countFlag, limitFlag, switchFlag, textFlag } from "../common/flags.ts";

export const connectionFlags = {
  adapter: textFlag(
    "adapter",
    "COMMAND",
    "Run another Raft library, through this shell command (docs/adapters.md)",
  ),
  adapterTimeout: limitFlag(
    "adapter-timeout",
    "SECONDS",
    "How long the adapter may take for one reply (default: 30)",
  ),
};

export const adapterFlags = {
  ...connectionFlags,
  random: switchFlag("random", "With --adapter: random schedules that shrink, not every state"),
  runs: limitFlag("runs", "N", "With --random: how many schedules (default: 600)"),
  steps: countFlag(
    "steps",
    "With --random: the most steps of each, before its ending (default: 200)",
  ),
  seed: textFlag("seed", "N", "With --random: the seed (default: 1)"),
  noEnding: switchFlag("no-ending", "With --random: do not end the faults and demand Progress"),
};

export type AdapterFlags = Command.Command.Config.Infer<typeof adapterFlags>;
