/** How much heap Node gives to what lives long. Pages load this file too, so it imports nothing. */

const MIB = 2 ** 20;

/** V8's own limit includes the young generation, which is most of a small heap. */
export function oldSpaceLimit(): number {
  const { heap_size_limit: limit } = process.getBuiltinModule("node:v8").getHeapStatistics();
  const { resourceLimits } = process.getBuiltinModule("node:worker_threads");
  const memory = process.getBuiltinModule("node:os").totalmem();
  const usable = Math.min(memory, process.constrainedMemory() || memory);
  const given =
    Math.floor((usable / MIB / 100) * numberIn("max-old-space-size-percentage")) ||
    numberIn("max-old-space-size") ||
    resourceLimits.maxOldGenerationSizeMb;
  // The young generation has the size of three semi-spaces.
  return given ? Math.min(given * MIB, limit) : limit - 3 * MIB * numberIn("max-semi-space-size");
}

/** 0 if the flag is not given. */
function numberIn(flag: string): number {
  const flags = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" ");
  const found = flags.replaceAll("_", "-").matchAll(new RegExp(`--${flag}[= ]"?([\\d.]+)`, "g"));
  return Number([...found].at(-1)?.[1] ?? 0);
}
