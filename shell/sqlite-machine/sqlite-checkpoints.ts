/**
 * The checkpoints of a machine's database. SQLite would ignore one that fails, and repeat it in the
 * same blocks, which can then lose every write: see `../storage/README.md`. So the machine makes
 * checkpoints itself, writes no more after a failure, and copies its files at the next start.
 */
import { closeSync, existsSync, openSync, readSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unlessThrows } from "../base/error-message.ts";
import { fail, MAKE_ROOM } from "../storage/errors.ts";
import { replaceFile, sizeOf, syncPath } from "../storage/files.ts";
import { freeBytes, reserveFor } from "../storage/room.ts";
import type { OwnConnection } from "./sqlite-guard.ts";

/** A checkpoint blocks the thread until its pages are on the disk, so it gets only so many. */
const LOG_BYTES = 1_024_000;
/** Of the write-ahead log: `sqlite.org/fileformat.html`, §4.1. */
const [LOG_HEADER, FRAME_HEADER] = [32, 24];
const [IO_ERROR, FULL] = [10, 13];

export function pragma(database: OwnConnection, name: string): number {
  return Number(database.prepare(`PRAGMA ${name}`).get()?.[name]);
}

/**
 * Tells when the write-ahead log has taken `LOG_BYTES`. Node has no such hook, and SQLite reuses
 * the file, so its size does not tell. But the header of a frame changes when the log reaches it.
 */
class LogWatch {
  readonly #path: string;
  readonly #headers = Buffer.alloc(2 * FRAME_HEADER);
  #positions: readonly number[] = [];
  #before: Buffer | null = null;
  /** Open for one batch of commands. SQLite has no lock on it that closing could release. */
  #file: number | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** The log either begins anew, or goes on after the `frames` that it has. */
  restart(pageBytes: number, frames: number): void {
    const more = Math.floor(LOG_BYTES / pageBytes);
    this.#positions = [more, frames + more].map(
      (it) => LOG_HEADER + it * (FRAME_HEADER + pageBytes),
    );
    this.#before = Buffer.from(this.#read());
  }

  get isDue(): boolean {
    return this.#before === null || !this.#read().equals(this.#before);
  }

  #read(): Buffer {
    // Clients may have taken every descriptor. Then the checkpoint comes later.
    this.#file ??= unlessThrows(() => this.#open());
    if (this.#file === undefined) return this.#headers;
    for (const [at, position] of this.#positions.entries()) {
      readSync(this.#file, this.#headers, at * FRAME_HEADER, FRAME_HEADER, position);
    }
    return this.#headers;
  }

  #open(): number {
    const file = openSync(this.#path, "r");
    void Promise.resolve().then(() => {
      this.#file = undefined;
      unlessThrows(() => closeSync(file));
    });
    return file;
  }
}

export class Checkpoints {
  readonly #path: string;
  readonly #log: string;
  /** Empty files. They need no fsync, because a reboot shows what the disk really has. */
  readonly #markers: { readonly growing: string; readonly failed: string };
  readonly #watch: LogWatch;
  #failure: unknown = null;

  constructor(path: string) {
    const hidden = join(dirname(path), `.${basename(path)}`);
    this.#path = path;
    this.#log = `${path}-wal`;
    this.#watch = new LogWatch(this.#log);
    this.#markers = { growing: `${hidden}.growing`, failed: `${hidden}.failed` };
  }

  /** Replaces the files by copies if a write to them may have failed. No connection is open. */
  repair(temporary: string): void {
    const markers = Object.values(this.#markers).filter((it) => existsSync(it));
    if (markers.length === 0) return;
    const bytes = Math.max(sizeOf(this.#path), sizeOf(this.#log));
    const missing = bytes + reserveFor(bytes) - freeBytes(this.#path);
    if (missing <= 0) {
      for (const path of [this.#path, this.#log].filter((it) => existsSync(it))) {
        replaceFile(path, chunksOf(path), temporary, statSync(path).mode);
      }
      // Another process may still read the old files, and must share nothing with the new ones.
      rmSync(`${this.#path}-shm`, { force: true });
      syncPath(dirname(this.#path));
    } else if (markers.includes(this.#markers.failed)) {
      const what = `a disk error requires a copy: ${Math.ceil(missing / 1e6)} MB are missing`;
      fail(this.#path, what, MAKE_ROOM);
    }
    for (const marker of markers) rmSync(marker);
  }

  /** Notes that an fsync has failed, and throws its error. */
  readonly failed = (error: unknown): never => {
    this.#failure ??= error;
    leave(this.#markers.failed);
    throw error;
  };

  assertHealthy(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  /** Call it before each transaction. */
  runIfDue(writer: OwnConnection): void {
    this.assertHealthy();
    if (this.#watch.isDue) this.run(writer);
  }

  /** Returns whether all pages have moved: a reader or a full disk may prevent that. */
  run(writer: OwnConnection, mode: "PASSIVE" | "TRUNCATE" = "PASSIVE"): boolean {
    this.assertHealthy();
    const pageBytes = pragma(writer, "page_size");
    const grows = pragma(writer, "page_count") * pageBytes > sizeOf(this.#path);
    // The process may be killed before it sees the error.
    if (grows) leave(this.#markers.growing);
    try {
      const moved = writer.prepare(`PRAGMA wal_checkpoint(${mode})`).get();
      const frames = Number(moved?.["log"]);
      // It is -1 while another process makes a checkpoint.
      if (frames >= 0) this.#watch.restart(pageBytes, frames);
      return frames === moved?.["checkpointed"];
    } catch (error) {
      const result = ((error as { errcode?: number }).errcode ?? 0) & 0xff;
      // The file system has refused the bytes, so the disk has lost none.
      if (result === FULL) return false;
      if (result === IO_ERROR) this.failed(error);
      throw error;
    } finally {
      if (grows && this.#failure === null) unlessThrows(() => rmSync(this.#markers.growing));
    }
  }
}

function leave(marker: string): void {
  unlessThrows(() => closeSync(openSync(marker, "a", 0o600)));
}

/** `copyFileSync` may share the blocks of the old file. */
function* chunksOf(path: string): Generator<Buffer> {
  const [file, buffer] = [openSync(path, "r"), Buffer.allocUnsafe(1 << 16)];
  try {
    for (let at = 0, length = 1; length > 0; at += length) {
      length = readSync(file, buffer, 0, buffer.length, at);
      yield buffer.subarray(0, length);
    }
  } finally {
    closeSync(file);
  }
}
