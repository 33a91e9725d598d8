/** Whether a disk can take an image, and still has room for the log. */

import { statfsSync, statSync } from "node:fs";
import { CodedError } from "../base/codes.ts";
import { unlessThrows } from "../base/error-message.ts";

export const TOO_LITTLE_ROOM = "too little room for an image";

export class NoRoom extends CodedError {
  readonly folder: string;
  /** The free bytes with which another attempt may succeed. */
  readonly needed: number;

  constructor(folder: string, needed: number, missing: number) {
    const amount = `${Math.max(1, Math.ceil(missing / 1e6))} MB are missing`;
    super("low-space", `${folder}: ${TOO_LITTLE_ROOM}: ${amount}; free that much on its disk`);
    this.folder = folder;
    this.needed = needed;
  }
}

/** Infinite if the file system does not tell. */
export function freeBytes(folder: string): number {
  const disk = unlessThrows(() => statfsSync(folder));
  return disk && disk.blocks > 0 ? disk.bavail * disk.bsize : Number.POSITIVE_INFINITY;
}

/** What stays free for the commands that come meanwhile. A larger image takes longer. */
export function reserveFor(imageBytes: number): number {
  return 4e6 + Math.min(imageBytes / 10, 1e9);
}

/** Throws `NoRoom` unless `folder` can take `bytes`, of which it has `written` already. */
export function assertRoom(folder: string, bytes: number, written = 0): void {
  const needed = bytes + reserveFor(bytes);
  const missing = needed - written - freeBytes(folder);
  if (missing > 0) throw new NoRoom(folder, needed, missing);
}

/** The same for one copy in each of `folders`, which may share a disk. The first has `written`. */
export function assertRoomInEach(folders: readonly string[], bytes: number, written: number): void {
  const disks = folders.map((it) => statSync(it).dev);
  for (const [at, folder] of folders.entries()) {
    const copies = disks.filter((it) => it === disks[at]).length;
    assertRoom(folder, copies * bytes, disks[at] === disks[0] ? written : 0);
  }
}
