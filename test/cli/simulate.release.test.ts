/** `quorate simulate` passes the real kernel, finds a seeded bug, and repeats the run that shows it. */
import { expect, it } from "vitest";
import { quorate, quorateProcess } from "./run.ts";

// The first block of runs is made however short the time is. A busy machine makes no other.
const SHORT = ["--minutes", "0.0001"];
/** The first block of this seed has clusters of five servers, and partitions. */
const SEED = ["--seed", "8"];

it("a simulation of the real kernel finds nothing, and counts the faults", async () => {
  const { code, stdout, stderr } = await quorateProcess(["simulate", ...SHORT, ...SEED, "--json"]);
  expect([code, stderr]).toEqual([0, ""]);
  const { found, runs, counts } = JSON.parse(stdout);
  expect(found).toBeNull();
  expect(runs).toBeGreaterThan(0);
  expect(counts.partitions).toBeGreaterThan(0);
});

it("a kernel with a seeded bug fails, and the printed command shows the same run", async () => {
  const bug = ["--seed", "1", "--bug", "log-not-written"];
  const { code, stdout } = await quorateProcess(["simulate", ...SHORT, ...bug]);
  expect(code).toBe(1);
  const [, again = ""] = /npx quorate (simulate .*)/.exec(stdout) ?? [];
  const replayed = await quorate(again.split(" "));
  expect(replayed.code).toBe(1);
  expect(replayed.stdout.split("\n")[0]).toBe(stdout.split("\n")[0]);
  // Which run fails first, and after how many, depends on the number of cores.
  const end = stdout.trimEnd().split("\n").slice(-3).join("\n");
  const masked = end.replace(/--replay \S+/, "--replay TOKEN").replace(/\d.*(?=; seed)/, "FIGURES");
  expect(masked).toMatchSnapshot();
});
