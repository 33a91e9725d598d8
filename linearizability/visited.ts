/** The visited set of configurations: an exact hash table in typed arrays. */
import { mixHash } from "./data.ts";

export interface Identity<State> {
  readonly equal: (a: State, b: State) => boolean;
  readonly hash: (state: State) => number;
}

const FIRST_CAPACITY = 64;

function grown(old: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const array = new Int32Array(length);
  array.set(old);
  return array;
}

/** The words of a mask: `exact` ones, then those of pending operations. */
export interface Width {
  readonly exact: number;
  readonly optional: number;
}

/**
 * A set of configurations (level, mask, state), with subsumption: a configuration counts as visited
 * if one that used only a subset of its pending operations was.
 */
export class Visited<State> {
  size = 0;
  readonly #width: number;
  readonly #exact: number;
  readonly #identity: Identity<State>;
  /** By hash: the entry number plus one, or 0. The load factor is at most 1/2. */
  #slots = new Int32Array(2 * FIRST_CAPACITY);
  #hashes = new Int32Array(FIRST_CAPACITY);
  #levels = new Int32Array(FIRST_CAPACITY);
  #masks: Int32Array<ArrayBuffer>;
  readonly #states: State[] = [];

  constructor({ exact, optional }: Width, identity: Identity<State>) {
    const width = exact + optional;
    this.#width = width;
    this.#exact = exact;
    this.#identity = identity;
    this.#masks = new Int32Array(width * FIRST_CAPACITY);
  }

  /** Adds a configuration; false if it was visited or is subsumed. The mask is copied. */
  add(level: number, mask: Int32Array, state: State): boolean {
    let hash = mixHash(level, this.#identity.hash(state));
    for (let word = 0; word < this.#exact; word++) hash = mixHash(hash, mask[word] as number);
    const last = this.#slots.length - 1;
    let slot = hash & last;
    for (
      let entry = this.#slots[slot] as number;
      entry !== 0;
      entry = this.#slots[slot] as number
    ) {
      if (this.#isAt(entry - 1, hash, level, mask, state)) return false;
      slot = (slot + 1) & last;
    }
    if (this.size === this.#hashes.length) {
      this.#grow();
      slot = this.#free(hash);
    }
    this.#slots[slot] = this.size + 1;
    this.#hashes[this.size] = hash;
    this.#levels[this.size] = level;
    this.#masks.set(mask, this.size * this.#width);
    this.#states.push(state);
    this.size++;
    return true;
  }

  #isAt(entry: number, hash: number, level: number, mask: Int32Array, state: State): boolean {
    if (this.#hashes[entry] !== hash || this.#levels[entry] !== level) return false;
    const start = entry * this.#width;
    for (let word = 0; word < this.#exact; word++) {
      if (this.#masks[start + word] !== mask[word]) return false;
    }
    for (let word = this.#exact; word < this.#width; word++) {
      if (((this.#masks[start + word] as number) & ~(mask[word] as number)) !== 0) return false;
    }
    return this.#identity.equal(this.#states[entry] as State, state);
  }

  #free(hash: number): number {
    const last = this.#slots.length - 1;
    let slot = hash & last;
    while (this.#slots[slot] !== 0) slot = (slot + 1) & last;
    return slot;
  }

  #grow(): void {
    const capacity = 2 * this.#hashes.length;
    this.#hashes = grown(this.#hashes, capacity);
    this.#levels = grown(this.#levels, capacity);
    this.#masks = grown(this.#masks, this.#width * capacity);
    this.#slots = new Int32Array(2 * capacity);
    for (let entry = 0; entry < this.size; entry++) {
      this.#slots[this.#free(this.#hashes[entry] as number)] = entry + 1;
    }
  }
}
