/** `simulate`: many runs of a cluster with your own state machine, and a shrunk failure. */
import type { Model } from "../linearizability/index.ts";
import type {
  AppliedCommand,
  CommandForm,
  ProposedCommand,
} from "../state-machine/command-forms.ts";
import type {
  BytesMachineOptions,
  CommandSchema,
  JsonLike,
  TextMachineOptions,
  TypedMachineOptions,
} from "../state-machine/index.ts";
import { assertKnownOptions } from "../state-machine/known-options.ts";
import { withPurityChecks } from "../state-machine/purity.ts";
import type { Finding } from "./agreement.ts";
import type { DatabaseMachine } from "./database-machine.ts";
import type { Finished } from "./drafts.ts";
import { commandTexts, systemOf } from "./encoded-commands.ts";
import { SimulationError } from "./failure.ts";
import type { Counts } from "./fault-injector.ts";
import { Gaps } from "./gaps.ts";
import {
  assertCommands,
  assertInteger,
  assertSimulatable,
  type ClusterOptions,
  COMMON,
  type DepthOptions,
  serverSettingsOf,
} from "./options.ts";
import {
  assertRepeated,
  type CommandsOf,
  drawPlan,
  notesOnToken,
  type Plan,
  planOf,
} from "./plan.ts";
import { runPlan } from "./run.ts";
import { shrink } from "./shrink.ts";
import { noteOnShrinking, notesOnRepeat, shrunkRun } from "./shrunk-run.ts";
import type { AnyMachine } from "./signatures.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export interface SimulateOptions<S, R>
  extends ClusterOptions,
    DepthOptions,
    Omit<SystemUnderTest<S, R>, "machine" | "upgradeFrom" | "onState"> {
  /**
   * The release of the machine that runs today. Servers begin with it, are upgraded and rolled back
   * among the other faults, and end with the new one. Its state may be of another type.
   */
  readonly upgradeFrom?: TextMachineOptions<unknown, unknown> | undefined;
  /**
   * The commands to choose from, or a function that makes one. `now` is the client's time in
   * milliseconds, for commands that contain a time. Now and then it jumps by minutes or days.
   * `state` is a recent state of the cluster. The function is called when a client sends.
   */
  readonly commands: CommandsOf<string, S>;
  /** The same seed gives the same runs. Default: another one each time. */
  readonly seed?: number;
  /** How many runs, each with other commands and faults: 100. */
  readonly runs?: number;
}

/** The options for a machine that is proposed commands `I`, and applies them as `O`. */
export interface TypedSimulateOptions<S, R, I, O = I>
  extends Omit<SimulateOptions<S, R>, "commands" | "model" | "upgradeFrom"> {
  readonly commands: CommandsOf<I, S>;
  // biome-ignore lint/suspicious/noExplicitAny: its states matter to nobody else
  readonly model?: Model<any, O, R> | undefined;
  /** The release that runs today, in any form that `startServer` takes. */
  readonly upgradeFrom?: { readonly initial?: unknown; readonly apply: unknown } | undefined;
}

/** The summary of a simulation that found no violation. */
export interface Simulation {
  readonly seed: number;
  readonly runs: number;
  /** What was checked, in a few words. */
  readonly checked: string;
  /** The same seed and machine give the same hash, in any process. */
  readonly hash: string;
  /** The number of commands, elections, and faults of each kind. */
  readonly counts: Counts;
  /** The virtual time of all runs. */
  readonly milliseconds: number;
}

/** Keeps the runs of one seed apart from those of the next. */
const SEED_STRIDE = 0x9e3779b1;

/** Simulates a machine of bytes, as `startServer` takes it. A trace shows commands as base64. */
export function simulate<S, R>(
  machine: BytesMachineOptions<S, R> | (DatabaseMachine<S> & { readonly command: "bytes" }),
  options: TypedSimulateOptions<S, R, Uint8Array>,
): Simulation;
/** Simulates a machine with typed commands, as `startServer` takes it. */
export function simulate<S, R, I, O extends JsonLike<O>>(
  machine:
    | TypedMachineOptions<S, R, I, O>
    | (DatabaseMachine<S> & { readonly command: CommandSchema<I, O> }),
  options: TypedSimulateOptions<S, R, I, O>,
): Simulation;
/**
 * Runs clusters with your state machine, on simulated disks, clocks and networks that fail. Returns
 * what happened. Throws `SimulationError` if replicas or clients disagree, if an acknowledged
 * command is lost or counts twice, or if your invariant breaks. Throws RangeError for bad options
 * and for runs that could not have failed, and TypeError for what is no state machine.
 * @example
 * ```ts
 * import { simulate } from "quorate/simulator";
 *
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const machine = { initial: 0, apply };
 * simulate(machine, {
 *   runs: 10,
 *   commands: (random) => String(Math.floor(random() * 10)),
 *   invariant: (sum) => sum >= 0,
 * });
 * ```
 */
export function simulate<S, R>(
  machine: TextMachineOptions<S, R> | DatabaseMachine<S>,
  options: SimulateOptions<S, R>,
): Simulation;
/** Accepts nothing new: it makes TypeScript report a wrong command at that command. */
export function simulate<S, R, K extends CommandForm = undefined>(
  machine: AnyMachine<S, R, K>,
  options: TypedSimulateOptions<S, R, ProposedCommand<K>, AppliedCommand<K>>,
): Simulation;
export function simulate<S, R>(machine: object, given: { readonly commands: unknown }): Simulation {
  try {
    assertKnownOptions("simulate", given, { ...COMMON, seed: true, runs: true });
    const { system, ...translation } = systemOf<S, R>(machine, given);
    const commands = commandTexts(given.commands, translation);
    const options = { ...given, commands } as SimulateOptions<S, R>;
    assertSimulatable(system);
    const { replay } = options;
    return withPurityChecks(() => {
      if (replay !== undefined) return replayed(system, replay);
      return simulated(system, options, new Gaps(system, translation.fitsOldSchema));
    });
  } catch (error) {
    // Test runners show the line at the top of the stack: that of the user.
    if (error instanceof SimulationError) Error.captureStackTrace(error, simulate);
    throw error;
  }
}

function simulated<S, R>(
  system: SystemUnderTest<S, R>,
  options: SimulateOptions<S, R>,
  gaps: Gaps<S, R>,
): Simulation {
  const { seed = Math.floor(Math.random() * 2 ** 31), runs = 100, commands } = options;
  assertInteger("seed", seed, 0);
  assertInteger("runs", runs, 1);
  assertCommands(commands);
  const settings = {
    ...serverSettingsOf(options),
    commands: commands as CommandsOf<string, unknown>,
    hasUpgrade: system.upgradeFrom !== undefined,
  };
  const counts: Record<string, number> = {};
  let [milliseconds, hash] = [0, ""];
  // The fast runs come first: they find most bugs of a machine.
  const firstWhole = runs - Math.round(runs * settings.wholeServers);
  const draftAt = (at: number): Plan => {
    const incidents = at < firstWhole ? undefined : settings.incidents;
    return drawPlan({ ...settings, incidents }, (Math.imul(seed, SEED_STRIDE) + at) | 0);
  };
  for (let at = 0; at < runs; at++) {
    const finished = gaps.run(draftAt(at));
    const { run } = finished;
    if (run.finding !== null) throw shrunkError(system, finished);
    for (const [name, count] of Object.entries(run.counts)) {
      counts[name] = (counts[name] ?? 0) + count;
    }
    milliseconds += run.milliseconds;
    hash = hashAfter(hash, run.hash);
  }
  const failed = gaps.close(draftAt);
  if (failed !== null) throw shrunkError(system, failed);
  return { seed, runs, checked: checkedOf(system), hash, counts, milliseconds };
}

function checkedOf<S, R>({ invariant, model }: SystemUnderTest<S, R>): string {
  const common = "that servers and clients agree";
  const own = [invariant && "your invariant", model && "your model"].filter((it) => it);
  if (own.length > 0) return `${common}, and ${own.join(" and ")}`;
  return `only ${common}: an invariant or a model would say what your machine must do`;
}

/** One hash for two, in this order. */
function hashAfter(hash: string, next: string): string {
  const [a, b] = [hash || "0", next].map((it) => BigInt(`0x${it}`)) as [bigint, bigint];
  return BigInt.asUintN(64, a * 0x100000001b3n + b)
    .toString(16)
    .padStart(16, "0");
}

function replayed<S, R>(system: SystemUnderTest<S, R>, token: string): Simulation {
  const plan = planOf(token);
  const run = runPlan(system, plan);
  if (run.finding !== null) throw new SimulationError(run.finding, run, plan, notesOnToken(token));
  assertRepeated(token);
  const { hash, counts, milliseconds } = run;
  const checked = checkedOf(system);
  return { seed: plan.seed, runs: 1, checked, hash, counts, milliseconds };
}

/** The error for a failed run, after shrinking. */
function shrunkError<S, R>(system: SystemUnderTest<S, R>, first: Finished): SimulationError {
  const onRepeat = notesOnRepeat(system, first);
  const { run, plan } = onRepeat.length > 0 ? first : shrunkRun(system, first, shrink);
  const notes = onRepeat.length > 0 ? onRepeat : [noteOnShrinking(plan, first.plan)];
  return new SimulationError(run.finding as Finding, run, plan, notes);
}
