/** `quorate migrate DIR`: changes the format of a stopped server's log. */
import * as Command from "effect/cli/Command";
import { migrateStorage } from "../../shell/storage/index.ts";
import { positional, switchFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { asUsageError } from "../common/storage-error.ts";
import { printLines } from "../common/terminal.ts";
import { rollbackWarnings } from "./rollback-warnings.ts";

const parameters = {
  directory: positional("dir", "The server's data directory"),
  back: switchFlag("back", "Write format 1, for a rollback to 0.3.0 or earlier"),
  json: switchFlag("json", "Print the result as JSON"),
};

export const command = Command.make("migrate", parameters, ({ directory, back, json }) =>
  work(async () => {
    const to = back ? 1 : 3;
    const from = await Promise.resolve()
      .then(() => migrateStorage(directory, to))
      .catch(asUsageError);
    const what = from === to ? `has format ${to} already` : `had format ${from}, and has ${to} now`;
    const warnings = back ? await rollbackWarnings(directory).catch(asUsageError) : [];
    if (json) printLines([jsonText({ from, to, ...(warnings.length > 0 && { warnings }) })]);
    else printLines([`the log in ${directory} ${what}`, ...warnings.map((it) => `warning: ${it}`)]);
  }),
).pipe(
  Command.withDescription(
    "Convert the log of a stopped server as a start would, or with --back for an earlier release",
  ),
);
