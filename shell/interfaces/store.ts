/**
 * A server's disk: Figure 3.1's persistent state, snapshots (§5.1), and its identity. A data
 * directory is one, and `memoryStorage` is a whole stand-in for tests.
 */
import type { Durable, LogIndex, PersistEffect, ServerId, Snapshot } from "../../kernel/index.ts";
import type { LogFunction } from "../base/log.ts";
import type { SnapshotSource } from "../base/snapshot-source.ts";
import type { DataIdentity, StoredIdentity } from "./identity.ts";

/** Where a server keeps its identity. */
export interface IdentityStore {
  readonly read: () => StoredIdentity;
  /** With `mustBeDurable` it returns after the fsync, or throws `StorageError`. */
  readonly write: (identity: StoredIdentity, mustBeDurable: boolean) => void;
}

/** Where a server keeps its `SealRecord`. A write that fails is dropped. */
export interface SealStore {
  /** Undefined if there is none. */
  readonly read: () => unknown;
  readonly write: (record: object, mustBeDurable: boolean) => void;
}

/** What a server stores about itself and its peers, beside its log. */
export interface PeerRegistry {
  readonly identity: IdentityStore;
  readonly seal: SealStore;
  readonly own: () => DataIdentity;
  /** Whether the removal of this server from the cluster was committed. */
  readonly isRemoved: (id: ServerId) => boolean;
  /** All servers whose removal was committed. */
  readonly removed: () => readonly ServerId[];
  readonly remove: (ids: readonly ServerId[]) => void;
  /** Undoes `remove` for names that were never members. */
  readonly forgetRemoval: (ids: readonly ServerId[]) => void;
}

/**
 * Lets the server delete snapshots at which its log will never begin. The calls are rare, and
 * synchronous so that no deletion overtakes a later save. An error stops the server.
 */
export interface SnapshotFiles {
  /** The `lastIndex` of each stored snapshot. */
  readonly list: () => readonly LogIndex[];
  /** Does nothing if there is no such snapshot. It need not be durable. */
  readonly delete: (lastIndex: LogIndex) => void;
  /** Whether their folder was deleted or moved. The server then keeps its whole log. */
  readonly isGone: () => boolean;
}

export interface DiskUsage {
  /** The segments of the log, and the database. */
  readonly log: number;
  /** Snapshots, those included that are being written. */
  readonly snapshots: number;
}

/** Its methods throw, or reject with, `StorageError`. They change no value that they are given. */
export interface Store {
  /** Names this store in the files of a state machine on disk, which must belong to one log. */
  ownerName(server: ServerId): string;
  /** The folder that holds the snapshots; null if they are in memory. */
  readonly snapshotsFolder: string | null;
  readonly snapshotFiles: SnapshotFiles;
  readonly peerRegistry: PeerRegistry;
  /** What is stored. It only reads, so that a start which fails afterwards has changed no file. */
  load(): Durable;
  /** Makes durable what `load` has read. Only the first call acts. */
  recover(log: LogFunction): void;
  /** Makes one write durable, all of it or nothing: see `durableAfter`. Calls do not overlap. */
  write(write: PersistEffect): Promise<void>;
  /**
   * Stores all bytes of a snapshot durably, or none. Each chunk is made when it is asked for, and
   * other work happens between two. A snapshot that is stored already stays as it is.
   */
  saveSnapshot(
    snapshot: Snapshot,
    chunks: Iterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void>;
  /** As `saveSnapshot`, but it replaces a stored one. It stores nothing if `chunks` throws. */
  replaceSnapshot(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void>;
  /** Snapshots from before the beginning of the durable log may have been deleted. */
  readSnapshot(snapshot: Snapshot): Promise<Uint8Array>;
  /** It can be read until it is disposed of, even if it is deleted meanwhile. */
  openSnapshot(snapshot: Snapshot): Promise<SnapshotSource & AsyncDisposable>;
  /** The bytes of its files, for the metrics; null if they are not known. */
  diskUsage(): DiskUsage | null;
  /** A file that the next start needs, and that was deleted or replaced; null if there is none. */
  lostFile(): string | null;
  /** Keeps any server from starting on this store until an operator has examined it. */
  quarantine(why: string): void;
}
