import { expect, it } from "vitest";
import {
  type HostRule,
  type SimulateHostOptions,
  SimulationError,
  type StartHost,
  simulateHost,
} from "../../../simulator/index.ts";
import { driverHost, PlantedHost } from "./hosts.ts";

function failureOf(mistake: string, options: SimulateHostOptions): SimulationError | null {
  try {
    simulateHost((env) => new PlantedHost(env, mistake), options);
    return null;
  } catch (error) {
    if (error instanceof SimulationError) return error;
    throw error;
  }
}

it.each<[string, HostRule]>([
  ["send-before-write", "Persist Before Send"],
  ["barrier-per-step", "Persist Before Send"],
  ["persisted-early", "Persisted Means Durable"],
  ["vote-not-stored", "Restart Recovers What Was Persisted"],
  ["no-truncation", "Restart Recovers What Was Persisted"],
  ["no-snapshot-report", "Snapshot Transfers Are Reported"],
  ["one-snapshot-file", "Applies What Is Committed"],
  ["snapshot-at-commit", "Applies What Is Committed"],
  ["answer-by-index", "Acknowledged Means Committed"],
  ["read-at-once", "Reads Are Linearizable"],
  ["read-names-restart", "Read Names Are Unique"],
  ["message-changed", "Sends What The Kernel Asked"],
  ["no-timers", "Progress"],
])("with the default options, %s breaks %s", (mistake, rule) => {
  expect(failureOf(mistake, { seed: 1, shrink: false })?.rule).toBe(rule);
});

it.each<[string, StartHost]>([
  ["the host without a mistake", (env) => new PlantedHost(env)],
  ["our driver", driverHost],
])("%s passes, with crashes, reads and snapshots", (_, start) => {
  const { counts } = simulateHost(start, { seed: 1, runs: 30 });
  const wanted = ["commands", "reads", "crash", "partition", "snapshots sent"];
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(wanted));
});

it("a failure is shrunk, and its token replays it", () => {
  const first = failureOf("send-before-write", { seed: 1 });
  expect(first?.message).toContain("This run has 0 commands and 0 faults");
  const again = failureOf("send-before-write", { replay: first?.replay });
  expect(again?.message.split("\n")[0]).toBe(first?.message.split("\n")[0]);
});

it("a host that bypasses the observed kernel fails, and bad options are refused", () => {
  const idle = { receive() {}, propose() {}, commands: () => [] };
  expect(() => simulateHost(() => idle)).toThrow(
    /Servers Run: .* did not call environment.recover/,
  );
  expect(() => simulateHost(driverHost, { faults: ["suspend"] })).toThrow("has no suspend");
  expect(() => simulateHost(driverHost, { run: 1 } as never)).toThrow("there is no run");
});
