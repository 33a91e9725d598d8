import { execFile } from "node:child_process";
import { totalmem } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { newFolder } from "../../tools/folders.ts";

it("a server warns of its heap well before it is full, but not of garbage, and goes on writing", async () => {
  const words = [
    "--max-old-space-size=256",
    join(import.meta.dirname, "fill-heap.ts"),
    newFolder(),
  ];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  const { afterGarbage, warning, mebibytes, metrics } = JSON.parse(stdout);
  expect(afterGarbage).toBeNull();
  expect(warning).toMatch(/^n1 uses \d+ of its 256 MiB of heap/);
  expect(mebibytes).toBeLessThan(190);
  expect(metrics).toContain(`\nquorate_heap_limit_bytes ${2 ** 28}\n`);
  expect(Number(/^quorate_heap_live_bytes (\d+)/m.exec(metrics)?.[1])).toBeGreaterThan(2 ** 27);
});

it("a larger young generation does not count as room for the state", async () => {
  const heap = new URL("../../../lib/tables/heap.ts", import.meta.url);
  const program = `console.log((await import("${heap}")).oldSpaceLimit())`;
  const limitWith = async (mebibytes: number) => {
    const words = [`--max-semi-space-size=${mebibytes}`, "--eval", program];
    return (await promisify(execFile)(process.execPath, words)).stdout;
  };
  expect(await limitWith(16)).toBe(await limitWith(1));
});

const IN_WORKER = `const { Worker } = await import("node:worker_threads");
  const resourceLimits = { maxOldGenerationSizeMb: 96 };
  new Worker(process.argv[1], { eval: true, resourceLimits, execArgv: [] });`;

const usable = Math.min(totalmem(), process.constrainedMemory() || Infinity);

it.each([
  ["a quoted flag", '--max_old_space_size="96"'],
  ["a percentage", `--max-old-space-size-percentage=${(96.5 * 2 ** 20 * 100) / usable}`],
  ["the limits of a worker", ""],
])("%s gives the size of the heap too", async (_, NODE_OPTIONS) => {
  const heap = new URL("../../../lib/tables/heap.ts", import.meta.url);
  const program = `import("${heap}").then((it) => console.log(it.oldSpaceLimit() / 2 ** 20))`;
  const words = ["--eval", NODE_OPTIONS === "" ? IN_WORKER : program, program];
  const env = { ...process.env, NODE_OPTIONS, NO_COLOR: "1" };
  expect((await promisify(execFile)(process.execPath, words, { env })).stdout).toBe("96\n");
});
