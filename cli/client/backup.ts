/** `quorate backup FILE`: the keys of a cluster in one file. */
import { backupOf, isOfService, snapshotOfBackup } from "../../service/backup.ts";
import { serviceMachine } from "../../service/machine.ts";
import { saveBackup } from "../../shell/backups/backup-file.ts";
import { replay } from "../../shell/backups/replay-stored.ts";
import type { Stored } from "../../shell/backups/salvage.ts";
import { readStored } from "../../shell/backups/salvage.ts";
import { isReserved } from "../../shell/identity/record.ts";
import { fail } from "../../shell/storage/errors.ts";
import { SnapshotError } from "../../state-machine/index.ts";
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
};

const INCOMPLETE =
  "this server may never have received the latest writes: if other directories are left, use the " +
  "one whose log ends latest (quorate inspect DIR)";

export const command = clientCommand(
  "backup",
  "Write all keys to a file, from which quorate restore starts a new cluster\n\n" +
    "If most servers are lost for good, no leader can make a backup. Then give --data-dir.",
  parameters,
  async ({ client }, { file, dataDir }) => {
    try {
      const stored = dataDir === undefined ? null : await readStored(dataDir);
      const text = stored === null ? await client.backup() : backupOfStored(stored);
      const { cluster, snapshot, data } = snapshotOfBackup(text);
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
          ...(stored?.loss && { loss: stored.loss }),
        },
        ...(stored === null
          ? {}
          : { note: warnings.concat(stored.loss ?? [], INCOMPLETE).join("\n") }),
      };
    } catch (error) {
      return asUsageError(error);
    }
  },
);

/**
 * The backup of a server that does not run, from its whole log: see `replay`. Throws StorageError
 * if it has anything that the service does not write, because the backup would lack that.
 */
export function backupOfStored({ cluster, server, durable, data }: Stored): Iterable<string> {
  const refuse = (what: string): never =>
    fail(
      `server ${server} of cluster ${cluster}`,
      `${what}, so it has another state machine than quorate serve`,
      "a program backs up its own with backupDirectory of quorate/shell",
    );
  const foreign = durable.entries.find(
    ({ payload }) =>
      payload.kind === "command" && !isReserved(payload.command) && !isOfService(payload.command),
  );
  if (foreign !== undefined) refuse(`entry ${foreign.index} is no command on keys`);
  try {
    const { state, snapshot } = replay(serviceMachine(), durable, data);
    const { lastIndex: appliedIndex, lastTerm: term, configuration } = snapshot;
    return backupOf(cluster, state, { appliedIndex, term, configuration });
  } catch (error) {
    if (!(error instanceof SnapshotError)) throw error;
    return refuse(`its snapshot is not one of keys (${error.message})`);
  }
}
