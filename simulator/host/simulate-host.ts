/** `simulateHost`: many runs of a cluster of your own hosts, and a shrunk failure. */
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { Finding } from "../agreement.ts";
import { SimulationError } from "../failure.ts";
import type { Counts } from "../fault-injector.ts";
import { assertInteger, type ClusterOptions, settingsOf } from "../options.ts";
import { planOf } from "../plan.ts";
import type { Run } from "../result.ts";
import { shrink, sizeOf } from "../shrink.ts";
import type { RunningHost, Start, Subject } from "./context.ts";
import type { StrictHostEnvironment, TextLink } from "./environment.ts";
import { ALL_FAULTS, COMMON_FAULTS, type HostPlan, type PlannedKind, SLIPS } from "./faults.ts";
import { Jobs, type Stepped } from "./jobs.ts";
import { type HostPlanSettings, loneFault, plansOf } from "./plans.ts";
import { HostRun } from "./run.ts";
import { stretched } from "./stretch.ts";

/** They add no duty to those that every host has. */
const DEFAULT_FAULTS = [...COMMON_FAULTS, "non-ascii"];
const KNOWN_FAULTS = [...ALL_FAULTS, ...SLIPS];
const OPTIONS = { seed: true, runs: true, servers: true, length: true, faults: true, replay: true };
/** The faults that are calls of the host's own methods. */
const METHODS = {
  "member-change": "changeMembers",
  "new-server": "changeMembers",
  "leader-change": "transferLeadership",
} as const;
const REPEAT = "simulateHost(start, OPTIONS)";

export interface SimulateHostOptions extends Omit<ClusterOptions, "clients"> {
  /** The same seed gives the same runs. Default: another one each time. */
  readonly seed?: number;
  /** How many runs, each with other requests and faults: 100. One without faults follows. */
  readonly runs?: number;
  /** Whether to shrink a failing run: true. */
  readonly shrink?: boolean;
  /** Injects all `hostFaultKinds`, unless `faults` names some, and checks Requests End: false. */
  readonly strict?: boolean;
  /**
   * Names of `hostFaultKinds`. Without `strict`, the default is those up to `member-change`. For a
   * host that recognizes its disk, add `wiped-disk`, `swapped-disk` and `cut-file`.
   */
  readonly faults?: NonNullable<ClusterOptions["faults"]>;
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
  start: (environment: StrictHostEnvironment & TextLink) => Promise<RunningHost>,
  options?: SimulateHostOptions,
): Promise<HostSimulation>;
/**
 * Runs clusters of your host on simulated disks, clocks and networks that fail. Throws
 * `SimulationError` if it breaks a `HostRule`, and RangeError for bad options. If the host turns
 * out to use promises, they run only if you await the result.
 */
export function simulateHost(
  start: (environment: StrictHostEnvironment & TextLink) => RunningHost,
  options?: SimulateHostOptions,
): HostSimulation;
export function simulateHost(
  start: Start,
  options: SimulateHostOptions = {},
): HostSimulation | Promise<HostSimulation> {
  if (typeof start !== "function") throw new TypeError("expected a function that starts a host");
  assertKnownOptions("simulateHost", options, { ...OPTIONS, shrink: true, strict: true });
  const task = taskOf(start, options);
  const { jobs } = task;
  // Nothing tells whether a host uses promises, but to run it.
  const first = jobs.runSync(search(task));
  const withJobs = (): Promise<HostSimulation> => jobs.runAsync(simulation(task));
  if ("counts" in first) return jobs.hasJobs ? awaitable(first, withJobs) : first;
  if (jobs.hasJobs || (jobs.hasTicks && first.finding.rule === "Progress")) return withJobs();
  throw jobs.runSync(errorOf(task, first));
}

interface Task extends Subject {
  readonly settings: HostPlanSettings;
  readonly hasDefaultFaults: boolean;
  /** Those that the option `faults` names. */
  readonly namedFaults: readonly string[];
  readonly replayed: HostPlan | null;
  readonly shrinks: boolean;
}

interface Failure {
  readonly finding: Finding;
  readonly run: Run;
  readonly plan: HostPlan;
}

function taskOf(start: Start, options: SimulateHostOptions): Task {
  const { seed = Math.floor(Math.random() * 2 ** 31), replay, strict = false } = options;
  const { faults = strict ? ALL_FAULTS : DEFAULT_FAULTS } = options;
  const runs = replay === undefined ? (options.runs ?? 100) : 1;
  assertInteger("seed", seed, 0);
  assertInteger("runs", runs, 1);
  if (typeof strict !== "boolean") throw new RangeError("strict: expected true or false");
  if (Array.isArray(faults)) assertSupported(faults, KNOWN_FAULTS);
  const settings = { ...settingsOf({ ...options, faults }, KNOWN_FAULTS), faults, seed, runs };
  const planned: readonly PlannedKind[] = [...KNOWN_FAULTS, "hung-leader"];
  const replayed = replay === undefined ? null : planOf(replay, planned);
  assertSupported(replayed?.faults.map(({ kind }) => kind) ?? [], planned);
  return {
    start,
    jobs: new Jobs(),
    isStrict: strict,
    settings,
    hasDefaultFaults: faults === DEFAULT_FAULTS,
    namedFaults: options.faults ?? [],
    replayed,
    shrinks: replayed === null && options.shrink !== false,
  };
}

/**
 * By default members change only if a trial run shows that `changeMembers` is the method that we
 * mean. A host may have one of that name with other parameters. That one throws or does nothing,
 * and no kernel begins a change. Whatever else goes wrong in the trial is a failure of the host.
 */
function* fittedSettings(task: Task): Stepped<HostPlanSettings | Failure> {
  const { settings, hasDefaultFaults } = task;
  if (!hasDefaultFaults) return settings;
  const plan = loneFault(settings, "member-change");
  const run = yield* new HostRun(task, plan).run();
  const { counts, finding } = run;
  const isOurMethod = "configurations appended" in counts;
  if (finding !== null && (isOurMethod || finding.rule !== "Servers Run")) {
    return { finding, run, plan };
  }
  return isOurMethod ? { ...settings, faults: [...settings.faults, "member-change"] } : settings;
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
function* search(task: Task): Stepped<HostSimulation | Failure> {
  const { seed, runs } = task.settings;
  const counts: Counts = {};
  const settings = task.replayed ? task.settings : yield* fittedSettings(task);
  if ("finding" in settings) return settings;
  const plans = task.replayed ? [task.replayed] : plansOf(settings, counts);
  // Unknown in the first run, so a replayed plan stays as it is.
  let firstTimeout = Number.POSITIVE_INFINITY;
  for (const drawn of plans) {
    const plan = stretched(drawn, firstTimeout);
    const cluster = new HostRun(task, plan);
    const run = yield* cluster.run();
    firstTimeout = Math.min(firstTimeout, cluster.firstTimeout);
    if (run.finding !== null) return { finding: run.finding, run, plan };
    for (const [name, n] of Object.entries(run.counts)) counts[name] = (counts[name] ?? 0) + n;
  }
  const failure = task.replayed ? null : yield* tryUncalledMethods(task, counts, firstTimeout);
  return failure ?? { seed, runs, counts };
}

/**
 * Gives a run of its own to each fault that was asked for, calls a method of the host, and has had
 * no effect so far. Throws RangeError if it has none there either.
 */
function* tryUncalledMethods(
  task: Task,
  counts: Counts,
  firstTimeout: number,
): Stepped<Failure | null> {
  const { settings, namedFaults } = task;
  for (const [kind, method] of Object.entries(METHODS)) {
    const effect = method === "changeMembers" ? "configurations appended" : "leadership transfers";
    // A single server has nobody to swap roles with.
    if (!settings.faults.includes(kind) || effect in counts || settings.servers === 1) continue;
    const plan = stretched(loneFault(settings, kind as PlannedKind), firstTimeout);
    const run = yield* new HostRun(task, plan).run();
    if (run.finding !== null) return { finding: run.finding, run, plan };
    const hasMethod = kind in run.counts;
    // `strict` leaves out the faults for which the host has no method.
    if (effect in run.counts || (!hasMethod && !namedFaults.includes(kind))) continue;
    const cause = hasMethod ? `\`${method}\` never reaches the kernel` : `it has no \`${method}\``;
    const cure = "Implement that method, or leave the fault out of `faults`";
    throw new RangeError(`faults: ${kind} does not test this host, because ${cause}. ${cure}`);
  }
  return null;
}

function* errorOf(task: Task, failure: Failure): Stepped<SimulationError> {
  const { jobs, shrinks } = task;
  const real = jobs.unsimulated.join(", ");
  const hint = `The host uses real timers or I/O (${real}), for which no run waits.`;
  const error = ({ finding, run, plan }: Failure, ...notes: string[]): SimulationError =>
    new SimulationError(finding, run, plan, real === "" ? notes : [...notes, hint], REPEAT);
  if (!shrinks) return error(failure);
  const plan = yield* shrunk(task, failure);
  const run = yield* new HostRun(task, plan).run();
  if (run.finding === null) {
    return error(failure, "This does not repeat. Does the host use a real clock, or Math.random?");
  }
  const note = `This run has ${sizeOf(plan)}. The first that failed had ${sizeOf(failure.plan)}.`;
  return error({ finding: run.finding, run, plan }, note);
}

/** `shrink` cannot wait for a run. So it begins again with each new verdict, which costs little. */
function* shrunk(task: Task, { plan, finding }: Failure): Stepped<HostPlan> {
  const verdicts: boolean[] = [];
  for (;;) {
    const asked: HostPlan[] = [];
    const best = shrink(plan, (it) => verdicts[asked.push(it) - 1] ?? false);
    const next = asked[verdicts.length];
    if (next === undefined) return best;
    const run = yield* new HostRun(task, next).run();
    verdicts.push(run.finding?.rule === finding.rule);
  }
}

function assertSupported(faults: readonly string[], supported: readonly string[]): void {
  const other = faults.find((kind) => !supported.includes(kind));
  if (other === undefined) return;
  throw new RangeError(`faults: simulateHost has no ${other}; it has ${KNOWN_FAULTS.join(", ")}`);
}
