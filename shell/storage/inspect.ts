/**
 * Reads a data directory, and checks whether a server can start from it. Nothing durable changes;
 * SQLite may leave an empty `-wal` and a `-shm` file behind.
 */

import type { DatabaseSync } from "node:sqlite";
import type { LogIndex, ServerId, Snapshot, Term } from "../../kernel/index.ts";
import { unlessThrows } from "../base/error-message.ts";
import { nameOf, withNames } from "../base/names.ts";
import { exclusionOf } from "../identity/admission.ts";
import type { DiskUsage } from "../interfaces/store.ts";
import {
  checkDatabase,
  type DatabaseFormat,
  databasePath,
  formatOf,
  openToRead,
} from "./database.ts";
import { advise, REPLACE, storageError, withErrorContext } from "./errors.ts";
import { sizeOf } from "./files.ts";
import { checkMark, loadLog, verifySnapshot } from "./load.ts";
import { absolutePath } from "./paths.ts";
import { readIdentityFile } from "./peer-registry.ts";
import { checkQuarantine } from "./quarantine.ts";
import type { Meta } from "./records.ts";
import { segmentsFolder } from "./segment-format.ts";
import {
  type ListedSnapshot,
  listSnapshots,
  snapshotPath,
  snapshotsFolder,
} from "./snapshot-file.ts";

/**
 * The disk space that a server's directory uses; null if it cannot be read. The server may be
 * running.
 */
export function diskUsage(directory: string): DiskUsage | null {
  const snapshots = snapshotsFolder(directory);
  return unlessThrows(() => ({ log: logBytesOf(directory), snapshots: sizeOf(snapshots) })) ?? null;
}

function logBytesOf(directory: string): number {
  const path = databasePath(directory);
  return sizeOf(path) + sizeOf(`${path}-wal`) + sizeOf(segmentsFolder(directory));
}

export interface InspectedSnapshot extends ListedSnapshot {
  /** The size of the file. */
  readonly bytes: number;
  /** Why it cannot be used; null if it can. */
  readonly fault: string | null;
}

/** What the directory of a server holds. */
export interface Inspection {
  readonly cluster: string;
  /** Absent if the directory has not learnt one yet. */
  readonly clusterId?: string;
  readonly server: ServerId;
  readonly currentTerm: Term;
  readonly votedFor: ServerId | null;
  /** The log begins after it. */
  readonly snapshot: Snapshot;
  /** The log's first index, or one more than the last of an empty log. */
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** The format of the log; absent if it is unknown or damaged. */
  readonly format?: DatabaseFormat;
  /** Durable writes since the directory was created. */
  readonly writes: number;
  /** Of the segments of the log and the database, in bytes. */
  readonly logBytes: number;
  readonly snapshots: readonly InspectedSnapshot[];
  /** Records whose checksums were found to match: the meta record, entries and snapshots. */
  readonly records: number;
  /** Why this server cannot start; empty: it can. */
  readonly faults: readonly string[];
}

/** Runs `work`. If it throws, adds the message to `errors` and returns null. */
function checked<A>(errors: string[], where: string, work: () => A): A | null {
  try {
    return withErrorContext(where, work);
  } catch (error) {
    errors.push((error as Error).message);
    return null;
  }
}

function inspectSnapshots(directory: string, owner: Meta): Promise<readonly InspectedSnapshot[]> {
  const inspected = listSnapshots(directory).map(async (listed) => {
    const advice = advise("damaged-data", "take a new snapshot, or replace this server");
    const read = verifySnapshot(directory, owner, listed, advice);
    const error = await read.then(
      () => null,
      (error: Error) => error.message,
    );
    return { ...listed, bytes: sizeOf(listed.path), fault: error };
  });
  return Promise.all(inspected);
}

async function inspect(database: DatabaseSync, directory: string): Promise<Inspection> {
  const errors: string[] = [];
  const path = databasePath(directory);
  checked(errors, path, () => checkDatabase(database, directory));
  const format = errors.length === 0 && { format: formatOf(database) };
  // Nothing can be said of a log whose meta record cannot be read.
  const log = loadLog(database, directory);
  const { meta } = log;
  checked(errors, directory, () => checkMark(log, directory));
  checked(errors, directory, () => checkQuarantine(directory));
  const identity = checked(errors, directory, () => readIdentityFile(directory));
  const clusterId = identity?.cluster?.id;
  const exclusion = identity
    ? exclusionOf({ id: meta.server, excluded: identity.excluded ?? null, stored: identity })
    : null;
  if (exclusion !== null) errors.push(`${directory}: ${nameOf(exclusion.message)}`);
  const entries = checked(errors, path, log.entries);
  const snapshots = await inspectSnapshots(directory, meta);
  const { snapshot } = meta;
  const base = snapshotPath(directory, snapshot);
  const found = snapshots.find((it) => it.path === base);
  if (snapshot.lastIndex > 0 && found === undefined) {
    errors.push(`${base}: the snapshot that the log begins at is missing; ${REPLACE.message}`);
  } else if (found !== undefined && found.fault !== null) {
    errors.push(found.fault);
  }
  const { cluster, server, currentTerm, votedFor, lastIndex, lastTerm } = meta;
  return {
    ...{ cluster, server, currentTerm, votedFor: nameOf(votedFor) },
    snapshot: { ...snapshot, configuration: withNames(snapshot.configuration) },
    ...(clusterId !== undefined && { clusterId }),
    firstIndex: snapshot.lastIndex + 1,
    ...{ lastIndex, lastTerm },
    ...format,
    writes: meta.sequence,
    logBytes: logBytesOf(directory),
    snapshots,
    records: 1 + (entries?.length ?? 0) + snapshots.filter((it) => it.fault === null).length,
    faults: errors,
  };
}

/**
 * Reads and checks all that the server of `directory` has stored. Rejects with StorageError if
 * there is no storage, the server runs, or its meta record cannot be read. Other errors are in the
 * result.
 */
export async function inspectStorage(path: string): Promise<Inspection> {
  const directory = absolutePath(path);
  using database = openToRead(directory);
  return await inspect(database, directory).catch((error) => {
    throw storageError(databasePath(directory), error);
  });
}
