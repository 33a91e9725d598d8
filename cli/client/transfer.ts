/** `quorate transfer [ID]`: another server leads. */
import * as Argument from "effect/cli/Argument";
import * as Option from "effect/Option";
import { clientCommand, word } from "./client-command.ts";

const parameters = {
  to: Argument.optional(word("id", "The next leader (default: the most up-to-date voter)")),
};

/** The subcommand. */
export const command = clientCommand(
  "transfer",
  "Hand leadership over, and print the new leader",
  parameters,
  async ({ client }, { to }) => {
    const leader = await client.transfer(Option.getOrUndefined(to));
    return { text: `${leader} leads`, json: { leader } };
  },
);
