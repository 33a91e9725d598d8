/** `simulate`: many runs of a cluster with your own state machine, and the story of a failure. */
import type { StateMachine } from "../state-machine/index.ts";
import { demandNames } from "../state-machine/known-names.ts";
import { watching } from "../state-machine/outside.ts";
import type { Finding } from "./agreement.ts";
import { SimulationError } from "./failure.ts";
import type { Counts } from "./fault-injector.ts";
import { type ClusterOptions, COMMON, demandSubject, demandWhole, settingsOf } from "./options.ts";
import { type Commands, drawPlan, type Plan, planOf } from "./plan.ts";
import { type Run, runPlan } from "./run.ts";
import { shrink, sizeOf } from "./shrink.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export interface SimulateOptions<S, R>
  extends ClusterOptions,
    Omit<SystemUnderTest<S, R>, "machine"> {
  /**
   * The commands to choose from, or a function that makes one. `now` is the client's time in
   * milliseconds, for commands that contain a time. Now and then it leaps by minutes or days.
   */
  readonly commands: Commands;
  /** The same seed gives the same runs. Default: another one each time. */
  readonly seed?: number;
  /** How many runs, each with other commands and faults: 100. */
  readonly runs?: number;
}

/** What was simulated, when all went well. */
export interface Simulation {
  readonly seed: number;
  readonly runs: number;
  /** What was checked, in a few words. */
  readonly checked: string;
  /** The same seed and machine give the same hash, in any process. */
  readonly hash: string;
  /** How often what happened: commands, elections, and each kind of fault. */
  readonly counts: Counts;
  /** The virtual time of all runs. */
  readonly milliseconds: number;
}

/** Keeps the runs of one seed apart from those of the next. */
const SEED_STRIDE = 0x9e3779b1;

/**
 * Runs clusters with your state machine, on simulated disks, clocks and networks that fail. Returns
 * what happened. Throws `SimulationError` if replicas or clients disagree, if an acknowledged
 * command is lost or counts twice, or if your invariant breaks. Throws RangeError for bad options,
 * and TypeError for what is no state machine.
 */
export function simulate<S, R>(
  machine: StateMachine<S, R>,
  options: SimulateOptions<S, R>,
): Simulation {
  try {
    demandNames("simulate", options, { ...COMMON, seed: true, runs: true });
    const subject = { ...options, machine };
    demandSubject(subject);
    const { replay } = options;
    return watching(() => {
      return replay === undefined ? simulated(subject, options) : replayed(subject, planOf(replay));
    });
  } catch (error) {
    // Test runners show the line at the top of the stack: that of the user.
    if (error instanceof SimulationError) Error.captureStackTrace(error, simulate);
    throw error;
  }
}

function simulated<S, R>(
  subject: SystemUnderTest<S, R>,
  options: SimulateOptions<S, R>,
): Simulation {
  const { seed = Math.floor(Math.random() * 2 ** 31), runs = 100, commands } = options;
  demandWhole("seed", seed, 0);
  demandWhole("runs", runs, 1);
  demandCommands(commands);
  const settings = { ...settingsOf(options), commands };
  const counts: Record<string, number> = {};
  let [milliseconds, hash] = [0, ""];
  for (let at = 0; at < runs; at++) {
    const plan = drawPlan(settings, (Math.imul(seed, SEED_STRIDE) + at) | 0);
    const run = runPlan(subject, plan);
    if (run.finding !== null) throw explained(subject, plan, run, run.finding);
    for (const [name, count] of Object.entries(run.counts)) {
      counts[name] = (counts[name] ?? 0) + count;
    }
    milliseconds += run.milliseconds;
    hash = hashAfter(hash, run.hash);
  }
  return { seed, runs, checked: checkedOf(subject), hash, counts, milliseconds };
}

function checkedOf<S, R>({ invariant, model }: SystemUnderTest<S, R>): string {
  const common = "that servers and clients agree";
  const own = [invariant && "your invariant", model && "your model"].filter((it) => it);
  if (own.length > 0) return `${common}, and ${own.join(" and ")}`;
  return `only ${common}: an invariant or a model would say what your machine must do`;
}

function demandCommands(commands: unknown): void {
  if (typeof commands === "function" || (Array.isArray(commands) && commands.length > 0)) return;
  const isArbitrary = typeof (commands as { generate?: unknown } | null)?.generate === "function";
  const advice = isArbitrary ? ". Arbitraries are for `clusterProperty`" : "";
  throw new RangeError(
    `commands: expected a list of commands, or a function that makes one${advice}`,
  );
}

/** One hash for two, in this order. */
function hashAfter(hash: string, next: string): string {
  const [a, b] = [hash || "0", next].map((it) => BigInt(`0x${it}`)) as [bigint, bigint];
  return BigInt.asUintN(64, a * 0x100000001b3n + b)
    .toString(16)
    .padStart(16, "0");
}

function replayed<S, R>(subject: SystemUnderTest<S, R>, plan: Plan): Simulation {
  const run = runPlan(subject, plan);
  if (run.finding !== null) throw new SimulationError(run.finding, run, plan);
  const { hash, counts, milliseconds } = run;
  const checked = checkedOf(subject);
  return { seed: plan.seed, runs: 1, checked, hash, counts, milliseconds };
}

/** The failure with as few commands and faults as it needs. */
function explained<S, R>(
  subject: SystemUnderTest<S, R>,
  plan: Plan,
  run: Run,
  finding: Finding,
): SimulationError {
  if (runPlan(subject, plan).finding?.what !== finding.what) {
    // A shorter run may fail only because of what earlier runs have left behind.
    const note =
      "The same run ended in another way when it was repeated. So something outside of the state " +
      "has an effect, such as a variable of your module. A new process may show it again.";
    return new SimulationError(finding, run, plan, [note]);
  }
  const short = shrink(plan, (it) => runPlan(subject, it).finding?.rule === finding.rule);
  const again = runPlan(subject, short);
  const notes = [`This run has ${sizeOf(short)}. The first that failed had ${sizeOf(plan)}.`];
  return new SimulationError(again.finding ?? finding, again, short, notes);
}
