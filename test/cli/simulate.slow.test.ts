/** `quorate simulate --bug NAME` finds the bug, and repeats the run that shows it. */
import { expect, it } from "vitest";
import { quorate, quorateProcess } from "./run.ts";

it("a kernel with a seeded bug fails, and the printed command shows the same run", async () => {
  const bug = ["--bug", "log-not-written"];
  const { code, stdout } = await quorateProcess([
    "simulate",
    "--minutes",
    "0.0001",
    "--seed",
    "1",
    ...bug,
  ]);
  expect(code).toBe(1);
  const [, again = ""] = /See it again: npx quorate (.*)/.exec(stdout) ?? [];
  const replayed = await quorate(again.split(" "));
  expect(replayed.code).toBe(1);
  expect(replayed.stdout.split("\n")[0]).toBe(stdout.split("\n")[0]);
});
