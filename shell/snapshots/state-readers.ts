/**
 * Snapshots and backups read a state in parts, as fast as their disks take them. `apply` may change
 * that state in place, so before the next command the unread parts are copied out of the heap.
 * An immutable state needs no such copy, but its reader keeps alive what later commands replace.
 */
import { CHUNK, MAX_SNAPSHOT_BYTES } from "../base/snapshot-source.ts";

/**
 * A reader of an immutable state reads so many characters for each that is applied. So the commands
 * that it outlasts are at most a quarter of the state.
 */
const READ_FACTOR = 4;

export class StateReaders {
  /** The readers that may still need a state. */
  open: Reader[] = [];

  /**
   * Returns `parts` as they are now, provided that `detach` has finished before the state changes.
   * If nobody will read them, `dropParts` saves that work.
   */
  pin(parts: Iterable<string>): Iterable<string> {
    const reader = new Reader(parts[Symbol.iterator]());
    this.open = [...this.open.filter((it) => it.needsState), reader];
    const pinned = reader.parts();
    // A generator that has not begun would skip its `finally`.
    pinned.next();
    return pinned;
  }

  /** Before a command of `chars` characters: copies parts for the readers that lag. */
  keepAhead(chars: number): void {
    for (const reader of this.open) {
      reader.owed += READ_FACTOR * chars;
      while (reader.needsState && reader.owed > CHUNK) reader.copyChunk();
    }
    if (this.open[0]?.needsState === false) this.open.shift();
  }

  /** Copies unread parts while there is time. Returns whether nobody needs the state any more. */
  detach(hasTime: () => boolean): boolean {
    for (let reader = this.open[0]; reader !== undefined; reader = this.open[0]) {
      if (!reader.needsState) this.open.shift();
      else if (hasTime()) reader.copyChunk();
      else return false;
    }
    return true;
  }
}

/** Returns the function that gives `text` back. A part may end with half of a surrogate pair. */
function outOfHeap(text: string): () => string {
  const encoding = text.isWellFormed() ? "utf8" : "utf16le";
  const bytes = Buffer.from(text, encoding);
  return () => bytes.toString(encoding);
}

class Reader {
  /** Null once it is used up: even a generator that has ended keeps its state alive. */
  #source: Iterator<string> | null;
  readonly #copies: (() => string)[] = [];
  #copiedChars = 0;
  #thrown: { readonly error: unknown } | null = null;
  /** The characters by which it is behind the commands. */
  owed = 0;

  constructor(source: Iterator<string>) {
    this.#source = source;
  }

  get needsState(): boolean {
    return this.#source !== null;
  }

  *parts(): Generator<string> {
    try {
      yield "";
      while (this.#copies.length > 0 || this.needsState) {
        const copy = this.#copies.shift();
        yield copy === undefined ? this.#readChunk() : copy();
      }
      if (this.#thrown !== null) throw this.#thrown.error;
    } finally {
      this.#source = null;
      this.#copies.length = 0;
    }
  }

  copyChunk(): void {
    const text = this.#readChunk();
    this.#copies.push(outOfHeap(text));
    this.#copiedChars += text.length;
    if (this.#copiedChars > MAX_SNAPSHOT_BYTES) this.#fail(new RangeError("the text is too long"));
  }

  #readChunk(): string {
    let text = "";
    try {
      while (text.length < CHUNK && this.#source !== null) {
        const { done, value } = this.#source.next();
        if (done) this.#source = null;
        else if (typeof value === "string") text += value;
        else throw new TypeError(`expected a text, got ${typeof value}`);
      }
    } catch (error) {
      this.#fail(error);
    }
    this.owed -= text.length;
    return text;
  }

  #fail(error: unknown): void {
    this.#thrown = { error };
    this.#source = null;
  }
}
