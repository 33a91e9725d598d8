/**
 * Lends a simulated database and its write-ahead log to the real SQLite, as scratch files. The
 * database is durable unless a checkpoint has failed to grow it. The log is durable up to its last
 * fsync, so after a power cut SQLite's own recovery finds it cut short.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { type Disk, File } from "./disk.ts";
import { currentProcess } from "./process.ts";

const lent = new WeakMap<File, DatabaseFiles>();

export class DatabaseFiles {
  readonly real: string = currentProcess().around.scratchFile();
  readonly main: File;
  log: File | undefined;
  readonly #disk: Disk;
  readonly #logPath: string;
  #connections = 0;

  static borrow(disk: Disk, path: string): DatabaseFiles {
    const main = disk.fileAt(path) as File;
    const files = lent.get(main) ?? new DatabaseFiles(disk, path, main);
    lent.set(main, files);
    files.#connections++;
    return files;
  }

  private constructor(disk: Disk, path: string, main: File) {
    this.#disk = disk;
    this.#logPath = `${path}-wal`;
    this.main = main;
    writeFileSync(this.real, main.bytes);
    main.backing = this.real;
    main.durable = Number.POSITIVE_INFINITY;
    this.log = disk.fileAt(this.#logPath);
    if (this.log === undefined) return;
    this.log.durable = wholeCommits(this.log.torn(0)).length;
    writeFileSync(`${this.real}-wal`, wholeCommits(this.log.bytes));
    this.log.backing = `${this.real}-wal`;
  }

  /** Follows SQLite in making or deleting the log. It syncs the directory for that. */
  follow(): void {
    const exists = existsSync(`${this.real}-wal`);
    if (exists === (this.log !== undefined)) return;
    if (this.log !== undefined) this.log.backing = null;
    this.log = exists ? new File(undefined, 0) : undefined;
    if (this.log !== undefined) this.log.backing = `${this.real}-wal`;
    this.#disk.link(this.#logPath, this.log ?? null);
    this.#disk.syncDirectory(posix.dirname(this.#logPath));
  }

  /** The size of the database once a checkpoint has moved the log into it. */
  get nextSize(): number {
    const log = wholeCommits(this.log?.bytes ?? Buffer.alloc(0));
    if (log.length === 0) return this.main.size;
    const page = log.readUInt32BE(8);
    return page * log.readUInt32BE(log.length - page - FRAME_HEADER + 4);
  }

  /** A checkpoint has synced the log, and failed to sync the database. */
  failCheckpoint(): void {
    this.synced();
    const grown = Buffer.concat([this.main.bytes], Math.max(this.main.size, this.nextSize));
    this.main.failSync(grown);
    this.main.bytes = grown;
  }

  synced(): void {
    this.log?.forgetCutBlocks();
    this.log?.beginSync()();
  }

  giveBack(): void {
    this.follow();
    if (--this.#connections > 0) return;
    lent.delete(this.main);
    for (const file of [this.main, this.log]) {
      if (file === undefined) continue;
      const { bytes } = file;
      file.backing = null;
      file.bytes = bytes;
    }
    for (const end of ["", "-wal", "-shm"]) rmSync(this.real + end, { force: true });
  }
}

const LOG_HEADER = 32;
const FRAME_HEADER = 24;

/** SQLite would overwrite the rest, and the log's size would not tell where its commits end. */
function wholeCommits(log: Buffer): Buffer {
  if (log.length < LOG_HEADER) return log.subarray(0, 0);
  const frame = FRAME_HEADER + log.readUInt32BE(8);
  let end = 0;
  for (let at = LOG_HEADER; at + frame <= log.length; at += frame) {
    if (log.readUInt32BE(at + 4) > 0) end = at + frame;
  }
  return log.subarray(0, end);
}
