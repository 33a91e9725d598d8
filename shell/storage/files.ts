/** Durable directory creation, replacement of files, fsync of directories, and sizes. */
import {
  accessSync,
  chmodSync,
  closeSync,
  constants,
  existsSync,
  fdatasync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import { unlessThrows } from "../base/error-message.ts";

/**
 * Makes a directory and its parents if they do not exist, and their names durable. One that exists
 * may not be durable: `mkdir` does not fsync, and an earlier start may have ended before it did.
 * Throws the system's error.
 */
export function makeDirectory(path: string, mode = 0o700): void {
  const directory = resolve(path);
  makeWithParents(directory, mode);
  syncWayTo(directory);
}

/** An existing file may be readable by everybody. */
export function hideFromOthers(path: string): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined || (stats.mode & 0o007) === 0 || !stats.isFile()) return;
  // It may be another user's, or its file system may have no modes.
  unlessThrows(() => chmodSync(path, stats.mode & 0o700));
}

/** Throws the system's error unless files can be made in `path`, once that is made. */
export function checkWritable(path: string): void {
  const directory = resolve(path);
  const parent = dirname(directory);
  if (!existsSync(directory) && parent !== directory) checkWritable(parent);
  // With the final slash, a file is refused.
  else accessSync(directory + sep, constants.W_OK);
}

/**
 * Node's own recursive `mkdirSync` never returns if an existing parent takes no directories, as
 * `/proc` does. This function tries each directory twice at most.
 */
function makeWithParents(directory: string, mode: number): void {
  const parent = dirname(directory);
  try {
    makeOne(directory, mode);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT" || parent === directory) throw error;
    makeWithParents(parent, mode);
    makeOne(directory, mode);
  }
}

function makeOne(directory: string, mode: number): void {
  const isThere = (): boolean =>
    existsSync(directory) && statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true;
  if (isThere()) return;
  try {
    mkdirSync(directory, { mode });
  } catch (error) {
    // Another process may have made it meanwhile.
    if (!isThere()) throw error;
  }
}

/** The directories that hold the names on the way to `path`, also where a link leads. */
function* foldersAbove(path: string): Generator<string> {
  const parent = dirname(path);
  if (parent === path) return;
  yield parent;
  yield* foldersAbove(parent);
  const target = targetOf(path);
  // `join` would resolve ".." without regard to links.
  if (target !== null) yield* foldersAbove(isAbsolute(target) ? target : parent + sep + target);
}

/** Null unless `path` is a link. */
function targetOf(path: string): string | null {
  try {
    // With a final slash, the target would not be seen as a link itself.
    return readlinkSync(path).replace(/(?<=.)\/+$/, "");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EINVAL") throwUnlessOutOfReach(error);
    return null;
  }
}

/**
 * A path may pass through a directory that this user may not read, whose name is not UTF-8, or
 * whose file system has no fsync.
 */
const OUT_OF_REACH = ["EACCES", "EPERM", "ERR_ACCESS_DENIED", "ENOENT", "EROFS", "ENOSYS"];

function throwUnlessOutOfReach(error: unknown): void {
  if (!OUT_OF_REACH.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
}

/** Makes every name on the way to `path` durable. */
export function syncWayTo(path: string): void {
  for (const folder of new Set(foldersAbove(resolve(path)))) {
    try {
      syncPath(folder);
    } catch (error) {
      throwUnlessOutOfReach(error);
    }
  }
}

export async function syncWayToAsync(path: string): Promise<void> {
  for (const folder of new Set(foldersAbove(resolve(path)))) {
    await syncDirectoryAsync(folder).catch(throwUnlessOutOfReach);
  }
}

/**
 * Whether `error` says that a directory does not support fsync: on Windows, and on some network
 * file systems. Their names are as durable as they get. PostgreSQL and SQLite go on as well.
 */
function isUnsupported(error: unknown): boolean {
  const { code = "" } = error as NodeJS.ErrnoException;
  const onWindows = process.platform === "win32" ? ["EPERM", "EISDIR", "EACCES"] : [];
  return ["EINVAL", "ENOTSUP", ...onWindows].includes(code);
}

/** Fsyncs a file, or a directory, which makes its entries durable. */
export function syncPath(path: string): void {
  try {
    const file = openSync(path, "r");
    try {
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  }
}

export function writeAt(file: number, bytes: Buffer, position: number): void {
  for (let at = 0; at < bytes.length;) {
    at += writeSync(file, bytes, at, bytes.length - at, position + at);
  }
}

/** Opens a new, empty file. One of that name may be left from a failed write, and is deleted. */
export function openNew(path: string, mode = 0o600): number {
  rmSync(path, { force: true });
  return openSync(path, "wx", mode);
}

/**
 * Puts a new file with durable contents in the place of `path`, or throws and leaves that as it is.
 * The caller fsyncs the directory.
 */
export function replaceFile(
  path: string,
  chunks: Iterable<Buffer>,
  temporary = `${path}.tmp`,
  mode?: number,
): void {
  const file = openNew(temporary, mode);
  try {
    let at = 0;
    for (const chunk of chunks) {
      writeAt(file, chunk, at);
      at += chunk.length;
    }
    fsyncSync(file);
    renameSync(temporary, path);
  } catch (error) {
    unlessThrows(() => rmSync(temporary));
    throw error;
  } finally {
    closeSync(file);
  }
}

/** The promise of a call that takes a callback. */
export function completed(call: (done: (error: unknown) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => call((error) => (error ? reject(error) : resolve())));
}

/** Of Node's calls, only this and fsync flush the drive's cache on macOS. */
export function syncData(file: number): Promise<void> {
  return completed((done) => fdatasync(file, done));
}

export async function syncDirectoryAsync(directory: string): Promise<void> {
  try {
    await using folder = await open(directory, "r");
    await folder.sync();
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  }
}

/** The bytes of a file, or of all files in a directory. 0 if it does not exist. */
export function sizeOf(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.size ?? 0;
  return readdirSync(path).reduce((total, name) => total + sizeOf(join(path, name)), 0);
}

export async function writeAll(
  file: FileHandle,
  bytes: Uint8Array,
  position: number,
): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    at += (await file.write(bytes, at, bytes.length - at, position + at)).bytesWritten;
  }
}

const FLUSHED_BYTES = 1 << 25;

/** Flushes a large file while it is written. Its backlog would hold up the fsyncs of the log. */
export class Flusher {
  #bytes = 0;

  async add(file: { datasync(): Promise<void> }, bytes: number): Promise<void> {
    this.#bytes += bytes;
    if (this.#bytes < FLUSHED_BYTES) return;
    this.#bytes = 0;
    await file.datasync();
  }
}
