/** `quorate delete KEY`: removes a key. */
import { positional } from "../common/flags.ts";
import { clientCommand } from "./client-command.ts";

export const command = clientCommand(
  "delete",
  "Remove a key",
  { key: positional("key", "The key") },
  async ({ client }, { key }) => {
    const written = await client.delete(key);
    return { text: written.previous === 0 ? "was absent" : "deleted", json: written };
  },
);
