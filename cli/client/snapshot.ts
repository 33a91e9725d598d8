/** `quorate snapshot`: a server stores a snapshot and shortens its log. */
import { clientCommand } from "./client-command.ts";

export const command = clientCommand(
  "snapshot",
  "Store a snapshot on a server now, and shorten its log",
  {},
  async ({ client }) => {
    const snapshot = await client.snapshot();
    const { lastIndex, lastTerm } = snapshot;
    return { text: `a snapshot up to entry ${lastIndex} of term ${lastTerm}`, json: snapshot };
  },
);
