/** `quorate serve`: one server of the replicated key-value service. */
import * as Command from "effect/cli/Command";
import { textFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { withOutputAsLog } from "../common/process-exit.ts";
import { lineLogger } from "./log.ts";
import { runServer } from "./run-server.ts";
import { SETTINGS } from "./serve-flags.ts";
import { flagValues, readServe, settingFlags } from "./serve-settings.ts";

const parameters = {
  settings: settingFlags(SETTINGS),
  config: textFlag("config", "FILE", "Settings as JSON, for example dataDir for --data-dir"),
};

export const command = Command.make("serve", parameters, ({ settings, config }) =>
  work(async () => {
    const read = readServe(flagValues(settings), process.env, config ?? null);
    const logger = lineLogger(read.logFormat);
    return withOutputAsLog(() => runServer(read, logger));
  }),
).pipe(
  Command.withDescription(
    "Run one server of the key-value service, until SIGTERM or SIGINT\n\n" +
      "Give each setting as a flag (--data-dir), as a variable (QUORATE_DATA_DIR) or in the file " +
      "(dataDir). A flag overrides a variable, and a variable overrides the file.\n\n" +
      "On SIGHUP a server reads the files of its certificates and tokens again.",
  ),
  Command.withExamples([
    {
      command: "quorate serve --config n1.json",
      description: "A server with the settings of a file",
    },
    {
      command:
        "quorate serve --id n1 --data-dir n1 --insecure --create" +
        " --members n1=127.0.0.1:9101@http://127.0.0.1:8101",
      description: "A new cluster of one, on this machine",
    },
  ]),
);
