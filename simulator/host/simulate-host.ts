/** `simulateHost`: many runs of a cluster of your own hosts, and a shrunk failure. */
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import { SimulationError } from "../failure.ts";
import type { Counts } from "../fault-injector.ts";
import { assertInteger, type ClusterOptions, settingsOf } from "../options.ts";
import { drawPlan, type FaultKind, type Plan, planOf } from "../plan.ts";
import { shrink, sizeOf } from "../shrink.ts";
import type { StartHost } from "./environment.ts";
import { HostRun } from "./run.ts";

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

/**
 * Runs clusters of your host on simulated disks, clocks and networks that fail. Throws
 * `SimulationError` if it breaks a `HostRule`, and RangeError for bad options.
 */
export function simulateHost(start: StartHost, options: SimulateHostOptions = {}): HostSimulation {
  if (typeof start !== "function") throw new TypeError("expected a function that starts a host");
  assertKnownOptions("simulateHost", options, { ...OPTIONS, shrink: true });
  const { seed = Math.floor(Math.random() * 2 ** 31), replay } = options;
  const runs = replay === undefined ? (options.runs ?? 100) : 1;
  assertInteger("seed", seed, 0);
  assertInteger("runs", runs, 1);
  const settings = { ...settingsOf({ faults: FAULTS, ...options }), commands: ["command"] };
  assertSupported(settings.faults);
  const counts: Counts = {};
  const runOf = (plan: Plan) => ({ ...new HostRun(start, plan).run(), hash: "" });
  // One more run has no faults: they would hide timers that fire too early.
  for (let at = 0; at < (replay === undefined ? runs + 1 : 1); at++) {
    const drawn = (Math.imul(seed, SEED_STRIDE) + at) | 0;
    const faults = at < runs ? settings.faults : [];
    const plan = replay === undefined ? drawPlan({ ...settings, faults }, drawn) : planOf(replay);
    assertSupported(plan.faults.map(({ kind }) => kind));
    const run = runOf(plan);
    const { finding } = run;
    if (finding === null) {
      for (const [name, n] of Object.entries(run.counts)) counts[name] = (counts[name] ?? 0) + n;
      continue;
    }
    if (replay !== undefined || options.shrink === false) {
      throw new SimulationError(finding, run, plan, [], REPEAT);
    }
    const shrunk = shrink(plan, (it) => runOf(it).finding?.rule === finding.rule);
    const again = runOf(shrunk);
    if (again.finding === null) {
      const note = "This does not repeat. Does the host use a real clock, or Math.random?";
      throw new SimulationError(finding, run, plan, [note], REPEAT);
    }
    const note = `This run has ${sizeOf(shrunk)}. The first that failed had ${sizeOf(plan)}.`;
    throw new SimulationError(again.finding, again, shrunk, [note], REPEAT);
  }
  return { seed, runs, counts };
}

function assertSupported(faults: readonly FaultKind[]): void {
  const other = faults.find((kind) => !FAULTS.includes(kind));
  if (other === undefined) return;
  throw new RangeError(`faults: simulateHost has no ${other}; it has ${FAULTS.join(", ")}`);
}
