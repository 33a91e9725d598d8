/** `quorate restore FILE`: the directory of a server of a new cluster, from a backup. */

import { open, readFile } from "node:fs/promises";
import * as Command from "effect/cli/Command";
import type { Snapshot } from "../../kernel/index.ts";
import { decoderFor, decodeText } from "../../lib/text/decode.ts";
import { snapshotOfBackup } from "../../service/backup.ts";
import { serviceMachine } from "../../service/machine.ts";
import { type Backup, readBackup, restoreContents } from "../../shell/backups/backup-file.ts";
import { replay } from "../../shell/backups/replay-stored.ts";
import { messageOf } from "../../shell/base/error-message.ts";
import { fail, storageError } from "../../shell/storage/errors.ts";
import type { StorageOptions } from "../../shell/storage/store.ts";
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

/**
 * As `restoreBackup`. `file` is one of `quorate backup`, or a saved response of `GET /v1/backup`.
 */
export async function restoreServiceBackup(
  file: string,
  options: StorageOptions,
): Promise<Snapshot> {
  if (!(await beginsAsJson(file)))
    return restoreContents(file, await readServiceBackup(file), options);
  const bytes = await readFile(file).catch((error) => Promise.reject(storageError(file, error)));
  let backup: Backup;
  try {
    backup = snapshotOfBackup(decodeText(bytes));
  } catch (error) {
    const what = `it is no whole response of GET /v1/backup: ${messageOf(error)}`;
    fail(file, what, "use another backup");
  }
  return restoreContents(file, backup, options);
}

/** Reads a backup file. Rejects with StorageError if the service cannot start from it. */
async function readServiceBackup(file: string): Promise<Backup> {
  const { header, data } = await readBackup(file);
  try {
    const start = { currentTerm: header.snapshot.lastTerm, votedFor: null, entries: [] };
    replay(serviceMachine(), { ...start, snapshot: header.snapshot }, data);
  } catch (error) {
    const what = `it is of another state machine than quorate serve (${messageOf(error)})`;
    fail(file, what, "a program restores its own with restoreDirectory of quorate/shell");
  }
  return { cluster: header.cluster, snapshot: header.snapshot, data };
}

/** False also if the file cannot be read: `readBackup` says why. */
async function beginsAsJson(file: string): Promise<boolean> {
  try {
    await using handle = await open(file, "r");
    const { buffer } = await handle.read(Buffer.alloc(4), 0, 4, 0);
    return decoderFor(buffer, { fatal: false }).decode(buffer).startsWith("{");
  } catch {
    return false;
  }
}
