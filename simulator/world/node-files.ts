/** The parts of `node:fs` that the shell uses, on the disk of the current process. */
import { posix } from "node:path";
import type { File, Inode } from "./disk.ts";
import { blockForFsync, currentProcess } from "./process.ts";
import { create, Descriptor, disk, fail, inodeAt, list, remove, rename } from "./system-calls.ts";

type Data = string | Uint8Array;
type Callback<A> = (error: unknown, value?: A) => void;

/** Does `work` when the drive has taken its time. */
function later<A>(isSync: boolean, work: () => A, done: Callback<A>): void {
  const process = currentProcess();
  const complete = (): void => {
    let value: A;
    try {
      value = work();
    } catch (error) {
      return done(error);
    }
    done(null, value);
  };
  process.around.drive.wait(isSync, () => process.run(complete));
}

/** As `later`, with a promise of the sandbox. */
export function promised<A>(Inside: PromiseConstructor, work: () => A, isSync = false): Promise<A> {
  return new Inside((resolve, reject) => {
    later(isSync, work, (error, value) => (error === null ? resolve(value as A) : reject(error)));
  });
}

function statsOf(inode: Inode): object {
  return { size: inode === "directory" ? 0 : inode.size, isDirectory: () => inode === "directory" };
}

function bytesAt(path: string): Buffer {
  return Buffer.from((inodeAt(path, "open") as File).bytes);
}

function writeFile(target: string | Descriptor, data: Data, options?: { flush?: boolean }): void {
  const file = typeof target === "string" ? new Descriptor(target, "w") : target;
  try {
    file.write(Buffer.from(data));
    if (options?.flush) fsyncSync(file);
  } finally {
    if (file !== target) file.close();
  }
}

function writeRange(file: Descriptor, bytes: Uint8Array, ...range: number[]): number {
  const [offset = 0, length = bytes.length - offset, position] = range;
  // The system may write less than it is given.
  const taken = currentProcess().around.random() < 0.1 ? Math.ceil(length / 2) : length;
  return file.write(bytes.subarray(offset, offset + taken), position);
}

const fsync = (file: Descriptor, done: Callback<void>): void => later(true, file.beginSync(), done);

function fsyncSync(file: Descriptor): void {
  blockForFsync();
  file.beginSync()();
}

const fs = {
  // There are no permissions.
  constants: {},
  accessSync: () => {},
  existsSync: (path: string) => disk().names.has(path),
  statSync: (path: string, options?: { throwIfNoEntry?: boolean }) => {
    if (options?.throwIfNoEntry === false && !disk().names.has(path)) return undefined;
    return statsOf(inodeAt(path, "stat"));
  },
  readdirSync: (path: string, options?: { withFileTypes?: boolean }) => {
    if (!options?.withFileTypes) return list(path);
    return list(path).map((name) => ({
      name,
      ...statsOf(inodeAt(posix.join(path, name), "stat")),
    }));
  },
  readlinkSync: (path: string) => fail("EINVAL", "readlink", path),
  realpathSync: { native: (path: string) => path },
  mkdirSync: (path: string) => create(path, "directory", "mkdir"),
  renameSync: rename,
  rmSync: remove,
  readFileSync: (path: string, encoding?: BufferEncoding) =>
    encoding ? bytesAt(path).toString(encoding) : bytesAt(path),
  writeFileSync: writeFile,
  // A simulated disk fills up without warning.
  statfsSync: () => ({ blocks: 2 ** 30, bavail: 2 ** 30, bsize: 4096 }),
  openSync: (path: string, flags: string) => new Descriptor(path, flags),
  closeSync: (file: Descriptor) => file.close(),
  fstatSync: (file: Descriptor) => statsOf(file.inode),
  readSync: (file: Descriptor, ...range: Parameters<Descriptor["read"]>) => file.read(...range),
  writeSync: (file: Descriptor, data: Data, ...range: number[]) =>
    typeof data === "string"
      ? file.write(Buffer.from(data), range[0])
      : writeRange(file, data, ...range),
  write: (
    file: Descriptor,
    data: Uint8Array,
    ...rest: [number, number, number, Callback<number>]
  ) => later(false, () => writeRange(file, data, rest[0], rest[1], rest[2]), rest[3]),
  ftruncateSync: (file: Descriptor, length: number) => file.truncate(length),
  fsync,
  fdatasync: fsync,
  fsyncSync,
};

function handleOf(Inside: PromiseConstructor, file: Descriptor): object {
  const sync = (): Promise<void> => promised(Inside, file.beginSync(), true);
  const close = (): Promise<void> => promised(Inside, () => file.close());
  return {
    read: (...range: Parameters<Descriptor["read"]>) =>
      promised(Inside, () => ({ bytesRead: file.read(...range) })),
    write: (bytes: Uint8Array, ...range: number[]) =>
      promised(Inside, () => ({ bytesWritten: writeRange(file, bytes, ...range) })),
    writeFile: (data: Data) => promised(Inside, () => writeFile(file, data)),
    truncate: (length: number) => promised(Inside, () => file.truncate(length)),
    stat: () => promised(Inside, () => statsOf(file.inode)),
    sync,
    datasync: sync,
    close,
    [Symbol.asyncDispose]: close,
  };
}

export function fileModules(Inside: PromiseConstructor): Record<string, unknown> {
  return {
    "node:fs": fs,
    "node:fs/promises": {
      open: (path: string, flags: string) =>
        promised(Inside, () => handleOf(Inside, new Descriptor(path, flags))),
      rename: (from: string, to: string) => promised(Inside, () => rename(from, to)),
      rm: (...given: Parameters<typeof remove>) => promised(Inside, () => remove(...given)),
    },
  };
}
