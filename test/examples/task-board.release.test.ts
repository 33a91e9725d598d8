/** The task board on simulated clusters, and in three real processes of which two are killed. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";

function run(name: string) {
  const file = join(import.meta.dirname, "../../examples/task-board", name);
  return promisify(execFile)(process.execPath, ["--conditions=quorate-source", file]);
}

it("simulated clusters lose no task and finish none twice, and a seeded bug is found", async () => {
  const [good = "", bad = ""] = (await run("simulate.ts")).stdout.split("With the bug:");
  expect(good).toContain("100 clusters lost no task and finished none twice");
  expect(bad).toContain("is finished twice");
});

it("agents that are killed lose no task, and each page is written once", async () => {
  const { stdout, stderr } = await run("main.ts");
  expect(stderr).toBe("");
  expect(stdout.match(/ is killed while it writes /g)).toHaveLength(2);
  const [, board = ""] = stdout.split("The board:\n");
  const pages = board.trim().split("\n");
  expect(pages.map((line) => line.split(": written by n")[0])).toEqual(
    Array.from({ length: 9 }, (_, at) => `page ${at + 1}`),
  );
});
