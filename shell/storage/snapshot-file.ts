/**
 * Snapshots as files: a line of header with checksums, then the state machine's bytes (§5.1). A
 * backup is such a file that belongs to no server. They are written off the server's thread.
 */

import { createHash, randomUUID } from "node:crypto";
import { existsSync, readdirSync, rmSync } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { LogIndex, ServerId, Snapshot, Term } from "../../kernel/index.ts";
import { checksumOf, digest } from "../base/checksum.ts";
import { type SnapshotSource, untilAborted } from "../base/snapshot-source.ts";
import { type Advice, fail, OTHER_RELEASE, storageError } from "./errors.ts";
import { Flusher, syncDirectoryAsync, writeAll } from "./files.ts";
import { CHUNK, gathered, piecesOf } from "./pieces.ts";

export interface SnapshotOwner {
  readonly cluster: string;
  /** null: it is a backup. */
  readonly server: ServerId | null;
}

export interface SnapshotHeader extends SnapshotOwner {
  readonly format: number;
  readonly snapshot: Snapshot;
  /** The length of the state machine's bytes, which follow the header, and their checksum. */
  readonly bytes: number;
  readonly checksum: string;
}

/** A snapshot file that was read and verified. */
export interface SnapshotFile {
  readonly header: SnapshotHeader;
  readonly data: Uint8Array;
}

const FORMAT = 1;
const MAGIC = "quorate-snapshot";
const NAME = /^(\d{16})-(\d{16})\.snapshot$/;

export function snapshotsFolder(directory: string): string {
  return join(directory, "snapshots");
}

export function snapshotPath(
  directory: string,
  { lastIndex, lastTerm }: Pick<Snapshot, "lastIndex" | "lastTerm">,
): string {
  const padded = (n: number): string => `${n}`.padStart(16, "0");
  return join(snapshotsFolder(directory), `${padded(lastIndex)}-${padded(lastTerm)}.snapshot`);
}

export interface ListedSnapshot {
  readonly path: string;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** The snapshot files of a directory, oldest first. */
export function listSnapshots(directory: string): readonly ListedSnapshot[] {
  const folder = snapshotsFolder(directory);
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .sort()
    .flatMap((name) => {
      const [, index, term] = NAME.exec(name) ?? [];
      if (index === undefined) return [];
      return [{ path: join(folder, name), lastIndex: Number(index), lastTerm: Number(term) }];
    });
}

export function removeSnapshots(directory: string, isUnused: (index: LogIndex) => boolean): void {
  for (const { path, lastIndex } of listSnapshots(directory)) if (isUnused(lastIndex)) rmSync(path);
}

/** Deletes what crashes left half-written. */
export function removeTemporaryFiles(directory: string): void {
  const folder = snapshotsFolder(directory);
  for (const name of readdirSync(folder)) {
    if (name.startsWith(".") && name.endsWith(".tmp")) rmSync(join(folder, name));
  }
}

/**
 * Writes a snapshot or backup. Until all of it is durable, `path` stays as it was, also if this
 * fails, is aborted or crashes. Rejects with StorageError, or with what `chunks` throws.
 */
export async function writeSnapshotFile(
  path: string,
  owner: SnapshotOwner,
  snapshot: Snapshot,
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  signal?: AbortSignal,
): Promise<void> {
  const io = <A>(work: Promise<A>): Promise<A> =>
    work.catch((error: unknown) => Promise.reject(storageError(path, error)));
  const temporary = join(dirname(path), `.${randomUUID()}.tmp`);
  const file = await io(open(temporary, "wx", 0o600));
  try {
    const hash = createHash("sha256");
    // The header has the same length for every `bytes` and checksum: it is written last.
    const start = headerLine(owner, snapshot, 0, checksumOf("")).length;
    const flushed = new Flusher();
    let bytes = 0;
    const isStream = Symbol.asyncIterator in chunks;
    const toWrite = isStream ? gathered(signal ? untilAborted(chunks, signal) : chunks) : chunks;
    for await (const chunk of toWrite) {
      signal?.throwIfAborted();
      hash.update(chunk);
      await io(writeAll(file, chunk, start + bytes));
      await io(flushed.add(file, chunk.length));
      bytes += chunk.length;
    }
    await io(writeAll(file, headerLine(owner, snapshot, bytes, digest(hash)), 0));
    await io(file.sync());
    // Of two backups to one name, only one can claim it. Not every file system has hard links.
    if (owner.server === null) await claim(path);
    await io(rename(temporary, path));
    await io(syncDirectoryAsync(dirname(path)));
  } finally {
    await io(file.close());
    await io(rm(temporary, { force: true }));
  }
}

/** Makes the empty file `path`, unless the name is taken. */
export async function claim(path: string): Promise<void> {
  try {
    await (await open(path, "wx", 0o600)).close();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw storageError(path, error);
    fail(path, "the file exists", "give the name of a new file");
  }
}

function headerLine(
  { cluster, server }: SnapshotOwner,
  snapshot: Snapshot,
  bytes: number,
  checksum: string,
): Buffer {
  const of = (count: number): string =>
    JSON.stringify({ format: FORMAT, cluster, server, snapshot, bytes: count, checksum });
  // JSON does not mind spaces at its end.
  const text = of(bytes).padEnd(of(Number.MAX_SAFE_INTEGER).length);
  return Buffer.from(`${MAGIC} ${checksumOf(text)} ${text}\n`);
}

/** A snapshot file of which only the header was read. */
export interface OpenSnapshotFile extends SnapshotSource, AsyncDisposable {
  readonly header: SnapshotHeader;
}

/**
 * Opens a snapshot or backup, to read it in pieces. This and its reads fail with StorageError if it
 * is damaged; `advice` says what to do then.
 */
export async function openSnapshotFile(path: string, advice: Advice): Promise<OpenSnapshotFile> {
  const rethrown = (error: unknown): Promise<never> => Promise.reject(storageError(path, error));
  if (!existsSync(path)) fail(path, "there is no such file", advice);
  const file = await open(path, "r").catch(rethrown);
  const chunkAt = async (position: number, into: Buffer): Promise<Buffer> => {
    const { bytesRead } = await file.read(into, 0, into.length, position).catch(rethrown);
    return into.subarray(0, bytesRead);
  };
  try {
    const { size } = await file.stat();
    const newBuffer = (): Buffer => Buffer.allocUnsafeSlow(Math.min(CHUNK, size));
    const { header, start } = readHeader(path, await chunkAt(0, newBuffer()), advice);
    const cutShort = (end: number): never =>
      fail(path, `it holds ${end - start} bytes, not ${header.bytes}`, advice);
    if (size - start !== header.bytes) cutShort(size);
    const read = async function* (from: number): AsyncGenerator<Uint8Array> {
      const hash = from === 0 ? createHash("sha256") : null;
      let at = start + from;
      const buffer = newBuffer();
      do {
        const chunk = await chunkAt(at, buffer.subarray(0, size - at));
        if (chunk.length === 0 && at < size) cutShort(at);
        hash?.update(chunk);
        at += chunk.length;
        const isWrong = at === size && hash !== null && digest(hash) !== header.checksum;
        if (isWrong) fail(path, "the checksum does not match", advice);
        yield* piecesOf(chunk);
      } while (at < size);
    };
    return { header, bytes: header.bytes, read, [Symbol.asyncDispose]: () => file.close() };
  } catch (error) {
    await file.close();
    throw storageError(path, error);
  }
}

/** All bytes of `source`. */
export async function wholeOf({ bytes, read }: SnapshotSource): Promise<Uint8Array> {
  const data = new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer, 0, bytes);
  let at = 0;
  for await (const piece of read(0)) {
    data.set(piece, at);
    at += piece.length;
  }
  return data;
}

/** The header of a file that begins with `bytes`, and where the state machine's bytes begin. */
function readHeader(
  path: string,
  bytes: Buffer,
  advice: Advice,
): { readonly header: SnapshotHeader; readonly start: number } {
  const end = bytes.indexOf("\n");
  const line = bytes.subarray(0, Math.max(end, 0)).toString("utf8");
  const text = line.slice(MAGIC.length + 24);
  if (line !== `${MAGIC} ${checksumOf(text)} ${text}`) {
    fail(path, "the header's checksum does not match", advice);
  }
  const header = JSON.parse(text) as SnapshotHeader;
  if (header.format !== FORMAT) {
    fail(path, `its format is ${header.format}, not ${FORMAT}`, OTHER_RELEASE);
  }
  return { header, start: end + 1 };
}
