/**
 * Reads a stopped server's directory for a backup. A damaged one may be the last copy, so it gives
 * its newest whole snapshot, and the entries after that up to the first that is damaged.
 */
import { accessSync, constants, existsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import {
  type Durable,
  type Entry,
  initialDurable,
  type ServerId,
  type Snapshot,
} from "../../kernel/index.ts";
import { unlessThrows } from "../base/error-message.ts";
import type { StorageError } from "../base/errors.ts";
import {
  checkDatabase,
  checkUnlocked,
  databasePath,
  formatOf,
  isOfLaterRelease,
  loadMeta,
  openToRead,
} from "../storage/database.ts";
import { advise, fail, REPLACE, storageError } from "../storage/errors.ts";
import { checkMark, loadLog, loadSnapshot, verifySnapshot } from "../storage/load.ts";
import { entriesOfTable } from "../storage/log-tables.ts";
import { markPath } from "../storage/mark.ts";
import { absolutePath } from "../storage/paths.ts";
import { checkQuarantine } from "../storage/quarantine.ts";
import type { Identity } from "../storage/records.ts";
import { listSegments, segmentPath, wholeEntriesAfter } from "../storage/segment-format.ts";
import { listSnapshots, openSnapshotFile } from "../storage/snapshot-file.ts";

/** What a stopped server has stored: its log, and the bytes of the snapshot before it. */
export interface Stored {
  /** Both names are empty if no whole file has them. */
  readonly cluster: string;
  readonly server: ServerId;
  readonly durable: Durable;
  /** Null if the log begins with the cluster. */
  readonly data: Uint8Array | null;
  /** Why its server would not start from it: it is damaged, or quarantined. */
  readonly warnings?: readonly string[];
  /** If it is damaged: which entries may be missing, and which uncommitted. */
  readonly loss?: string;
}

type Read<D> = (...where: Parameters<typeof loadSnapshot>) => Promise<D>;
type Found<D> = Omit<Stored, "data"> & { readonly data: D | null; readonly damage?: StorageError };

const ADVICE = advise("damaged-data", "use the directory of another server");
const NOTHING = initialDurable({ voters: [], outgoingVoters: [], learners: [] });

/**
 * Reads all that the server of `directory` has stored, or what is whole of it: see `warnings`.
 * Rejects with StorageError if the server runs, or if nothing is whole.
 */
export async function readStored(directory: string): Promise<Stored> {
  const { damage, ...stored } = await readStoredWith(absolutePath(directory), loadSnapshot);
  if (damage && stored.data === null && stored.durable.entries.length === 0) throw damage;
  return stored;
}

/** As `readStored`, but `data` is what `read` makes of the snapshot, and nothing need be whole. */
export async function readStoredWith<D>(directory: string, read: Read<D>): Promise<Found<D>> {
  const found = await readWhole(directory, read).catch((error: unknown) =>
    salvage(directory, read, storageError(directory, error)),
  );
  try {
    checkQuarantine(directory);
    return found;
  } catch (error) {
    return {
      ...found,
      warnings: [...(found.warnings ?? []), storageError(directory, error).message],
    };
  }
}

async function readWhole<D>(directory: string, read: Read<D>): Promise<Found<D>> {
  using database = openToRead(directory);
  checkDatabase(database, directory);
  const log = loadLog(database, directory);
  const { cluster, server, currentTerm, votedFor, snapshot, lastIndex } = log.meta;
  const durable = { currentTerm, votedFor, snapshot, entries: log.entries() };
  checkMark(log, directory);
  // Without its segments and its mark, a log looks new.
  if (!existsSync(markPath(directory))) fail(directory, 'the file "mark" is missing', REPLACE);
  if (lastIndex === 0 && listSnapshots(directory).length > 0) {
    fail(log.end, "the log before the newest snapshot is damaged or missing", REPLACE);
  }
  const data = snapshot.lastIndex > 0 ? await read(directory, log.meta, snapshot, ADVICE) : null;
  return { cluster, server, durable, data };
}

async function salvage<D>(
  directory: string,
  read: Read<D>,
  damage: StorageError,
): Promise<Found<D>> {
  checkUnlocked(directory);
  checkPermissions(directory);
  using database = unlessThrows(() => openToRead(directory));
  if (database && isOfLaterRelease(database)) throw damage;
  const row = database && unlessThrows(() => loadMeta(database, directory));
  const base = await newestWholeSnapshot(directory, row);
  const { cluster, server } = row ?? base ?? { cluster: "", server: "" };
  const { snapshot } = base ?? NOTHING;
  const later =
    database && row && row.salt === undefined
      ? wholeRows(database, directory).filter(({ index }) => index > snapshot.lastIndex)
      : wholeEntriesAfter(directory, snapshot.lastIndex, row?.salt);
  const [first] = later;
  // A snapshot from a leader may have replaced the log.
  const entries =
    first?.index === snapshot.lastIndex + 1 && first.term >= snapshot.lastTerm ? later : [];
  const currentTerm = entries.at(-1)?.term ?? snapshot.lastTerm;
  const data = base ? await read(directory, base, snapshot, ADVICE) : null;
  const loss =
    `the log is whole up to entry ${snapshot.lastIndex + entries.length}: acknowledged commands ` +
    `after it may be missing, and those after entry ${snapshot.lastIndex} may be uncommitted`;
  const warnings = [damage.message];
  return {
    cluster,
    server,
    durable: { currentTerm, votedFor: null, snapshot, entries },
    data,
    warnings,
    loss,
    damage,
  };
}

/** A file that only another user may read is not lost, and must not be left out. */
function checkPermissions(directory: string): void {
  try {
    const segments = listSegments(directory).map((it) => segmentPath(directory, it));
    const snapshots = listSnapshots(directory).map((it) => it.path);
    for (const path of [...segments, ...snapshots, databasePath(directory)])
      accessSync(path, constants.R_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") throw storageError(directory, error);
  }
}

async function newestWholeSnapshot(
  directory: string,
  known: Identity | undefined,
): Promise<(Identity & { readonly snapshot: Snapshot }) | undefined> {
  for (const listed of unlessThrows(() => listSnapshots(directory).toReversed()) ?? []) {
    try {
      await using file = await openSnapshotFile(listed.path, ADVICE);
      const { cluster, server, snapshot } = file.header;
      const owner = { cluster, server: server ?? "" };
      await verifySnapshot(directory, known ?? owner, listed, ADVICE);
      return { ...owner, snapshot };
    } catch {
      // An older one may be whole.
    }
  }
  return undefined;
}

function wholeRows(database: DatabaseSync, directory: string): readonly Entry[] {
  const [format, meta] = [formatOf(database) as 1 | 2, loadMeta(database, directory)];
  const entries: Entry[] = [];
  unlessThrows(() => {
    for (const entry of entriesOfTable(database, format, meta, directory)) entries.push(entry);
  });
  return entries;
}
