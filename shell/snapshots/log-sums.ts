/** The size of any range of the applied log, from prefix sums. */
import {
  baseIndex,
  type Entry,
  entriesBetween,
  type Log,
  type LogIndex,
} from "../../kernel/index.ts";

/** The heap that an entry takes beside the characters of its command, these sums included. */
export const ENTRY_BYTES = 150;

export function charsOf({ payload }: Entry): number {
  return payload.kind === "command" ? payload.command.length : 0;
}

/** One character beyond Latin-1 makes V8 keep all of a command in two bytes a character. */
export function heapBytesOf({ payload }: Entry): number {
  if (payload.kind !== "command") return ENTRY_BYTES;
  const { command } = payload;
  return ENTRY_BYTES + (/[\u0100-\uffff]/.test(command) ? 2 : 1) * command.length;
}

export class LogSums {
  readonly #sizeOf: (entry: Entry) => number;
  #base: LogIndex = 0;
  /** The running total at each entry from `#base` on. */
  #sums: number[] = [0];

  constructor(sizeOf: (entry: Entry) => number) {
    this.#sizeOf = sizeOf;
  }

  /** Follows `log` up to `applied`. Applied entries never change, so each is read once. */
  follow(log: Log, applied: LogIndex): void {
    const base = baseIndex(log);
    if (base > this.#base) {
      const kept = this.#sums.slice(base - this.#base);
      this.#sums = kept.length > 0 ? kept : [0];
      this.#base = base;
    }
    const next = base + this.#sums.length;
    if (next > applied) return;
    let sum = this.#sumAt(next - 1);
    for (const entry of entriesBetween(log, next, applied)) {
      sum += this.#sizeOf(entry);
      this.#sums.push(sum);
    }
  }

  readonly between = (after: LogIndex, last: LogIndex): number =>
    this.#sumAt(last) - this.#sumAt(after);

  #sumAt(index: LogIndex): number {
    const sum = this.#sums[index - this.#base];
    if (sum === undefined) throw new Error(`entry ${index} is not in the applied log`);
    return sum;
  }
}
