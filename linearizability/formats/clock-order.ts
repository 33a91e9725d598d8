/**
 * The order of a file stands for real time. Logs of several clients that were joined end to end do
 * not have it, and could pass though they hold a stale read. Their own clocks show that.
 */
import type { HistoryEvent } from "./events.ts";
import { type Form, FormError } from "./scanner.ts";

/** The timestamp and line of an invocation. */
interface Stamp {
  readonly time: number;
  readonly line: number;
}

/** Compares one field, such as `time`, with the order of the events. */
export class ClockOrder {
  readonly field: string;
  readonly #open = new Map<string, Stamp>();
  /** The latest invocation among the operations that have completed so far. */
  #latest: Stamp | null = null;
  /** By process: `#latest` when it invoked. */
  readonly #before = new Map<string, Stamp | null>();

  constructor(field: string) {
    this.field = field;
  }

  /**
   * Threads stamp an event before they log it, so neighbours may be swapped.
   * @throws FormError only if one whole operation precedes another in the file, and follows it by
   * the clock.
   */
  note({ process, type, line }: HistoryEvent, form: Form | undefined): void {
    const isNumber = form?.kind === "integer" || form?.kind === "number";
    const time = isNumber ? Number.parseFloat(form.text) : null;
    const [invoked, earlier] = [this.#open.get(process), this.#before.get(process)];
    this.#open.delete(process);
    if (form === undefined || time === null) return;
    if (type === "invoke") {
      this.#open.set(process, { time, line });
      this.#before.set(process, this.#latest);
    } else if (type === "ok" && invoked !== undefined) {
      if (earlier && time < earlier.time) {
        throw new FormError(
          form.at,
          `by "${this.field}" this operation ends before that of line ${earlier.line} begins, ` +
            "but it stands behind it: sort the events, or leave the field out if clocks differ",
        );
      }
      if (invoked.time > (this.#latest?.time ?? -Infinity)) this.#latest = invoked;
    }
  }
}
