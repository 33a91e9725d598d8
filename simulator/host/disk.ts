/** A server's files, and the writes that are not durable yet. */
import type { HostDisk, HostFiles } from "./environment.ts";

interface Write {
  readonly name: string;
  readonly text: string;
  readonly isAppend: boolean;
  readonly done: (() => void) | undefined;
  /** It may be durable while its `done` still waits for its time. */
  isStored: boolean;
}

export interface DiskContext {
  /** Calls `complete` when the I/O that begins now has had its time, unless a crash is first. */
  readonly begin: (complete: () => void) => void;
  /** A write has become durable. */
  readonly changed: () => void;
}

/** The writes of one file become durable in order. Those of different files overtake each other. */
export class SimulatedDisk {
  readonly #files = new Map<string, string>();
  readonly #pending = new Map<string, Write[]>();
  /** Files of which a crash has lost a write, until another write of them is durable. */
  #lost = new Set<string>();
  #reads = 0;
  /** The file that was read last, if it did not exist; and whether a write of it had begun. */
  missing: { readonly name: string; readonly isWritten: boolean } | null = null;

  get isIdle(): boolean {
    return this.#pending.size === 0 && this.#reads === 0;
  }

  /** The disk as one run of a host sees it. */
  open(context: DiskContext): { readonly disk: HostDisk; readonly files: HostFiles } {
    const writer = (isAppend: boolean) => (name: string, text: string, done?: () => void) =>
      this.#write({ name, text, isAppend, done, isStored: false }, context);
    const [write, append] = [writer(false), writer(true)];
    const files: HostFiles = {
      read: (name) =>
        new Promise((resolve) => {
          this.#reads++;
          context.begin(() => {
            this.#reads--;
            resolve(this.#read(name));
          });
        }),
      write: (name, text) => new Promise((resolve) => write(name, text, resolve)),
      append: (name, text) => new Promise((resolve) => append(name, text, resolve)),
    };
    return { disk: { read: (name) => this.#read(name), write, append }, files };
  }

  /** The disk that a crash would leave. */
  copy(): SimulatedDisk {
    const disk = new SimulatedDisk();
    for (const [name, text] of this.#files) disk.#files.set(name, text);
    disk.#lost = new Set([...this.#lost, ...this.#pending.keys()]);
    return disk;
  }

  /** A crash loses the writes that are not durable. */
  crash(): void {
    for (const name of this.#pending.keys()) this.#lost.add(name);
    this.#pending.clear();
    this.#reads = 0;
  }

  #read(name: string): string | undefined {
    const text = this.#files.get(name);
    const isWritten = this.#pending.has(name) || this.#lost.has(name);
    this.missing = text === undefined ? { name, isWritten } : null;
    return text;
  }

  #write(write: Write, { begin, changed }: DiskContext): void {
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
    if (done === undefined) {
      for (const it of [...queue, write]) this.#store(it, changed);
      return;
    }
    this.#pending.set(name, queue);
    if (queue.push(write) === 1) next();
  }

  #store(write: Write, changed: () => void): void {
    const { name, text, isAppend, isStored } = write;
    if (isStored) return;
    write.isStored = true;
    this.#files.set(name, isAppend ? (this.#files.get(name) ?? "") + text : text);
    this.#lost.delete(name);
    changed();
  }
}
