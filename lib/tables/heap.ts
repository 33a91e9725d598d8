/** A full heap ends the process without a report, so a search that keeps states stops before. */
import { oldSpaceLimit } from "../../portable/node/heap.ts";

export { oldSpaceLimit };

const v8 = globalThis.process?.getBuiltinModule?.("node:v8");

/** V8 gives up when a few collections in a row leave 0.8 of the old generation in use. */
const MAX_USED = 0.79;
/** Somewhat less, so that a search gets on between two collections. */
const MAX_ALIVE = 0.77;

/** Other runtimes have `node:v8` too, but not its figures. */
export function isNode(): boolean {
  return v8 !== undefined && !("bun" in process.versions || "deno" in process.versions);
}

/** False outside Node. Garbage does not count. */
export function isHeapNearlyFull(): boolean {
  if (!isNode()) return false;
  if (usedShare() < MAX_USED) return false;
  collectGarbage();
  return usedShare() > MAX_ALIVE;
}

function collectGarbage(): void {
  v8.setFlagsFromString("--expose-gc");
  process.getBuiltinModule("node:vm").runInNewContext("gc()");
}

function usedShare(): number {
  return oldSpaceUsed() / oldSpaceLimit();
}

export function oldSpaceUsed(): number {
  const old = v8.getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith("new_"));
  return old.reduce((sum, space) => sum + space.space_used_size, 0);
}
