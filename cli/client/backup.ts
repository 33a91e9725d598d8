/** `quorate backup FILE`: the keys of a cluster in one file. */
import { backupOfStored, snapshotOfBackup } from "../../service/backup.ts";
import { readStored, saveBackup } from "../../shell/storage/index.ts";
import { positional, textFlag } from "../common/flags.ts";
import { asUsageError } from "../common/storage-error.ts";
import { clientCommand } from "./client-command.ts";

const parameters = {
  file: positional("file", "The new file"),
  dataDir: textFlag(
    "data-dir",
    "DIR",
    "Read this directory of a stopped server, instead of a running cluster",
  ),
  cluster: textFlag(
    "cluster",
    "NAME",
    "Deprecated: record this name, not the one that the server gives",
  ),
};

const INCOMPLETE =
  "this server may never have received the latest writes: if other directories are left, use the " +
  "one whose log ends latest (quorate inspect DIR)";

export const command = clientCommand(
  "backup",
  "Write all keys to a file, from which quorate restore starts a new cluster\n\n" +
    "If most servers are lost for good, no leader can make a backup. Then give --data-dir.",
  parameters,
  async ({ client }, { file, dataDir, cluster: given }) => {
    try {
      const stored = dataDir === undefined ? null : await readStored(dataDir);
      const text = stored === null ? await client.backup() : backupOfStored(stored);
      const { cluster: reported, snapshot, data } = snapshotOfBackup(text);
      const cluster = given ?? reported;
      await saveBackup(file, cluster, snapshot, data);
      const { lastIndex, lastTerm } = snapshot;
      const warnings = stored?.warnings ?? [];
      const end = `entry ${lastIndex} of term ${lastTerm}`;
      return {
        text: `${file}: everything up to ${end}, ${data.length} bytes`,
        json: {
          file,
          cluster,
          lastIndex,
          lastTerm,
          bytes: data.length,
          isComplete: stored === null,
          warnings,
        },
        ...(stored === null ? {} : { note: [...warnings, INCOMPLETE].join("\n") }),
      };
    } catch (error) {
      return asUsageError(error);
    }
  },
);
