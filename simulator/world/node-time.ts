/** Node's timers, clocks and random numbers, for the current process. */
import { createHash, hash } from "node:crypto";
import { currentProcess, type Process } from "./process.ts";

export class Timer {
  readonly kind = "timer";
  readonly #process: Process = currentProcess();
  readonly #act: () => void;
  readonly #milliseconds: number;
  readonly #repeats: boolean;
  #due: number | null = null;
  #isQueued = false;
  #keepsAlive = true;

  constructor(act: () => void, milliseconds: number, repeats = false) {
    this.#act = act;
    this.#milliseconds = milliseconds;
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    this.#due = this.#process.monotonic + this.#milliseconds;
    if (this.#keepsAlive) this.#process.resources.add(this);
    if (!this.#isQueued) this.#queue(this.#milliseconds);
    return this;
  }

  unref(): this {
    this.#keepsAlive = false;
    this.#process.resources.delete(this);
    return this;
  }

  clear(): void {
    this.#due = null;
    this.#process.resources.delete(this);
  }

  #queue(milliseconds: number): void {
    this.#isQueued = true;
    this.#process.after(milliseconds / this.#process.around.clock.rate, () => this.#fire());
  }

  #fire(): void {
    this.#isQueued = false;
    if (this.#due === null) return;
    const left = this.#due - this.#process.monotonic;
    if (left > 0) return this.#queue(left);
    if (this.#repeats) this.refresh();
    else this.clear();
    this.#act();
  }
}

const random = (): number => currentProcess().around.random();
const clear = (timer?: Timer): void => timer?.clear();

/** Node takes any other delay for 1 ms. */
function delayOf(milliseconds: number): number {
  return milliseconds >= 1 && milliseconds < 2 ** 31 ? milliseconds : 1;
}

function randomBytes(length: number): Buffer {
  return Buffer.from(Array.from({ length }, () => random() * 256));
}

function randomUUID(): string {
  const digits = randomBytes(16).toString("hex");
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** Replaces the globals of `inside`, and returns the modules. */
export function timeAndChance(inside: typeof globalThis): Record<string, unknown> {
  const nanoseconds = (): bigint => BigInt(Math.round(currentProcess().monotonic * 1e6));
  inside.Math.random = random;
  inside.Date.now = () => currentProcess().wall;
  Object.assign(inside, {
    setTimeout: (act: () => void, ms: number) => new Timer(act, delayOf(ms)),
    setInterval: (act: () => void, ms: number) => new Timer(act, delayOf(ms), true),
    setImmediate: (act: () => void) => new Timer(act, 0),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    performance: { now: () => currentProcess().monotonic },
    process: {
      platform: "linux",
      env: {},
      // No command runs, so no directory is locked.
      permission: { has: () => false },
      cpuUsage: () => ({ user: 0, system: 0 }),
      hrtime: Object.assign(() => {}, { bigint: nanoseconds }),
    },
  });
  const sleep = (ms: number, value?: unknown, options?: { signal?: AbortSignal }): unknown =>
    new inside.Promise((resolve, reject) => {
      const signal = options?.signal;
      signal?.throwIfAborted();
      const timer = new Timer(() => resolve(value), ms);
      signal?.addEventListener("abort", () => {
        timer.clear();
        reject(signal.reason);
      });
    });
  return {
    "node:timers/promises": { setTimeout: sleep, setImmediate: () => sleep(0) },
    "node:crypto": { createHash, hash, randomBytes, randomUUID },
  };
}
