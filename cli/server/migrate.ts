/** `quorate migrate DIR`: changes the format of a stopped server's log. */
import * as Command from "effect/cli/Command";
import { migrateStorage } from "../../shell/storage/index.ts";
import { positional, switchFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { asUsageError } from "../common/storage-error.ts";
import { printLines } from "../common/terminal.ts";

const parameters = {
  directory: positional("dir", "The server's data directory"),
  json: switchFlag("json", "Print the result as JSON"),
};

export const command = Command.make("migrate", parameters, ({ directory, json }) =>
  work(async () => {
    const to = 3;
    const from = await Promise.resolve()
      .then(() => migrateStorage(directory))
      .catch(asUsageError);
    const what = from === to ? `has format ${to} already` : `had format ${from}, and has ${to} now`;
    if (json) printLines([jsonText({ from, to })]);
    else printLines([`the log in ${directory} ${what}`]);
  }),
).pipe(Command.withDescription("Convert the log of a stopped server as a start would"));
