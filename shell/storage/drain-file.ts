import { type FileHandle, open } from "node:fs/promises";
import { Flusher, writeAll } from "./files.ts";
import { CHUNK, piecesOf } from "./pieces.ts";

/**
 * Reads a scratch file, which shrinks by each chunk, so that it and its copy take the room of one.
 * A file shrinks only at its end. So its last chunk moves into the place of the one that was read,
 * and the second half is then read backwards.
 */
export async function* drainFile(path: string): AsyncGenerator<Uint8Array> {
  await using file = await open(path, "r+");
  const { size } = await file.stat();
  const count = Math.ceil(size / CHUNK);
  const lengthOf = (chunk: number): number => Math.min(CHUNK, size - chunk * CHUNK);
  const buffer = Buffer.allocUnsafeSlow(lengthOf(0));
  const spare = Buffer.allocUnsafeSlow(lengthOf(0));
  const flushed = new Flusher();
  for (let next = 0; next < count; next++) {
    const last = count - 1 - next;
    const chunk = buffer.subarray(0, lengthOf(next));
    const moved = spare.subarray(0, next < last ? lengthOf(last) : 0);
    const place = Math.min(next, last) * CHUNK;
    await Promise.all([fill(chunk, file, place), fill(moved, file, last * CHUNK)]);
    await Promise.all([writeAll(file, moved, place), file.truncate(last * CHUNK)]);
    await flushed.add(file, moved.length);
    yield* piecesOf(chunk);
  }
  // If a moved chunk has failed to reach the disk, old bytes may have been read in its place.
  if (count > 1) await file.datasync();
}

async function fill(target: Uint8Array, file: FileHandle, position: number): Promise<void> {
  for (let at = 0; at < target.length;) {
    const { bytesRead } = await file.read(target, at, target.length - at, position + at);
    if (bytesRead === 0) throw new Error("a scratch file was cut short");
    at += bytesRead;
  }
}
