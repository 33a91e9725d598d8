/** Whole servers with the default settings, in virtual time, under a test's own script. */
import { expect } from "vitest";
import type { KernelConfig } from "../../../kernel/index.ts";
import { MachineChecker } from "../../../simulator/machine-checker.ts";
import { drawPlan } from "../../../simulator/plan.ts";
import { healthy } from "../../../simulator/servers/health.ts";
import { drawProgram, type Program, timingFor } from "../../../simulator/servers/settings.ts";
import { Site } from "../../../simulator/servers/site.ts";
import { type Script, Stage } from "../../../simulator/servers/stage.ts";
import { counter } from "../machines.ts";

/** The election timeout. */
export const T = 1000;

export const followersOf = (site: Site) => site.computers.filter((it) => it !== site.leader);

export interface Scenario {
  readonly servers: number;
  readonly seed: number;
  readonly kernel?: Partial<KernelConfig>;
  readonly form?: Program["form"];
  /** Runs before the servers are started. */
  readonly prelude?: (site: Site) => Script;
}

/** Runs `script` once the cluster serves. All checks of the simulator apply. */
export function play(scenario: Scenario, script: (site: Site) => Script) {
  const { servers, seed, kernel = {}, form = "immutable", prelude } = scenario;
  const plan = drawPlan({ servers, clients: 1, commands: ["up"], length: 1, faults: [] }, seed);
  const stage = new Stage(plan, {});
  const site = new Site({
    stage,
    checker: new MachineChecker({ machine: counter } as never, (it) => expect.fail(it.what)),
    hasEarlierMachine: false,
    program: { ...drawProgram(stage, stage.chance("program")), form, ballast: 0 },
    name: "simulated",
    founders: Array.from({ length: servers }, (_, at) => `n${at + 1}`),
    hasUpgrade: false,
  });
  const whole = function* (): Script {
    for (const computer of site.computers) {
      computer.settings = {
        kernel,
        timing: timingFor(T),
        snapshots: { ...computer.settings.snapshots, every: 50_000, maxLogChars: 1 << 26 },
        limits: {},
        maxRequests: 10_000,
        maxArrivals: 10_000,
        forwardProposals: true,
        hasJournal: false,
      };
    }
    yield* prelude?.(site) ?? [];
    for (const computer of site.computers) computer.start();
    yield* healthy(site);
    yield* stage.expect(() => site.unconnected);
    yield* script(site);
  };
  stage.play(whole());
  expect(stage.finding).toBeNull();
}
