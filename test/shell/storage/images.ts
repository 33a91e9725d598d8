/** Byte-exact images of a directory, which tests corrupt. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Durable } from "../../../kernel/index.ts";
import { DiskStore, type StorageOptions } from "../../../shell/storage/store.ts";

/** The files of a directory by their names below it. */
export type Image = Readonly<Record<string, Buffer>>;

/** The files as they are now, synced or not. */
export function imageOf(directory: string): Image {
  return Object.fromEntries(
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((it) => it.isFile())
      .map((it) => join(it.parentPath, it.name))
      .map((path) => [relative(directory, path), readFileSync(path)]),
  );
}

/** Replaces all files of `directory`. */
export function putImage(image: Image, directory: string): void {
  rmSync(directory, { recursive: true, force: true });
  for (const [name, bytes] of Object.entries(image)) {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
}

/** Starts a storage on `image`. Returns the recovered state, or the error message. */
export function startOn(image: Image, options: StorageOptions): Durable | string {
  putImage(image, options.directory);
  try {
    const store = DiskStore.open(options);
    try {
      return store.load();
    } finally {
      store.close();
    }
  } catch (error) {
    return (error as Error).message;
  }
}

/** A copy of `bytes` with one bit turned. */
export function flipped(bytes: Buffer, position: number, bit: number): Buffer {
  const copy = Buffer.from(bytes);
  copy[position] = (copy[position] ?? 0) ^ (1 << bit);
  return copy;
}

/** A copy of `bytes` with `length` zeros from `position` on. */
export function zeroed(bytes: Buffer, position: number, length: number): Buffer {
  const copy = Buffer.from(bytes);
  copy.fill(0, position, Math.min(position + length, copy.length));
  return copy;
}
