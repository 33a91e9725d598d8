/**
 * A backup is a file with a snapshot, from which a new cluster can start. The new cluster gets the
 * state of the state machine, but a name, log, votes and members of its own.
 */

import { existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { Snapshot, Term } from "../../kernel/index.ts";
import { NEW_RECORD } from "../../state-machine/seals/record.ts";
import { unlessThrows } from "../base/error-message.ts";
import { firstDataEntry } from "../storage/empty-directory.ts";
import { advise, fail, storageError, withErrorContext } from "../storage/errors.ts";
import { makeDirectory, syncWayToAsync } from "../storage/files.ts";
import { absolutePath, realDirectory } from "../storage/paths.ts";
import {
  type OpenSnapshotFile,
  openSnapshotFile,
  type SnapshotFile,
  snapshotPath,
  snapshotsFolder,
  wholeOf,
  writeSnapshotFile,
} from "../storage/snapshot-file.ts";
import { DiskStore, type StorageOptions } from "../storage/store.ts";

/**
 * Writes a backup: a snapshot of `cluster` with the bytes `data`. Rejects with StorageError if
 * the file exists or cannot be written.
 */
export async function saveBackup(
  path: string,
  cluster: string,
  snapshot: Snapshot,
  data: Uint8Array | AsyncIterable<Uint8Array>,
): Promise<void> {
  const file = absolutePath(path);
  if (snapshot.lastIndex < 1) fail(file, "this server has no data", "back up another server");
  if (existsSync(file)) fail(file, "the file exists", "give the name of a new file");
  if (!unlessThrows(() => statSync(dirname(file)).isDirectory()))
    fail(file, "its folder does not exist", "check the path");
  await writeSnapshotFile(file, { cluster, server: null }, snapshot, chunksOf(data));
  await syncWayToAsync(dirname(file)).catch((error) => Promise.reject(storageError(file, error)));
}

/** Reads and checks a backup. Rejects with StorageError if it is damaged, or not a backup. */
export async function readBackup(file: string): Promise<SnapshotFile> {
  await using backup = await openBackup(file);
  return { header: backup.header, data: await wholeOf(backup) };
}

/** As `readBackup`, to read it in pieces. */
export async function openBackup(path: string): Promise<OpenSnapshotFile> {
  const file = absolutePath(path);
  if (!existsSync(file)) fail(file, "there is no such file", "use another backup");
  const backup = await openSnapshotFile(file, advise("damaged-data", "use another backup"));
  const { server } = backup.header;
  if (server === null) return backup;
  await backup[Symbol.asyncDispose]();
  return fail(file, `it is a snapshot of server "${server}", not a backup`, "give a backup");
}

/**
 * Makes the storage of one server of a new cluster from a backup. Restore every server of
 * `founding` from the same file. Returns the snapshot at which the log begins. Rejects with
 * StorageError if the backup is damaged, if it is from a cluster of the same name, or if the
 * directory is not empty. If a restore fails half-way, no server starts from its directory.
 */
export async function restoreBackup(file: string, options: StorageOptions): Promise<Snapshot> {
  const directory = absolutePath(options.directory);
  const { header, data } = await readBackup(file);
  return restoreContents(file, { ...header, data }, { ...options, directory });
}

export interface Backup {
  /** The name of the cluster that was backed up. */
  readonly cluster: string;
  readonly snapshot: Snapshot;
  readonly data: Uint8Array;
}

type Bytes = Uint8Array | AsyncIterable<Uint8Array>;

function chunksOf(data: Bytes): Iterable<Uint8Array> | AsyncIterable<Uint8Array> {
  return data instanceof Uint8Array ? [data] : data;
}

/** Terms after a restore count the seconds since this time. */
const TERM_EPOCH = Date.UTC(2026, 0);
/** An empty server refuses a term above `maxTermJump`, a billion. This keeps well below that. */
const LAST_RESTORE = Date.UTC(2055, 0);
/**
 * The elections since the backup that a restore allows for, whatever the clock says. More would put
 * a cluster that is restored twice in a row ahead of the clock, and so of the next restore.
 */
const TERM_MARGIN = 10;

/**
 * The term at which a restored cluster begins. Programs use terms as fencing tokens, so it must be
 * above all that the old cluster has reached since the backup, and any other cluster restored from
 * it. Only the clock can tell: no cluster keeps up one election a second.
 */
function firstTerm(file: string, lastTerm: Term): Term {
  const now = Date.now();
  if (now < TERM_EPOCH || now >= LAST_RESTORE) {
    const what = `this host's clock says ${new Date(now).toISOString()}`;
    fail(file, `${what}, so fencing tokens could repeat`, "set the clock, and restore again");
  }
  return Math.max(Math.floor((now - TERM_EPOCH) / 1000), lastTerm + TERM_MARGIN);
}

/** As `restoreBackup`, for a backup that was read from `file` already. */
export async function restoreContents(
  file: string,
  backup: Omit<Backup, "data"> & { readonly data: Bytes },
  options: StorageOptions,
): Promise<Snapshot> {
  const { directory, cluster, server, founding } = options;
  const { data } = backup;
  if (backup.cluster === cluster) {
    const what = `it is a backup of the cluster "${cluster}" itself`;
    fail(file, what, "give the new cluster another name, so that the two never mix");
  }
  const { lastIndex, lastTerm } = backup.snapshot;
  if (lastIndex < 1) fail(file, "its snapshot is of index 0", "use another backup");
  const currentTerm = firstTerm(file, lastTerm);
  const snapshot: Snapshot = { lastIndex, lastTerm, configuration: founding };
  withErrorContext(directory, () => {
    makeDirectory(directory, 0o700);
    const existing = firstDataEntry(directory);
    if (existing !== undefined) {
      fail(directory, `it is not empty: it holds "${existing}"`, "give a new directory");
    }
    makeDirectory(snapshotsFolder(directory), 0o700);
  });
  const real = realDirectory(directory);
  await writeSnapshotFile(
    snapshotPath(real, snapshot),
    { cluster, server },
    snapshot,
    chunksOf(data),
  );
  const first = { currentTerm, votedFor: null, snapshot, entries: [] };
  const store = DiskStore.open({ ...options, directory: real }, first);
  // All servers begin with the same snapshot, so they have no old differences.
  store.peerRegistry.seal.write(NEW_RECORD, true);
  store.close();
  return snapshot;
}
