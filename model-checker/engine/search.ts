/** The breadth-first search. It knows no protocol, only tables of moves and keys. */
import { VisitedSet } from "../../lib/tables/visited.ts";
import {
  type Checkpoint,
  CheckpointError,
  readBlocks,
  readNumbers,
  writeBlocks,
  writeNumbers,
} from "../search/checkpoint.ts";
import type { Block, SpillStore } from "../search/spill-store.ts";
import { Trail } from "../search/trail.ts";
import { CutOffCounter } from "./cut-off-counter.ts";
import type { EvaluatedStates } from "./evaluated-states.ts";
import { Frontier } from "./frontier.ts";
import {
  AUXILIARY,
  GENERATED,
  ITEM_AUXILIARY,
  NONE,
  ORDINAL,
  PARENT,
  PIECE,
  SET,
  STEP,
} from "./layout.ts";
import { type Findings, type Keys, Loop, type Step } from "./loop.ts";
import { pumpedIn } from "./pumping.ts";
import { firstRecord, packetsIn, processesIn, type Task, violationIn } from "./task.ts";

/** The assumed number of new successors of a state, when memory is reserved. */
const SUCCESSORS = 16;
/** Paths that `pumped` samples. */
const SAMPLES = 8;

/** A transition between two global states. */
export interface Edge extends Pick<Step, "slot" | "removed"> {
  /** The packets of the source state. */
  readonly packets: readonly number[];
}

/** A counterexample. */
export interface Found {
  readonly property: string;
  readonly path: readonly Edge[];
}

/** A search in progress: call `expandSome` until it says that nothing is left. */
export class Search {
  distinct = 1;
  generated = 1;
  depth = 0;
  /** The most messages that a step was disabled for, because the network was full; or `NONE`. */
  mostUnsent = NONE;
  readonly frontier: Frontier;
  private violation: { property: string; ordinals: readonly number[] } | null = null;

  private readonly task: Task;
  private readonly loop: Loop;
  private visited = new VisitedSet();
  private readonly trail: Trail;
  private readonly first: Int32Array;
  private expanded = 0;
  private congested = 0;
  private readonly cutOffCounter: CutOffCounter | null;
  private readonly evaluated: EvaluatedStates | null;

  /** `evaluated` records the states on which properties are evaluated. */
  constructor(task: Task, store: SpillStore, evaluated: EvaluatedStates | null = null) {
    this.task = task;
    this.evaluated = evaluated;
    this.frontier = new Frontier(store);
    this.trail = new Trail(store);
    this.loop = new Loop(task);
    this.first = firstRecord(task);
    this.cutOffCounter = task.cutOffRules && new CutOffCounter(task, task.cutOffRules);
    const key = this.loop.keyOf(this.first);
    this.visited.add(Number(BigInt.asIntN(32, key)), Number(key >> 32n));
    this.frontier.add([this.first.slice()]);
    this.frontier.deepen();
    const property = violationIn(task, this.first);
    evaluated?.add([...processesIn(task, this.first)], this.first[AUXILIARY] as number);
    if (property !== null) this.violation = { property, ordinals: [] };
    else this.cutOffCounter?.add(this.first);
  }

  get isViolated(): boolean {
    return this.violation !== null;
  }

  /** States found whose successors are not yet known. */
  get queue(): number {
    return this.distinct - this.expanded;
  }

  /** By bound, the states in which it cuts a step off; null if they were not counted. */
  get cutOff(): Readonly<Record<string, number>> | null {
    const names = ["messages", ...(this.task.cutOffRules?.bounds ?? [])];
    const entries = this.cutOffCounts().map((states, i) => [names[i], states]);
    return entries.length === 0 ? null : Object.fromEntries(entries);
  }

  private cutOffCounts(): readonly number[] {
    return this.cutOffCounter === null ? [] : [this.congested, ...this.cutOffCounter.counts()];
  }

  /** Bytes needed before `states` more are expanded: 0 if there is room for what they find. */
  bytesToExpand(states: number): number {
    return this.visited.bytesToGrowFor(states * SUCCESSORS);
  }

  /** Empties the visited set, and returns its keys. */
  releaseKeys(): Iterable<Block> {
    const { visited } = this;
    this.visited = new VisitedSet();
    return visited.blocks();
  }

  /** Writes a checkpoint. `keys` come from `releaseKeys`. */
  async save(to: Checkpoint, keys: Iterable<Block> | AsyncIterable<Block>): Promise<void> {
    const { distinct, generated, depth, mostUnsent, expanded } = this;
    const { evaluator, auxiliary } = this.task.transitions;
    const head = [distinct, generated, depth, mostUnsent, expanded, this.task.moves.digest];
    writeNumbers(to, ...head, ...this.cutOffCounts());
    writeNumbers(to, ...evaluator.seen());
    to.write(auxiliary.known.toArray());
    this.trail.save(to);
    this.frontier.save(to);
    for await (const block of keys) to.write(block);
    writeBlocks(to, []);
  }

  /**
   * Resumes from a checkpoint of the same task, and returns the keys of the visited states. The
   * properties are evaluated again on the `evaluated` states.
   */
  load(from: Checkpoint, evaluated: Int32Array): Iterable<Block> {
    const [distinct, generated, depth, mostUnsent, expanded, digest, congested, ...cutOff] =
      readNumbers(from);
    if (digest !== this.task.moves.digest) {
      throw new CheckpointError("the checkpoint is of another protocol or other options");
    }
    Object.assign(this, { distinct, generated, depth, mostUnsent, expanded });
    this.congested = congested ?? 0;
    this.cutOffCounter?.restore(cutOff);
    const { evaluator, auxiliary } = this.task.transitions;
    const reevaluates = this.evaluated !== null;
    evaluator.remember(
      readNumbers(from).filter((seen) => !reevaluates || evaluator.isOverStep(seen)),
    );
    auxiliary.restore(from.read());
    if (reevaluates) this.evaluated.reevaluate(evaluated);
    this.trail.load(from);
    this.frontier.load(from);
    return readBlocks(from);
  }

  /** Makes `keys` the visited set. */
  adoptKeys(keys: Iterable<Block>): void {
    this.visited = new VisitedSet();
    this.visited.reserve(this.distinct);
    for (const block of keys) this.visited.addBlock(block);
  }

  /**
   * Expands about `count` states, but none beyond `lastDepth`. False when nothing is left, or a
   * violation was found.
   */
  expandSome(count: number, lastDepth = Number.POSITIVE_INFINITY): boolean {
    const { frontier, loop } = this;
    for (const end = this.expanded + count; this.expanded < end && !this.isViolated;) {
      if (frontier.remaining === 0 && this.depth === lastDepth && this.queue > 0) return true;
      if (frontier.remaining === 0 && !this.deepen()) return false;
      const keys = loop.expand(frontier.take(PIECE / 2));
      this.commit(loop.keep(lookUp(this.visited, keys)));
    }
    return !this.isViolated;
  }

  /** Goes on to the next depth; false if it has no states. */
  deepen(): boolean {
    if (!this.frontier.deepen()) return false;
    this.depth += 1;
    return true;
  }

  /** Counts and enqueues the findings, up to the first violation. */
  commit(findings: Findings): void {
    const { expanded, generated, mostUnsent, pieces, parents, ordinals, evaluationQueue } =
      findings;
    this.congested += findings.congested;
    this.mostUnsent = Math.max(this.mostUnsent, mostUnsent);
    const first = this.expanded;
    const last = this.firstViolation(evaluationQueue);
    if (last === null) for (const piece of pieces) this.cutOffCounter?.add(piece);
    this.frontier.add(pieces);
    for (let k = 0; k < parents.length; k++) {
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
  private firstViolation(items: readonly number[]): Violating | null {
    const { transitions, initial } = this.task;
    const width = ITEM_AUXILIARY + 1 + initial.length;
    let first: Violating | null = null;
    for (let at = 0; at < items.length; at += width) {
      const auxiliary = items[at + ITEM_AUXILIARY] as number;
      const processes = items.slice(at + ITEM_AUXILIARY + 1, at + width);
      const property =
        auxiliary === STEP
          ? transitions.evaluator.note(items[at + SET] as number)
          : transitions.evaluator.onState(processes, auxiliary);
      if (auxiliary !== STEP) this.evaluated?.add(processes, auxiliary);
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

  /** A packet that piles up without end on the way to one of the latest states, or null. */
  pumped(): number | null {
    for (let i = 0; i < SAMPLES; i++) {
      const state = this.distinct - 1 - Math.floor((i * this.queue) / SAMPLES);
      const run = [this.first];
      for (const ordinal of this.trail.pathTo(state)) {
        run.push((this.loop.stepsOf(run.at(-1) as Int32Array)[ordinal] as Step).next);
      }
      const packet = pumpedIn(this.task, run);
      if (packet !== null) return packet;
    }
    return null;
  }

  /** Follows the successors of these ordinals from the initial state. */
  private follow(ordinals: readonly number[]): readonly Edge[] {
    let record = this.first;
    return ordinals.map((ordinal) => {
      const packets = [...packetsIn(this.task, record)];
      const { slot, removed, next } = this.loop.stepsOf(record)[ordinal] as Step;
      record = next;
      return { slot, removed, packets };
    });
  }
}

/** Adds lists of keys to `visited`, in their order. Says of each key whether it is new. */
export function lookUp(
  visited: VisitedSet,
  lists: readonly Keys[],
): readonly Uint8Array<ArrayBuffer>[] {
  return lists.map((keys) => {
    const count = keys.length / 2;
    if (!visited.reserve(count)) throw new RangeError("the visited set is full");
    const isNew = new Uint8Array(count);
    visited.addAll(keys.subarray(0, count), keys.subarray(count), count, isNew);
    return isNew;
  });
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
