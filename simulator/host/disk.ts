/** A server's files, and the writes that are not durable yet. */
import type { HostDisk } from "./environment.ts";

interface Write {
  readonly name: string;
  readonly text: string;
  readonly isAppend: boolean;
  readonly done: (() => void) | undefined;
}

export interface DiskContext {
  /** Calls `complete` when the write that begins now has had its time, unless a crash is first. */
  readonly begin: (complete: () => void) => void;
  /** A write has become durable. */
  readonly changed: () => void;
}

export class SimulatedDisk {
  readonly files = new Map<string, string>();
  #pending: Write[] = [];

  /** The disk as one run of a host sees it. */
  open({ begin, changed }: DiskContext): HostDisk {
    /** Writes that are durable, and whose `done` waits for its time. */
    const stored = new Set<Write>();
    const store = (write: Write): void => {
      if (stored.has(write)) return;
      stored.add(write);
      this.#store(write);
      changed();
    };
    const next = (): void =>
      begin(() => {
        const write = this.#pending.shift() as Write;
        store(write);
        if (this.#pending.length > 0) next();
        write.done?.();
      });
    const writer = (isAppend: boolean) => (name: string, text: string, done?: () => void) => {
      if (typeof text !== "string") throw new TypeError(`the contents of ${name} are no string`);
      const write = { name, text, isAppend, done };
      if (done === undefined) for (const it of [...this.#pending, write]) store(it);
      else if (this.#pending.push(write) === 1) next();
    };
    return { read: (name) => this.files.get(name), write: writer(false), append: writer(true) };
  }

  /** Another disk with the same durable files. */
  copy(): SimulatedDisk {
    const disk = new SimulatedDisk();
    for (const [name, text] of this.files) disk.files.set(name, text);
    return disk;
  }

  /** A crash loses the writes that are not durable. */
  crash(): void {
    this.#pending = [];
  }

  #store({ name, text, isAppend }: Write): void {
    this.files.set(name, isAppend ? (this.files.get(name) ?? "") + text : text);
  }
}
