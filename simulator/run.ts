/** Runs a plan in virtual time. The same plan always gives the same run, and the same hash. */
import type { LogIndex } from "../kernel/index.ts";
import { withPurityChecks } from "../state-machine/purity.ts";
import { appliedCommandsOf } from "./applied-commands.ts";
import { removeScratches } from "./database-machine.ts";
import type { HostObserver } from "./drivers/cluster.ts";
import { DriverRun } from "./drivers/run-drivers.ts";
import { checkWithoutCluster } from "./machine-checker.ts";
import type { ObservedSystem } from "./observed-system.ts";
import type { Plan } from "./plan.ts";
import type { Run } from "./result.ts";
import { runServers } from "./servers/run-servers.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** Runs `plan` until a violation is found or all work is done. */
export function runPlan<S, R>(
  system: ObservedSystem<S, R>,
  plan: Plan,
  observer?: HostObserver,
): Run {
  return runWithoutCluster(system, plan) ?? runWithCluster(system, plan, observer);
}

/** Runs the cluster, and then the checks without one on the commands of its log. */
export function runWithCluster<S, R>(
  system: ObservedSystem<S, R>,
  given: Plan,
  observer?: HostObserver,
): Run {
  const orders = given.orders.filter(({ command }) => isAccepted(system, command));
  const log = new Map<LogIndex, string>();
  const logging: ObservedSystem<S, R> = { ...system, onCommand: (...entry) => log.set(...entry) };
  try {
    const run = withPurityChecks(() => runCluster(logging, { ...given, orders }, observer));
    if (run.finding?.rule.startsWith("Your")) return run;
    // A command that was made of a state may succeed only at its place in the log.
    const applied = appliedCommandsOf(system, log);
    const finding = checkWithoutCluster(applied.system, applied.commands, []) ?? run.finding;
    if (finding === null) system.onApplied?.(applied);
    return { ...run, finding };
  } finally {
    removeScratches();
  }
}

/** The failure that the commands of `plan` show in their planned order; null if there is none. */
export function runWithoutCluster<S, R>(system: ObservedSystem<S, R>, plan: Plan): Run | null {
  const commands = plan.orders.flatMap(({ command }) =>
    command !== null && isAccepted(system, command) ? [command] : [],
  );
  try {
    const finding = checkWithoutCluster(system, commands, plan.orders);
    return finding && { finding, hash: "", counts: {}, lines: [], milliseconds: 0 };
  } finally {
    removeScratches();
  }
}

/** The leader refuses some commands before they are in the log. */
export function isAccepted<S, R>(system: ObservedSystem<S, R>, command: string | null): boolean {
  if (command === null) return true;
  const reason = system.machine.check?.(command) ?? null;
  if (reason !== null) system.onRefusal?.(command, reason);
  return reason === null;
}

function runCluster<S, R>(system: SystemUnderTest<S, R>, plan: Plan, observer?: HostObserver): Run {
  // Every refusal of a request is an error, and most of its cost is the stack that nobody reads.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    if (plan.incidents) return runServers(system as SystemUnderTest<unknown, unknown>, plan);
    return new DriverRun(system, plan, observer).run();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
