/** Breadth-first search over tables of numbers: it knows no protocol, only moves and their keys. */
import { VisitedSet } from "../../tables/visited.ts";
import {
  type Checkpoint,
  readBlocks,
  readNumbers,
  writeBlocks,
  writeNumbers,
} from "../basics/checkpoint.ts";
import { Trail } from "../basics/trail.ts";
import { AROUND, Evidence, GENERATED, ORDINAL, PARENT, SET, STEP } from "./evidence.ts";
import { type Findings, keepNew } from "./findings.ts";
import { firstRecord } from "./first.ts";
import { Level } from "./level.ts";
import { NONE } from "./records.ts";
import { Successors, type Task } from "./successors.ts";

/** Successors that are probed together: their places in the visited set are in the cache then. */
const BATCH = 512;
/** New states that one state is allowed for on average, when room is made ahead. */
const SUCCESSORS = 16;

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

type Block = Int32Array<ArrayBuffer>;

/** What is left to do of a search. */
export interface Rest<Keys = Iterable<Block>> {
  /** The states of this level that were not expanded, and those found for the next. */
  readonly level: Iterable<Block>;
  readonly next: Iterable<Block>;
  /** The keys of all states, as `VisitedSet.blocks` gives them. */
  readonly keys: Keys;
}

/** A search in progress: call `expandSome` until it says that nothing is left. */
export class Search {
  distinct = 1;
  generated = 1;
  depth = 0;
  /** Whether steps were left out for lack of room in the network. */
  isFull = false;
  private violation: { property: string; parent: number; ordinal: number } | null = null;

  private readonly task: Task;
  private readonly successors: Successors;
  private readonly evidence: Evidence;
  private visited = new VisitedSet();
  private readonly trail = new Trail();
  private readonly first: Int32Array;

  private level = new Level();
  private next = new Level();
  /** Where the next state to expand is, how many were, and how many of them are in the batch. */
  private chunk = 0;
  private at = 0;
  private expanded = 0;
  private batched = 0;
  private isNew = new Uint8Array(0);
  private kept = { parents: new Int32Array(0), ordinals: new Int32Array(0) };

  constructor(task: Task) {
    const { behaviour, initial } = task;
    this.task = task;
    this.evidence = new Evidence(behaviour, initial.length);
    this.successors = new Successors(task, this.evidence, "states");
    this.first = firstRecord(task);
    this.successors.identify(this.first, 0);
    this.visited.add(this.successors.records.low, this.successors.records.high);
    this.level.add(this.first);
    const property = behaviour.judge.onState(initial, this.first[0] as number);
    if (property !== null) this.violation = { property, parent: -1, ordinal: 0 };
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

  /** Hands over what is left to do. Only counts and trail stay here. */
  handOver(): Rest {
    if (this.batched > 0) this.flush();
    const { visited, level, next } = this;
    this.visited = new VisitedSet();
    return { level: level.rest(this.chunk, this.at), next: next.rest(), keys: visited.blocks() };
  }

  /** Keeps the search, of which `rest` is left to do. */
  async save(
    to: Checkpoint,
    { level, next, keys }: Rest<Iterable<Block> | AsyncIterable<Block>>,
  ): Promise<void> {
    const { distinct, generated, depth, isFull, expanded } = this;
    const { judge, surroundings } = this.task.behaviour;
    writeNumbers(to, distinct, generated, depth, isFull ? 1 : 0, expanded);
    writeNumbers(to, ...judge.seen());
    to.write(surroundings.known.toArray());
    this.trail.save(to);
    writeBlocks(to, level);
    writeBlocks(to, next);
    for await (const block of keys) to.write(block);
    writeBlocks(to, []);
  }

  /** Goes on where `save` was called, if the task is the same. What is left to do is returned. */
  load(from: Checkpoint): Rest {
    const [distinct, generated, depth, isFull, expanded] = readNumbers(from);
    Object.assign(this, { distinct, generated, depth, isFull: isFull === 1, expanded });
    this.task.behaviour.judge.remember(readNumbers(from));
    this.task.behaviour.surroundings.repeat(from.read());
    this.trail.load(from);
    return { level: [...readBlocks(from)], next: [...readBlocks(from)], keys: readBlocks(from) };
  }

  /** Takes over what is left to do. */
  takeOver({ level, next, keys }: Rest): void {
    this.level = Level.of(level);
    this.next = Level.of(next);
    this.chunk = 0;
    this.at = 0;
    this.visited = new VisitedSet();
    this.visited.reserve(this.distinct);
    for (const block of keys) this.visited.addBlock(block);
  }

  /** Expands up to `count` states; false when nothing is left, or a violation was found. */
  expandSome(count: number): boolean {
    for (let i = 0; i < count && this.violation === null; i++) {
      const chunk = this.level.chunks[this.chunk];
      if (chunk === undefined) {
        if (this.next.isEmpty) return false;
        this.depth += 1;
        [this.level, this.next] = [this.next, new Level()];
        this.chunk = 0;
        continue;
      }
      const { successors } = this;
      successors.expand(chunk, this.at, this.batched++);
      this.at += successors.headSize + (chunk[this.at + successors.headSize - 1] as number);
      const isEnd = this.at === this.level.ends[this.chunk];
      if (successors.size >= BATCH || isEnd) this.flush();
      if (isEnd) {
        this.level.giveTo(this.next, this.chunk);
        this.chunk += 1;
        this.at = 0;
      }
    }
    return this.violation === null;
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
    const { isFull } = successors;
    this.settle({ expanded, generated, isFull, size: found, ...kept, evidence: evidence.take() });
    successors.clear();
    this.batched = 0;
  }

  /** Counts what was found, up to the first violation. */
  settle({ expanded, generated, isFull, size, parents, ordinals, evidence }: Findings): void {
    this.isFull ||= isFull;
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
    if (last !== null) this.violation = { ...last, parent: first + last.parent };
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
    if (violation === null) return null;
    const { property, parent, ordinal } = violation;
    if (parent === -1) return { property, path: [] };
    return { property, path: this.follow([...this.trail.pathTo(parent), ordinal]) };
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
