/** `quorate list [PREFIX]`: keys in order, with their values. */
import * as Argument from "effect/cli/Argument";
import * as Option from "effect/Option";
import { limitFlag, positional } from "../common/flags.ts";
import { clientCommand } from "./client-command.ts";

const parameters = {
  prefix: Argument.optional(positional("prefix", "Only keys that begin with this (default: all)")),
  limit: limitFlag("limit", "N", "Print N keys at most (default: all)"),
};

export const command = clientCommand(
  "list",
  "Print keys in order, with their values",
  parameters,
  async ({ client }, { prefix, limit = Number.POSITIVE_INFINITY }) => {
    const items: Awaited<ReturnType<typeof client.list>>["items"][number][] = [];
    const start = Option.getOrElse(prefix, () => "");
    for (let after: string | null | undefined; after !== null && items.length < limit;) {
      const page = await client.list({
        prefix: start,
        limit: Math.min(1000, limit - items.length),
        ...(after === undefined ? {} : { after }),
      });
      items.push(...page.items);
      after = page.next;
    }
    return { text: items.map(({ key, value }) => `${key}\t${value}`).join("\n"), json: items };
  },
);
