/** What a backup needs of a running server. */

import { noSnapshotText } from "../base/snapshot-source.ts";
import type { Task } from "../base/task.ts";
import type { IoHost } from "./io.ts";

/** Keeps lazy `parts` of the state as they are now, whatever later commands do. */
export type Pin = (parts: Iterable<string>) => Iterable<string>;

export interface BackupSource {
  /** The replica of its stored machine, if it has one. */
  readonly stored: object | undefined;
  /** Answers while the machine is at its applied index. */
  readonly read: Task<unknown>;
  readonly pin: Pin;
  /** As `SnapshotMaker.pace`. */
  readonly pace: Pin;
  /** Whether `pin` tests the parts by a round trip through `restore`. */
  readonly checksRoundTrip: boolean;
  /** `Restored.fields` of the machine's present state. */
  readonly fields: () => readonly string[] | undefined;
  /** Raises the alarm `no-snapshot`, because making a snapshot for a backup has thrown `error`. */
  readonly snapshotFailed: (error: unknown) => void;
}

/** It is a symbol, so that no program and no mock of a server meets this member. */
export const BACKUP_SOURCE: unique symbol = Symbol("backup source");

export interface HasBackupSource {
  readonly [BACKUP_SOURCE]: BackupSource;
}

export function backupSourceOf<S, R>(
  { driver, stored }: IoHost<S, R>,
  read: Task<S>,
): BackupSource {
  const { maker, replica, snapshots, trials } = driver().parts;
  return {
    stored: stored?.replica,
    read,
    pin: (parts) => maker.pin(parts),
    pace: (parts) => maker.pace(parts),
    checksRoundTrip: trials?.check.isRoundTrip === true,
    fields: () => replica.at.fields,
    snapshotFailed: (error) => snapshots.tried(noSnapshotText(error)),
  };
}
