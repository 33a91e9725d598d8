/** The options common to all simulations, and their validation. */

import { validateMachine } from "../state-machine/contract.ts";
import type { StateMachine } from "../state-machine/index.ts";
import { isStoredMachine } from "../state-machine/stored-machine.ts";
import { versionOf } from "../state-machine/version.ts";
import { allFaults, type FaultKind } from "./plan.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** The size of each cluster and its workload, and the faults to inject. */
export interface ClusterOptions {
  /** How many servers there are at first: 3. */
  readonly servers?: number;
  /** How many clients send commands at the same time: 3. */
  readonly clients?: number;
  /** How many commands and reads there are in a run: 40. */
  readonly length?: number;
  /** The faults to inject: names of `faultKinds`. Default: everything. */
  readonly faults?: readonly (FaultKind | (string & {}))[];
  /** The token that a failure printed: only that run is made, exactly as it was. */
  readonly replay?: string | undefined;
}

/** The names of the options that all simulations have. */
export const COMMON: Readonly<
  Record<
    keyof ClusterOptions | Exclude<keyof SystemUnderTest<never, never>, "machine"> | "commands",
    true
  >
> = {
  commands: true,
  invariant: true,
  model: true,
  servers: true,
  clients: true,
  length: true,
  faults: true,
  replay: true,
  upgradeFrom: true,
  mayThrow: true,
  bugs: true,
};

/** The options with their defaults. Throws RangeError for what makes no sense. */
export function settingsOf(options: ClusterOptions) {
  const { servers = 3, clients = 3, length = 40, faults = allFaults } = options;
  assertInteger("servers", servers, 1);
  assertInteger("clients", clients, 1);
  assertInteger("length", length, 1);
  if (!Array.isArray(faults)) throw new RangeError('faults: expected a list, such as ["crash"]');
  const unknown = faults.find((it) => !allFaults.includes(it));
  if (unknown !== undefined) {
    throw new RangeError(`faults: there is no ${unknown}; there are ${allFaults.join(", ")}`);
  }
  return { servers, clients, length, faults: faults as readonly FaultKind[] };
}

export function assertInteger(name: string, value: number, least: number): void {
  if (Number.isSafeInteger(value) && value >= least) return;
  throw new RangeError(`${name}: ${String(value)} is not a whole number from ${least}`);
}

/** Throws TypeError if the machine, the invariant or the model cannot be simulated. */
export function assertSimulatable<S, R>(system: SystemUnderTest<S, R>): void {
  const { machine, upgradeFrom, mayThrow, invariant, model } = system;
  assertMachine(machine, "");
  if (upgradeFrom !== undefined) {
    assertMachine(upgradeFrom, "upgradeFrom: ");
    const [from, to] = [versionOf(upgradeFrom), versionOf(machine)];
    if (from > to) throw new RangeError(`upgradeFrom: its version ${from} is above the new ${to}`);
  }
  if (mayThrow !== undefined && typeof mayThrow !== "boolean") {
    throw new TypeError("mayThrow: expected true or false");
  }
  if (invariant !== undefined && typeof invariant !== "function") {
    throw new TypeError("invariant: expected a function of the state");
  }
  if (model !== undefined && typeof model?.step !== "function") {
    throw new TypeError("model: expected { name, initial, step }");
  }
}

function assertMachine(machine: StateMachine<unknown, unknown>, prefix: string): void {
  if (isStoredMachine(machine))
    throw new TypeError(`${prefix}a stored machine is for \`simulateStored\``);
  const error = validateMachine(machine);
  if (error !== null) throw new TypeError(prefix + error);
  const { initial } = machine;
  const isObject = typeof initial === "object" && initial !== null;
  if (isObject && "opened" in initial && "table" in initial) {
    const advice = "give it the machine without `withSessions`";
    throw new TypeError(`${prefix}the simulator adds sessions: ${advice}`);
  }
}

export function assertCommands(commands: unknown): void {
  if (typeof commands === "function" || (Array.isArray(commands) && commands.length > 0)) return;
  const isArbitrary = typeof (commands as { generate?: unknown } | null)?.generate === "function";
  const advice = isArbitrary ? ". Arbitraries are for `clusterProperty`" : "";
  throw new RangeError(
    `commands: expected a list of commands, or a function that makes one${advice}`,
  );
}
