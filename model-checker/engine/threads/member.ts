/**
 * What one thread does in a search by several. A level is divided into portions. Each key has an
 * owner: the thread that knows whether it was seen. All threads take their turns together. In each
 * turn, a thread does three things:
 *
 * 1. It finds the successors of a portion, and sends their keys to the owners.
 * 2. It looks up the keys that others sent it in the turn before, in the order of the portions.
 * 3. It builds the states that were found to be new, two turns after their portion.
 *
 * So nobody waits for an answer, and states are found in the same order as by one thread.
 */
import { VisitedSet } from "../../../tables/visited.ts";
import { Evidence } from "../evidence.ts";
import { type Findings, keepNew } from "../findings.ts";
import { Level } from "../level.ts";
import { type Plan, Successors } from "../successors.ts";

/** Keys that come in one turn, more or less. */
const MOST_KEYS = 1 << 18;
/** Turns from a portion to its findings. */
export const TURNS = 3;

/** New states in pieces, and how they were found. */
export interface Built {
  readonly findings: Findings;
  readonly pieces: readonly Int32Array<ArrayBuffer>[];
}

/** Whose key this is. */
export function ownerOf(low: number, threads: number): number {
  return (low >>> 0) % threads;
}

/** A portion on its way through three turns. */
class Portion {
  readonly successors: Successors;
  readonly evidence: Evidence;
  private readonly next = new Level();
  private record = new Int32Array(0);
  private isNew = new Uint8Array(0);
  private end = 0;
  private expanded = 0;

  constructor(plan: Plan) {
    this.evidence = new Evidence(plan.behaviour, plan.initial.length);
    this.successors = new Successors(plan, this.evidence, "states");
  }

  /** Copies the states, so that they are in one place. */
  load(pieces: readonly Int32Array[]): void {
    const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
    if (this.record.length < length) this.record = new Int32Array(2 * length);
    this.end = 0;
    for (const piece of pieces) {
      this.record.set(piece, this.end);
      this.end += piece.length;
    }
  }

  expand(): void {
    const { successors, end } = this;
    this.evidence.forget();
    successors.clear();
    this.expanded = 0;
    for (let at = 0; at < end; ) {
      successors.expand(this.record, at, this.expanded++);
      at += successors.headSize + (this.record[at + successors.headSize - 1] as number);
    }
  }

  /** The keys of the successors by owner: first one lane of all, then the other. */
  keys(threads: number): readonly Int32Array<ArrayBuffer>[] {
    const { size, low, high } = this.successors;
    const counts = new Int32Array(threads);
    for (let k = 0; k < size; k++) counts[ownerOf(low[k] as number, threads)]! += 1;
    const keys = Array.from(counts, (count) => new Int32Array(2 * count));
    const ends = new Int32Array(threads);
    for (let k = 0; k < size; k++) {
      const owner = ownerOf(low[k] as number, threads);
      const [own, end] = [keys[owner] as Int32Array, ends[owner]!++];
      own[end] = low[k] as number;
      own[end + (counts[owner] as number)] = high[k] as number;
    }
    return keys;
  }

  /** `answers`: by owner, whether each key that it got is new. */
  build(answers: readonly Uint8Array[]): Built {
    const { successors, evidence, next, expanded } = this;
    const { size, low, generated, mostUnsent } = successors;
    if (this.isNew.length < size) this.isNew = new Uint8Array(2 * size);
    const ends = new Int32Array(answers.length);
    let found = 0;
    for (let k = 0; k < size; k++) {
      const owner = ownerOf(low[k] as number, answers.length);
      const isNew = (answers[owner] as Uint8Array)[ends[owner]!++] as number;
      this.isNew[k] = isNew;
      found += isNew;
    }
    const [parents, ordinals] = [new Int32Array(found), new Int32Array(found)];
    keepNew(successors, this.isNew, next, evidence, { parents, ordinals });
    const findings = { expanded, generated, mostUnsent, size: found, parents, ordinals };
    const evidenceItems = evidence.take();
    return { findings: { ...findings, evidence: evidenceItems }, pieces: next.take() };
  }
}

/** One thread's part of a search. */
export class Member {
  readonly visited = new VisitedSet();
  private readonly threads: number;
  private readonly portions: readonly Portion[];
  private turn = 0;

  constructor(plan: Plan, threads: number) {
    this.threads = threads;
    this.portions = Array.from({ length: TURNS }, () => new Portion(plan));
  }

  private portion(age: number): Portion {
    return this.portions[(this.turn + TURNS - age) % TURNS] as Portion;
  }

  /** Bytes that the set of visited states needs before the next turns. */
  get bytesToGrow(): number {
    return this.visited.bytesToGrowFor(MOST_KEYS);
  }

  /** Begins a turn: the successors of these states, as keys by owner. */
  expand(pieces: readonly Int32Array[]): readonly Int32Array<ArrayBuffer>[] {
    this.turn += 1;
    this.portion(0).load(pieces);
    return this.expandAgain();
  }

  /** The same once more, now that what was missing is known. */
  expandAgain(): readonly Int32Array<ArrayBuffer>[] {
    this.portion(0).expand();
    return this.portion(0).keys(this.threads);
  }

  /** Looks up the keys that each thread found in the turn before: for each, whether it is new. */
  lookUp(keys: readonly Int32Array[]): readonly Uint8Array<ArrayBuffer>[] {
    return keys.map((both) => {
      const count = both.length / 2;
      if (!this.visited.reserve(count)) throw new RangeError("the visited set is full");
      const isNew = new Uint8Array(count);
      this.visited.addAll(both.subarray(0, count), both.subarray(count), count, isNew);
      return isNew;
    });
  }

  /** Ends a turn: the new states among the successors of two turns ago. */
  build(answers: readonly Uint8Array[]): Built {
    return this.portion(2).build(answers);
  }
}
