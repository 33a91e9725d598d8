/**
 * Simulation, like TLC's `-simulate`: seeded random walks through a model that is too large to
 * exhaust. A simulation can find a violation, but cannot show that there is none.
 */

import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import type { TlaState } from "../evaluator/machine.ts";
import { Preempted, preemptible } from "../preemption.ts";
import { run } from "../standard/index.ts";
import { TlaError } from "../syntax/tree.ts";
import { type TlaViolation, TURN_SECONDS, violationOfError } from "./explore.ts";
import type { TlaModel } from "./model.ts";
import { allInitial } from "./trail.ts";
import { Walk } from "./walk.ts";
import type { WitnessResult } from "./witnesses.ts";

export const DEFAULT_WALKS = 100;
export const DEFAULT_DEPTH = 100;
/** Seeds have 32 bits. */
const SEEDS = 2 ** 32;

/** Which walks to take, and when to stop early. */
export interface SimulateOptions {
  /** The seed of the first walk, below 2^32. Each later walk has the next. Default: random. */
  readonly seed?: number | undefined;
  /** How many walks to take. Default: 100. */
  readonly walks?: number | undefined;
  /** The most states in one walk, the first included. Default: 100. */
  readonly depth?: number | undefined;
  /** Also ends one long evaluation, a second late. Load the model again after that. */
  readonly maxSeconds?: number;
  readonly signal?: AbortSignal;
  /** Let SIGINT end even one long evaluation. The listeners for SIGINT are called afterwards. */
  readonly breakOnSigint?: boolean;
  readonly onProgress?: (progress: SimulationProgress) => void;
}

export interface SimulationProgress {
  /** Walks that were begun. */
  readonly walks: number;
  readonly steps: number;
  readonly seconds: number;
}

/** The outcome of a simulation. */
export interface SimulationResult extends SimulationProgress {
  /** `simulated`: all walks ended without a violation, and every witness was reached. */
  readonly verdict: "simulated" | "limit" | "violated" | "error";
  readonly stoppedBy: "seconds" | "interrupted" | null;
  readonly seed: number;
  /** The states of the longest walk. */
  readonly depth: number;
  /** The options that reproduce the violating walk, or else all requested walks. */
  readonly repeat: { readonly seed: number; readonly walks: number; readonly depth: number };
  readonly actions: readonly { readonly name: string; readonly steps: number }[];
  /** Each witness, with the number of walks that reached it. */
  readonly witnesses: readonly (WitnessResult & { readonly walks: number })[];
  readonly violation: TlaViolation | null;
}

/**
 * Takes random walks through `model`, and checks invariants, action properties and witnesses.
 * @throws RangeError for an option that is out of range.
 * @throws TlaError if the model asks for something that walks do not check.
 */
export async function simulate(
  model: TlaModel,
  options: SimulateOptions = {},
): Promise<SimulationResult> {
  const invalid = validateSimulateOptions(options);
  if (invalid !== null) throw new RangeError(invalid);
  const [refused] = [
    ...model.postconditions.map(({ name }) => `POSTCONDITION ${name}, which is about all states`),
    ...model.lastingGoals.map(({ name }) => `property ${name}, which no single step decides`),
    ...(model.livenessGoals ?? []).map(
      ({ name }) => `the liveness of property ${name}: --without-liveness checks the rest`,
    ),
  ];
  if (refused !== undefined) throw new TlaError(`a simulation cannot check ${refused}`, null);
  return new Simulation(model, options).run();
}

/** The first validation error, which begins with the name of the option; or null. */
export function validateSimulateOptions(options: SimulateOptions): string | null {
  for (const name of ["seed", "walks", "depth"] as const) {
    const [value, least] = [options[name], name === "seed" ? 0 : 1];
    if (value === undefined || (Number.isInteger(value) && value >= least && value < SEEDS))
      continue;
    return `${name} must be a whole number from ${least} to ${SEEDS - 1}, not ${value}`;
  }
  const { maxSeconds = 0 } = options;
  return maxSeconds >= 0 ? null : `maxSeconds must be 0 or more, not ${maxSeconds}`;
}

class Simulation {
  private readonly model: TlaModel;
  private readonly options: SimulateOptions;
  private readonly plan: SimulationResult["repeat"];
  private readonly started = performance.now();
  private readonly stepsByAction: Map<string, number>;
  private readonly walksByWitness: number[] = [];
  private current: Walk | null = null;
  private stoppedBy: SimulationResult["stoppedBy"] = null;
  private nextReport = TURN_SECONDS;
  private walks = 0;
  private steps = 0;
  private depth = 0;

  constructor(model: TlaModel, options: SimulateOptions) {
    const { walks = DEFAULT_WALKS, depth = DEFAULT_DEPTH } = options;
    this.model = model;
    this.options = options;
    this.plan = { seed: options.seed ?? Math.floor(Math.random() * SEEDS), walks, depth };
    this.stepsByAction = new Map(model.actions.map(({ name }) => [name, 0]));
  }

  async run(): Promise<SimulationResult> {
    try {
      const turns = this.findViolation();
      for (;;) {
        const turn = preemptible(this.options, this.progress().seconds, () => turns.next());
        if (turn.done === true) return this.result(turn.value);
        await new Promise(setImmediate);
      }
    } catch (thrown) {
      if (thrown instanceof Preempted) {
        this.stoppedBy = thrown.reason;
        return this.result(null);
      }
      return this.result(violationOfError(thrown, () => this.current?.trace ?? []));
    }
  }

  private *findViolation(): Generator<void, TlaViolation | null> {
    const { model } = this;
    this.enter();
    for (const { name, holds } of model.assumptions) {
      if (!holds()) return { kind: "assumption", name, trace: [], error: null };
    }
    const all = allInitial(model);
    // As in a search, an initial state outside the constraints is checked, and not left.
    for (const state of all) {
      this.current = new Walk(model, state, randomNumbers(this.seedOf(0)));
      run.level = 1;
      if (!model.isInside(null, state)) this.current.begin();
      if (this.current.violation !== null) return this.current.violation;
    }
    const initial = this.startingStates(all);
    while (this.walks < this.plan.walks && (yield* this.mayGoOn())) {
      const random = randomNumbers(this.seedOf(this.walks));
      const state = initial[Math.floor(random() * initial.length)] as TlaState;
      this.current = new Walk(model, state, random);
      yield* this.follow(this.current);
      if (this.current.violation !== null) return this.current.violation;
    }
    const unreached = this.witnesses().find(({ reached }) => !reached);
    if (unreached === undefined || this.stoppedBy !== null) return null;
    return { kind: "witness", name: unreached.name, trace: [], error: null };
  }

  private enter(): void {
    const { checksDeadlock } = this.model;
    Object.assign(run, { mode: "simulate", level: 0, checksDeadlock, figures: null });
  }

  private startingStates(all: readonly TlaState[]): readonly TlaState[] {
    run.level = 1;
    const inside = all.filter((state) => this.model.isInside(null, state));
    if (inside.length > 0) return inside;
    throw new TlaError("a simulation needs an initial state within the constraints", null);
  }

  private *follow(walk: Walk): Generator<void, void> {
    this.walks += 1;
    const hasBegun = walk.begin();
    while (hasBegun && walk.trace.length < this.plan.depth && (yield* this.mayGoOn())) {
      const action = walk.step();
      if (action === null) break;
      this.steps += 1;
      this.stepsByAction.set(action.name, (this.stepsByAction.get(action.name) ?? 0) + 1);
    }
    this.depth = Math.max(this.depth, walk.trace.length);
    for (const [i, { reached }] of walk.witnesses.results().entries()) {
      this.walksByWitness[i] = (this.walksByWitness[i] ?? 0) + Number(reached);
    }
  }

  /** Yields to the event loop periodically, so that signal handlers can run. */
  private *mayGoOn(): Generator<void, boolean> {
    const { maxSeconds = Number.POSITIVE_INFINITY, signal } = this.options;
    const progress = this.progress();
    if (progress.seconds >= this.nextReport) {
      yield;
      this.options.onProgress?.(progress);
      this.enter();
      this.nextReport = this.progress().seconds + TURN_SECONDS;
    }
    if (signal?.aborted === true) this.stoppedBy = "interrupted";
    else if (progress.seconds >= maxSeconds) this.stoppedBy = "seconds";
    return this.stoppedBy === null;
  }

  private seedOf(walk: number): number {
    return (this.plan.seed + walk) % SEEDS;
  }

  private progress(): SimulationProgress {
    const { walks, steps } = this;
    return { walks, steps, seconds: (performance.now() - this.started) / 1000 };
  }

  private witnesses(): SimulationResult["witnesses"] {
    return (this.model.witnesses ?? []).map(({ name }, i) => {
      const walks = this.walksByWitness[i] ?? 0;
      return { name, reached: walks > 0, walks };
    });
  }

  private verdict(violation: TlaViolation | null): SimulationResult["verdict"] {
    if (violation !== null) return violation.kind === "error" ? "error" : "violated";
    return this.stoppedBy === null ? "simulated" : "limit";
  }

  private result(violation: TlaViolation | null): SimulationResult {
    const { plan, stoppedBy } = this;
    const states = violation?.trace.length ?? 0;
    return {
      verdict: this.verdict(violation),
      stoppedBy,
      seed: plan.seed,
      ...this.progress(),
      depth: Math.max(this.depth, states),
      repeat: states > 0 ? { ...plan, seed: this.seedOf(this.walks - 1), walks: 1 } : plan,
      actions: [...this.stepsByAction].map(([name, steps]) => ({ name, steps })),
      witnesses: this.witnesses(),
      violation,
    };
  }
}
