/**
 * `npm run bench -- memory` tests the rule of "Size the memory" in docs/operating.md: three servers
 * get the memory that it asks for. It fails if one aborts or exceeds it, and prints their warnings.
 *
 *   npm run bench -- memory                           10 and 100 MB of data
 *   npm run bench -- memory --megabytes 100 --times 10
 *   npm run bench -- memory --heap 96,512             as much data as these heaps take by default
 *   npm run bench -- memory --flood                   64 clients against the limit on the data
 *
 * `--times` replaces the rule's factor. Each value has `--value-chars` characters: a `€`, and then
 * the text of `--fill` again and again.
 */

import { join } from "node:path";
import { parseArgs } from "node:util";
import { HEAP_PER_DATA_BYTE, roomForData } from "../shell/memory/heap-rule.ts";
import { median } from "./measure.ts";
import { floodTrial } from "./memory/flood.ts";
import { memoryTrial } from "./memory/trial.ts";

const FIRST_PORT = 19_500;
const MIB = 2 ** 20;

const { values } = parseArgs({
  options: {
    flood: { type: "boolean", default: false },
    megabytes: { type: "string", default: "10,100" },
    heap: { type: "string" },
    times: { type: "string", default: String(2 * HEAP_PER_DATA_BYTE) },
    "value-chars": { type: "string", default: "100000" },
    fill: { type: "string", default: "x" },
  },
});
const inMiB = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;

/** The bytes of data and of memory for one number of `--heap`, or else of `--megabytes`. */
function sizesOf(given: number): [data: number, memory: number] {
  if (values.heap !== undefined) return [roomForData(given * MIB), 2 * given * MIB];
  return [given * 1e6, 256 * MIB + Number(values.times) * given * 1e6];
}

for (const given of (values.heap ?? values.megabytes).split(",")) {
  const [dataBytes, memoryBytes] = sizesOf(Number(given));
  const megabytes = Math.round(dataBytes / 1e6);
  console.log(`${megabytes} MB of data, ${inMiB(memoryBytes)} of memory, half of it heap`);
  const options = {
    main: join(import.meta.dirname, "../dist/cli/main.js"),
    dataBytes,
    valueChars: Number(values["value-chars"]),
    fill: values.fill,
    memoryBytes,
    ports: Array.from({ length: 7 }, (_, at) => FIRST_PORT + at),
  };
  if (values.flood) {
    const { keys, refusals, data, live, resident } = await floodTrial(options);
    const slowest = refusals.reduce((most, it) => Math.max(most, it), 0);
    const times = `median ${Math.round(median(refusals))} ms, slowest ${Math.round(slowest)} ms`;
    console.log(`  ${keys.length} writes accepted, ${refusals.length} refused: ${times}`);
    console.log(`  data ${data} bytes, live heap ${inMiB(live)}, resident ${inMiB(resident)}`);
    if (resident > memoryBytes || data > roomForData(memoryBytes / 2)) process.exitCode = 1;
    continue;
  }
  for await (const { name, live, resident, warnings } of memoryTrial(options)) {
    console.log(`  ${name}: live heap ${inMiB(live)}, resident ${inMiB(resident)}`);
    for (const warning of warnings) console.log(`    ${warning}`);
    if (resident > memoryBytes) process.exitCode = 1;
  }
}
