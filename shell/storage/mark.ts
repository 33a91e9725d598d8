/**
 * The high-water mark of durable writes, in a file beside the log. If a disk damages or loses the
 * end of the log, that looks like a crash before the last writes. The mark shows the difference. It
 * is written after each write without an fsync, so it may be too low, but never too high. A loss
 * goes unnoticed only if a power cut rolls the mark back too.
 */
import { closeSync, existsSync, fsyncSync, openSync, readSync, writeSync } from "node:fs";
import { join } from "node:path";
import { checksumOf } from "../base/checksum.ts";
import { fail, REPLACE } from "./errors.ts";
import { replaceFile, syncData, syncPath } from "./files.ts";
import { type Identity, ownerOf } from "./records.ts";

/** There are two slots in different sectors. If one is torn, the other is whole. */
const SLOT = 4096;
const LENGTH = 64;

function slotText(owner: string, sequence: number): string {
  return `${sequence} ${checksumOf(`mark ${owner} ${sequence}`)}\n`.padEnd(LENGTH);
}

export function markPath(directory: string): string {
  return join(directory, "mark");
}

export class Mark {
  readonly #file: number;
  readonly #owner: string;

  /** Makes a new mark for a directory in which `sequence` writes are durable. */
  constructor(directory: string, identity: Identity, sequence: number) {
    const path = markPath(directory);
    const owner = ownerOf(identity);
    const slot = slotText(owner, sequence);
    try {
      // Nothing shows whether a write to the old file has failed.
      replaceFile(path, [Buffer.from(slot.padEnd(SLOT, "\0") + slot)]);
    } catch (error) {
      // A full disk keeps the old one. If that loses a write, it is only too low.
      const { code } = error as NodeJS.ErrnoException;
      if (!existsSync(path) || (code !== "ENOSPC" && code !== "EDQUOT")) throw error;
    }
    syncPath(directory);
    this.#file = openSync(path, "r+");
    this.#owner = owner;
    try {
      // A crash may have come before the last write was marked. Now it may be acknowledged.
      this.note(sequence);
      fsyncSync(this.#file);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  note(sequence: number): void {
    writeSync(this.#file, slotText(this.#owner, sequence), SLOT * (sequence % 2));
  }

  sync(): Promise<void> {
    return syncData(this.#file);
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** The count of a mark; null if there is no mark. Throws if no slot is good and this server's. */
export function readMark(directory: string, identity: Identity): number | null {
  const path = markPath(directory);
  if (!existsSync(path)) return null;
  const file = openSync(path, "r");
  try {
    const sequences = [0, 1].flatMap((slot) => {
      const bytes = Buffer.alloc(LENGTH);
      readSync(file, bytes, 0, LENGTH, slot * SLOT);
      const text = bytes.toString("latin1");
      const sequence = Number.parseInt(text, 10);
      return text === slotText(ownerOf(identity), sequence) ? [sequence] : [];
    });
    if (sequences.length === 0) fail(path, "it has no good count of this server", REPLACE);
    return Math.max(...sequences);
  } finally {
    closeSync(file);
  }
}
