/** A server's files, and the writes that are not durable yet. */
import type { FallibleWrites, HostFiles, StrictHostEnvironment } from "./environment.ts";

type Disks = Pick<StrictHostEnvironment, "disk" | "files" | "cachedDisk">;

interface Write {
  readonly name: string;
  readonly text: string;
  readonly kind: "write" | "append" | "sync";
  /** It came through `cachedDisk`, so it outlives a killed process. */
  readonly isCached: boolean;
  readonly done: (() => void) | undefined;
  /** Nothing is left to store, although its `done` may still wait for its time. */
  isStored: boolean;
}

/** How a write fails. One without a callback for its failure always throws. */
export const WRITE_FAILURES = ["throws", "lost", "stored"] as const;

export interface WriteFailure {
  readonly error: Error;
  readonly how: (typeof WRITE_FAILURES)[number];
}

export interface DiskContext {
  /** Null if the write that begins now works. */
  readonly failure: () => WriteFailure | null;
  /** Calls `complete` when the I/O that begins now has had its time, unless a crash is first. */
  readonly begin: (complete: () => void) => void;
  /** A write has become durable. */
  readonly changed: () => void;
  /** A write of `cachedDisk` has begun: it can be read, and is not durable. */
  readonly cached: () => void;
}

/** The writes of one file become durable in order. Those of different files overtake each other. */
export class SimulatedDisk {
  readonly #files = new Map<string, string>();
  readonly #pending = new Map<string, Write[]>();
  /** The contents of files that a killed process has left in the page cache. */
  #unsynced = new Map<string, string>();
  /** Files of which a crash has lost a write, until another write of them is durable. */
  #lost = new Set<string>();
  #reads = 0;
  /** The last entry that any run was given to apply: a state machine on this disk may have it. */
  applied = 0;
  /** The file that was read last, if it did not exist; and whether a write of it had begun. */
  missing: { readonly name: string; readonly isWritten: boolean } | null = null;

  get isIdle(): boolean {
    return this.#pending.size === 0 && this.#reads === 0;
  }

  get unsyncedFiles(): readonly string[] {
    return [...this.#unsynced.keys()];
  }

  /** The disk as one run of a host sees it. */
  open(context: DiskContext): Disks {
    const writer =
      (kind: Write["kind"], isCached: boolean): FallibleWrites["write"] =>
      (name, text, done, failed) => {
        const write = { name, text, kind, isCached, done, isStored: false };
        const failure = kind === "sync" ? null : context.failure();
        if (failure === null) return this.#write(write, context);
        const { error, how } = failure;
        if (how === "throws" || failed === undefined) throw error;
        this.#write({ ...write, done: () => failed(error), isStored: how === "lost" }, context);
      };
    const write = writer("write", false);
    const append = writer("append", false);
    const cachedDisk: Disks["cachedDisk"] = {
      read: (name) => this.#pageCache().get(name) ?? this.#read(name),
      write: writer("write", true),
      append: writer("append", true),
      sync: (name, done) => writer("sync", false)(name, "", done),
    };
    const files: HostFiles = {
      read: (name) =>
        new Promise((resolve) => {
          this.#reads++;
          context.begin(() => {
            this.#reads--;
            resolve(this.#read(name));
          });
        }),
      write: (name, text) => new Promise((done, failed) => write(name, text, done, failed)),
      append: (name, text) => new Promise((done, failed) => append(name, text, done, failed)),
    };
    return { disk: { read: (name) => this.#read(name), write, append }, files, cachedDisk };
  }

  /** The disk that a power failure would leave. */
  copy(): SimulatedDisk {
    const disk = new SimulatedDisk();
    disk.applied = this.applied;
    for (const [name, text] of this.#files) disk.#files.set(name, text);
    disk.#lost = new Set([...this.#lost, ...this.#pending.keys()]);
    return disk;
  }

  /** The disk that `kill -9` would leave. */
  copyWithCache(): SimulatedDisk {
    const disk = this.copy();
    disk.#unsynced = this.#pageCache();
    return disk;
  }

  /** The disk that `kill -9` would leave, with only this `share` of its longest file. */
  cutShort(share: number): SimulatedDisk {
    const disk = this.copy();
    for (const [name, text] of this.#pageCache()) disk.#files.set(name, text);
    const [longest] = [...disk.#files].sort((a, b) => b[1].length - a[1].length);
    if (longest) disk.#files.set(longest[0], longest[1].slice(0, share * longest[1].length));
    return disk;
  }

  /** A crash loses the writes that are not durable, but for those that the page cache keeps. */
  crash(keepsCache: boolean): void {
    this.#unsynced = keepsCache ? this.#pageCache() : new Map();
    for (const name of this.#pending.keys()) this.#lost.add(name);
    this.#pending.clear();
    this.#reads = 0;
  }

  #pageCache(): Map<string, string> {
    const cache = new Map(this.#unsynced);
    for (const write of [...this.#pending.values()].flat()) {
      if (!write.isCached || write.isStored) continue;
      cache.set(write.name, textAfter(cache.get(write.name) ?? this.#files.get(write.name), write));
    }
    return cache;
  }

  #read(name: string): string | undefined {
    const text = this.#files.get(name);
    const isWritten = this.#pending.has(name) || this.#lost.has(name);
    this.missing = text === undefined ? { name, isWritten } : null;
    return text;
  }

  #write(write: Write, { begin, changed, cached }: DiskContext): void {
    const { name, text, done } = write;
    if (typeof text !== "string") throw new TypeError(`the contents of ${name} are no string`);
    const queue = this.#pending.get(name) ?? [];
    const next = (): void =>
      begin(() => {
        const first = queue.shift() as Write;
        this.#store(first, changed);
        if (queue.length > 0) next();
        else this.#pending.delete(name);
        first.done?.();
      });
    queue.push(write);
    this.#pending.set(name, queue);
    if (write.isCached) cached();
    if (done !== undefined) {
      if (queue.length === 1) next();
      return;
    }
    // A blocking write does not wait in the queue.
    queue.pop();
    if (queue.length === 0) this.#pending.delete(name);
    for (const it of [...queue, write]) this.#store(it, changed);
  }

  #store(write: Write, changed: () => void): void {
    const { name, kind, isStored } = write;
    if (isStored) return;
    write.isStored = true;
    if (kind === "sync" && !this.#unsynced.has(name)) return;
    this.#files.set(name, textAfter(this.#unsynced.get(name) ?? this.#files.get(name), write));
    this.#unsynced.delete(name);
    this.#lost.delete(name);
    changed();
  }
}

function textAfter(before: string | undefined, { kind, text }: Write): string {
  return kind === "write" ? text : (before ?? "") + text;
}
