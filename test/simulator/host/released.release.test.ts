/** What release 0.5.0 left with its users: copies of the reference host, and replay tokens. */
import { describe, expect, it } from "vitest";
import {
  type HostFaultKind,
  type HostRule,
  type SimulatedHostEnvironment,
  type SimulationError,
  simulateHost,
} from "../../../simulator/index.ts";
import { PlantedHost } from "./hosts.ts";
import { Host } from "./released-reference-host.ts";
import tokens from "./released-tokens.json" with { type: "json" };

function failureOf(simulation: () => unknown): SimulationError {
  try {
    simulation();
  } catch (error) {
    return error as SimulationError;
  }
  return expect.unreachable("the host passes");
}

describe("the reference host of 0.5.0", () => {
  const start = (env: SimulatedHostEnvironment) => new Host({ ...env, disk: env.cachedDisk }, 4);

  it("passes, but not with strict", () => {
    const options = { seed: 1, runs: 8, shrink: false };
    expect(simulateHost(start, options).counts).toHaveProperty("non-ascii");
    expect(failureOf(() => simulateHost(start, { ...options, strict: true })).name).toBe(
      "SimulationError",
    );
  });

  it.each<[HostFaultKind[], HostRule, object]>([
    [["send-error"], "Applies What Is Committed", { runs: 1, length: 1 }],
    [["slow-snapshot", "crash"], "No Flood Of Snapshots", {}],
    [["distant-follower"], "No Flood Of Snapshots", { runs: 1 }],
    [["hung-write"], "A Hung Leader Is Replaced", { runs: 1, shrink: true }],
  ])("under %s breaks %s, and the token replays that", (faults, rule, options) => {
    const first = failureOf(() =>
      simulateHost(start, { seed: 1, faults, shrink: false, ...options }),
    );
    expect(first.rule).toBe(rule);
    const again = failureOf(() => simulateHost(start, { replay: first.replay }));
    expect(first.report).toContain(again.report);
  });
});

it.each(tokens)(
  "a token of 0.5.0 gives the same report of $mistake",
  ({ mistake, replay, report }) => {
    const error = failureOf(() => simulateHost((env) => new PlantedHost(env, mistake), { replay }));
    expect(error.report.split("\n")).toEqual(report);
  },
);
