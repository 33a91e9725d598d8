/** What a search does for a user's invariants and goals. */
import { IMPURE } from "../../protocol/plain-data.ts";
import type { PropertyResult } from "../../search/verdict.ts";
import { violationOf } from "../model/evaluate.ts";
import { carrying, goalsOf, type OwnProperty, realKernel, seeking } from "../model/kernel.ts";
import { PropertyError } from "../model/own-properties.ts";
import {
  environmentStep,
  perform,
  type World,
  type WorldStep,
  withLaxHosts,
} from "../model/world.ts";
import type { Start } from "../trace/prefix.ts";
import { parseAction } from "../trace/schedule.ts";
import type { Counterexample } from "../trace/trace.ts";
import { Covering, type Reductions } from "./covering.ts";
import { ReductionError } from "./kernel-contract.ts";
import { PropertyContract } from "./property-contract.ts";
import type { CheckOptions, CheckResult } from "./result.ts";

/**
 * A search takes a goal for a violation, and so ends at the nearest one. It then begins again
 * without that goal.
 */
export async function searchForGoals(
  options: CheckOptions,
  search: (options: CheckOptions) => Promise<CheckResult>,
): Promise<CheckResult> {
  const { kernel = realKernel, maxSeconds = Number.POSITIVE_INFINITY } = options;
  const goals = goalsOf(kernel).map(({ name }) => name);
  if (goals.length === 0) return search(options);
  const runs: Counterexample[] = [];
  for (let seconds = 0; ;) {
    const open = goals.filter((name) => !runs.some(({ property }) => property === name));
    const left = Math.max(0, maxSeconds - seconds);
    const result = await search({ ...options, kernel: seeking(kernel, open), maxSeconds: left });
    seconds += result.seconds;
    if (result.trace?.own === "goal") {
      runs.push(result.trace);
      options.onReached?.(result.trace);
      if (runs.length < goals.length || options.untilReached !== true) continue;
      return endedAtGoals({ ...result, seconds, runs });
    }
    const ofGoals = goals.map((name): PropertyResult => {
      return { name, kind: "sometimes", result: open.includes(name) ? "unreached" : "reached" };
    });
    const properties = [...result.properties, ...ofGoals];
    return { ...result, seconds, properties, unreached: [...result.unreached, ...open], runs };
  }
}

/** The result of a search that has ended at its last goal. It claims nothing but the runs. */
function endedAtGoals(result: CheckResult & Required<Pick<CheckResult, "runs">>): CheckResult {
  const properties = result.runs.map(({ property: name }): PropertyResult => {
    return { name, kind: "sometimes", result: "reached" };
  });
  return {
    ...result,
    verdict: "limit",
    stoppedBy: "goals",
    trace: null,
    properties,
    unreached: [],
  };
}

/** The user's properties in one search with these reductions. */
export class OwnSearch {
  /** The start, with the coverings of the properties. The search must use this world. */
  readonly world: World;
  readonly #start: Start;
  readonly #reductions: Reductions;
  readonly #contract = new PropertyContract();

  /**
   * To keep what is outstanding at each host multiplies the states, and seldom changes the answer.
   * So a search does without at first, and has `exactHosts` only after it has found an impossible
   * run.
   */
  constructor(start: Start, reductions: Reductions, exactHosts: boolean) {
    this.#start = start;
    this.#reductions = reductions;
    const { kernel, bounds } = start.world;
    if (kernel.own === undefined) {
      this.world = start.world;
      return;
    }
    const covering = new Covering(kernel, bounds, reductions);
    const sought = kernel.own.filter(({ isSought }) => isSought);
    const covered = sought.map((it) => covering.of(this.#contract.tested(it)));
    const world = exactHosts ? start.world : withLaxHosts(start.world);
    this.world = { ...world, kernel: carrying(kernel, covered) };
  }

  /** Whether `trace` answers a question of the user's with an event that no correct host gives. */
  isImpossible(trace: Counterexample | null): boolean {
    return trace?.own !== undefined && this.#endOf(trace) === null;
  }

  /**
   * Call this after the search. If `trace` violates only the covering of a property, this returns
   * the reduction to turn off.
   * @throws PropertyError if a property has broken its contract.
   */
  falseAlarm(trace: Counterexample | null): ReductionError | null {
    this.#contract.assertKept();
    const { kernel, bounds } = this.#start.world;
    const property = kernel.own?.find(({ name }) => name === trace?.property);
    // The properties of a prefix were evaluated without a covering.
    if (trace === null || property === undefined || this.#start.violation !== null) return null;
    const end = this.#endOf(trace);
    if (end === null) throw new Error(`engine and world differ on a run to ${property.name}`);
    if (isViolated(property, end, trace)) return null;
    const { symmetry, prune } = this.#reductions;
    const name = `the property "${property.name}"`;
    const byNames = new Covering(kernel, bounds, { symmetry, prune: false }).of(property);
    if (symmetry && (!prune || isViolated(byNames, end, trace))) {
      return new ReductionError("symmetry", `${name} tells servers apart`);
    }
    if (prune) return new ReductionError("prune", `${name} reads how long a peer was silent`);
    throw new PropertyError(`${name}: ${IMPURE}`);
  }

  /** The last step of `trace`, without any reduction. Null if an action is not possible. */
  #endOf({ schedule }: Counterexample): WorldStep | null {
    let step = environmentStep(this.#start.world);
    for (const line of schedule.slice(this.#start.schedule.length)) {
      const action = parseAction(step.world, line);
      const next = "fault" in action ? { refused: action.fault } : perform(step.world, action);
      if ("refused" in next) return null;
      step = next;
    }
    return step;
  }
}

function isViolated(property: OwnProperty, end: WorldStep, { schedule }: Counterexample): boolean {
  try {
    return violationOf(end, [property]) !== null;
  } catch (error) {
    if (!(error instanceof PropertyError)) throw error;
    const run = schedule.map((line) => `\n  ${line}`).join("");
    const place = run === "" ? "in the initial state" : `after this run:${run}`;
    throw new PropertyError(`${error.message}\nIt does so ${place}`, { cause: error.cause });
  }
}
