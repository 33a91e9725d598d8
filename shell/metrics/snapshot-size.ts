/**
 * A server's heap can look healthy, and still be too small for the day on which a follower lags or
 * catches up. The size of a snapshot foretells that need, so a server compares it with its heap.
 */
import { isNode, oldSpaceLimit } from "../../lib/tables/heap.ts";
import { type LogFunction, throttled } from "../interfaces/log.ts";

/**
 * The bytes of heap that a server needs for each byte of its snapshot. A character can take two
 * bytes. So the state takes twice the snapshot's size, and a leader's log up to ten times (see
 * `slowestFollower`). A start needs twice its size more, for the text. `npm run bench -- memory`
 * tests this number. `deploy/alerts.yaml` has it too, and `docs/operating.md` doubles it for all
 * memory.
 */
export const HEAP_PER_SNAPSHOT_BYTE = 15;

/** Only for a state machine in memory: the image of a stored machine never enters the heap. */
export class SnapshotSize {
  /** Of the last snapshot that the server has made, received or started from; 0 without one. */
  bytes = 0;
  readonly #logRarely: ReturnType<typeof throttled>;
  readonly #limit: number;

  /** The limit of the heap is unknown in the simulator, and outside Node. */
  constructor(log: LogFunction, limit: number = isNode() ? oldSpaceLimit() : Infinity) {
    this.#logRarely = throttled(log);
    this.#limit = limit;
  }

  /** Call it before `restore`, so that the log explains an abort there. */
  note(bytes: number): void {
    this.bytes = bytes;
    const limit = this.#limit;
    if (HEAP_PER_SNAPSHOT_BYTE * bytes <= limit) return;
    const text =
      `has a snapshot of ${inMiB(bytes)}, which is too large for its ${inMiB(limit)} of heap. ` +
      "A server can abort when it catches up, or when a follower lags: give all servers at least " +
      `${inMiB(HEAP_PER_SNAPSHOT_BYTE * bytes)} of heap and twice as much memory, or delete data`;
    this.#logRarely("heap", "warn", "heap", text, { snapshotBytes: bytes, limit });
  }
}

function inMiB(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
