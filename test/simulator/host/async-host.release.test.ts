import { expect, it } from "vitest";
import {
  type HostEnvironment,
  type HostRule,
  type HostUnderTest,
  type SimulateHostOptions,
  type SimulationError,
  simulateHost,
} from "../../../simulator/index.ts";
import { AsyncHost } from "./async-host.ts";
import { PlantedHost } from "./hosts.ts";

function failureOf(traits: string, options: SimulateHostOptions = {}): Promise<SimulationError> {
  const start = AsyncHost.with(...traits.split(" "));
  return simulateHost(start, { seed: 1, runs: 30, shrink: false, ...options }).then(
    () => expect.unreachable("the host passes"),
    (error) => error,
  );
}

/** A host that starts at once, and gets its messages and timers through `later`. */
const deferring =
  (later: (work: () => void) => void, mistake = "") =>
  (env: HostEnvironment): HostUnderTest => {
    const after: HostEnvironment["after"] = (time, work) => env.after(time, () => later(work));
    return new PlantedHost({ ...env, after }, mistake);
  };

it.each([
  ["plain", 3],
  ["slow-start", 1],
  ["slow-timers", 3],
  ["slow-start yields", 3],
  ["blocking-writes leader-reads", 3],
  ["batched-reads impatient", 5],
  ["slow-storage impatient", 3],
])("a correct async host passes: %s, on %i servers", async (traits, servers) => {
  const start = AsyncHost.with(...traits.split(" "));
  const { counts } = await simulateHost(start, { seed: 1, runs: 5, servers });
  const wanted = ["commands", "reads", "crash", "logs compacted"];
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(wanted));
});

it.each<[string, (work: () => void) => void]>([
  ["promises", (work) => void Promise.resolve().then(work)],
  ["queueMicrotask", queueMicrotask],
  ["nextTick", process.nextTick],
  ["setImmediate", setImmediate],
])("a host that starts at once may use %s, if the result is awaited", async (_, later) => {
  const options = { seed: 1, runs: 2, shrink: false };
  expect((await simulateHost(deferring(later), options)).counts).toHaveProperty("commands");
  await expect(simulateHost(deferring(later, "send-before-write"), options)).rejects.toThrow(
    "Persist Before Send: ",
  );
});

it("a host that works without its promises has a result at once, and they run if it is awaited", async () => {
  const start = (env: HostEnvironment): HostUnderTest => {
    const late = Promise.resolve(env.now() > 0);
    void late.then((isRestart) => env.after(1, () => isRestart && JSON.parse("")));
    return new PlantedHost(env);
  };
  const result = simulateHost(start, { seed: 1, runs: 2, faults: ["crash"], shrink: false });
  expect(result.counts).toHaveProperty("commands");
  await expect(Promise.resolve(result)).rejects.toThrow("Servers Run: ");
});

it("simulations that run at the same time give the same result, and leave no listener", async () => {
  const listeners = () => [
    process.listeners("unhandledRejection"),
    process.listeners("uncaughtException"),
  ];
  const before = listeners();
  const run = () => simulateHost(AsyncHost.with("yields"), { seed: 2, runs: 2 });
  const [first, , second] = await Promise.all([run(), failureOf("throws-in-a-job"), run()]);
  expect(second).toEqual(first);
  expect(listeners()).toEqual(before);
});

it.each<[string, HostRule, string]>([
  ["write-not-awaited", "Persisted Means Durable", "which is not durable"],
  ["throws-in-a-job", "Servers Run", "no such command"],
  ["throws-in-a-microtask", "Servers Run", "JSON"],
  ["snapshot-not-awaited", "Servers Run", "whose write was not durable"],
  ["received-snapshot-not-awaited", "Servers Run", "Look at the snapshot of entry"],
  ["snapshot-not-awaited missing-is-empty", "Applies What Is Committed", "was not durable"],
  ["snapshot-serialized-late", "Applies What Is Committed", "Look at the snapshot of entry"],
  ["follower-drops-reads", "Released Reads Are Answered", "was follower"],
  ["reads-not-revisited", "Released Reads Are Answered", "does not answer"],
  ["one-read-at-a-time", "Released Reads Are Answered", "does not answer"],
  ["no-election-timer", "Progress", "Look at the election timer of n1: it was reset at"],
  ["short-timeout", "Progress", "too soon for an election"],
  ["real-timer", "Progress", "real timers or I/O (Timeout)"],
])("in an async host, %s breaks %s", async (traits, rule, words) => {
  const error = await failureOf(
    traits,
    traits === "short-timeout" ? { faults: [], length: 1 } : {},
  );
  expect(error.rule).toBe(rule);
  expect(error.message).toContain(words);
});

it("a read that only the next command would wake up is not answered", async () => {
  const error = await failureOf("skips-no-ops", { runs: 1 });
  expect(error.rule).toBe("Released Reads Are Answered");
});

it("faults depose the leader of a host with slow timers, and the token replays that", async () => {
  const first = await failureOf("slow-timers local-reads");
  expect(first.rule).toBe("Reads Are Linearizable");
  expect(first.message).toContain("leads term 2");
  const again = await failureOf("slow-timers local-reads", { replay: first.replay });
  expect(first.message).toContain(again.report);
});

it("the failure of an async host is shrunk, and its token replays it", async () => {
  const first = await failureOf("write-not-awaited", { shrink: true });
  expect(first.message).toContain("This run has 0 commands and 0 faults");
  const again = await failureOf("write-not-awaited", { replay: first.replay });
  expect(first.message).toContain(again.report);
});

it("a start that rejects or never ends fails", async () => {
  const refused = simulateHost(() => Promise.reject(new Error("no disk")), { seed: 1 });
  await expect(refused).rejects.toThrow("Servers Run: n1 stops: no disk");
  const endless = simulateHost(() => new Promise(() => {}), { seed: 1, shrink: false });
  await expect(endless).rejects.toThrow("did not call environment.recover");
});
