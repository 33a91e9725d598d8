/**
 * Seeks the answers to a user's questions on random schedules. A run that reaches a goal, or breaks
 * an invariant, is a certain answer. That no run has done so is only a test.
 */
import { randomIntegers } from "../../../../lib/tables/random-numbers.ts";
import { IMPURE } from "../../../protocol/plain-data.ts";
import { type Limits, Run } from "../../../search/run-search.ts";
import type { StopReason } from "../../../search/verdict.ts";
import { type Bounds, serverSettings } from "../../model/bounds.ts";
import { KERNEL_INVARIANTS, violationOf } from "../../model/evaluate.ts";
import { carrying, type Kernel, type OwnProperty } from "../../model/kernel.ts";
import { notingCalls, PropertyError } from "../../model/own-properties.ts";
import {
  type PropertySelection,
  selectedKernel,
  selectedProperties,
} from "../../model/property-selection.ts";
import { environmentStep } from "../../model/world.ts";
import { type Prefix, type Start, startAfter } from "../../trace/prefix.ts";
import { replay } from "../../trace/replay.ts";
import type { Counterexample } from "../../trace/trace.ts";
import { type Draw, oneOf } from "../adversary/draw.ts";
import { UNBOUNDED } from "../adversary/plans.ts";
import {
  allSituations,
  type Simulation,
  scheduleFrom,
  scheduleOf,
  simulationAt,
  startSimulation,
} from "../adversary/simulate.ts";
import { shrink } from "../shrink.ts";
import { shrinkRun } from "../testing/shrink-run.ts";
import { type BranchPoint, BranchPoints } from "./branch-points.ts";
import { drawPlan } from "./draw-plan.ts";
import { play } from "./play.ts";

/** Steps for each stage of shrinking. The user waits for them. */
const SHRINKING_STEPS = 12_000;
/** An answer with more actions gets those steps again. */
const LONG_ANSWER = 30;
/** One in so many runs begins at the start. The others branch off an earlier run. */
const RUNS_PER_START = 8;
/** The actions of such runs, and those that a branch adds. */
const FRESH_LENGTHS = [20, 50, 50, 100, 200];
const BRANCH_LENGTHS = [3, 6, 12, 25];
/** The first runs are fresh and about this short, so that an easy question gets a plain answer. */
const FIRST_LENGTH = 10;

/** An answer names each setting that is not plain, so it should keep only those that it needs. */
const PLAIN: readonly Partial<Bounds>[] = [
  { checkQuorum: false, leaseReads: false },
  { network: "unordered" },
  { uncommitted: UNBOUNDED },
  { chars: UNBOUNDED },
  { pending: UNBOUNDED },
  { window: serverSettings.window },
  { batch: serverSettings.batch },
];

export interface AskOptions extends Pick<Limits, "maxSeconds" | "signal" | "onProgress"> {
  /** It carries the questions. */
  readonly kernel: Kernel;
  /** Which properties of ours are evaluated too, until one of them fails. */
  readonly properties: PropertySelection;
  /** The bounds that every run has. All others are drawn. With `from`, these are all bounds. */
  readonly bounds: Partial<Bounds>;
  readonly from?: Prefix;
  readonly seed: number;
  readonly maxRuns: number;
  /** Called with each answer as soon as it is shrunk. */
  readonly onAnswer?: (answer: Counterexample) => void;
}

export interface AskResult {
  /** A run for each goal that was reached and each property that was violated, as they came. */
  readonly answers: readonly Counterexample[];
  /** The names of the user's properties for which no run was found. */
  readonly open: readonly string[];
  /** Those of them for which no run had a view, such as a restart. */
  readonly unevaluated: readonly string[];
  /** Null if every question has an answer. */
  readonly stoppedBy: StopReason | "runs" | null;
  /** The runs that ended where the kernel threw, while no property of ours was evaluated. */
  readonly throws: number;
  /** False if no run got as far as a commit, so that the properties saw next to nothing. */
  readonly hasCommitted: boolean;
  readonly runs: number;
  readonly actions: number;
  readonly seconds: number;
}

/**
 * Makes runs until every question has an answer, or a limit is reached. A seed always gives the
 * same runs in the same order.
 * @throws PropertyError for a faulty property, and RangeError if `from` cannot run.
 */
export async function ask(options: AskOptions): Promise<AskResult> {
  const clock = new Run(options);
  const { kernel, unevaluated, refuseBlind } = notingCalls(options.kernel);
  const inquiry = new Inquiry({ ...options, kernel });
  const counts = { distinct: 0, generated: 0, depth: 0, queue: 0 };
  const ended = await clock.finish(inquiry.makeRuns(counts), counts);
  const { answers, open, throws, hasCommitted } = inquiry;
  const limit = "stoppedBy" in ended ? ended.stoppedBy : "runs";
  if (limit === "runs" || limit === "seconds") refuseBlind(open.map(({ name }) => name));
  return {
    answers,
    open: open.map(({ name }) => name),
    unevaluated: unevaluated(),
    stoppedBy: open.length === 0 ? null : limit,
    throws,
    hasCommitted,
    runs: counts.distinct,
    actions: counts.generated,
    seconds: clock.seconds,
  };
}

class Inquiry {
  readonly answers: Counterexample[] = [];
  open: readonly OwnProperty[];
  throws = 0;
  hasCommitted = false;
  readonly #options: AskOptions;
  readonly #draw: Draw;
  readonly #points = new BranchPoints();
  #properties: PropertySelection;

  constructor(options: AskOptions) {
    this.#options = options;
    this.#draw = randomIntegers(options.seed);
    this.#properties = options.properties;
    this.open = options.kernel.own ?? [];
  }

  /** Counts the runs in `distinct`, and their actions in `generated`. */
  *makeRuns(counts: { distinct: number; generated: number }): Generator<void, void> {
    while (this.open.length > 0 && counts.distinct < this.#options.maxRuns) {
      counts.distinct++;
      counts.generated += this.#makeRun(FIRST_LENGTH + counts.distinct / 4);
      yield;
    }
  }

  /** Makes one run, and notes its answer. Returns the number of actions that it has taken anew. */
  #makeRun(longest: number): number {
    const draw = this.#draw;
    const sought = this.open.map((it) => ({ ...it, isSought: true }));
    const kernel = carrying(this.#options.kernel, sought);
    const { bounds, weights } = drawPlan(draw, this.#options.bounds);
    const isFresh = draw(RUNS_PER_START) === 0 || longest < 2 * FIRST_LENGTH;
    const point = isFresh ? null : this.#points.choose(draw);
    const start = point === null ? this.#startOf(bounds, kernel) : point.start;
    const run = this.#simulation(kernel, point, start, bounds);
    const { actions } = run;
    run.onStep = (outcome) =>
      this.#points.note(outcome, { start, world: outcome.world, actions, length: actions.length });
    const length = oneOf(draw, point === null ? FRESH_LENGTHS : BRANCH_LENGTHS);
    play(run, draw, weights, Math.min(length, longest));
    this.hasCommitted ||= run.world.environment.history.committed.length > 0;
    if (run.violation === KERNEL_INVARIANTS && this.#properties === "own") this.throws++;
    else if (run.violation !== null) this.#note(this.#shrunk(run, run.violation, start));
    return actions.length - (point?.length ?? 0);
  }

  /** The end of the user's schedule, or null if there is none. */
  #startOf(bounds: Bounds, kernel: Kernel): Start | null {
    const { from } = this.#options;
    const start = from && startAfter(from, bounds, kernel, null, this.#properties);
    if (start && "fault" in start) throw new RangeError(`line ${start.line}: ${start.fault}`);
    return start ?? null;
  }

  #simulation(
    kernel: Kernel,
    point: BranchPoint | null,
    start: Start | null,
    bounds: Bounds,
  ): Simulation {
    const [properties, reached] = [this.#properties, allSituations(kernel)];
    if (point !== null) {
      const world = { ...point.world, kernel: selectedKernel(kernel, properties) };
      return simulationAt(world, point.actions.slice(0, point.length), reached, properties);
    }
    if (start === null) return startSimulation(bounds, reached, kernel, properties);
    const { world } = start;
    const violation =
      start.violation ?? violationOf(environmentStep(world), selectedProperties("own", kernel));
    return { ...simulationAt(world, [], reached, properties), violation };
  }

  #shrunk(run: Simulation, property: string, start: Start | null): Counterexample {
    const { properties } = run;
    const asked = run.world.kernel.own?.filter(({ name }) => name === property) ?? [];
    const own = asked[0]?.own;
    const subject = { property, ...(own && { own }), ...(properties !== "all" && { properties }) };
    const kernel = carrying(this.#options.kernel, asked);
    if (start !== null) {
      const schedule = [...start.schedule, ...scheduleFrom(start.world, run.actions)];
      const prefix = own && start.kept > 0 && { prefix: start.kept };
      return shrink({ ...subject, ...prefix, bounds: start.replayBounds, schedule }, kernel);
    }
    const alone = { ...run, world: { ...run.world, kernel: carrying(run.world.kernel, asked) } };
    const fixed = this.#options.bounds;
    const limits = { budget: SHRINKING_STEPS, simpler: PLAIN, fixed, resumes: true };
    const plan = { bounds: run.world.bounds, weights: [], choices: [], core: 0 };
    const first = shrinkRun(plan, alone, limits);
    const { world, actions } =
      first.actions.length > LONG_ANSWER ? shrinkRun(plan, first, limits) : first;
    const changes = actions.flatMap((it) => (it.kind === "configure" ? [it.target] : []));
    const bounds = { ...world.bounds, changes };
    return { ...subject, bounds, schedule: scheduleOf(bounds, actions, world.kernel) };
  }

  #note(answer: Counterexample): void {
    const { kernel, onAnswer } = this.#options;
    if (answer.own !== undefined && !replay(answer, kernel).ok) {
      throw new PropertyError(`the property "${answer.property}", or the kernel: ${IMPURE}`);
    }
    this.answers.push(answer);
    this.open = this.open.filter(({ name }) => name !== answer.property);
    // A fault of the kernel must not leave the user's questions undecided.
    if (answer.own === undefined) this.#properties = "own";
    onAnswer?.(answer);
  }
}
