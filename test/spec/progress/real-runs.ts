/**
 * Records what the real servers ask of their kernels in the simulator. Each run has random faults,
 * and then some seconds without any. In half of the runs the last fault kills the leader.
 */

import {
  type Durable,
  type Event,
  type KernelConfig,
  recover,
  type State,
  step,
} from "../../../kernel/index.ts";
import type { Environment } from "../../../simulator/host/context.ts";
import { ALL_FAULTS, COMMON_FAULTS, withHostFaults } from "../../../simulator/host/faults.ts";
import { simulateHost } from "../../../simulator/index.ts";
import { allFaults, drawPlan, type Plan, tokenOf } from "../../../simulator/plan.ts";
import { runPlan } from "../../../simulator/run.ts";
import type { KernelCode } from "../../../simulator/system-under-test.ts";
import { currentProcess } from "../../../simulator/world/process.ts";
import { startPortable } from "../../portable/kit.ts";
import { counter } from "../../simulator/machines.ts";

/** The simulator would otherwise give each full server a timing of its own. */
export const TIMING = { electionTimeout: 400, heartbeatInterval: 80, leaseDuration: 250 };

/** In milliseconds. A slow write of 400 ms may begin just before its fault ends. */
const AFTERMATH = 400;
const CALM = 4000;
const BETWEEN_COMMANDS = 450;

/** A call of `recover` or `step`, at a virtual time. */
export type Call = { readonly at: number; readonly config: KernelConfig } & (
  | { readonly disk: Durable }
  | { readonly state: State; readonly event: Event }
);

export interface RealRun {
  readonly calls: readonly Call[];
  /** From when to when no fault lasts, except that a server may stay dead. */
  readonly calm: { readonly from: number; readonly to: number };
}

function recording(kernel: KernelCode, calls: Call[], now: () => number | null): KernelCode {
  return {
    recover(config, disk) {
      const at = now();
      if (at !== null) calls.push({ at, config, disk: structuredClone(disk) });
      return kernel.recover(config, disk);
    },
    step(config, state, event) {
      const at = now();
      if (at !== null) calls.push({ at, config, state, event });
      return kernel.step(config, state, event);
    },
  };
}

const SETTINGS = { servers: 3, clients: 2, commands: ["up"], length: 12 };

/** Adds the calm, in which a client goes on sending commands. */
function withCalm<K extends string>(plan: Plan<K>, killsLeader: boolean) {
  const ends = plan.faults.map(({ at, lasts }) => at + lasts);
  const from = Math.max(...ends, ...plan.orders.map(({ at }) => at)) + AFTERMATH;
  const calm = { from, to: from + CALM };
  const orders = [...plan.orders];
  for (let at = from; at < calm.to + BETWEEN_COMMANDS; at += BETWEEN_COMMANDS)
    orders.push({ at, client: 0, command: "up" });
  // An even `pick` chooses the leader. The replay ends before that server starts again.
  const death = { kind: "lost-write", at: from - 1, lasts: CALM + 2, pick: 0 } as const;
  return { calm, orders, death: killsLeader ? [death] : [] };
}

export function runOfFullServers(seed: number, killsLeader: boolean): RealRun {
  const calls: Call[] = [];
  const now = () => (currentProcess().isAlive ? currentProcess().around.events.now : null);
  const kernel = recording({ recover, step }, calls, now);
  const drawn = drawPlan({ ...SETTINGS, faults: allFaults }, seed);
  const { calm, orders, death } = withCalm(drawn, killsLeader);
  const plan = { ...drawn, orders, faults: [...drawn.faults, ...death], incidents: [] };
  const { finding } = runPlan({ machine: counter, bugs: { kernel, timing: TIMING } }, plan);
  if (finding !== null) throw new Error(`seed ${seed}: ${finding.what}`);
  // A fault that changes the members waits for a leader, so it may outlast its plan.
  const change = calls.findLast(
    (it) => it.at < calm.to && "event" in it && it.event.kind === "propose-configuration",
  );
  return { calls, calm: { ...calm, from: Math.max(calm.from, (change?.at ?? 0) + AFTERMATH) } };
}

export async function runOfPortableServers(seed: number, killsLeader: boolean): Promise<RealRun> {
  const calls: Call[] = [];
  const start = (env: Environment) => {
    // A probe is a start on a copy of a disk, outside the cluster.
    if (env.run === "probe") return startPortable(env);
    return startPortable({ ...env, ...recording(env, calls, env.now) });
  };
  const drawn = withHostFaults(drawPlan({ ...SETTINGS, faults: COMMON_FAULTS }, seed), ALL_FAULTS);
  const { calm, orders, death } = withCalm(drawn, killsLeader);
  const faults = [...drawn.faults, ...death.map((it) => ({ ...it, kind: "crash" as const }))];
  await simulateHost(start, { replay: tokenOf({ ...drawn, orders, faults }), strict: true });
  return { calls, calm };
}
