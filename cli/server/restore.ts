/** `quorate restore FILE`: the directory of a server of a new cluster, from a backup. */
import * as Command from "effect/cli/Command";
import { restoreServiceBackup } from "../../service/backup.ts";
import { positional, switchFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { asUsageError } from "../common/storage-error.ts";
import { flagValues, IDENTITY_SETTINGS, readIdentity, settingFlags } from "./serve-settings.ts";

const parameters = {
  file: positional("file", "The backup"),
  settings: settingFlags(IDENTITY_SETTINGS),
  json: switchFlag("json", "Print the result as JSON"),
};

export const command = Command.make("restore", parameters, ({ file, settings, json }) =>
  work(async () => {
    const { id, cluster, dataDir, members } = readIdentity(flagValues(settings), process.env);
    const snapshot = await restoreServiceBackup(file, {
      directory: dataDir,
      cluster,
      server: id,
      founding: { voters: [...members.keys()], outgoingVoters: [], learners: [] },
    }).catch(asUsageError);
    const text = `${dataDir}: server ${id} of cluster ${cluster} can start from ${file}`;
    const { lastIndex } = snapshot;
    process.stdout.write(`${json ? JSON.stringify({ id, cluster, dataDir, lastIndex }) : text}\n`);
  }),
).pipe(
  Command.withDescription(
    "Make the data directory of a server of a new cluster from a backup\n\n" +
      "Run it for each server of the new cluster, with the same --members and --cluster.",
  ),
);
