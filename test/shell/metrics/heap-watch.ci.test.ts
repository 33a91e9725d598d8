import { execFile } from "node:child_process";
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
