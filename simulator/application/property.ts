/** `applicationProperty`: a whole application under faults, as a property of fast-check. */
import * as fc from "fast-check";
import { unlessThrows } from "../../shell/base/error-message.ts";
import { takeInitial } from "../../shell/machine/state-copies.ts";
import { textMachineOf } from "../../state-machine/command-codec.ts";
import type {
  AppliedCommand,
  CommandForm,
  MachineInMemory,
  ProposedCommand,
} from "../../state-machine/command-forms.ts";
import { isStoredMachine } from "../../state-machine/stored-machine.ts";
import { CoverageCounter, type Covered } from "../coverage.ts";
import { assertRepeated, notesOnToken, planOf } from "../plan.ts";
import type { SimulatedCluster } from "./api.ts";
import { errorOf, failedOf, shrunkError } from "./failure.ts";
import {
  type ApplicationOptions,
  type ApplicationPlan,
  allApplicationFaults,
  applicationSettingsOf,
  drawApplicationPlan,
} from "./plan.ts";
import { SITUATIONS } from "./recorder.ts";
import { type Application, runApplication } from "./run.ts";
import { SecondLook } from "./second-look.ts";

/** Versions 4 and 5 of fast-check have different names for this type. */
export type ApplicationProperty = ReturnType<typeof fc.asyncProperty<[seed: number]>> & Covered;

/**
 * The property that your application works while its servers crash, freeze and lose their network.
 * Each run calls `test` with a new cluster, in virtual time. A failed run is shrunk, and thrown as
 * a `SimulationError`. `machine` may also be a function that makes one for each start of a server.
 * @example
 * ```ts
 * import assert from "node:assert";
 * import * as fc from "fast-check";
 * import { applicationProperty } from "quorate/simulator/fast-check";
 *
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const property = applicationProperty({ initial: 0, apply }, async (cluster) => {
 *   const connect = await cluster.start((server) => server.session());
 *   let confirmed = 0;
 *   await cluster.runClients(() => connect().propose("1").then(() => confirmed++, () => {}));
 *   assert(await cluster.read((sum) => sum >= confirmed));
 * });
 * await fc.assert(property, { numRuns: 10 });
 * ```
 */
export function applicationProperty<S, R, K extends CommandForm = undefined>(
  machine: MachineInMemory<S, R, K> | (() => MachineInMemory<S, R, K>),
  test: (cluster: SimulatedCluster<S, R, ProposedCommand<K>, AppliedCommand<K>>) => unknown,
  options: ApplicationOptions<NoInfer<S>> = {},
): ApplicationProperty {
  const settings = applicationSettingsOf(options);
  const { replay, upgradeFrom } = options;
  for (const it of upgradeFrom === undefined ? [machine] : [machine, upgradeFrom]) {
    assertTestable(it, test);
    if (typeof it !== "function") keepInitial(it);
  }
  const application: Application = {
    machine,
    upgradeFrom,
    test: test as Application["test"],
    settings,
    conditions: new Set(),
  };
  const replayed = replay === undefined ? null : planOf(replay, allApplicationFaults);
  const counter = new CoverageCounter();
  const secondLook = new SecondLook(application);
  let passed: ApplicationPlan | null = null;
  let deploys = false;
  const seeds = replayed === null ? fc.noBias(fc.integer()) : fc.constant(replayed.seed);
  // Version 4 of fast-check needs this name for an asynchronous predicate.
  const property = fc.asyncProperty(fc.noShrink(seeds), async (seed) => {
    // If even the first run fails, this one can show later that runs leave something behind.
    if (counter.runs === 0 && replayed === null) {
      const idle = { ...drawApplicationPlan(settings, seed), orders: [], faults: [] };
      const run = await runApplication(application, idle);
      if (run.finding === null) passed = idle;
      deploys = run.deploys;
      if (!deploys && String(settings.faults) === "rollback")
        throw new RangeError("faults: a rollback needs `upgradeFrom`");
    }
    const conditions = application.conditions.size;
    const plan = replayed ?? drawApplicationPlan(settings, seed, deploys);
    const run = await runApplication(application, plan, replayed ? "shown" : "search");
    if (fc.PreconditionFailure.isFailure(run.finding?.cause)) throw run.finding?.cause;
    deploys ||= run.deploys;
    counter.count(run);
    const failed = failedOf(plan, run) ?? (await secondLook.atChecks(plan, run));
    // A run that has passed on nothing is no witness.
    if (application.conditions.size > conditions) passed = null;
    if (failed && replayed) throw errorOf(failed, notesOnToken(replay));
    if (failed) throw await shrunkError(application, failed, passed);
    assertRepeated(replay);
    const idle = await secondLook.atWork(plan, run);
    if (idle) throw errorOf(idle);
    passed = plan;
  });
  const faults = (): readonly string[] =>
    settings.faults.filter((it) => deploys || it !== "rollback");
  return Object.assign(property, {
    coverage: () => counter.coverageOf([...faults(), ...SITUATIONS]),
  });
}

function assertTestable(machine: unknown, test: unknown): void {
  if (typeof test !== "function") {
    throw new TypeError("applicationProperty: expected a machine, and a function of the cluster");
  }
  if (!isStoredMachine(machine)) return;
  const advice = "Pass a machine in memory, or use `LocalCluster` in real time";
  throw new TypeError(`applicationProperty: virtual time cannot wait for real files. ${advice}`);
}

/**
 * The first server that takes an initial state may change it in place, and later ones get copies.
 * This makes each server a later one, so the first run is like its replay, and other tests of the
 * machine find its state as it was.
 */
function keepInitial(given: object): void {
  // What is no machine is refused at the start of a server.
  unlessThrows(() => takeInitial(textMachineOf(given).machine));
}
