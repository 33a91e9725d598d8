/** The characters of the commands in any range of the applied log, from prefix sums. */
import { baseIndex, entriesBetween, type Log, type LogIndex } from "../../kernel/index.ts";

export class LogChars {
  #base: LogIndex = 0;
  /** The running total at each entry from `#base` on. */
  #sums: number[] = [0];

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
    for (const { payload } of entriesBetween(log, next, applied)) {
      if (payload.kind === "command") sum += payload.command.length;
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
