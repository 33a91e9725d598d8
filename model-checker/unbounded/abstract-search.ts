/**
 * Abstract interpretation of a protocol on a monotonic network. The domain is a partitioned
 * Cartesian abstraction: a *box* has one auxiliary state, and for each process a set of local
 * states and a set of packets. It stands for every combination of those states, with any of the
 * packets in flight any number of times. At the fixed point the boxes are an inductive invariant.
 */
import { Tuples } from "../../lib/tables/tuples.ts";
import type { Permutation } from "../protocol/symmetry.ts";
import { EMPTY } from "./id-sets.ts";
import type { Inboxes, MonotonicModel } from "./monotonic-model.ts";
import { Partition, type Partitioning } from "./partitioning.ts";
import { type Closure, type Exit, PhaseClosures } from "./phase-closure.ts";

/** `phases` and `states` have an entry for each process. */
interface BoxValue {
  readonly auxiliary: number;
  readonly phases: readonly number[];
  readonly states: readonly number[];
  readonly inboxes: Inboxes;
}

/** The join of all that was reached in one class of the partition. It only grows. */
export interface Box extends BoxValue {
  readonly index: number;
  readonly location: number;
  readonly rank: number;
  states: readonly number[];
  inboxes: Inboxes;
  /** Pairs, end to end: the index of a box, and the permutation under which an exit ends in it. */
  successors: readonly number[];
}

/** Combinations of local states between two yields. */
const SLICE = 4096;

/** A worklist iteration, which ends at the fixed point. Boxes with an alarm are not followed. */
export class AbstractSearch {
  readonly model: MonotonicModel;
  readonly partition: Partition;
  /** The first holds the initial state, under `initialPermutation`. */
  readonly boxes: Box[] = [];
  readonly initialPermutation: number;
  /** The first property that failed in a box. No run may reach that failure. */
  alarm: string | null = null;
  /** By set of the evaluator: the locations at which its properties were violated or witnessed. */
  readonly findings = new Map<number, Set<number>>();
  expansions = 0;
  waiting = 0;

  private readonly closures: PhaseClosures;
  private readonly byKey: Box[] = [];
  private readonly worklist: Set<Box>[] = [];
  private readonly projections: (readonly [id: number, samples: readonly number[]])[] = [];
  private readonly combinations = new Tuples();
  private readonly findingsByCombination: (readonly number[])[] = [];

  constructor(model: MonotonicModel, hints: Partitioning<unknown, unknown>) {
    this.model = model;
    this.partition = new Partition(model, hints);
    this.closures = new PhaseClosures(model, this.partition);
    [, this.initialPermutation] = this.join({
      auxiliary: model.transitions.auxiliary.initial(),
      phases: model.initial.map((state) => this.partition.phaseOf(state)),
      states: model.initial.map((state) => model.sets.intern([state])),
      inboxes: model.initialInboxes,
    });
  }

  /** Yields now and then, and at once after the first alarm. */
  *run(): Generator<void> {
    while (this.waiting > 0) {
      const level = this.worklist.find((it) => it !== undefined && it.size > 0) as Set<Box>;
      for (const box of level) {
        level.delete(box);
        this.waiting -= 1;
        const before = this.alarm;
        yield* this.expand(box);
        if (++this.expansions % 16 === 0 || before !== this.alarm) yield;
      }
    }
  }

  private *expand(box: Box): Generator<void> {
    const { model } = this;
    const { auxiliary } = box;
    const closures: Closure[] = [];
    // Messages that one process sends within its phase let the others do more within theirs.
    for (let before: Inboxes | null = null; before !== box.inboxes;) {
      before = box.inboxes;
      const signatures = model.signaturesIn(before);
      for (const [i, phase] of box.phases.entries()) {
        const [states, inbox] = [box.states[i] as number, box.inboxes[i] as number];
        const input = { auxiliary, phase, states, inbox, signatures };
        const closure = this.closures.known(input) ?? (yield* this.closures.compute(input));
        if (closure.states !== states) box.states = box.states.with(i, closure.states);
        box.inboxes = model.sets.unionEach(box.inboxes, closure.sent);
        closures[i] = closure;
        if (this.record(box, closure.findings)) return;
      }
      if (before !== box.inboxes) yield;
    }
    if (this.record(box, yield* this.evaluate(box))) return;
    const closed = { ...box };
    box.successors = closures.flatMap(({ exits }, i) =>
      exits.flatMap((exit) => this.follow(closed, i, exit)),
    );
  }

  /** Joins what process `i` reaches by `exit`. Returns the pairs for `successors`. */
  private follow(box: BoxValue, i: number, exit: Exit): readonly number[] {
    const { model, partition } = this;
    const auxiliary = model.transitions.auxiliary.after(box.auxiliary, exit.change);
    const phases = box.phases.with(i, exit.phase);
    const isTracked =
      partition.trackedQuotable(exit.sent) !== EMPTY ||
      phases.some((it, to) => partition.trackedIn(it, exit.sent[to] as number) !== EMPTY);
    return (isTracked ? exit.bySent() : [exit]).flatMap(({ states, sent }) => {
      const inboxes = model.sets.unionEach(box.inboxes, sent);
      return this.join({ auxiliary, phases, states: box.states.with(i, states), inboxes });
    });
  }

  /** Returns whether one of `findings` is an alarm. */
  private record({ location }: Box, findings: readonly number[]): boolean {
    let hasAlarm = false;
    for (const found of findings) {
      const locations = this.findings.get(found) ?? new Set();
      this.findings.set(found, locations.add(location));
      const violated = this.model.transitions.evaluator.note(found);
      this.alarm ??= violated;
      hasAlarm ||= violated !== null;
    }
    return hasAlarm;
  }

  /** Joins `value` to the box of its class. Returns that box and the permutation that it took. */
  private join(value: BoxValue): [index: number, permutation: number] {
    const { model, partition } = this;
    const canonical = partition.canonical(value.auxiliary, value.phases, value.inboxes);
    const { key, location, permutation } = canonical;
    const image = this.permuted(value, permutation);
    let box = this.byKey[key];
    let hasGrown = box === undefined;
    if (box === undefined) {
      const [index, rank] = [this.boxes.length, partition.rankOf(image.phases)];
      box = { ...image, index, location, rank, successors: [] };
      this.byKey[key] = box;
      this.boxes.push(box);
    } else {
      const states = model.sets.unionEach(box.states, image.states);
      const inboxes = model.sets.unionEach(box.inboxes, image.inboxes);
      hasGrown = states !== box.states || inboxes !== box.inboxes;
      [box.states, box.inboxes] = [states, inboxes];
    }
    if (hasGrown) {
      const level = this.worklist[box.rank] ?? new Set();
      if (!level.has(box)) this.waiting += 1;
      this.worklist[box.rank] = level.add(box);
    }
    return [box.index, permutation];
  }

  private permuted(value: BoxValue, r: number): BoxValue {
    if (r === 0) return value;
    const { model, partition } = this;
    const { to } = model.group[r] as Permutation;
    const states = [...value.states];
    const inboxes = [...value.inboxes];
    for (const [i, set] of value.states.entries())
      states[to[i] as number] = model.statesUnder(set, r);
    for (const [i, set] of value.inboxes.entries())
      inboxes[to[i] ?? i] = model.packetsUnder(set, r);
    return {
      auxiliary: model.transitions.auxiliary.components.image(value.auxiliary, r),
      phases: states.map((set) => partition.phaseOf(model.sets.membersOf(set)[0] as number)),
      states,
      inboxes,
    };
  }

  /** Evaluates the state properties on every combination of what they see of the processes. */
  private *evaluate({ auxiliary, states }: Box): Generator<void, readonly number[]> {
    const { evaluator, auxiliary: table } = this.model.transitions;
    const projections = states.map((set) => this.projectionsOf(set));
    const history = table.historyOf.data[auxiliary] as number;
    const id = this.combinations.intern([history, ...projections.map(([it]) => it)]);
    const known = this.findingsByCombination[id];
    if (known !== undefined) return known;
    const total = projections.reduce((count, [, samples]) => count * samples.length, 1);
    const combination: number[] = [];
    const evaluateSlice = (from: number): void => {
      for (let n = from; n < Math.min(total, from + SLICE); n++) {
        // The digits of `n`, in a mixed radix.
        let rest = n;
        for (const [i, [, samples]] of projections.entries()) {
          combination[i] = samples[rest % samples.length] as number;
          rest = Math.floor(rest / samples.length);
        }
        evaluator.onState(combination, auxiliary);
      }
    };
    const findings = new Set<number>();
    for (let from = 0; from < total; from += SLICE) {
      if (from > 0) yield;
      for (const found of evaluator.notedDuring(() => evaluateSlice(from))) findings.add(found);
    }
    this.findingsByCombination[id] = [...findings];
    return this.findingsByCombination[id];
  }

  /** One local state of `set` for each projection, and an id for the set of projections. */
  private projectionsOf(set: number): readonly [id: number, samples: readonly number[]] {
    const known = this.projections[set];
    if (known !== undefined) return known;
    const { sets, transitions } = this.model;
    const of = transitions.projections.data;
    const samples = new Map(Array.from(sets.membersOf(set), (it) => [of[it] as number, it]));
    this.projections[set] = [sets.intern(samples.keys()), [...samples.values()]];
    return this.projections[set];
  }
}
