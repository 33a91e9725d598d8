/**
 * How a server divides its heap between its state and its log. "Size the memory" in
 * docs/operating.md follows from these numbers, and `npm run bench -- memory` tests them.
 */
import { isNode, oldSpaceLimit } from "../../lib/tables/heap.ts";

const MIB = 2 ** 20;

/**
 * The bytes of heap that a program's server needs for each byte of its snapshot. A character can
 * take two bytes. So the state takes twice the snapshot's size, and a leader's log up to ten times.
 * A start needs twice its size more, for the text. `deploy/alerts.yaml` has this number too.
 */
export const HEAP_PER_SNAPSHOT_BYTE = 15;

/**
 * The same for each byte of the key-value service's data: one for the state, one for a second state
 * that comes in a snapshot, two for the log, and one for the garbage collector.
 */
export const HEAP_PER_DATA_BYTE = 5;

/** V8 gives up when a few collections in a row leave this share of the heap in use. */
const USABLE_SHARE = 0.8;
/** The program itself, and the requests and messages under way. */
const OWN_BYTES = 40 * MIB;
const LEAST_LOG_BYTES = 4 * MIB;

/** Infinite where it is unknown: in the simulator, and outside Node. */
export function heapLimit(): number {
  return isNode() ? oldSpaceLimit() : Infinity;
}

/**
 * The bytes of a `heap` that the log may take beside a state of `stateBytes`, and a second one.
 * Even a heap that is too small leaves it some, or the server would do nothing but take snapshots.
 */
export function roomForLog(heap: number, stateBytes: number): number {
  const free = USABLE_SHARE * heap - OWN_BYTES - 2 * stateBytes;
  return Math.max(free, stateBytes / 2, LEAST_LOG_BYTES);
}

/** The most data that the key-value service holds in a `heap`. */
export function roomForData(heap: number): number {
  const beyondOwn = (heap - 64 * MIB) / HEAP_PER_DATA_BYTE;
  return Math.floor(Math.max(beyondOwn, heap / HEAP_PER_SNAPSHOT_BYTE));
}

/**
 * The largest snapshot of a program's state in a `heap`. That is more than its rule allows, because
 * a leader that is short of room keeps less log for a slow follower.
 */
export function roomForState(heap: number): number {
  return Math.floor(Math.max((heap - 64 * MIB) / 10, heap / HEAP_PER_SNAPSHOT_BYTE));
}
