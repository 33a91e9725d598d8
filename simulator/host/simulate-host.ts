/** `simulateHost`: many runs of a cluster of your own hosts, and a shrunk failure. */
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { Finding } from "../agreement.ts";
import { SimulationError } from "../failure.ts";
import type { Counts } from "../fault-injector.ts";
import { assertInteger, type ClusterOptions, settingsOf } from "../options.ts";
import { drawPlan, type FaultKind, type Plan, planOf } from "../plan.ts";
import type { Run } from "../result.ts";
import { shrink, sizeOf } from "../shrink.ts";
import type { Start } from "./context.ts";
import type { HostUnderTest, HostWithOutcomes, SimulatedHostEnvironment } from "./environment.ts";
import { Jobs, type Stepped } from "./jobs.ts";
import { HostRun } from "./run.ts";
import { stretched } from "./stretch.ts";

const FAULTS: readonly FaultKind[] = [
  "crash",
  "slow-disk",
  "partition",
  "message-loss",
  "message-delay",
  "message-repeat",
];
const OPTIONS = { seed: true, runs: true, servers: true, length: true, faults: true, replay: true };
const REPEAT = "simulateHost(start, OPTIONS)";
/** Keeps the runs of one seed apart from those of the next. */
const SEED_STRIDE = 0x9e3779b1;
/** In milliseconds: when there is a leader, and when the answer to that read is overdue. */
const LONE_READ = { at: 1000, ends: 7000 };
/** In milliseconds: a partition that outlasts the timeout of a request. */
const OUTAGE = { at: 1500, lasts: 61_000 };
/** Commands come so many milliseconds before it: some are on their way, even if stretched. */
const BEFORE_OUTAGE = [100, 70, 50, 35, 25, 20, 16, 13, 10, 8, 6, 4, 2, 1, 0.25];

export interface SimulateHostOptions extends Omit<ClusterOptions, "clients"> {
  /** The same seed gives the same runs. Default: another one each time. */
  readonly seed?: number;
  /** How many runs, each with other requests and faults: 100. One without faults follows. */
  readonly runs?: number;
  /** Whether to shrink a failing run: true. */
  readonly shrink?: boolean;
}

/** The summary of runs that broke no rule. */
export interface HostSimulation {
  readonly seed: number;
  readonly runs: number;
  /** How often each thing happened. What is absent, such as `snapshots sent`, was not tested. */
  readonly counts: Counts;
}

/** Runs clusters of a host with promises. Rejects where the other form throws `SimulationError`. */
export function simulateHost(
  start: (environment: SimulatedHostEnvironment) => Promise<HostUnderTest | HostWithOutcomes>,
  options?: SimulateHostOptions,
): Promise<HostSimulation>;
/**
 * Runs clusters of your host on simulated disks, clocks and networks that fail. Throws
 * `SimulationError` if it breaks a `HostRule`, and RangeError for bad options. If the host turns
 * out to use promises, they run only if you await the result.
 */
export function simulateHost(
  start: (environment: SimulatedHostEnvironment) => HostUnderTest | HostWithOutcomes,
  options?: SimulateHostOptions,
): HostSimulation;
export function simulateHost(
  start: Start,
  options: SimulateHostOptions = {},
): HostSimulation | Promise<HostSimulation> {
  if (typeof start !== "function") throw new TypeError("expected a function that starts a host");
  assertKnownOptions("simulateHost", options, { ...OPTIONS, shrink: true });
  const { seed = Math.floor(Math.random() * 2 ** 31), replay } = options;
  const runs = replay === undefined ? (options.runs ?? 100) : 1;
  assertInteger("seed", seed, 0);
  assertInteger("runs", runs, 1);
  const jobs = new Jobs();
  const shrinks = replay === undefined && options.shrink !== false;
  const task = { start, jobs, seed, runs, shrinks, plans: plansOf(options, seed, runs) };
  // Nothing tells whether a host uses promises, but to run it.
  const first = jobs.runSync(search(task));
  const withJobs = (): Promise<HostSimulation> => jobs.runAsync(simulation(task));
  if ("counts" in first) return jobs.hasJobs ? awaitable(first, withJobs) : first;
  if (jobs.hasJobs || (jobs.hasTicks && first.finding.rule === "Progress")) return withJobs();
  throw jobs.runSync(errorOf(task, first));
}

interface Task {
  readonly start: Start;
  readonly jobs: Jobs;
  readonly seed: number;
  readonly runs: number;
  readonly shrinks: boolean;
  /** `counts` grows with each run. */
  readonly plans: (counts: Counts) => Iterable<Plan>;
}

interface Failure {
  readonly finding: Finding;
  readonly run: Run;
  readonly plan: Plan;
}

function plansOf(options: SimulateHostOptions, seed: number, runs: number): Task["plans"] {
  const settings = { ...settingsOf({ faults: FAULTS, ...options }), commands: ["command"] };
  assertSupported(settings.faults);
  if (options.replay !== undefined) {
    const plan = planOf(options.replay);
    assertSupported(plan.faults.map(({ kind }) => kind));
    return () => [plan];
  }
  return function* (counts) {
    // One more run has no faults: they would hide timers that fire too early.
    for (let at = 0; at <= runs; at++) {
      const faults = at < runs ? settings.faults : [];
      const plan = drawPlan({ ...settings, faults }, (Math.imul(seed, SEED_STRIDE) + at) | 0);
      yield at < runs ? plan : afterLoneRead(plan);
    }
    if ("responses" in counts && settings.faults.includes("partition")) {
      yield longOutage(drawPlan(settings, seed | 0));
    }
  };
}

/** The leader is cut off with commands that the others commit. It must not refuse them. */
function longOutage(plan: Plan): Plan {
  const orders = BEFORE_OUTAGE.map((it) => ({ at: OUTAGE.at - it, client: 0, command: "command" }));
  return { ...plan, orders, faults: [{ kind: "partition", ...OUTAGE, pick: 0 }] };
}

/** A read of a log that ends with a no-op. No command follows in time to wake the read up. */
function afterLoneRead(plan: Plan): Plan {
  const later = plan.orders.map((it) => ({ ...it, at: LONE_READ.ends + it.at }));
  return { ...plan, orders: [{ at: LONE_READ.at, client: 0, command: null }, ...later] };
}

/** The result of runs without jobs. To await it runs them again, with jobs. */
function awaitable(result: HostSimulation, again: () => Promise<HostSimulation>): HostSimulation {
  let promise: Promise<HostSimulation> | undefined;
  const value: Promise<HostSimulation>["then"] = (resolved, rejected) => {
    promise ??= again();
    return promise.then(resolved, rejected);
  };
  // biome-ignore lint/suspicious/noThenProperty: callers that do not await keep their result.
  return Object.defineProperty(result, "then", { value });
}

function* simulation(task: Task): Stepped<HostSimulation> {
  // The jobs that earlier runs left behind go first.
  yield;
  const result = yield* search(task);
  if ("counts" in result) return result;
  throw yield* errorOf(task, result);
}

/** Runs the plans, up to the first that fails. */
function* search({ start, jobs, seed, runs, plans }: Task): Stepped<HostSimulation | Failure> {
  const counts: Counts = {};
  // Unknown in the first run, so a replayed plan stays as it is.
  let firstTimeout = Number.POSITIVE_INFINITY;
  for (const drawn of plans(counts)) {
    const plan = stretched(drawn, firstTimeout);
    const cluster = new HostRun(start, jobs, plan);
    const run = yield* cluster.run();
    firstTimeout = Math.min(firstTimeout, cluster.firstTimeout);
    if (run.finding !== null) return { finding: run.finding, run, plan };
    for (const [name, n] of Object.entries(run.counts)) counts[name] = (counts[name] ?? 0) + n;
  }
  return { seed, runs, counts };
}

function* errorOf(task: Task, failure: Failure): Stepped<SimulationError> {
  const { start, jobs, shrinks } = task;
  const real = jobs.unsimulated.join(", ");
  const hint = `The host uses real timers or I/O (${real}), for which no run waits.`;
  const error = ({ finding, run, plan }: Failure, ...notes: string[]): SimulationError =>
    new SimulationError(finding, run, plan, real === "" ? notes : [...notes, hint], REPEAT);
  if (!shrinks) return error(failure);
  const plan = yield* shrunk(task, failure);
  const run = yield* new HostRun(start, jobs, plan).run();
  if (run.finding === null) {
    return error(failure, "This does not repeat. Does the host use a real clock, or Math.random?");
  }
  const note = `This run has ${sizeOf(plan)}. The first that failed had ${sizeOf(failure.plan)}.`;
  return error({ finding: run.finding, run, plan }, note);
}

/** `shrink` cannot wait for a run. So it begins again with each new verdict, which costs little. */
function* shrunk({ start, jobs }: Task, { plan, finding }: Failure): Stepped<Plan> {
  const verdicts: boolean[] = [];
  for (;;) {
    const asked: Plan[] = [];
    const best = shrink(plan, (it) => verdicts[asked.push(it) - 1] ?? false);
    const next = asked[verdicts.length];
    if (next === undefined) return best;
    const run = yield* new HostRun(start, jobs, next).run();
    verdicts.push(run.finding?.rule === finding.rule);
  }
}

function assertSupported(faults: readonly FaultKind[]): void {
  const other = faults.find((kind) => !FAULTS.includes(kind));
  if (other === undefined) return;
  throw new RangeError(`faults: simulateHost has no ${other}; it has ${FAULTS.join(", ")}`);
}
