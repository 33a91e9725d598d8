import type { Entry, LogIndex } from "../../kernel/index.ts";

/** The committed entries that a replica has not released yet. */
export class ApplyQueue {
  #entries: Entry[] = [];

  /** Throws if `entry` does not follow the entry `last`. */
  push(entry: Entry, last: LogIndex): void {
    const before = this.#entries.at(-1)?.index ?? last;
    if (entry.index !== before + 1) {
      throw new Error(`entry ${entry.index} cannot be applied after entry ${before}`);
    }
    this.#entries.push(entry);
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - (this.#entries[0]?.index ?? 0)];
  }

  /** May free the entries up to `index`, in amortised constant time for each. */
  release(index: LogIndex): void {
    const count = index + 1 - (this.#entries[0]?.index ?? Number.POSITIVE_INFINITY);
    if (2 * count >= this.#entries.length) this.#entries = this.#entries.slice(count);
  }

  clear(): void {
    this.#entries = [];
  }
}
