import { expect, it } from "vitest";
import { initialDurable, kernelConfig } from "../../../kernel/index.ts";
import {
  type HostRule,
  type SimulateHostOptions,
  SimulationError,
  type StartHost,
  simulateHost,
} from "../../../simulator/index.ts";
import { driverHost, PlantedHost } from "./hosts.ts";
import { LogHost } from "./log-host.ts";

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
  ["apply-at-once", "Persist Before Apply"],
  ["apply-barrier-per-step", "Persist Before Apply"],
  ["leader-applies-at-once", "Persist Before Apply"],
  ["install-snapshot-at-once", "Persist Before Apply"],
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

it.each<[string, HostRule]>([
  ["group-grows", "Persist Before Send"],
  ["last-write-only", "Restart Recovers What Was Persisted"],
  ["open-truncates", "Persisted Means Durable"],
  ["rewrite-at-start", "Restart Recovers What Was Persisted"],
  ["snapshot-appended", "Applies What Is Committed"],
  ["snapshot-after-compaction", "Servers Run"],
  ["ticks-multiply", "Servers Run"],
  ["state-not-kept", "Steps From The Last State"],
  ["no-heartbeat-timer", "No Timeouts Without Faults"],
  ["timer-not-restarted", "No Timeouts Without Faults"],
])("in a host with a write-ahead log, %s breaks %s", (mistake, rule) => {
  const options = { seed: 1, runs: 8, shrink: false };
  expect(() => simulateHost((env) => new LogHost(env, mistake), options)).toThrow(`${rule}: `);
});

it.each([1, 3, 5])("%i hosts with a write-ahead log pass", (servers) => {
  const { counts } = simulateHost((env) => new LogHost(env), { seed: 1, runs: 8, servers });
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(["crash", "logs compacted"]));
});

it("a host that recovers and then does nothing, or throws, fails", () => {
  const doing =
    (act: () => void): StartHost =>
    (env) => {
      env.recover(kernelConfig(env.id), initialDurable(env.bootstrap));
      return { receive: act, propose: act, commands: () => [] };
    };
  expect(() =>
    simulateHost(
      doing(() => {}),
      { shrink: false },
    ),
  ).toThrow("Progress: ");
  expect(() => simulateHost(doing(() => JSON.parse("")))).toThrow("Servers Run: ");
});

it.each<[string, StartHost]>([
  ["the host without a mistake", (env) => new PlantedHost(env)],
  ["our driver", driverHost],
])("%s passes, with crashes, reads and snapshots", (_, start) => {
  const { counts } = simulateHost(start, { seed: 1, runs: 30 });
  const wanted = ["commands", "reads", "crash", "partition", "snapshots sent"];
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(wanted));
});

it("our driver shows a leader's snapshot to stale() one write early, as docs/limits.md says", () => {
  const options = { seed: 1, runs: 30, shrink: false };
  expect(() => simulateHost((env) => driverHost(env, "stale"), options)).toThrow(
    /^Persist Before Apply: .*installs a snapshot of entry/s,
  );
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

it("a fault that was asked for must reach the kernel", () => {
  const options = { seed: 1, runs: 1, faults: ["leader-change"] };
  expect(() => simulateHost((env) => new LogHost(env), options)).toThrow(
    "leader-change does not test this host, because it has no `transferLeadership`",
  );
  const idle: StartHost = (env) => Object.assign(new LogHost(env), { transferLeadership() {} });
  expect(() => simulateHost(idle, options)).toThrow(
    "`transferLeadership` never reaches the kernel",
  );
});
