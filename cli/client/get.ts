/** `quorate get KEY`: the value of a key. */
import * as Flag from "effect/cli/Flag";
import { EXIT } from "../common/exit-codes.ts";
import { positional } from "../common/flags.ts";
import { clientCommand } from "./client-command.ts";

const parameters = {
  key: positional("key", "The key"),
  consistency: Flag.Literals("consistency", ["linearizable", "lease", "stale"]).pipe(
    Flag.withMetavar("KIND"),
    Flag.withDescription("A lease trusts clocks, and a stale read may be old"),
    Flag.withDefault("linearizable" as const),
  ),
};

export const command = clientCommand(
  "get",
  "Print the value of a key; exit code 1 if it is absent",
  parameters,
  async ({ client }, { key, consistency }) => {
    const found = await client.get(key, { consistency });
    if (found === null) {
      return { text: "", json: null, code: EXIT.violated, note: "the key is absent" };
    }
    return { text: found.value, json: found };
  },
);
