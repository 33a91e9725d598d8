/** Runs a plan in virtual time. The same plan always gives the same run, and the same hash. */
import { withPurityChecks } from "../state-machine/purity.ts";
import { removeScratches } from "./database-machine.ts";
import type { HostObserver } from "./drivers/cluster.ts";
import { DriverRun } from "./drivers/run-drivers.ts";
import { checkWithoutCluster } from "./machine-checker.ts";
import type { Plan } from "./plan.ts";
import type { Run } from "./result.ts";
import { runServers } from "./servers/run-servers.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** Runs `plan` until a violation is found or all work is done. */
export function runPlan<S, R>(
  system: SystemUnderTest<S, R>,
  given: Plan,
  observer?: HostObserver,
): Run {
  const { machine } = system;
  // The leader refuses some commands before they are in the log.
  const planned = given.orders.filter(({ command }) => {
    return command === null || (machine.check?.(command) ?? null) === null;
  });
  const plan = { ...given, orders: planned };
  const commands = planned.flatMap(({ command }) => (command === null ? [] : [command]));
  try {
    const finding = checkWithoutCluster(system, commands, given.orders);
    if (finding !== null) return { finding, hash: "", counts: {}, lines: [], milliseconds: 0 };
    return withPurityChecks(() => runCluster(system, plan, observer));
  } finally {
    removeScratches();
  }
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
