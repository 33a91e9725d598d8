/**
 * The durable state of one server in one directory. A call that fails poisons it: its outcome is
 * unknown, so every later call fails too.
 */

import { existsSync } from "node:fs";
import { basename } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import {
  type Configuration,
  type Durable,
  type Entry,
  initialDurable,
  type PersistEffect,
  promiseOf,
  type ServerId,
  type Snapshot,
} from "../../kernel/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type SnapshotFiles, StorageError } from "../interfaces/services.ts";
import {
  checkDatabase,
  databasePath,
  flagIdentityRecords,
  formatOf,
  initialize,
  isBlank,
  loadMeta,
  lockDatabase,
  settleDatabase,
} from "./database.ts";
import { firstDataEntry } from "./empty-directory.ts";
import { fail, REPLACE, storageError, withErrorContext } from "./errors.ts";
import { makeDirectory, syncDirectoryAsync, syncPath } from "./files.ts";
import { checkIdentity, checkMark, loadSnapshot, openSnapshot, verifySnapshot } from "./load.ts";
import { Mark, markPath } from "./mark.ts";
import { rewrite } from "./migrate.ts";
import { openPeerRegistry } from "./peer-registry.ts";
import { checkQuarantine, quarantine } from "./quarantine.ts";
import type { Meta } from "./records.ts";
import {
  listSegments,
  metaAfter,
  newSalt,
  type Replayed,
  replaySegments,
} from "./segment-format.ts";
import { SegmentLog } from "./segment-log.ts";
import {
  listSnapshots,
  type OpenSnapshotFile,
  removeSnapshots,
  removeTemporaryFiles,
  snapshotPath,
  snapshotsFolder,
  writeSnapshotFile,
} from "./snapshot-file.ts";
import { validateWrite } from "./validate-write.ts";

export interface StorageOptions {
  /** Made if it does not exist, for this user only. */
  readonly directory: string;
  /** The cluster's name: the same for all of its servers, and for no other cluster. */
  readonly cluster: string;
  readonly server: ServerId;
  /** The bootstrap configuration: the voters, or none for a server that will be added. */
  readonly founding: Configuration;
}

/** Makes the directory if it does not exist. Throws if it is neither a storage nor empty. */
function prepareDirectory(directory: string, mayHold: readonly string[]): void {
  withErrorContext(directory, () => {
    makeDirectory(directory, 0o700);
    if (existsSync(databasePath(directory))) return;
    const entry = firstDataEntry(directory, mayHold);
    if (entry === undefined) return;
    const name = basename(databasePath(directory));
    fail(directory, `it holds "${entry}" but no "${name}"`, "give an empty directory");
  });
}

/** Fills a new database with `first`, and converts the log of an earlier release. */
function prepareDatabase(database: DatabaseSync, options: StorageOptions, first: Durable): void {
  const { directory, cluster, server } = options;
  if (isBlank(database)) {
    if (existsSync(markPath(directory)) || listSegments(directory).length > 0) {
      fail(databasePath(directory), "it is empty, but was not always", REPLACE);
    }
    const { currentTerm, votedFor, snapshot } = first;
    const { lastIndex, lastTerm } = snapshot;
    const state = { currentTerm, votedFor, snapshot, lastIndex, lastTerm };
    initialize(database, { cluster, server, sequence: 1, ...state, salt: newSalt() });
  }
  checkDatabase(database, directory);
  checkIdentity(loadMeta(database, directory), options, directory);
  checkQuarantine(directory);
  if (formatOf(database) === 3) settleDatabase(database, directory);
  else rewrite(database, directory, 3);
}

/** Throws unless the log has every write that was acknowledged. */
function replay(database: DatabaseSync, directory: string): Replayed {
  const log = replaySegments(directory, loadMeta(database, directory));
  log.entries();
  checkMark(log, directory);
  return log;
}

/** What a start can read need not be durable. */
function syncSnapshots(directory: string, base: Snapshot): void {
  makeDirectory(snapshotsFolder(directory), 0o700);
  removeTemporaryFiles(directory);
  for (const { path, lastIndex } of listSnapshots(directory)) {
    if (lastIndex >= base.lastIndex) syncPath(path);
  }
  syncPath(snapshotsFolder(directory));
}

interface Closable {
  close(): void;
}

/** Closes the last first, and all of them even if one fails. */
function closeAll(opened: Closable[]): void {
  try {
    opened.pop()?.close();
  } finally {
    if (opened.length > 0) closeAll(opened);
  }
}

/**
 * All open stores of this process. Without this reference, garbage collection could close a
 * database and release its lock, and another server could start on the directory.
 */
export const openStores: Set<Store> = new Set();

export class Store {
  readonly directory: string;
  readonly peerRegistry: ReturnType<typeof openPeerRegistry>;
  readonly #database: DatabaseSync;
  readonly #log: SegmentLog;
  readonly #mark: Mark;
  readonly #opened: Closable[];
  #meta: Meta;
  /** The entries that the start has read, until they are loaded or the log changes. */
  #found: readonly Entry[] | null;
  #poison: StorageError | null = null;

  /**
   * Opens the store of `options`, or makes it in an empty directory: then it holds `first`.
   * Throws StorageError if it is in use, belongs to another server or cannot be trusted.
   */
  static open(options: StorageOptions, first: Durable = initialDurable(options.founding)): Store {
    const { directory } = options;
    prepareDirectory(directory, first.snapshot.lastIndex > 0 ? ["snapshots"] : []);
    const locked = lockDatabase(directory);
    const opened: Closable[] = [locked];
    try {
      const { database } = locked;
      withErrorContext(databasePath(directory), () => prepareDatabase(database, options, first));
      return withErrorContext(directory, () => new Store(database, directory, opened));
    } catch (error) {
      closeAll(opened);
      throw error;
    }
  }

  private constructor(database: DatabaseSync, directory: string, opened: Closable[]) {
    const found = replay(database, directory);
    const { snapshot, sequence } = found.meta;
    this.directory = directory;
    this.#database = database;
    this.#opened = opened;
    this.#meta = found.meta;
    this.#found = found.entries();
    // The log names a snapshot, and the mark counts the log's writes: each is synced after that.
    syncSnapshots(directory, snapshot);
    this.#log = new SegmentLog(directory, found);
    opened.push(this.#log);
    this.#mark = new Mark(directory, found.meta, sequence);
    opened.push(this.#mark);
    this.#removeBefore(snapshot);
    this.peerRegistry = openPeerRegistry(
      directory,
      () => this.#meta.sequence,
      () => this.#guarded(() => flagIdentityRecords(database)),
    );
    opened.push(this.peerRegistry);
    openStores.add(this);
  }

  /** What is durable now. Throws StorageError if an entry cannot be trusted. */
  load(): Durable {
    return this.#guarded(() => {
      const { currentTerm, votedFor, snapshot } = this.#meta;
      const entries = this.#found ?? replay(this.#database, this.directory).entries();
      this.#found = null;
      return { currentTerm, votedFor, snapshot, entries, ...promiseOf(this.#meta) };
    });
  }

  /**
   * Makes `write` durable. Rejects with StorageError, and from then on always. Calls must not
   * overlap.
   */
  async write(write: PersistEffect): Promise<void> {
    try {
      this.#validate(write);
      const meta = metaAfter(this.#meta, this.#meta.sequence + 1, write);
      this.#found = null;
      const beginsSegment = this.#log.append(meta, write);
      await this.#log.sync();
      if (this.#poison !== null) throw this.#poison;
      this.#mark.note(meta.sequence);
      this.#meta = meta;
      // Other writes must not list the snapshots: clients may have taken every descriptor.
      if (write.snapshot !== null) this.#removeBefore(meta.snapshot);
      else if (beginsSegment) this.#log.compact(meta.snapshot.lastIndex);
      // Without this, a power cut could hide the loss of a whole segment.
      if (beginsSegment) await this.#mark.sync();
    } catch (error) {
      throw this.#poisoned(error, this.#log.path);
    }
  }

  #validate(write: PersistEffect): void {
    if (this.#poison !== null) throw this.#poison;
    const error = validateWrite(this.#meta, write);
    if (error !== null) fail(this.#log.path, error, "report this as a bug");
    const { snapshot } = write;
    if (snapshot !== null && !existsSync(snapshotPath(this.directory, snapshot))) {
      const what = "the log was to begin at it, but it is not stored";
      fail(snapshotPath(this.directory, snapshot), what, "report this as a bug");
    }
  }

  /** Only once no power cut can take the log back to an older snapshot. */
  #removeBefore({ lastIndex }: Snapshot): void {
    removeSnapshots(this.directory, (it) => it < lastIndex);
    this.#log.compact(lastIndex);
  }

  /** Stores a snapshot, unless it is stored already. Rejects as `writeSnapshotFile` does. */
  async saveSnapshot(
    snapshot: Snapshot,
    chunks: Iterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#poison !== null) throw this.#poison;
    const path = snapshotPath(this.directory, snapshot);
    // A damaged file is written anew.
    const isStored =
      existsSync(path) &&
      (await verifySnapshot(this.directory, this.#meta, snapshot, "").then(
        () => true,
        () => false,
      ));
    try {
      // A crash may have come between its rename and the fsync that makes the name durable.
      if (isStored) await syncDirectoryAsync(snapshotsFolder(this.directory));
      else await writeSnapshotFile(path, this.#meta, snapshot, chunks, signal);
    } catch (error) {
      throw isStored || error instanceof StorageError ? this.#poisoned(error) : error;
    }
  }

  /** Stores a snapshot in the place of any of its name. An error of `chunks` harms nothing. */
  async replaceSnapshot(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#poison !== null) throw this.#poison;
    const path = snapshotPath(this.directory, snapshot);
    await writeSnapshotFile(path, this.#meta, snapshot, chunks, signal).catch((error: unknown) => {
      throw error instanceof StorageError ? error : new StorageError({ message: messageOf(error) });
    });
  }

  /** The bytes of a snapshot. Rejects with StorageError if they are not stored, or damaged. */
  async readSnapshot(snapshot: Snapshot): Promise<Uint8Array> {
    return loadSnapshot(...this.#placeOf(snapshot));
  }

  async openSnapshot(snapshot: Snapshot): Promise<OpenSnapshotFile> {
    return openSnapshot(...this.#placeOf(snapshot));
  }

  readonly snapshotFiles: SnapshotFiles = {
    list: () => this.#guarded(() => listSnapshots(this.directory).map((it) => it.lastIndex)),
    delete: (index) => this.#guarded(() => removeSnapshots(this.directory, (it) => it === index)),
  };

  #placeOf(snapshot: Snapshot): Parameters<typeof openSnapshot> {
    if (this.#poison !== null) throw this.#poison;
    // Without the snapshot that the log begins at, the rest of the log is worth nothing.
    const isBase = snapshot.lastIndex === this.#meta.snapshot.lastIndex;
    return [this.directory, this.#meta, snapshot, isBase ? REPLACE : "take a new snapshot"];
  }

  quarantine(why: string): void {
    this.#guarded(() => quarantine(this.directory, why));
  }

  close(): void {
    openStores.delete(this);
    // The numbers of its descriptors may soon be those of other files.
    this.#poison ??= new StorageError({ message: `${this.directory}: the storage is closed` });
    closeAll(this.#opened);
  }

  /** Runs `work` unless the store is poisoned. An error poisons it. */
  #guarded<A>(work: () => A): A {
    if (this.#poison !== null) throw this.#poison;
    try {
      return work();
    } catch (error) {
      throw this.#poisoned(error);
    }
  }

  /** Poisons the store, and returns the first error there was. */
  #poisoned(error: unknown, where = this.directory): StorageError {
    this.#poison ??= storageError(where, error);
    return this.#poison;
  }
}
