/**
 * Snapshots and backups read a state in parts, as fast as their disks take them. `apply` may change
 * that state in place, so before the next command the unread parts are copied out of the heap.
 */
import { deserialize, serialize } from "node:v8";
import { CHUNK, MAX_SNAPSHOT_BYTES } from "../interfaces/snapshot-source.ts";

export class StateReaders {
  #open: Reader[] = [];

  /**
   * Returns `parts` as they are now, provided that `detach` has finished before the state changes.
   */
  pin(parts: Iterable<string>): Iterable<string> {
    const reader = new Reader(parts[Symbol.iterator]());
    this.#open = [...this.#open.filter((it) => it.needsState), reader];
    return reader.parts();
  }

  /** Copies unread parts while there is time. Returns whether nobody needs the state any more. */
  detach(hasTime: () => boolean): boolean {
    for (let reader = this.#open[0]; reader !== undefined; reader = this.#open[0]) {
      if (!reader.needsState) this.#open.shift();
      else if (hasTime()) reader.copyChunk();
      else return false;
    }
    return true;
  }
}

class Reader {
  readonly #source: Iterator<string>;
  readonly #copies: Buffer[] = [];
  #copiedChars = 0;
  #thrown: { readonly error: unknown } | null = null;
  needsState = true;

  constructor(source: Iterator<string>) {
    this.#source = source;
  }

  *parts(): Generator<string> {
    try {
      while (this.#copies.length > 0 || this.needsState) {
        const copy = this.#copies.shift();
        yield copy === undefined ? this.#readChunk() : (deserialize(copy) as string);
      }
      if (this.#thrown !== null) throw this.#thrown.error;
    } finally {
      this.needsState = false;
    }
  }

  copyChunk(): void {
    const text = this.#readChunk();
    this.#copies.push(serialize(text));
    this.#copiedChars += text.length;
    if (this.#copiedChars > MAX_SNAPSHOT_BYTES) this.#fail(new RangeError("the text is too long"));
  }

  #readChunk(): string {
    let text = "";
    try {
      while (text.length < CHUNK && this.needsState) {
        const { done, value } = this.#source.next();
        if (done) this.needsState = false;
        else if (typeof value === "string") text += value;
        else throw new TypeError(`expected a text, got ${typeof value}`);
      }
    } catch (error) {
      this.#fail(error);
    }
    return text;
  }

  #fail(error: unknown): void {
    this.#thrown = { error };
    this.needsState = false;
  }
}
