/** The rule of "Size the memory" in docs/operating.md. `npm run bench -- memory` tries more data. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { floodTrial } from "../../bench/memory/flood.ts";
import { memoryTrial } from "../../bench/memory/trial.ts";
import { HEAP_PER_DATA_BYTE, roomForData } from "../../shell/memory/heap-rule.ts";
import { freePort } from "../tools/free-port.ts";
import { MAIN } from "../tools/server-command.ts";

const ROOT = join(import.meta.dirname, "../..");

function memoryByTheManual(dataBytes: number): number {
  const page = readFileSync(join(ROOT, "docs/operating.md"), "utf8");
  const [, base, times] = /Give each server (\d+) MiB, plus (\d+) times/.exec(page) ?? [];
  expect(Number(times)).toBe(2 * HEAP_PER_DATA_BYTE);
  return Number(base) * 2 ** 20 + Number(times) * dataBytes;
}

it.each([1, 10])(
  "servers with the manual's memory for %i MB survive a slow follower and a catch-up",
  { timeout: 900_000 },
  async (megabytes) => {
    const dataBytes = megabytes * 1e6;
    const memoryBytes = memoryByTheManual(dataBytes);
    const port = await freePort();
    const ports = [0, 1, 2, 1000, 1001, 1002, 3].map((offset) => port + offset);
    const options = { main: MAIN, dataBytes, valueChars: 100_000, memoryBytes, ports };
    for await (const { name, live, resident, warnings, hasLongestLog } of memoryTrial(options)) {
      expect(live, name).toBeGreaterThan(dataBytes);
      expect(resident, name).toBeLessThan(memoryBytes);
      // The longest log that a leader keeps for a follower may take more than half of its heap.
      const unexpected = warnings.filter((it) => !hasLongestLog || !/ uses \d+ of/.test(it));
      expect(unexpected, name).toEqual([]);
    }
  },
);

// Twice the smallest heap is less memory than the manual asks for, which is 384 MiB for its data.
it.each([
  [128, 384],
  [192, 384],
  [512, 1024],
])(
  "servers with %i MiB of heap survive ten times their limit, and lose nothing in a restart",
  { timeout: 900_000 },
  async (heap, mostResident) => {
    const [memoryBytes, valueChars, port] = [2 * heap * 2 ** 20, 100_000, await freePort()];
    const dataBytes = roomForData(memoryBytes / 2);
    const ports = [0, 1, 2, 1000, 1001, 1002].map((offset) => port + offset);
    const options = { main: MAIN, dataBytes, valueChars, memoryBytes, ports };
    const { keys, refusals, data, resident } = await floodTrial(options);
    expect(keys.length + refusals.length).toBe(Math.ceil((10 * dataBytes) / valueChars));
    expect(data).toBeGreaterThan(dataBytes - 2 * valueChars);
    expect(data).toBeLessThanOrEqual(dataBytes);
    expect(resident).toBeLessThan(mostResident * 2 ** 20);
  },
);
