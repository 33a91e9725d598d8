/**
 * `npm run bench -- memory` tests the rule of "Size the memory" in docs/operating.md: three servers
 * get the memory that it asks for. It fails if one aborts or exceeds it, and prints their warnings.
 *
 *   npm run bench -- memory                           10 and 100 MB of data
 *   npm run bench -- memory --megabytes 100 --times 10
 *
 * `--times` replaces the rule's factor. `--value-bytes` is the size of each value.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { HEAP_PER_SNAPSHOT_BYTE } from "../shell/metrics/snapshot-size.ts";
import { memoryTrial } from "./memory/trial.ts";

const FIRST_PORT = 19_500;
const MEMORY_PER_BYTE = 2 * HEAP_PER_SNAPSHOT_BYTE;

const { values } = parseArgs({
  options: {
    megabytes: { type: "string", default: "10,100" },
    times: { type: "string", default: String(MEMORY_PER_BYTE) },
    "value-bytes": { type: "string", default: "100000" },
  },
});
const inMiB = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;

for (const megabytes of values.megabytes.split(",").map(Number)) {
  const dataBytes = megabytes * 1e6;
  const memoryBytes = 2 ** 29 + Number(values.times) * dataBytes;
  console.log(`${megabytes} MB of data, ${inMiB(memoryBytes)} of memory, half of it heap`);
  const phases = memoryTrial({
    main: join(import.meta.dirname, "../dist/cli/main.js"),
    dataBytes,
    valueBytes: Number(values["value-bytes"]),
    memoryBytes,
    ports: Array.from({ length: 7 }, (_, at) => FIRST_PORT + at),
  });
  for await (const { name, live, resident, warnings } of phases) {
    console.log(`  ${name}: live heap ${inMiB(live)}, resident ${inMiB(resident)}`);
    for (const warning of warnings) console.log(`    ${warning}`);
    if (resident > memoryBytes) process.exitCode = 1;
  }
}
