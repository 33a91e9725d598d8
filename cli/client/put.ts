/** `quorate put KEY VALUE`: writes a key. */
import { positional } from "../common/flags.ts";
import { clientCommand } from "./client-command.ts";

const parameters = {
  key: positional("key", "The key"),
  value: positional("value", "The new value"),
};

export const command = clientCommand(
  "put",
  "Write a key, and print its revision",
  parameters,
  async ({ client }, { key, value }) => {
    const written = await client.put(key, value);
    return { text: `revision ${written.revision}`, json: written };
  },
);
