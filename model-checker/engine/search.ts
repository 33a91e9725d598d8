/** Breadth-first search over tables of numbers: it knows no protocol, only moves and their keys. */
import { VisitedSet } from "../../tables/visited.ts";
import {
  type Checkpoint,
  readBlocks,
  readNumbers,
  writeBlocks,
  writeNumbers,
} from "../basics/checkpoint.ts";
import type { Block, Shelf } from "../basics/shelf.ts";
import { Trail } from "../basics/trail.ts";
import { AROUND, Evidence, GENERATED, ORDINAL, PARENT, SET, STEP } from "./evidence.ts";
import { type Findings, keepNew } from "./findings.ts";
import { firstRecord } from "./first.ts";
import { Frontier } from "./frontier.ts";
import { Level } from "./level.ts";
import { NONE } from "./records.ts";
import { Successors, type Task } from "./successors.ts";

/** Successors that are probed together: their places in the visited set are in the cache then. */
const BATCH = 512;
/** New states that one state is allowed for on average, when room is made ahead. */
const SUCCESSORS = 16;
/** Chunks of new states that go to the frontier together. Only the last one is not full. */
const CHUNKS = 16;

/** One thing that happens between two states. */
export interface Edge {
  /** The move, or `LOSS`. */
  readonly slot: number;
  /** The packet that leaves the network, or `NONE`. */
  readonly removed: number;
  /** What was in flight before. */
  readonly packets: readonly number[];
}

/** A violated property and how to get there. */
export interface Found {
  readonly property: string;
  readonly path: readonly Edge[];
}

/** A search in progress: call `expandSome` until it says that nothing is left. */
export class Search {
  distinct = 1;
  generated = 1;
  depth = 0;
  /** The most messages of a step that was left out for lack of room in the network, or `NONE`. */
  mostUnsent = NONE;
  readonly frontier: Frontier;
  private violation: { property: string; ordinals: readonly number[] } | null = null;

  private readonly task: Task;
  private readonly successors: Successors;
  private readonly evidence: Evidence;
  private visited = new VisitedSet();
  private readonly trail: Trail;
  private readonly first: Int32Array;

  private readonly next = new Level();
  /** Where the next state to expand is, how many were, and how many of them are in the batch. */
  private piece: Block = new Int32Array(0);
  private at = 0;
  private expanded = 0;
  private batched = 0;
  private isNew = new Uint8Array(0);
  private kept = { parents: new Int32Array(0), ordinals: new Int32Array(0) };

  constructor(task: Task, shelf: Shelf) {
    const { behaviour, initial } = task;
    this.task = task;
    this.frontier = new Frontier(shelf);
    this.trail = new Trail(shelf);
    this.evidence = new Evidence(behaviour, initial.length);
    this.successors = new Successors(task, this.evidence, "states");
    this.first = firstRecord(task);
    this.successors.identify(this.first, 0);
    this.visited.add(this.successors.records.low, this.successors.records.high);
    this.frontier.putBack(this.first.slice());
    const property = behaviour.judge.onState(initial, this.first[0] as number);
    if (property !== null) this.violation = { property, ordinals: [] };
  }

  get isViolated(): boolean {
    return this.violation !== null;
  }

  /** States found whose successors are not yet known. */
  get queue(): number {
    return this.distinct - this.expanded;
  }

  /** Bytes needed before `states` more are expanded: 0 if there is room for what they find. */
  bytesToExpand(states: number): number {
    return this.visited.bytesToGrowFor(states * SUCCESSORS + BATCH);
  }

  /** Puts all that waits into the frontier, and gives away the keys of all states. */
  handOver(): Iterable<Block> {
    if (this.batched > 0) this.flush();
    const { visited, frontier, piece } = this;
    frontier.putBack(piece.slice(this.at));
    frontier.add(this.next.take());
    this.at = piece.length;
    this.visited = new VisitedSet();
    return visited.blocks();
  }

  /** Keeps the search, after its `keys` were handed over. */
  async save(to: Checkpoint, keys: Iterable<Block> | AsyncIterable<Block>): Promise<void> {
    const { distinct, generated, depth, mostUnsent, expanded } = this;
    const { judge, surroundings } = this.task.behaviour;
    writeNumbers(to, distinct, generated, depth, mostUnsent, expanded);
    writeNumbers(to, ...judge.seen());
    to.write(surroundings.known.toArray());
    this.trail.save(to);
    this.frontier.save(to);
    for await (const block of keys) to.write(block);
    writeBlocks(to, []);
  }

  /** Goes on where `save` was called, if the task is the same. Returns the keys of all states. */
  load(from: Checkpoint): Iterable<Block> {
    const [distinct, generated, depth, mostUnsent, expanded] = readNumbers(from);
    Object.assign(this, { distinct, generated, depth, mostUnsent, expanded });
    this.task.behaviour.judge.remember(readNumbers(from));
    this.task.behaviour.surroundings.repeat(from.read());
    this.trail.load(from);
    this.frontier.load(from);
    return readBlocks(from);
  }

  /** Takes over the keys of all states. */
  takeOver(keys: Iterable<Block>): void {
    this.visited = new VisitedSet();
    this.visited.reserve(this.distinct);
    for (const block of keys) this.visited.addBlock(block);
  }

  /** Expands up to `count` states; false when nothing is left, or a violation was found. */
  expandSome(count: number): boolean {
    for (let i = 0; i < count && this.violation === null; i++) {
      if (this.at === this.piece.length && !this.takePiece()) return false;
      const { successors, piece } = this;
      successors.expand(piece, this.at, this.batched++);
      this.at += successors.headSize + (piece[this.at + successors.headSize - 1] as number);
      if (successors.size >= BATCH || this.at === piece.length) this.flush();
    }
    return this.violation === null;
  }

  /** Goes on to the next piece of the frontier; false if there is none. */
  private takePiece(): boolean {
    const { frontier, next } = this;
    if (frontier.remaining === 0 || next.chunkCount >= CHUNKS) frontier.add(next.take());
    if (frontier.remaining === 0 && !this.deepen()) return false;
    this.piece = frontier.take();
    this.at = 0;
    return true;
  }

  /** Goes on to the next depth; false if it has no states. */
  deepen(): boolean {
    if (!this.frontier.deepen()) return false;
    this.depth += 1;
    return true;
  }

  /** Looks the batch up: new states are built, judged, and queued. */
  private flush(): void {
    const { successors, visited, evidence } = this;
    const { size, low, high, generated } = successors;
    if (!visited.reserve(size)) throw new RangeError("the visited set is full");
    if (this.isNew.length < size) {
      this.isNew = new Uint8Array(2 * size);
      this.kept = { parents: new Int32Array(2 * size), ordinals: new Int32Array(2 * size) };
    }
    visited.addAll(low, high, size, this.isNew);
    const found = keepNew(successors, this.isNew, this.next, evidence, this.kept);
    const { batched: expanded, kept } = this;
    const { mostUnsent } = successors;
    this.settle({
      expanded,
      generated,
      mostUnsent,
      size: found,
      ...kept,
      evidence: evidence.take(),
    });
    successors.clear();
    this.batched = 0;
  }

  /** Counts what was found, up to the first violation. */
  settle({ expanded, generated, mostUnsent, size, parents, ordinals, evidence }: Findings): void {
    this.mostUnsent = Math.max(this.mostUnsent, mostUnsent);
    const first = this.expanded;
    const last = this.judge(evidence);
    for (let k = 0; k < size; k++) {
      const [parent, ordinal] = [parents[k] as number, ordinals[k] as number];
      if (last !== null && isBefore(last, parent, ordinal)) break;
      this.trail.add(first + parent, ordinal);
      this.distinct += 1;
    }
    this.expanded += last === null ? expanded : last.parent;
    this.generated += last === null ? generated : last.generated;
    if (last === null) return;
    const path = this.trail.pathTo(first + last.parent);
    this.violation = { property: last.property, ordinals: [...path, last.ordinal] };
  }

  /** The first of these items that violates a property, or null. */
  private judge(items: readonly number[]): Violating | null {
    const { behaviour } = this.task;
    const { width } = this.evidence;
    let first: Violating | null = null;
    for (let at = 0; at < items.length; at += width) {
      const around = items[at + AROUND] as number;
      const property =
        around === STEP
          ? behaviour.judge.note(items[at + SET] as number)
          : behaviour.judge.onState(items.slice(at + AROUND + 1, at + width), around);
      if (property === null) continue;
      const [parent, ordinal] = [items[at + PARENT] as number, items[at + ORDINAL] as number];
      if (first !== null && !isBefore({ parent, ordinal }, first.parent, first.ordinal)) continue;
      first = { property, parent, ordinal, generated: items[at + GENERATED] as number };
    }
    return first;
  }

  /** The violation with the edges that lead to it; the search is over then. */
  found(): Found | null {
    const { violation } = this;
    return violation && { property: violation.property, path: this.follow(violation.ordinals) };
  }

  /** Follows the successors of these ordinals from the initial state. */
  private follow(ordinals: readonly number[]): readonly Edge[] {
    const successors = new Successors(this.task, null, "steps");
    let record = this.first;
    return ordinals.map((ordinal) => {
      successors.clear();
      successors.expand(record, 0, 0);
      const k = successors.ordinal.subarray(0, successors.size).indexOf(ordinal);
      const [slot, removed] = [successors.slot[k] as number, successors.removed[k] as number];
      const packet = removed === NONE ? NONE : (record[successors.headSize + removed] as number);
      const packets = [...record.subarray(successors.headSize)];
      const next = new Int32Array(successors.roomFor(k));
      record = next.subarray(0, successors.build(k, next, 0));
      return { slot, removed: packet, packets };
    });
  }
}

/** A step that violates `property`, or leads to a state that does. */
interface Violating {
  readonly property: string;
  readonly parent: number;
  readonly ordinal: number;
  readonly generated: number;
}

/** Whether `first` is found before the step `ordinal` of `parent`. */
function isBefore(
  first: Pick<Violating, "parent" | "ordinal">,
  parent: number,
  ordinal: number,
): boolean {
  return first.parent < parent || (first.parent === parent && first.ordinal < ordinal);
}
