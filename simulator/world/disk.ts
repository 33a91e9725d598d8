/**
 * A file system in memory that knows what is durable. As in POSIX, an fsync of a file covers its
 * bytes, and only an fsync of its directory covers its name. The blocks of a failed fsync lose all
 * later writes too, until they are cut off. On ext4 in Linux 6.12 that is so if they were new.
 */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { posix } from "node:path";

const EMPTY: Buffer = Buffer.alloc(0);
/** Smaller than a real one, as the records of a simulation are. */
const BLOCK = 64;

export class File {
  /** Never changed in place. */
  #bytes: Buffer;
  /** What a power cut leaves at least: these bytes, or so many of a file that only grows. */
  durable: Buffer | number;
  /** The real file that has the bytes while SQLite has it open. */
  backing: string | null = null;
  /** What a power cut leaves in the blocks that have failed, by their position. */
  readonly #stuck = new Map<number, Buffer>();

  constructor(bytes: Buffer = EMPTY, durable: Buffer | number = bytes) {
    this.#bytes = bytes;
    this.durable = durable;
  }

  get bytes(): Buffer {
    return this.backing === null ? this.#bytes : readFileSync(this.backing);
  }

  set bytes(bytes: Buffer) {
    if (this.backing === null) this.#bytes = bytes;
    else writeFileSync(this.backing, bytes);
    this.forgetCutBlocks();
  }

  get size(): number {
    return this.backing === null ? this.#bytes.length : statSync(this.backing).size;
  }

  write(bytes: Uint8Array, position: number): void {
    const changed = Buffer.concat([this.bytes], Math.max(this.size, position + bytes.length));
    changed.set(bytes, position);
    this.bytes = changed;
  }

  copy(): File {
    const copy = new File(this.bytes, this.durable);
    for (const [at, block] of this.#stuck) copy.#stuck.set(at, block);
    return copy;
  }

  /** Whether an fsync needs new blocks. */
  get hasGrown(): boolean {
    return this.size > (typeof this.durable === "number" ? this.durable : this.durable.length);
  }

  /** The disk has failed to store `bytes` as the file's contents. */
  failSync(bytes: Buffer = this.bytes): void {
    const old = this.torn(0);
    for (let at = 0; at < bytes.length; at += BLOCK) {
      const block = bytes.subarray(at, at + BLOCK);
      if (block.equals(old.subarray(at, at + block.length))) continue;
      this.#stuck.set(at, Buffer.concat([old.subarray(at)], BLOCK));
    }
  }

  forgetCutBlocks(): void {
    const size = this.#stuck.size > 0 ? this.size : 0;
    for (const at of this.#stuck.keys()) if (at >= size) this.#stuck.delete(at);
  }

  /** An fsync covers only what was written before it began. Returns its completion. */
  beginSync(): () => void {
    if (this.durable === Number.POSITIVE_INFINITY) return () => {};
    const covered = this.backing === null ? this.#bytes : this.size;
    return () => {
      this.durable = covered;
    };
  }

  /** The bytes after a power cut that keeps this share of what is not durable. */
  torn(share: number): Buffer {
    if (this.#stuck.size === 0) return this.#written(share);
    const bytes = Buffer.from(this.#written(share));
    for (const [at, block] of this.#stuck) block.copy(bytes, at);
    return bytes;
  }

  #written(share: number): Buffer {
    const { bytes, durable } = this;
    const old = typeof durable === "number" ? bytes.subarray(0, durable) : durable;
    if (share === 0) return old;
    if (share === 1) return bytes;
    const from = typeof durable === "number" ? old.length : 0;
    const end = from + Math.floor(share * (bytes.length - from));
    return Buffer.concat([bytes.subarray(0, end), old.subarray(end)]);
  }
}

export type Inode = File | "directory";
/** Names that change at once. Null deletes one. */
type Change = ReadonlyMap<string, Inode | null>;
type Names = Map<string, Inode>;

function carryOut(change: Change, names: Names): void {
  for (const [path, inode] of change) {
    if (inode === null) names.delete(path);
    else names.set(path, inode);
  }
}

export class Disk {
  readonly names: Names = new Map([["/", "directory"]]);
  readonly #durable: Names = new Map(this.names);
  /** The changes of each directory since its last fsync. */
  readonly #pending = new Map<string, Change[]>();

  list(directory: string): string[] {
    const paths = [...this.names.keys()].filter((it) => posix.dirname(it) === directory);
    return paths.flatMap((it) => posix.basename(it) || []).sort();
  }

  fileAt(path: string): File | undefined {
    const inode = this.names.get(path);
    return inode === "directory" ? undefined : inode;
  }

  /** Makes or deletes a name. With `from`, it is a rename. */
  link(path: string, inode: Inode | null, from?: string): void {
    const change = new Map([[path, inode]]);
    if (from !== undefined) change.set(from, null);
    carryOut(change, this.names);
    const directory = posix.dirname(path);
    this.#pending.set(directory, [...(this.#pending.get(directory) ?? []), change]);
  }

  syncDirectory(directory: string): void {
    for (const change of this.#pending.get(directory) ?? []) carryOut(change, this.#durable);
    this.#pending.delete(directory);
  }

  /** Whether a power cut leaves this name, and those of the directories above it. */
  isNameDurable(path: string): boolean {
    if (this.#durable.get(path) !== this.names.get(path)) return false;
    return path === "/" || this.isNameDurable(posix.dirname(path));
  }

  /** What the operating system does by itself after some seconds. */
  writeBack(): void {
    for (const [path, inode] of this.names) {
      if (inode === "directory") this.syncDirectory(path);
      else inode.beginSync()();
    }
  }

  /** The disk as a killed process leaves it: what was not durable still is not. */
  copy(): Disk {
    const copies = new Map<File, File>();
    const copyOf = <I extends Inode | null>(inode: I): I => {
      if (!(inode instanceof File)) return inode;
      if (!copies.has(inode)) copies.set(inode, inode.copy());
      return copies.get(inode) as I;
    };
    const copied = (change: Change): Change =>
      new Map([...change].map(([path, inode]) => [path, copyOf(inode)]));
    const disk = new Disk();
    carryOut(copied(this.names), disk.names);
    carryOut(copied(this.#durable), disk.#durable);
    for (const [path, changes] of this.#pending) disk.#pending.set(path, changes.map(copied));
    return disk;
  }

  /** `share` says for each file and directory how much is kept of what is not durable. */
  afterPowerCut(share: () => number): Disk {
    const names = new Map(this.#durable);
    for (const changes of this.#pending.values()) {
      const kept = changes.slice(0, Math.round(share() * changes.length));
      for (const change of kept) carryOut(change, names);
    }
    const disk = new Disk();
    for (const path of [...names.keys()].sort()) {
      if (!disk.names.has(posix.dirname(path))) continue;
      const inode = names.get(path) as Inode;
      disk.names.set(path, inode === "directory" ? inode : new File(inode.torn(share())));
    }
    carryOut(disk.names, disk.#durable);
    return disk;
  }
}
