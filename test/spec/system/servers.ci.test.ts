/** In the simulator, both servers do only what the statement allows, but for `DEPARTURES`. */
import { afterEach, expect, it, vi } from "vitest";
import type { Environment } from "../../../simulator/host/context.ts";
import type { Plan } from "../../../simulator/plan.ts";
import type { Process } from "../../../simulator/world/process.ts";
import { keepsRulesOfReads } from "../../../spec/statement/system.ts";
import { votersNamed } from "../induction/walk.ts";
import { DEPARTURES, Replay } from "./replay.ts";
import { type Call, tap } from "./tapped-host.ts";
import { tapServers } from "./tapped-servers.ts";
import { MILESTONES } from "./walk.ts";

tapServers();
const { HostRun } = await import("../../../simulator/host/run.ts");
const { simulateHost } = await import("../../../simulator/index.ts");
const { allFaults, drawPlan } = await import("../../../simulator/plan.ts");
const { runPlan } = await import("../../../simulator/run.ts");
const { currentProcess } = await import("../../../simulator/world/process.ts");
const { startPortable } = await import("../../portable/kit.ts");
const { counter } = await import("../../simulator/machines.ts");

afterEach(() => void vi.restoreAllMocks());

/** A run is replayed after its end, because a server would catch an error of the replay. */
type Recorded = Call | { readonly kind: "tick"; readonly id: string; readonly ms: number };

function replayed(run: readonly Recorded[]): Replay {
  const replay = new Replay(votersNamed("n1", "n2", "n3"));
  for (const it of run) {
    if (it.kind === "tick") replay.tick(it.id, it.ms);
    else replay.take(it);
  }
  replay.walk.judgeLog();
  return replay;
}

function expectReplays(runs: readonly Recorded[][], wanted: string[], departures: string[]): void {
  const replays = runs.map(replayed);
  const reached = new Set(replays.flatMap(({ walk }) => [...walk.reached]));
  expect(wanted.filter((it) => !reached.has(it))).toEqual([]);
  expect(replays.map(({ walk }) => keepsRulesOfReads(walk.system))).not.toContain(false);
  // In these runs the replay has excused nothing, and has judged `readIsFresh` of real reads.
  const strict = replays.filter(({ departures }) => departures.size === 0);
  const ofStrict = strict.flatMap(({ walk }) => [...walk.reached]);
  const reads = wanted.filter((it) => it.startsWith("read readable"));
  expect(ofStrict).toEqual(expect.arrayContaining(reads));
  expect(new Set(replays.flatMap((it) => [...it.departures]))).toEqual(new Set(departures));
}

/** Runs with odd seeds have leases. */
function runOfFullServers(seed: number, changes: Partial<Plan> = {}): Recorded[] {
  const run: Recorded[] = [];
  const clocks = new Map<Process, { readonly id: string; now: number }>();
  tap.see = (call) => {
    const [own, reading] = [currentProcess(), Math.floor(call.clock.now)];
    if (!own.isAlive) return;
    if (call.kind === "start") clocks.set(own, { id: call.settings.config.id, now: reading });
    for (const [process, clock] of clocks) {
      // No event of the statement takes time. So all calls of a batch happen at its reading.
      // A blocked process is ahead of the simulation's time, so the others show their computers'.
      const { around } = process;
      const now = process === own ? reading : Math.floor(around.clock.monotonic(around.events.now));
      if (!process.isAlive || now <= clock.now) continue;
      run.push({ kind: "tick", id: clock.id, ms: now - clock.now });
      clock.now = now;
    }
    run.push(call);
  };
  const settings = { servers: 3, clients: 2, commands: ["up"], length: 12, faults: allFaults };
  const plan = { ...drawPlan(settings, seed), leases: seed % 2 === 1, incidents: [], ...changes };
  expect(runPlan({ machine: counter }, plan).finding).toBeNull();
  return run;
}

it("runs of the full server are runs of the statement", () => {
  const wanted = [...MILESTONES, "propose displaced", "read readable under a lease"];
  const runs = [5, 9, 13, 21].map((seed) => runOfFullServers(seed));
  // Only one server keeps its leases, and another sleeps.
  const faults = [
    { kind: "settings-change", at: 900, lasts: 1500, pick: 0 },
    { kind: "suspend", at: 1500, lasts: 600, pick: 1 },
  ] as const;
  runs.push(runOfFullServers(5, { faults }));
  const incidents = [{ kind: "other-members", at: 0, lasts: 500, pick: 0 }] as const;
  runs.push(runOfFullServers(2, { faults: [], incidents }));
  expectReplays(runs, wanted, Object.values(DEPARTURES));
});

it("the run of a server that breaks a rule is not", () => {
  const run = runOfFullServers(15);
  const withFault = (kind: string, fault: (call: Call & { kind: "step" }) => object[]) => () =>
    replayed(
      run.flatMap((it) => (it.kind === "step" && it.input.kind === kind ? fault(it) : it)) as never,
    );
  const twice = withFault("written", (it) => [it, { ...it, host: it.result.host }]);
  expect(twice).toThrow(/forbids call at n\d: \[\{"kind":"written"/);
  expect(withFault("tick", () => [])).toThrow("from another state than its last");
  const early = { kind: "serve-reads", appliedIndex: 1000 };
  expect(withFault("serve-reads", (it) => [{ ...it, input: early }])).toThrow("forbids call");
  const withOldClock = withFault("applied", (it) => [{ ...it, clock: { ...it.clock, now: 1e9 } }]);
  expect(keepsRulesOfReads(withOldClock().walk.system)).toBe(false);
});

it("runs of the portable server are runs of the statement", async () => {
  const runs: Recorded[][] = [];
  const { run } = HostRun.prototype;
  vi.spyOn(HostRun.prototype, "run").mockImplementation(function (this: typeof HostRun.prototype) {
    runs.push([]);
    return run.call(this);
  });
  // A probe is a start on a copy of a disk, outside the cluster.
  const probes = new WeakSet<object>();
  const start = (env: Environment) => {
    const step: typeof env.step = (...args) => env.step(...args);
    if (env.run === "probe") probes.add(step);
    return startPortable({ ...env, step });
  };
  const clocks = new Map<string, number>();
  tap.see = (call) => {
    if (probes.has(call.settings.step)) return;
    const [{ id }, now] = [call.settings.config, Math.floor(call.clock.now)];
    if (call.kind === "step") runs.at(-1)!.push({ kind: "tick", id, ms: now - clocks.get(id)! });
    clocks.set(id, now);
    runs.at(-1)!.push(call);
  };
  const faults = ["crash", "partition", "leader-change", "new-server"] as const;
  await simulateHost(start, { seed: 1, runs: 6, servers: 3, faults });
  expectReplays(runs, MILESTONES, []);
});
