/** `quorate migrate DIR`: converts a stopped server's log to today's format. */
import * as Command from "effect/cli/Command";
import { migrateStorage } from "../../shell/storage/migrate.ts";
import { positional, switchFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { asUsageError } from "../common/storage-error.ts";
import { printLines } from "../common/terminal.ts";

/** The format that a start writes. */
const FORMAT = 3;

const parameters = {
  directory: positional("dir", "The server's data directory"),
  json: switchFlag("json", "Print the result as JSON"),
};

export const command = Command.make("migrate", parameters, ({ directory, json }) =>
  work(async () => {
    const from = await Promise.resolve()
      .then(() => migrateStorage(directory))
      .catch(asUsageError);
    const what =
      from === FORMAT
        ? `has format ${FORMAT} already`
        : `had format ${from}, and has ${FORMAT} now`;
    if (json) printLines([jsonText({ from, to: FORMAT })]);
    else printLines([`the log in ${directory} ${what}`]);
  }),
).pipe(Command.withDescription("Convert the log of a stopped server as a start would"));
