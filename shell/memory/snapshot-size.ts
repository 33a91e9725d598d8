/**
 * A server's heap can look healthy, and still be too small for the day on which a follower lags or
 * catches up. The size of a snapshot foretells that need, so a server compares it with its heap.
 */
import { type LogFunction, throttled } from "../base/log.ts";
import { heapLimit } from "./heap-rule.ts";

/** Only for a state machine in memory: the image of a stored machine never enters the heap. */
export class SnapshotSize {
  /** Of the last snapshot that the server has made, received or started from; 0 without one. */
  bytes = 0;
  readonly #logRarely: ReturnType<typeof throttled>;
  readonly #limit = heapLimit();
  readonly #heapPerByte: number;

  /** The server needs `heapPerByte` bytes of heap for each byte of its snapshot. */
  constructor(log: LogFunction, heapPerByte: number) {
    this.#logRarely = throttled(log);
    this.#heapPerByte = heapPerByte;
  }

  /** Call it before `restore`, so that the log explains an abort there. */
  note(bytes: number): void {
    this.bytes = bytes;
    const limit = this.#limit;
    if (this.#heapPerByte * bytes <= limit) return;
    const text =
      `has a snapshot of ${inMiB(bytes)}, which is too large for its ${inMiB(limit)} of heap. ` +
      "A server can abort when it catches up, or when a follower lags: give all servers at least " +
      `${inMiB(this.#heapPerByte * bytes)} of heap and twice as much memory, or delete data`;
    this.#logRarely("heap", "warn", "heap", text, { snapshotBytes: bytes, limit });
  }
}

function inMiB(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
