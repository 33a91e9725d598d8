/** The calls on files of the current process. They throw as Node's do. */
import { posix } from "node:path";
import { type Disk, File, type Inode } from "./disk.ts";
import { currentProcess, type Drive, type Process } from "./process.ts";

export function fail(code: string, syscall: string, path: string): never {
  throw Object.assign(new Error(`${code}: ${syscall} '${path}'`), { code, syscall, path });
}

function access(kind: Parameters<Drive["access"]>[0], syscall: string, path: string): void {
  const code = currentProcess().around.drive.access(kind);
  if (code !== null) fail(code, syscall, path);
}

export const disk = (): Disk => currentProcess().around.disk;

export function inodeAt(path: string, syscall: string): Inode {
  return disk().names.get(path) ?? fail("ENOENT", syscall, path);
}

export function create(path: string, inode: Inode, syscall: string): void {
  inodeAt(posix.dirname(path), syscall);
  if (disk().names.has(path)) fail("EEXIST", syscall, path);
  access("name", syscall, path);
  disk().link(path, inode);
}

export function rename(from: string, to: string): void {
  const inode = inodeAt(from, "rename");
  access("name", "rename", to);
  disk().link(to, inode, from);
}

export function remove(path: string, options?: { readonly force?: boolean }): void {
  if (options?.force && !disk().names.has(path)) return;
  if (inodeAt(path, "unlink") === "directory") fail("EISDIR", "unlink", path);
  access("name", "unlink", path);
  disk().link(path, null);
}

export function list(path: string): readonly string[] {
  if (inodeAt(path, "scandir") !== "directory") fail("ENOTDIR", "scandir", path);
  return disk().list(path);
}

export class Descriptor {
  readonly kind = "file";
  readonly inode: Inode;
  readonly #process: Process = currentProcess();
  readonly #path: string;
  #position = 0;

  constructor(path: string, flags = "r") {
    if (!/^(r|a|wx?)\+?$/.test(flags)) throw new Error(`the simulator cannot open with "${flags}"`);
    const isNew = flags.includes("x") || (!flags.startsWith("r") && !disk().names.has(path));
    if (isNew) create(path, new File(), "open");
    this.inode = inodeAt(path, "open");
    this.#path = path;
    this.#process.resources.add(this);
    if (flags.startsWith("a")) this.#position = this.#file("open").size;
    if (flags.startsWith("w")) this.#file("open").bytes = Buffer.alloc(0);
  }

  read(target: Uint8Array, offset: number, length: number, position: number): number {
    if (position >= this.#file("read").size) return 0;
    const found = this.#file("read").bytes.subarray(position, position + length);
    target.set(found, offset);
    return found.length;
  }

  write(bytes: Uint8Array, position?: number): number {
    const file = this.#file("write");
    const code = this.#process.around.drive.access("write");
    // A write that fails may leave a part of its bytes.
    const length = code === null ? bytes.length : Math.floor(bytes.length / 256) * 128;
    if (length > 0) file.write(bytes.subarray(0, length), position ?? this.#position);
    if (code !== null) fail(code, "write", this.#path);
    if (position === undefined) this.#position += bytes.length;
    return bytes.length;
  }

  truncate(length: number): void {
    const file = this.#file("ftruncate");
    access("write", "ftruncate", this.#path);
    file.bytes = Buffer.from(file.bytes.subarray(0, length));
  }

  /** Returns the completion of the fsync, which may throw. */
  beginSync(): () => void {
    const { events, drive } = this.#process.around;
    const { inode } = this;
    const began = events.now;
    const wasOpen = this.#process.resources.has(this);
    const complete =
      inode === "directory" ? () => disk().syncDirectory(this.#path) : inode.beginSync();
    return () => {
      if (!wasOpen) fail("EBADF", "fsync", this.#path);
      const code = drive.access(inode !== "directory" && inode.hasGrown ? "allocate" : "sync");
      if (code !== null && inode !== "directory") inode.failSync();
      if (code !== null) fail(code, "fsync", this.#path);
      if (!drive.lies(events.now - began)) complete();
    };
  }

  close(): void {
    this.#process.resources.delete(this);
  }

  #file(syscall: string): File {
    if (!this.#process.resources.has(this)) fail("EBADF", syscall, this.#path);
    return this.inode === "directory" ? fail("EISDIR", syscall, this.#path) : this.inode;
  }
}
