/**
 * How every state was reached, in two bytes a state. States are numbered in the order they are
 * found, and breadth-first search expands them in that order, so parents are monotone: how many
 * states each found, and by which of its parent's actions each was found, tell the whole tree.
 */
import {
  type Checkpoint,
  readBlocks,
  readNumbers,
  writeBlocks,
  writeNumbers,
} from "./checkpoint.ts";
import type { Block, SpilledBlock, SpillStore } from "./spill-store.ts";

/** Numbers that are spilled together. */
const SEGMENT = 1 << 14;

/** A list of numbers from 0 on, in segments. Each number takes a byte if its whole segment can. */
class SmallNumbers {
  length = 0;
  private readonly store: SpillStore;
  private readonly full: SpilledBlock[] = [];
  private last = new Int32Array(SEGMENT);
  /** The bits of all numbers in `last`. */
  private bits = 0;
  /** The full segment that was read last. */
  private open: { readonly index: number; readonly numbers: Block | Uint8Array } | null = null;

  constructor(store: SpillStore) {
    this.store = store;
  }

  push(value: number): void {
    const offset = this.length++ & (SEGMENT - 1);
    this.last[offset] = value;
    this.bits |= value;
    if (offset < SEGMENT - 1) return;
    const { buffer } = this.bits < 256 ? new Uint8Array(this.last) : this.last.slice();
    this.full.push(this.store.put(new Int32Array(buffer)));
    this.bits = 0;
  }

  at(position: number): number {
    const index = Math.floor(position / SEGMENT);
    const spilled = this.full[index];
    if (spilled === undefined) return this.last[position % SEGMENT] as number;
    if (this.open?.index !== index) {
      const block = this.store.read(spilled);
      this.open = { index, numbers: block.length < SEGMENT ? new Uint8Array(block.buffer) : block };
    }
    return this.open.numbers[position % SEGMENT] as number;
  }

  save(to: Checkpoint): void {
    writeNumbers(to, this.length, this.bits);
    to.write(this.last);
    writeBlocks(to, this.store.readAll(this.full));
  }

  load(from: Checkpoint): void {
    [this.length = 0, this.bits = 0] = readNumbers(from);
    this.last = from.read();
    for (const block of readBlocks(from)) this.full.push(this.store.put(block));
  }
}

/** The search tree. State 0 is the initial one. */
export class Trail {
  private readonly childCounts: SmallNumbers;
  private readonly ordinals: SmallNumbers;
  /** States found so far by the parent whose count comes next. */
  private children = 0;

  constructor(store: SpillStore) {
    this.childCounts = new SmallNumbers(store);
    this.ordinals = new SmallNumbers(store);
  }

  /** A new state was found by action number `ordinal` of `parent`; parents never decrease. */
  add(parent: number, ordinal: number): void {
    while (this.childCounts.length < parent) {
      this.childCounts.push(this.children);
      this.children = 0;
    }
    this.ordinals.push(ordinal);
    this.children += 1;
  }

  save(to: Checkpoint): void {
    writeNumbers(to, this.children);
    this.childCounts.save(to);
    this.ordinals.save(to);
  }

  load(from: Checkpoint): void {
    this.children = readNumbers(from)[0] as number;
    this.childCounts.load(from);
    this.ordinals.load(from);
  }

  /** The ordinals of the actions from the initial state to the state of that number. */
  pathTo(state: number): readonly number[] {
    const path: number[] = [];
    let parent = this.childCounts.length;
    // States found by parents before `parent`, the initial state included.
    let found = this.ordinals.length + 1 - this.children;
    for (let at = state; at > 0; at = parent) {
      path.push(this.ordinals.at(at - 1));
      while (found > at) {
        parent -= 1;
        found -= this.childCounts.at(parent);
      }
    }
    return path.reverse();
  }
}
