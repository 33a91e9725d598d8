/** `quorate restore FILE`: the directory of a server of a new cluster, from a backup. */
import * as Command from "effect/cli/Command";
import * as Effect from "effect/Effect";
import { restoreServiceBackup } from "../../service/backup.ts";
import { StorageError } from "../../shell/driver/services.ts";
import { word } from "../client/client-command.ts";
import { UsageError } from "../common/exit-codes.ts";
import { switchFlag } from "../common/flags.ts";
import { flagValues, PLACE_SETTINGS, readPlace, settingFlags } from "./serve-settings.ts";

const parameters = {
  file: word("file", "The backup"),
  settings: settingFlags(PLACE_SETTINGS),
  json: switchFlag("json", "Print the result as JSON"),
};

/** The subcommand. */
export const command = Command.make("restore", parameters, ({ file, settings, json }) =>
  Effect.tryPromise({
    try: async () => {
      const { id, cluster, dataDir, members } = readPlace(flagValues(settings), process.env);
      const snapshot = await restoreServiceBackup(file, {
        directory: dataDir,
        cluster,
        server: id,
        founding: { voters: [...members.keys()], outgoingVoters: [], learners: [] },
      });
      const text = `${dataDir}: server ${id} of cluster ${cluster} can start from ${file}`;
      const { lastIndex } = snapshot;
      process.stdout.write(
        `${json ? JSON.stringify({ id, cluster, dataDir, lastIndex }) : text}\n`,
      );
    },
    catch: (error) => (error instanceof StorageError ? new UsageError(error.message) : error),
  }),
).pipe(
  Command.withDescription(
    "Make the data directory of a server of a new cluster from a backup\n\n" +
      "Run it for each server of the new cluster, with the same --members and --cluster.",
  ),
);
