/** `quorate simulate` from its flags to its exit code. */
import { expect, it } from "vitest";
import { quorate, quorateProcess } from "./run.ts";

// Long enough for one block of runs in each process.
const SHORT = ["--minutes", "0.0001", "--seed", "1"];

it("a simulation of the real kernel finds nothing, and counts the faults", async () => {
  const { code, stdout, stderr } = await quorateProcess(["simulate", ...SHORT, "--json"]);
  expect([code, stderr]).toEqual([0, ""]);
  const { found, runs, counts } = JSON.parse(stdout);
  expect(found).toBeNull();
  expect(runs).toBeGreaterThan(0);
  expect(counts.partitions).toBeGreaterThan(0);
});

it("bad flags are refused with what is wrong", async () => {
  for (const [flags, message] of [
    [["--replay", "xyz"], "--replay: this is no token of this version"],
    [["--bug", "vote-twise"], "vote-twice"],
    [["--seed", "1.5"], "--seed: 1.5 is not a whole number"],
  ] as const) {
    const { code, stderr } = await quorate(["simulate", ...flags]);
    expect(code).toBe(2);
    expect(stderr).toContain(message);
  }
});
