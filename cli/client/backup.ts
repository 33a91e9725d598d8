/** `quorate backup FILE`: the keys of a cluster in one file. */
import * as Flag from "effect/cli/Flag";
import * as Option from "effect/Option";
import { backupOfStored, snapshotOfBackup } from "../../service/backup.ts";
import { StorageError } from "../../shell/driver/services.ts";
import { readStored, saveBackup } from "../../shell/storage/index.ts";
import { UsageError } from "../common/exit-codes.ts";
import { textFlag } from "../common/flags.ts";
import { clientCommand, word } from "./client-command.ts";

const parameters = {
  file: word("file", "The new file"),
  dataDir: Flag.String("data-dir").pipe(
    Flag.withMetavar("DIR"),
    Flag.withDescription("Read this directory of a stopped server, instead of a running cluster"),
    Flag.optional,
  ),
  cluster: textFlag("cluster", "NAME", "Deprecated: the name to record if the server gives none"),
};

const INCOMPLETE =
  "this server may never have received the latest writes: if other directories are left, use the " +
  "one whose log ends latest (quorate inspect DIR)";

/** The subcommand. */
export const command = clientCommand(
  "backup",
  "Write all keys to a file, from which quorate restore starts a new cluster\n\n" +
    "If most servers are lost for good, no leader can make a backup. Then give --data-dir.",
  parameters,
  async ({ client }, { file, dataDir, cluster: fallback }) => {
    try {
      const directory = Option.getOrNull(dataDir);
      const stored = directory === null ? null : await readStored(directory);
      const text = stored === null ? await client.backup() : backupOfStored(stored);
      const { cluster: reported, snapshot, data } = snapshotOfBackup(text);
      const cluster = reported || (fallback ?? "");
      await saveBackup(file, cluster, snapshot, data);
      const { lastIndex, lastTerm } = snapshot;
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
        },
        ...(stored === null ? {} : { note: INCOMPLETE }),
      };
    } catch (error) {
      throw error instanceof StorageError ? new UsageError(error.message) : error;
    }
  },
);
