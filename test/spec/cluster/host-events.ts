/** What the hosts of a cluster really did, in order: in the simulator, or in the model checker. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Durable,
  type Effect,
  type Event,
  type KernelConfig,
  lastIndex,
  type Message,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import { type Kernel, realKernel } from "../../../model-checker/raft/model/kernel.ts";
import type { Process, Up } from "../../../model-checker/raft/model/process.ts";
import { type ServerStep, start } from "../../../model-checker/raft/model/step-process.ts";
import { perform, type World } from "../../../model-checker/raft/model/world.ts";
import { type Plan, playChoices } from "../../../model-checker/raft/random/adversary/adversary.ts";
import { startSimulation } from "../../../model-checker/raft/random/adversary/simulate.ts";
import type { HostObserver } from "../../../simulator/drivers/cluster.ts";
import type { Plan as SimulatorPlan } from "../../../simulator/plan.ts";
import { runPlan } from "../../../simulator/run.ts";
import type { Bugs, KernelCode } from "../../../simulator/system-under-test.ts";
import type { KernelStep } from "../../../spec/index.ts";
import { counter } from "../../simulator/machines.ts";
import { runScript } from "../../tools/script.ts";

export interface Call {
  readonly config: KernelConfig;
  readonly state: State;
  readonly effects: readonly Effect[];
}

export type HostEvent = { readonly id: ServerId } & (
  | (Call & { readonly kind: "recover"; readonly disk: Durable })
  | (Call & { readonly kind: "step"; readonly before: State; readonly event: Event })
  | { readonly kind: "stored"; readonly disk: Durable; readonly writes: number }
  | { readonly kind: "sent"; readonly message: Message }
  | { readonly kind: "crash" }
);

/** A bug of a host, between its kernel and its driver. */
export type HostBug = (step: KernelCode["step"]) => KernelCode["step"];

export interface Faults extends Omit<Bugs, "kernel"> {
  readonly host?: HostBug;
}

/** The events of the real shell in the simulator. */
export function simulated(plan: SimulatorPlan, faults: Faults = {}) {
  const { host = (it) => it, ...bugs } = faults;
  const events: HostEvent[] = [];
  const recording: KernelCode = {
    recover: (config, disk) => {
      const result = realKernel.recover(config, disk);
      events.push({ kind: "recover", id: config.id, config, disk, ...result });
      return result;
    },
    step: host((config, before, event) => {
      const result = realKernel.step(config, before, event);
      events.push({ kind: "step", id: config.id, config, before, event, ...result });
      return result;
    }),
  };
  const observer: HostObserver = {
    stored: (id, disk, writes) => events.push({ kind: "stored", id, disk, writes }),
    sent: (id, message) => events.push({ kind: "sent", id, message }),
    crashed: (id) => events.push({ kind: "crash", id }),
  };
  const system = { machine: counter, bugs: { ...bugs, kernel: recording } };
  return { events, finding: runPlan(system, plan, observer).finding };
}

/** The clauses quantify over several indexes at once, so a run with long logs takes minutes. */
const MAX_LOG = 24;

/** The events of the model checker's cluster, until a log has more than `MAX_LOG` entries. */
export function modelled(plan: Plan, kernel: Kernel = realKernel) {
  // The theorem is about servers that start empty.
  const run = startSimulation({ ...plan.bounds, stored: 0 }, new Set(), kernel);
  let world = plan.core % 2 === 0 ? run.world : withOtherOrders(run.world);
  run.world = world;
  playChoices(run, plan);
  const events = recoveries(kernel, world);
  for (const action of run.actions) {
    const outcome = perform(world, action);
    if ("refused" in outcome) throw new Error(outcome.refused);
    if (outcome.steps.some(({ after }) => lastIndex(after.log) > MAX_LOG)) break;
    const calls = [...outcome.steps];
    for (const it of outcome.serverSteps) events.push(...eventsOf(kernel, it, calls));
    world = outcome.world;
  }
  return { events, violation: run.violation };
}

/** The events of a script in `test/scripts/` whose servers start empty. */
export function scripted(name: string): readonly HostEvent[] {
  const text = readFileSync(join(import.meta.dirname, "../../scripts", `${name}.txt`), "utf8");
  const events: HostEvent[] = [];
  runScript(text, ({ steps, serverSteps }, before) => {
    if (events.length === 0) events.push(...recoveries(realKernel, before));
    const calls = [...steps];
    for (const it of serverSteps) events.push(...eventsOf(realKernel, it, calls));
  });
  return events;
}

/**
 * Each server names the founders in its own order. The model's properties expect one order, so such
 * a run may end early: at a snapshot of the founders.
 */
function withOtherOrders(world: World): World {
  const processes = world.processes.map(({ durable }, k) => {
    const members = durable.snapshot.configuration;
    const voters = [...members.voters.slice(k), ...members.voters.slice(0, k)];
    const disk = world.kernel.initialDurable({ ...members, voters });
    return start(world.kernel, world.configs[k] as KernelConfig, disk).process;
  });
  return { ...world, processes };
}

function recoveries(kernel: Kernel, { processes, configs }: World): HostEvent[] {
  return processes.map((it, k) => recovery(kernel, configs[k] as KernelConfig, it));
}

function recovery(kernel: Kernel, config: KernelConfig, process: Process): HostEvent {
  const { id, durable: disk, state } = process as Up;
  // The model does not keep the effects of a start.
  return {
    kind: "recover",
    id,
    config,
    disk,
    state,
    effects: kernel.recover(config, disk).effects,
  };
}

/** Takes the call of the kernel that belongs to the step from `calls`. */
function eventsOf(
  kernel: Kernel,
  { config, event: { kind }, before: process, after, sent }: ServerStep,
  calls: KernelStep[],
): readonly HostEvent[] {
  const { id, durable: disk } = after;
  if (kind === "crash") return [{ kind, id }];
  if (process.kind === "down") return [recovery(kernel, config, after)];
  const { before, event, after: state, effects } = calls.shift() as KernelStep;
  const hasWaited = (message: Message): boolean =>
    process.stream.some((it) => it.kind === "send" && it.message === message);
  const leaving = (message: Message): HostEvent => ({ kind: "sent", id, message });
  return [
    ...(kind === "flush" ? [{ kind: "stored", id, disk, writes: 1 } as const] : []),
    ...sent.filter(hasWaited).map(leaving),
    { kind: "step", id, config, before, event, state, effects },
    ...sent.filter((it) => !hasWaited(it)).map(leaving),
  ];
}
