/**
 * The order of a file stands for real time. Logs of several clients that were joined end to end do
 * not have it, and could pass though they hold a stale read. Their own clocks show that.
 */
import type { HistoryEvent } from "./events.ts";
import { type Form, FormError } from "./scanner.ts";

/** The first timestamp of an operation, and its line. */
interface Stamp {
  readonly time: number;
  readonly line: number;
}

/** An operation that was invoked. */
interface Open {
  readonly line: number;
  readonly time: number | null;
  /** `#latest` at that moment. */
  readonly earlier: Stamp | null;
}

const NUMBER = /^[+-]?\d+(?:\.\d*)?(?:e[+-]?\d+)?[nm]?$/i;
const TIME_OF_DAY = /(\d?\d:\d\d:\d\d)(?:[.,](\d+))?/;

/** A number, also in a text; a date, also as `#inst`; a time of day; or `process.hrtime()`. */
function timeOf(form: Form): number {
  if (form.kind === "tagged") return timeOf(form.form);
  if (form.kind === "list" && form.items.length === 2) {
    const [seconds, nanoseconds] = form.items.map(timeOf) as [number, number];
    return seconds + nanoseconds / 1e9;
  }
  if (!("text" in form)) return Number.NaN;
  if (NUMBER.test(form.text)) return Number.parseFloat(form.text);
  const [whole, seconds = "", fraction = ""] = TIME_OF_DAY.exec(form.text) ?? [];
  if (whole === undefined) return Number.NaN;
  // `Date.parse` drops what is less than a millisecond.
  const date = whole === form.text ? `1970-01-01 ${seconds}` : form.text.replace(whole, seconds);
  return Date.parse(date) + 1000 * Number(`0.${fraction}`);
}

/** Compares one field, such as `time`, with the order of the events. */
export class ClockOrder {
  readonly field: string;
  readonly #isSurelyClock: boolean;
  readonly #open = new Map<string, Open>();
  /** The latest start among the operations that have completed so far. */
  #latest: Stamp | null = null;

  /** A field that `isSurelyClock` must be readable. */
  constructor(field: string, isSurelyClock: boolean) {
    this.field = field;
    this.#isSurelyClock = isSurelyClock;
  }

  /**
   * Threads stamp an event before they log it, so neighbours may be swapped. If only one event of
   * an operation has a time, that stands for both.
   * @throws FormError if one whole operation precedes another in the file, and follows it by the
   * clock, or if a time cannot be read.
   */
  note({ process, type, line }: HistoryEvent, form: Form | undefined, record: Form): void {
    const time = this.#read(form);
    if (type === "invoke") {
      this.#open.set(process, { line, time, earlier: this.#latest });
      return;
    }
    const open = this.#open.get(process);
    this.#open.delete(process);
    if (open === undefined || type === "fail") return;
    const [start, end] = [open.time ?? time, time ?? open.time];
    if (start === null || end === null) return;
    if (type === "ok" && open.earlier !== null && end < open.earlier.time) {
      throw new FormError(
        (form ?? record).at,
        `by "${this.field}" this operation ends before that of line ${open.earlier.line} begins, ` +
          "but it stands behind it: sort the events, or leave the field out if clocks differ",
      );
    }
    if (start > (this.#latest?.time ?? -Infinity)) this.#latest = { time: start, line: open.line };
  }

  #read(form: Form | undefined): number | null {
    if (form === undefined || (form.kind === "constant" && form.value === null)) return null;
    const time = timeOf(form);
    if (!Number.isNaN(time)) return time;
    if (!this.#isSurelyClock) return null;
    const expected = "a number, or a date with its time of day";
    throw new FormError(form.at, `expected "${this.field}" to be ${expected}`);
  }
}
