/**
 * Shrinks a failed random run by delta debugging: first its tactics, then its actions, then its
 * cluster. The budget counts steps and not time, so a seed always gives the same counterexample.
 */
import { isEqual } from "../../../search/canonical.ts";
import { minimised } from "../../../search/delta-debugging.ts";
import { type Bounds, serverNames, validateBounds } from "../../model/bounds.ts";
import type { Action } from "../../model/world.ts";
import { type Plan, simulate } from "../adversary/adversary.ts";
import { checkLiveness, LIVENESS } from "../adversary/liveness.ts";
import { act, allSituations, type Simulation, startSimulation } from "../adversary/simulate.ts";
import { nearestAction } from "./nearest-action.ts";
import { type Candidate, serversIn, withFewerServers, withLowerStart } from "./smaller-clusters.ts";

/** Steps for the tactics, as many for the actions, and as many for the cluster. */
const BUDGET = 60_000;

/** Each makes a counterexample easier to read. */
const SIMPLER: readonly Partial<Bounds>[] = [
  { changes: [] },
  { joining: 0 },
  { learners: 0 },
  { servers: 5 },
  { servers: 3 },
  { stored: 0 },
  { sessions: false },
  { settings: "same" },
  { leaseReads: false },
  { preVote: false },
  { pairReads: false },
  { storage: "synchronous" },
];

/** The actions before faults stopped, for liveness; else all. */
export function decisiveActions({ violation, actions, faultsEnd }: Simulation): readonly Action[] {
  return violation === LIVENESS ? actions.slice(0, faultsEnd) : actions;
}

export interface ShrinkOptions {
  /** Steps for each stage. */
  readonly budget?: number;
  /** Further changes of the bounds that make a run easier to read. */
  readonly simpler?: readonly Partial<Bounds>[];
  /** Bounds that the user has chosen, and that the result must keep. */
  readonly fixed?: Partial<Bounds>;
  /**
   * An attempt begins where its actions first differ from those of the attempt before. That gives
   * the same result sooner, unless the kernel changes its arguments.
   */
  readonly resumes?: boolean;
}

/** An attempt, with the run after each of its first actions, up to a violation. */
interface Attempt extends Candidate {
  readonly isLoose: boolean;
  readonly runs: Simulation[];
}

function copyOf(run: Simulation): Simulation {
  return { ...run, actions: [...run.actions], timersReset: new Set(run.timersReset) };
}

/** The smallest run found that violates the same property as `failed`, the run of `plan`. */
export function shrinkRun(plan: Plan, failed: Simulation, options: ShrinkOptions = {}): Simulation {
  const shrinker = new Shrinker(plan, failed, options);
  if (plan.choices.length > 0) shrinker.shrinkTactics();
  shrinker.shrinkActions();
  shrinker.shrinkCluster();
  return shrinker.best;
}

/** Fewer servers count most, then a lower start, then fewer actions. */
function compare(a: Simulation, b: Simulation): number {
  const [first, second] = [a.world.bounds, b.world.bounds];
  return (
    serverNames(first).length - serverNames(second).length ||
    first.stored - second.stored ||
    decisiveActions(a).length - decisiveActions(b).length
  );
}

class Shrinker {
  best: Simulation;
  #steps = 0;
  #last: Attempt | null = null;
  readonly #resumes: boolean;
  readonly #plan: Plan;
  readonly #reached: Set<string>;
  readonly #changes: readonly Partial<Bounds>[];
  readonly #budget: number;
  readonly #fixed: Partial<Bounds>;

  constructor(plan: Plan, failed: Simulation, options: ShrinkOptions) {
    const { budget = BUDGET, simpler = [], fixed = {}, resumes = false } = options;
    this.#resumes = resumes;
    this.#changes = [...SIMPLER, ...simpler];
    this.#reached = allSituations(failed.world.kernel);
    // A situation that throws is reported as the violation.
    this.#reached.delete(failed.violation ?? "");
    this.#budget = budget;
    this.#fixed = fixed;
    this.#plan = plan;
    this.best = failed;
  }

  shrinkTactics(): void {
    const { kernel } = this.best.world;
    const play = (changed: Partial<Plan>): boolean =>
      this.#keeps(
        simulate({ ...this.#plan, ...changed }, this.#reached, kernel, this.best.properties),
      );
    for (const bounds of this.#simpler()) play({ bounds });
    const { bounds } = this.best.world;
    const rerun = (choices: Plan["choices"]) => (play({ bounds, choices }) ? choices : null);
    minimised(this.#plan.choices, rerun, this.#isOver);
  }

  shrinkActions(): void {
    this.#steps = 0;
    this.#minimise(false);
  }

  /** Each smaller cluster may need fewer actions, and fewer actions may allow a smaller cluster. */
  shrinkCluster(): void {
    this.#steps = 0;
    for (let before: Simulation | null = null; before === null || compare(this.best, before) < 0;) {
      before = this.best;
      this.#tryUntilOneFails(withLowerStart(this.#candidate));
      this.#tryUntilOneFails(withFewerServers(this.#candidate));
      for (const bounds of this.#simpler()) this.#rerun({ ...this.#candidate, bounds }, true);
      this.#minimise(false);
      this.#minimise(true);
    }
  }

  get #candidate(): Candidate {
    return { bounds: this.best.world.bounds, actions: decisiveActions(this.best) };
  }

  readonly #isOver = (): boolean => this.#steps > this.#budget;

  *#simpler(): Iterable<Bounds> {
    for (const change of this.#changes) {
      const bounds = { ...this.best.world.bounds, ...change };
      const isSmaller = bounds.servers <= this.best.world.bounds.servers;
      if (isSmaller && validateBounds(bounds) === null) yield bounds;
    }
  }

  #tryUntilOneFails(candidates: Iterable<Candidate>): void {
    // Half of the budget stays for the actions of the cluster that is found.
    for (const it of candidates) {
      if (this.#steps > this.#budget / 2 || this.#rerun(it, true)) return;
    }
  }

  #minimise(isLoose: boolean): void {
    const { bounds, actions } = this.#candidate;
    minimised(actions, (it) => this.#rerun({ bounds, actions: it }, isLoose), this.#isOver);
  }

  /** The decisive actions, if the violation recurs. `isLoose`: each action may differ a little. */
  #rerun({ bounds, actions }: Candidate, isLoose: boolean): readonly Action[] | null {
    const runs = this.#sharedRuns({ bounds, actions }, isLoose);
    const shared = runs.at(-1);
    const { world, properties } = this.best;
    const run = shared
      ? copyOf(shared)
      : startSimulation(bounds, this.#reached, world.kernel, properties);
    const names = serverNames(bounds);
    for (const action of actions.slice(runs.length)) {
      if (namesIn(action).every((id) => names.includes(id))) {
        act(run, isLoose ? nearestAction(run.world, action) : action);
      }
      if (run.violation !== null) break;
      if (this.#resumes) runs.push(copyOf(run));
    }
    this.#last = { bounds, actions, isLoose, runs };
    const isOpen = this.best.violation === LIVENESS && run.violation === null;
    if (isOpen) checkLiveness(run, this.#plan.core);
    return this.#keeps(run) ? decisiveActions(run) : null;
  }

  /** The runs of the last attempt, as far as it had the same actions. */
  #sharedRuns({ bounds, actions }: Candidate, isLoose: boolean): Simulation[] {
    const last = this.#last;
    if (last?.bounds !== bounds || last.isLoose !== isLoose) return [];
    const differs = last.actions.findIndex((it, at) => it !== actions[at]);
    return last.runs.slice(0, differs === -1 ? undefined : differs);
  }

  #keeps(run: Simulation): boolean {
    this.#steps += run.actions.length;
    if (run.violation !== this.best.violation) return false;
    const { bounds } = run.world;
    if (!isEqual(bounds, { ...bounds, ...this.#fixed })) return false;
    if (compare(run, this.best) <= 0) this.best = run;
    return true;
  }
}

/** A trace that names a server outside of its cluster does not replay. */
function namesIn(action: Action): readonly string[] {
  const members = action.kind === "configure" ? (action.target.match(/n\d/g) ?? []) : [];
  return [...serversIn(action), ...members];
}
