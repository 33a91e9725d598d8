/** Node's timers in virtual time. Each belongs to the process that has started it. */
import { AsyncResource } from "node:async_hooks";
import { addAbortListener } from "node:events";
import { type Process, type Scheduler, TIMER } from "./scheduler.ts";

/** For each run, the timers that code has converted to numbers, which `clearTimeout` also takes. */
const numbered = new WeakMap<Scheduler, Map<number, Timer>>();
/** Far above the numbers of real timers. No run reuses one, since code may have kept it. */
let nextNumber = 2 ** 40;

/** Node takes any other delay for 1 ms. */
export function delayOf(given: unknown): number {
  const milliseconds = (given as number) * 1;
  return milliseconds >= 1 && milliseconds < 2 ** 31 ? Math.trunc(milliseconds) : 1;
}

/** What `setTimeout` and `setInterval` return. */
export class Timer {
  /** Its type as an asynchronous resource. */
  static readonly TYPE = "VirtualTimer";
  /** Gone once it is cleared, also by a real `clearTimeout` that a module has saved. */
  _onTimeout: (() => void) | undefined;
  readonly #process: Process;
  readonly #milliseconds: number;
  readonly #repeats: boolean;
  /** Carries every `AsyncLocalStorage` to the callback, also those of the code under test. */
  readonly #scope = new AsyncResource(Timer.TYPE);
  #starts = 0;
  #firesAt = 0;
  #hasRef = true;
  #number: number | undefined;

  constructor(process: Process, milliseconds: number, act: () => void, repeats = false) {
    this.#process = process;
    this.#milliseconds = milliseconds;
    this.#repeats = repeats;
    this._onTimeout = act;
    this.refresh();
  }

  /** Returns whether `timer` is a virtual one. */
  static clear(timer: unknown, scheduler: Scheduler): boolean {
    const found = typeof timer === "object" ? timer : numbered.get(scheduler)?.get(Number(timer));
    if (found instanceof Timer && !(found instanceof Immediate)) found.close();
    return found instanceof Timer;
  }

  get due(): number {
    return this.#hasRef && this._onTimeout ? this.#firesAt : Number.POSITIVE_INFINITY;
  }

  refresh(): this {
    if (!this._onTimeout) return this;
    this.#firesAt = this.#process.scheduler.now + this.#milliseconds;
    this.#process.waits.add(this);
    const start = ++this.#starts;
    const isWanted = (): boolean => start === this.#starts && Boolean(this._onTimeout);
    const fire = (): void => {
      if (!isWanted()) return;
      if (this.#repeats) this.refresh();
      else this.#process.waits.delete(this);
      this.#scope.runInAsyncScope(this._onTimeout as () => void, this);
    };
    this.#process.after(this.#milliseconds, TIMER, fire, isWanted);
    return this;
  }

  close(): this {
    this._onTimeout = undefined;
    this.#process.waits.delete(this);
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    const { scheduler } = this.#process;
    this.#number ??= nextNumber++;
    numbered.set(scheduler, (numbered.get(scheduler) ?? new Map()).set(this.#number, this));
    return this.#number;
  }
}

/** What `setImmediate` returns. */
export class Immediate extends Timer {
  readonly _onImmediate = true;

  /** A real `clearImmediate`, which a module may have saved, reads both and then does nothing. */
  get _destroyed(): boolean {
    this.close();
    return true;
  }
}

export interface Abortable {
  readonly signal?: AbortSignal | undefined;
  readonly ref?: boolean | undefined;
}

/** `setTimeout` of `node:timers/promises`. */
export function sleep<T>(
  process: Process,
  milliseconds: number,
  value?: T,
  { signal, ref }: Abortable = {},
): Promise<T> {
  if (!process.scheduler.mayBegin()) return new Promise(() => {});
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      const error = new Error("The operation was aborted", { cause: signal?.reason });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    if (signal?.aborted) return abort();
    const timer = new Timer(process, milliseconds, () => {
      listener?.[Symbol.dispose]();
      resolve(value as T);
    });
    if (ref === false) timer.unref();
    // The signal may be that of another process, which must not wake a dead or paused one.
    const listener =
      signal &&
      addAbortListener(signal, () => {
        timer.close();
        process.whenRunning(abort);
      });
  });
}
