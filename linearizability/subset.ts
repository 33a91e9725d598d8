/** The completed operations with a certain kind of input, for a search that skips the others. */
import type { Timeline } from "./timeline.ts";

export class Subset<Input, Output> {
  readonly #timeline: Timeline<Input, Output>;
  /** For each level: the next member to respond, and the earliest invocation of one from there. */
  readonly #next: Int32Array;
  readonly #earliest: Float64Array;

  constructor(timeline: Timeline<Input, Output>, isMember: (input: Input) => boolean) {
    const { operations, completed, invokedAt } = timeline;
    this.#timeline = timeline;
    this.#next = new Int32Array(completed + 1).fill(completed);
    this.#earliest = new Float64Array(completed + 1).fill(Infinity);
    for (let at = completed - 1; at >= 0; at--) {
      const isIn = isMember(operations[at]?.input as Input);
      const invoked = isIn ? (invokedAt[at] as number) : Infinity;
      this.#next[at] = isIn ? at : (this.#next[at + 1] as number);
      this.#earliest[at] = Math.min(invoked, this.#earliest[at + 1] as number);
    }
  }

  /** Whether a member passes `test` that responds from `level` on, and is invoked before `end`. */
  some(level: number, end: number, test: (operation: number) => boolean): boolean {
    const { invokedAt } = this.#timeline;
    for (let from = level; (this.#earliest[from] as number) < end;) {
      const operation = this.#next[from] as number;
      if ((invokedAt[operation] as number) < end && test(operation)) return true;
      from = operation + 1;
    }
    return false;
  }
}
