/** `quorate transfer [ID]`: leadership transfer. */
import * as Argument from "effect/cli/Argument";
import * as Option from "effect/Option";
import { positional } from "../common/flags.ts";
import { clientCommand } from "./client-command.ts";

const parameters = {
  to: Argument.optional(positional("id", "The next leader (default: the most up-to-date voter)")),
};

export const command = clientCommand(
  "transfer",
  "Transfer leadership, and print the new leader",
  parameters,
  async ({ client }, { to }) => {
    const leader = await client.transfer(Option.getOrUndefined(to));
    return { text: `${leader} leads`, json: { leader } };
  },
);
