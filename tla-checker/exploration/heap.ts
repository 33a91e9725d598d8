/** A full heap ends the process without a report, so a search that keeps states stops before. */
import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";

const MAX_SHARE = 0.8;

export function isHeapNearlyFull(): boolean {
  const old = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith("new_"));
  const used = old.reduce((sum, space) => sum + space.space_used_size, 0);
  return used > MAX_SHARE * oldSpaceLimit();
}

/** V8's own limit includes the young generation, which is most of a small heap. */
function oldSpaceLimit(): number {
  const flags = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" ");
  const megabytes = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Number(megabytes) * 2 ** 20 || getHeapStatistics().heap_size_limit;
}
