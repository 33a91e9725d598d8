/** How much heap Node gives to what lives long. Pages load this file too, so it imports nothing. */

/** V8's own limit includes the young generation, which is most of a small heap. */
export function oldSpaceLimit(): number {
  const { heap_size_limit: limit } = process.getBuiltinModule("node:v8").getHeapStatistics();
  // The young generation has the size of three semi-spaces.
  return bytesInFlag("old") || limit - 3 * bytesInFlag("semi");
}

/** 0 if the flag is not given. */
function bytesInFlag(space: "old" | "semi"): number {
  const flags = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" ");
  const flag = new RegExp(`--max[-_]${space}[-_]space[-_]size=(\\d+)`, "g");
  return Number([...flags.matchAll(flag)].at(-1)?.[1] ?? 0) * 2 ** 20;
}
