/**
 * Breadth-first exploration of a TLA+ model, in TLC's order, so that generated states, distinct
 * states and depth are TLC's. Specifying Systems §14.3.
 */

import { isHeapNearlyFull } from "../../lib/tables/heap.ts";
import { VisitedSet } from "../../lib/tables/visited.ts";
import type { TlaState } from "../evaluator/machine.ts";
import { Preempted, preemptible } from "../preemption.ts";
import { FailedAssertion, run } from "../standard/index.ts";
import { TlaError } from "../syntax/tree.ts";
import { EvaluationError } from "../values/index.ts";
import type { TlaAction, TlaModel } from "./model.ts";
import { type LivenessResult, TemporalCheck, type TlaLoop } from "./temporal-check.ts";
import { allInitial, type TraceStep, Trail } from "./trail.ts";
import { type WitnessResult, WitnessTracker } from "./witnesses.ts";

/**
 * `exhausted`: every state was visited; `limit`: not all were; `error`: an expression could not be
 * evaluated in a reachable state.
 */
export type Verdict = "exhausted" | "limit" | "violated" | "error";

/** Why an exploration ended before every state was visited. */
export type StopReason = "states" | "seconds" | "memory" | "interrupted";

/** A violation, with its counterexample. */
export interface TlaViolation {
  /** `assertion`: an Assert failed; `error`: an expression has no value; `witness`: not reached. */
  readonly kind:
    | "assumption"
    | "invariant"
    | "property"
    | "postcondition"
    | "witness"
    | "deadlock"
    | "assertion"
    | "error";
  readonly name: string;
  /** Empty if the violation precedes the initial states. */
  readonly trace: readonly TraceStep[];
  /** The evaluation error; null for the other kinds. */
  readonly error: TlaError | null;
  /** Present if the counterexample is infinite: a lasso. */
  readonly loop?: TlaLoop;
  /** Present if only states that were not visited could continue the finite trace fairly. */
  readonly mayBeUnfair?: true;
}

/** How often an action was taken, and how many new states it found. */
export interface ActionCount {
  readonly name: string;
  readonly generated: number;
  readonly distinct: number;
}

/** The result of a search. It holds for the bounds in the configuration only. */
export interface TlaResult {
  readonly verdict: Verdict;
  readonly stoppedBy: StopReason | null;
  readonly generated: number;
  readonly distinct: number;
  /** The diameter as TLC counts it: states on the longest shortest path, the first included. */
  readonly depth: number;
  readonly queue: number;
  readonly seconds: number;
  readonly actions: readonly ActionCount[];
  readonly witnesses: readonly WitnessResult[];
  readonly violation: TlaViolation | null;
  /** What the constraints excluded: initial states, and steps from this many visited states. */
  readonly cutOff?: { readonly initial: number; readonly states: number };
  /** Present if there are temporal properties, and all hold. */
  readonly liveness?: LivenessResult;
}

export interface TlaProgress {
  readonly generated: number;
  readonly distinct: number;
  readonly depth: number;
  readonly queue: number;
  readonly seconds: number;
}

/** Limits and callbacks. */
export interface ExploreOptions {
  readonly maxStates?: number;
  /** Also ends one long evaluation, a second late. Load the model again after that. */
  readonly maxSeconds?: number;
  readonly signal?: AbortSignal;
  /** Let SIGINT end even one long evaluation. The listeners for SIGINT are called afterwards. */
  readonly breakOnSigint?: boolean;
  readonly onProgress?: (progress: TlaProgress) => void;
  /** Called for every step between states within the constraints, initial states first. */
  readonly onEdge?: (before: TlaState | null, action: string, after: TlaState) => void;
}

/** Seconds between two calls of `onProgress`; signal handlers run then too. */
export const TURN_SECONDS = 0.2;

/**
 * Visits every state of `model`. An evaluation error is reported as a violation.
 * @example
 * ```ts
 * import { explore, loadFile, show } from "quorate/tla-checker";
 *
 * const model = await loadFile("Counter.tla", "Counter.cfg");
 * const { verdict, violation } = await explore(model, { maxSeconds: 60 });
 * console.log(verdict);
 * for (const { state } of violation?.trace ?? []) console.log(state.map(show));
 * ```
 */
export async function explore(model: TlaModel, options: ExploreOptions = {}): Promise<TlaResult> {
  if (model.lastingGoals.length === 0 || model.fingerprint === model.plainFingerprint) {
    return new Exploration(model, options).run();
  }
  // A path modulo SYMMETRY may confuse the values that `P => []Q` follows, so it is not used there.
  const reduced = await new Exploration({ ...model, lastingGoals: [] }, options).run();
  if (reduced.verdict !== "exhausted" && reduced.stoppedBy !== "states") return reduced;
  const reductions = (model.reductions ?? []).filter((it) => it.startsWith("VIEW"));
  const { seconds, verdict, stoppedBy, violation, liveness } = await new Exploration(
    {
      ...model,
      fingerprint: model.plainFingerprint,
      reductions,
      postconditions: [],
      witnesses: [],
    },
    {
      ...options,
      maxSeconds: (options.maxSeconds ?? Number.POSITIVE_INFINITY) - reduced.seconds,
      onEdge: () => {},
    },
  ).run();
  const ending = verdict === "exhausted" ? {} : { verdict, stoppedBy, violation };
  return {
    ...reduced,
    ...ending,
    ...(liveness && { liveness }),
    seconds: reduced.seconds + seconds,
  };
}

/** A failed Assert or an expression without a value, as a violation. Rethrows anything else. */
export function violationOfError(thrown: unknown, trace: () => readonly TraceStep[]): TlaViolation {
  const error = thrown instanceof EvaluationError ? new TlaError(thrown.message, null) : thrown;
  if (!(error instanceof TlaError)) throw error;
  return error.cause instanceof FailedAssertion
    ? { kind: "assertion", name: "Assert", trace: trace(), error }
    : { kind: "error", name: "error", trace: trace(), error };
}

class Exploration {
  private readonly model: TlaModel;
  private readonly options: ExploreOptions;
  private readonly started = performance.now();
  private readonly visited = new VisitedSet();
  /** States beyond the constraints: not explored, but checked, once each. */
  private readonly outside = new VisitedSet();
  /** States to expand, a level at a time. */
  private frontier: TlaState[] = [];
  private nextFrontier: TlaState[] = [];
  private readonly trail: Trail;
  private readonly witnesses: WitnessTracker;
  private readonly temporal: TemporalCheck | null;
  private nextTurn = TURN_SECONDS;
  private isHeapFull = false;
  private readonly collected: TlaState[] = [];
  private readonly collect = (state: TlaState): boolean => {
    this.collected.push(state);
    return false;
  };
  private readonly taken: number[];
  private readonly found: number[];
  private readonly cutOff = { initial: 0, states: 0 };
  /** Whether the constraints excluded a step from the state that is being expanded. */
  private hasLostStep = false;
  private generated = 0;
  private depth = 0;
  private position = 0;
  private violation: TlaViolation | null = null;

  constructor(model: TlaModel, options: ExploreOptions) {
    this.model = model;
    this.options = options;
    this.trail = new Trail(model);
    this.temporal = TemporalCheck.of(model);
    this.witnesses = new WitnessTracker(model.witnesses);
    this.taken = model.actions.map(() => 0);
    this.found = model.actions.map(() => 0);
  }

  async run(): Promise<TlaResult> {
    try {
      const turns = this.search();
      for (;;) {
        const turn = preemptible(this.options, this.seconds(), () => turns.next());
        if (turn.done === true) return turn.value;
        await new Promise(setImmediate);
      }
    } catch (thrown) {
      if (thrown instanceof Preempted) {
        return this.violation === null
          ? this.result("limit", thrown.reason)
          : this.result("violated", null);
      }
      this.violation = violationOfError(thrown, () => this.traceOfError());
      return this.result(this.violation.kind === "error" ? "error" : "violated", null);
    }
  }

  private traceOfError(): readonly TraceStep[] {
    const failed = this.temporal?.failedStep() ?? null;
    if (failed !== null) Object.assign(this.trail, { parent: failed.source, checked: failed.step });
    return this.trail.soFar();
  }

  /** Yields periodically, so that signal handlers can run. */
  private *search(): Generator<void, TlaResult> {
    const { model, temporal } = this;
    Object.assign(run, {
      mode: "bfs",
      level: 0,
      checksDeadlock: model.checksDeadlock,
      figures: null,
    });
    for (const { name, holds } of model.assumptions) {
      if (!holds()) return this.violated({ kind: "assumption", name, trace: [], error: null });
    }
    for (const state of allInitial(model)) {
      if (this.visitInitial(state)) return this.result("violated", null);
    }
    let stop: StopReason | null = null;
    while (this.queue() > 0 && stop === null) {
      if (this.expandNext()) return this.result("violated", null);
      if (this.seconds() >= this.nextTurn) yield* this.pause();
      stop = this.stopReason();
      const isLast = this.queue() === 0 || stop !== null;
      if (temporal !== null && stop !== "interrupted" && (isLast || temporal.isDue)) {
        const found = yield* this.pausing(temporal.violation(isLast), stop !== "seconds");
        if (found !== null) return this.violated({ kind: "property", error: null, ...found });
      }
    }
    if (this.queue() > 0) return this.result("limit", stop);
    const liveness = temporal === null ? null : yield* this.pausing(temporal.result());
    return { ...this.finished(), ...(liveness === null ? {} : { liveness }) };
  }

  private *pause(): Generator<void> {
    yield;
    this.report();
    this.isHeapFull = isHeapNearlyFull();
    this.nextTurn = this.seconds() + TURN_SECONDS;
  }

  /**
   * Runs work that visits no new state. Without pauses, it has the watchdog's second of grace.
   * @throws Preempted when the time is over.
   */
  private *pausing<T>(work: Generator<void, T>, mayPause = true): Generator<void, T> {
    const { parent } = this.trail;
    Object.assign(this.trail, { parent: -1, checked: null });
    for (let slice = work.next(); ; slice = work.next()) {
      if (slice.done === true) {
        this.trail.parent = parent;
        return slice.value;
      }
      if (!mayPause || this.seconds() < this.nextTurn) continue;
      yield* this.pause();
      const stop = this.interruption();
      if (stop !== null) throw new Preempted(stop);
    }
  }

  /** Checks the postconditions and witnesses. */
  private finished(): TlaResult {
    const { distinct, generated, depth: diameter, queue, seconds } = this.result("exhausted", null);
    const duration = Math.floor(seconds);
    Object.assign(run, { level: 0, figures: { distinct, generated, diameter, queue, duration } });
    this.trail.parent = -1;
    this.trail.checked = null;
    const unreached = this.witnesses.results().find(({ reached }) => !reached);
    const broken = this.model.postconditions.find(({ holds }) => !holds());
    const name = (broken ?? unreached)?.name;
    if (name === undefined) return this.result("exhausted", null);
    const kind = broken === undefined ? "witness" : "postcondition";
    return this.violated({ kind, name, trace: [], error: null });
  }

  /** Expands one state; true stops. */
  private expandNext(): boolean {
    if (this.position === this.frontier.length && this.nextFrontier.length > 0) {
      this.frontier = this.nextFrontier;
      this.nextFrontier = [];
      this.depth += 1;
      this.position = 0;
    }
    this.trail.parent += 1;
    this.trail.checked = null;
    this.hasLostStep = false;
    this.expand(this.frontier[this.position] as TlaState);
    if (this.hasLostStep) this.cutOff.states += 1;
    this.temporal?.graph.close();
    this.position += 1;
    return this.violation !== null;
  }

  private stopReason(): StopReason | null {
    const { maxStates } = this.options;
    if (maxStates !== undefined && this.visited.size >= maxStates) return "states";
    return this.isHeapFull ? "memory" : this.interruption();
  }

  private interruption(): Preempted["reason"] | null {
    const { maxSeconds, signal } = this.options;
    if (signal?.aborted === true) return "interrupted";
    return maxSeconds !== undefined && this.seconds() >= maxSeconds ? "seconds" : null;
  }

  /** The number of unexpanded states. */
  private queue(): number {
    return this.frontier.length - this.position + this.nextFrontier.length;
  }

  private seconds(): number {
    return (performance.now() - this.started) / 1000;
  }

  private report(): void {
    const { generated, depth } = this;
    this.options.onProgress?.({
      generated,
      depth,
      distinct: this.visited.size,
      queue: this.queue(),
      seconds: this.seconds(),
    });
    // A simulation may have run meanwhile.
    run.mode = "bfs";
  }

  /** One initial state; true stops. */
  private visitInitial(state: TlaState): boolean {
    const { model } = this;
    this.generated += 1;
    run.level = 1;
    this.trail.checked = { action: null, state };
    const inside = model.isInside(null, state);
    const isNew = inside ? this.add(state) : this.addOutside(state);
    if (inside) this.options.onEdge?.(null, "Init", state);
    else if (isNew) this.cutOff.initial += 1;
    if (isNew) {
      for (const { name, holds } of model.initialGoals) {
        if (!holds(state, null)) return this.fail("property", name);
      }
      for (const { name, holds } of model.invariants) {
        if (!holds(state, null)) return this.fail("invariant", name);
      }
    }
    if (inside) this.witnesses.observe(null, state);
    if (isNew && inside) this.nextFrontier.push(state);
    return false;
  }

  private expand(state: TlaState): void {
    const { model, collected } = this;
    let isStuck = true;
    for (let index = 0; index < model.actions.length; index++) {
      const { successors } = model.actions[index] as TlaAction;
      // Collected first, because evaluating properties would disturb the enumeration.
      collected.length = 0;
      this.trail.checked = null;
      run.level = this.depth;
      run.intermediates = 0;
      successors(state, this.collect);
      this.generated += run.intermediates;
      for (let i = 0; i < collected.length; i++) {
        isStuck = false;
        if (this.visit(state, index, collected[i] as TlaState)) return;
      }
    }
    if (isStuck && model.checksDeadlock) this.fail("deadlock", "deadlock");
  }

  /** One step; true stops. */
  private visit(before: TlaState, index: number, after: TlaState): boolean {
    const { model } = this;
    const action = model.actions[index] as TlaAction;
    this.generated += 1;
    this.taken[index] = (this.taken[index] as number) + 1;
    run.level = this.depth + 1;
    this.trail.checked = { action, state: after };
    const inside = model.isInside(before, after);
    const isNew = inside ? this.add(after) : this.addOutside(after);
    if (inside) this.options.onEdge?.(before, action.label, after);
    else this.temporal?.graph.addCutOff();
    this.hasLostStep ||= !inside;
    if (isNew) {
      for (const { name, holds } of model.invariants) {
        if (!holds(after, before)) return this.fail("invariant", name);
      }
    }
    for (const { name, holds } of model.stepGoals) {
      if (!holds(before, after)) return this.fail("property", name);
    }
    if (inside) this.witnesses.observe(before, after);
    if (isNew && inside) {
      this.found[index] = (this.found[index] as number) + 1;
      this.nextFrontier.push(after);
    }
    return false;
  }

  /** Adds a state; false if it was known. */
  private add(state: TlaState): boolean {
    if (!this.visited.reserve(1)) throw new RangeError("too many states for one visited set");
    const fingerprint = this.model.fingerprint(state);
    this.temporal?.graph.add(state, fingerprint.low, fingerprint.high, this.depth === 0);
    if (!this.visited.add(fingerprint.low, fingerprint.high)) return false;
    this.trail.add(fingerprint);
    return true;
  }

  /** Whether a state beyond the constraints is met for the first time. */
  private addOutside(state: TlaState): boolean {
    const { low, high } = this.model.fingerprint(state);
    // If the set is full, states are checked again: slower, but still sound.
    return !this.outside.reserve(1) || this.outside.add(low, high);
  }

  private fail(kind: TlaViolation["kind"], name: string): true {
    // A limit may end the search for the trace. The violation stands.
    this.violation = { kind, name, trace: [], error: null };
    this.violation = { kind, name, trace: this.trail.soFar(), error: null };
    return true;
  }

  private violated(violation: TlaViolation): TlaResult {
    this.violation = violation;
    return this.result("violated", null);
  }

  private result(verdict: Verdict, stoppedBy: StopReason | null): TlaResult {
    const { generated, depth, violation } = this;
    return {
      verdict,
      stoppedBy,
      generated,
      distinct: this.visited.size,
      depth,
      queue: this.queue(),
      seconds: this.seconds(),
      actions: this.actionCounts(),
      witnesses: this.witnesses.results(),
      cutOff: { ...this.cutOff },
      violation,
    };
  }

  /** Grouped by operator name without arguments, like TLC's coverage. */
  private actionCounts(): readonly ActionCount[] {
    const counts = new Map<string, ActionCount>();
    this.model.actions.forEach(({ name }, i) => {
      const before = counts.get(name) ?? { name, generated: 0, distinct: 0 };
      const generated = before.generated + (this.taken[i] as number);
      counts.set(name, { name, generated, distinct: before.distinct + (this.found[i] as number) });
    });
    return [...counts.values()];
  }
}
