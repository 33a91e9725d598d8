/** The writes of a trial, and how many of them the snapshot policy lets a log have. */
import { sizeOf } from "../../service/machines/data-size.ts";
import { narrowedJson } from "../../service/machines/packed-text.ts";
import { roomForLog } from "../../shell/memory/heap-rule.ts";
import { snapshotDefaults } from "../../shell/server/server-options.ts";
import { charsOf, heapBytesOf } from "../../shell/snapshots/log-sums.ts";
import { ENTRY_CHARS } from "../../shell/snapshots/snapshot-policy.ts";
import { sessionCommand } from "../../state-machine/index.ts";

export interface WorkloadOptions {
  /** The size of the data as the manual counts it. */
  readonly dataBytes: number;
  /** The characters of each value. It has a `€`, and then repeats `fill`, by default an `x`. */
  readonly valueChars: number;
  readonly fill?: string;
  /** The memory of each server. Half of it is heap, as in a container. */
  readonly memoryBytes: number;
}

export class Workload {
  readonly keys: number;
  /** The bytes of one write on the wire. */
  readonly wireBytes: number;
  /** In entries: when a snapshot is due, how far a follower may lag, and the longest log. */
  readonly usualLog: number;
  readonly allowedLag: number;
  readonly longestLog: number;
  readonly #options: WorkloadOptions;

  constructor(options: WorkloadOptions) {
    this.#options = options;
    const { dataBytes, memoryBytes } = options;
    const { maxLogChars, every, trailing, expansion } = snapshotDefaults;
    const [key, value] = [keyAt(0), this.valueOf(0)];
    const json = narrowedJson(JSON.stringify({ op: "put", key, value }));
    const command = sessionCommand(100, 100, json);
    const entry = { index: 1, term: 1, payload: { kind: "command", command } } as const;
    const chars = charsOf(entry);
    this.keys = Math.floor(dataBytes / sizeOf(key, value));
    this.wireBytes = Buffer.byteLength(command) + 8;
    const image = this.keys * (Buffer.byteLength(key + value) + 19);
    const room = roomForLog(memoryBytes / 2, dataBytes) / heapBytesOf(entry);
    const byEntries = Math.max(every + trailing, (expansion * image) / chars);
    this.usualLog = Math.min(Math.max(maxLogChars, image) / chars, byEntries, room / 2);
    this.allowedLag = Math.min(
      (maxLogChars + 2 * image) / chars,
      every + trailing + (2 * image) / (chars + ENTRY_CHARS),
    );
    this.longestLog = Math.min(this.usualLog + 2 * this.safeLag, room);
  }

  /** The leader sees a larger lag, because the follower acknowledges only whole messages. */
  get safeLag(): number {
    return 0.9 * this.allowedLag - 3e6 / this.wireBytes;
  }

  /** The writes go through the keys in turn. */
  keyOf(put: number): string {
    return keyAt(put % this.keys);
  }

  valueOf(put: number): string {
    const { valueChars, fill = "x" } = this.#options;
    return `${put} €`.padEnd(12, "x").padEnd(valueChars, fill);
  }
}

function keyAt(position: number): string {
  return `key ${String(position).padStart(7, "0")}`;
}
