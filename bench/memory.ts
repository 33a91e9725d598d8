/**
 * `npm run bench -- memory` tests the rule of "Size the memory" in docs/operating.md: three servers
 * get the memory that it asks for. It fails if one aborts or exceeds it, and prints their warnings.
 *
 *   npm run bench -- memory                           10 and 100 MB of data
 *   npm run bench -- memory --megabytes 100 --times 10
 *   npm run bench -- memory --flood                   64 clients against `--max-data-bytes`
 *
 * `--times` replaces the rule's factor. `--value-bytes` is the size of each value.
 */

import { join } from "node:path";
import { parseArgs } from "node:util";
import { HEAP_PER_SNAPSHOT_BYTE } from "../shell/metrics/snapshot-size.ts";
import { median } from "./measure.ts";
import { floodTrial } from "./memory/flood.ts";
import { memoryTrial } from "./memory/trial.ts";

const FIRST_PORT = 19_500;
const MEMORY_PER_BYTE = 2 * HEAP_PER_SNAPSHOT_BYTE;

const { values } = parseArgs({
  options: {
    flood: { type: "boolean", default: false },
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
  const options = {
    main: join(import.meta.dirname, "../dist/cli/main.js"),
    dataBytes,
    valueBytes: Number(values["value-bytes"]),
    memoryBytes,
    ports: Array.from({ length: 7 }, (_, at) => FIRST_PORT + at),
  };
  if (values.flood) {
    const { keys, refusals, data, live, resident } = await floodTrial(options);
    const slowest = refusals.reduce((most, it) => Math.max(most, it), 0);
    const times = `median ${Math.round(median(refusals))} ms, slowest ${Math.round(slowest)} ms`;
    console.log(`  ${keys.length} writes accepted, ${refusals.length} refused: ${times}`);
    console.log(`  data ${data} bytes, live heap ${inMiB(live)}, resident ${inMiB(resident)}`);
    if (resident > memoryBytes || data > dataBytes) process.exitCode = 1;
    continue;
  }
  for await (const { name, live, resident, warnings } of memoryTrial(options)) {
    console.log(`  ${name}: live heap ${inMiB(live)}, resident ${inMiB(resident)}`);
    for (const warning of warnings) console.log(`    ${warning}`);
    if (resident > memoryBytes) process.exitCode = 1;
  }
}
