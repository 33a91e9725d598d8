/**
 * What `--max-data-bytes` costs a batched put. Two clusters get the same number of puts at the same
 * time. In turns, the changing speed of the machine and the snapshots that fall into a round would
 * hide the difference.
 */
import { REPOSITORY } from "../../test/compatibility/clone.ts";
import { makeTempDirectory, processorMicros } from "../shell/process.ts";
import { startQuorate } from "../shell/quorate.ts";
import { ready, type System } from "../shell/system.ts";
import { batchedPuts } from "./contenders.ts";

/** The limit of `deploy/`. All keys fit below it. */
const LIMIT = { QUORATE_MAX_DATA_BYTES: "50000000" };
const RUN = { inFlight: 256, seconds: 1, keys: 100_000 };
const PUTS = 400_000;

/** The processor time of the three servers together. */
async function microsPerPut(system: System): Promise<number> {
  for (const at of system.urls.keys()) await ready(system, at);
  const { pids, load } = batchedPuts("quorate", system, 64);
  const used = (): number => pids().reduce((sum, it) => sum + processorMicros(it), 0);
  const before = used();
  let puts = 0;
  while (puts < PUTS) {
    const { done, errors } = await load(RUN);
    if (errors > 0) throw new Error("puts have failed, so their cost is unknown");
    puts += done;
  }
  return (used() - before) / puts;
}

export async function printCostOfLimit(variables: NodeJS.ProcessEnv): Promise<void> {
  const limited = startQuorate(makeTempDirectory(), REPOSITORY, 18_401, { ...variables, ...LIMIT });
  const unlimited = startQuorate(makeTempDirectory(), REPOSITORY, 18_421, variables);
  const measure = () => Promise.all([microsPerPut(limited), microsPerPut(unlimited)]);
  // The first puts fill the keys, and warm the servers up.
  await measure();
  const [withLimit, without] = await measure();
  console.log("service: CPU us of a put in a batch of 64");
  console.log(`  ${withLimit.toFixed(1)} with a limit on the data, ${without.toFixed(1)} without`);
}
