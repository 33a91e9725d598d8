/** In the simulator, both servers do only what the statement allows. */

import { afterEach, expect, it, vi } from "vitest";
import { type Message, recover, step } from "../../../kernel/index.ts";
import { FRAME, FRAME_OVERHEAD } from "../../../shell/transport/frames.ts";
import type { Environment } from "../../../simulator/host/context.ts";
import { HostRun } from "../../../simulator/host/run.ts";
import { simulateHost } from "../../../simulator/index.ts";
import { allFaults, drawPlan } from "../../../simulator/plan.ts";
import { runPlan } from "../../../simulator/run.ts";
import { KernelWatch } from "../../../simulator/servers/kernel-watch.ts";
import type { KernelCode } from "../../../simulator/system-under-test.ts";
import { framesOf } from "../../../simulator/world/network.ts";
import { currentProcess, type Process } from "../../../simulator/world/process.ts";
import { startPortable } from "../../portable/kit.ts";
import { counter } from "../../simulator/machines.ts";
import { Replay } from "./replay.ts";
import { MILESTONES, votersNamed } from "./walk.ts";

type Call = (replay: Replay) => void;
type HostBug = (step: KernelCode["step"]) => KernelCode["step"];

afterEach(() => void vi.restoreAllMocks());

/** The kernel, which also records each call. A server would catch an error of the replay. */
function recording(kernel: KernelCode, record: (call: Call) => void): KernelCode {
  return {
    recover(config, disk) {
      const copy = structuredClone(disk);
      record((replay) => replay.recovers(config, copy));
      return kernel.recover(config, disk);
    },
    step(config, state, event) {
      record((replay) => replay.steps(config, state, event));
      return kernel.step(config, state, event);
    },
  };
}

function reachedBy(runs: readonly (readonly Call[])[]): string[] {
  return runs.flatMap((calls) => {
    const replay = new Replay(votersNamed("n1", "n2", "n3"));
    for (const call of calls) call(replay);
    return [...replay.walk.reached];
  });
}

/** How far the clock of each server has advanced since it had the reading in `clocks`. */
function ticksSince(clocks: Map<Process, number>): Call[] {
  if (!clocks.has(currentProcess()))
    clocks.set(currentProcess(), Math.floor(currentProcess().monotonic));
  return [...clocks].flatMap(([process, before]) => {
    const now = Math.floor(process.monotonic);
    if (!process.isAlive || now === before) return [];
    clocks.set(process, now);
    return (replay: Replay) => replay.ticks(process.around.name, now - before);
  });
}

/** `bug` stands for a mistake of the server, between itself and the kernel. */
function runOfFullServers(seed: number, bug?: HostBug): Call[] {
  const calls: Call[] = [];
  const clocks = new Map<Process, number>();
  const record = (call: Call) =>
    currentProcess().isAlive && calls.push(...ticksSince(clocks), call);
  vi.spyOn(KernelWatch.prototype, "sends").mockImplementation((bytes) => {
    for (const frame of framesOf(bytes)) {
      if (frame.type !== FRAME.message) continue;
      const message = JSON.parse(frame.bytes.toString("utf8", FRAME_OVERHEAD));
      calls.push((replay) => replay.sends(message));
    }
  });
  const real = recording({ recover, step }, record);
  const kernel = { ...real, step: bug?.(real.step) ?? real.step };
  const settings = { servers: 3, clients: 2, commands: ["up"], length: 12, faults: allFaults };
  const plan = { ...drawPlan(settings, seed), leases: seed % 2 === 1, incidents: [] };
  const { finding } = runPlan({ machine: counter, bugs: { kernel } }, plan);
  if (bug === undefined) expect(finding).toBeNull();
  return calls;
}

it("runs of the full server are runs of the statement", () => {
  const runs = Array.from({ length: 5 }, (_, seed) => runOfFullServers(seed));
  expect(reachedBy(runs)).toEqual(expect.arrayContaining([...MILESTONES, "a read under a lease"]));
});

const sendsBeforeTheWrite: HostBug = (step) => (config, before, event) => {
  const { state, effects } = step(config, before, event);
  return {
    state,
    effects: effects.map((it) => (it.kind === "send" ? { ...it, early: true } : it)),
  };
};

const neverEndsALease: HostBug = (step) => (config, state, event) =>
  event.kind === "lease-timeout" ? { state, effects: [] } : step(config, state, event);

const repeatsReads: HostBug = (step) => (config, state, event) =>
  step(config, event.kind === "read" ? step(config, state, event).state : state, event);

it.each([
  ["sends before it writes", sendsBeforeTheWrite, "the statement forbids to send"],
  ["never ends a lease", neverEndsALease, "breaks a rule for reads"],
  ["asks each read twice", repeatsReads, "breaks a rule for reads"],
])("the run of a server that %s is not", (_, bug, error) => {
  expect(() => reachedBy([runOfFullServers(1, bug)])).toThrow(error);
});

it("runs of the portable server are runs of the statement", async () => {
  const runs: Call[][] = [];
  const { run } = HostRun.prototype;
  vi.spyOn(HostRun.prototype, "run").mockImplementation(function (this: HostRun) {
    runs.push([]);
    return run.call(this);
  });
  const start = (env: Environment) => {
    // A probe is a start on a copy of a disk, outside the cluster.
    const calls = env.run === "probe" ? [] : runs.at(-1)!;
    const send = (message: Message, rest?: string) => {
      calls.push((replay) => replay.sends(message));
      env.send(message, rest);
    };
    return startPortable({ ...env, ...recording(env, (call) => calls.push(call)), send });
  };
  await simulateHost(start, { seed: 1, runs: 6, servers: 3, strict: true });
  expect(reachedBy(runs)).toEqual(expect.arrayContaining(MILESTONES));
});
