/**
 * The jobs that a host leaves to the runtime: promise reactions, `queueMicrotask`, `nextTick` and
 * `setImmediate`. The runtime runs them in a fixed order, so a simulation stays deterministic if
 * they have all run before its next event.
 */
import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { catchUncaught, type Uncaught } from "./uncaught.ts";

/** Work that yields wherever the jobs of hosts must run before it goes on. */
export type Stepped<T = void> = Generator<void, T>;

type Fail = (error: unknown) => void;

/** Whose code runs. Jobs inherit it from the code that scheduled them. */
const owners = new AsyncLocalStorage<{ readonly jobs: Jobs; readonly fail: Fail }>();
/** Types of asynchronous resources, as `node:async_hooks` names them. */
const JOBS = ["PROMISE", "Microtask", "Immediate"];
const TICK = "TickObject";
/** A host that chains more calls of `setImmediate` polls. */
const MAX_TURNS = 1000;

/** Observes and runs the jobs of the hosts of one simulation. */
export class Jobs {
  readonly #types = new Set<string>();
  /** The owner of a `setImmediate` of this turn of the event loop. */
  #waiting: Fail | null = null;
  /** The owners of callbacks that wait, and of the one that ran last. A throw loses the store. */
  readonly #callbacks = new Map<number, Fail>();
  #running: Fail | undefined;
  readonly #hook = createHook({
    init: (id, type) => {
      const owner = owners.getStore();
      if (owner?.jobs !== this) return;
      this.#types.add(type);
      if (type === "Immediate") this.#waiting = owner.fail;
      if (type !== "PROMISE") this.#callbacks.set(id, owner.fail);
    },
    before: (id) => {
      this.#running = this.#callbacks.get(id);
      this.#callbacks.delete(id);
    },
  });

  get hasJobs(): boolean {
    return JOBS.some((type) => this.#types.has(type));
  }

  /** Not necessarily of the host's own: `console.log` calls `nextTick` too. */
  get hasTicks(): boolean {
    return this.#types.has(TICK);
  }

  /** Real timers and real I/O that hosts have started. */
  get unsimulated(): readonly string[] {
    return [...this.#types].filter((type) => type !== TICK && !JOBS.includes(type));
  }

  /** Runs a host's code. `fail` gets its exception, and those of its jobs. */
  guard(work: () => void, fail: Fail): void {
    try {
      owners.run({ jobs: this, fail }, work);
    } catch (error) {
      fail(error);
    }
  }

  /** Completes `work` at once. No job runs meanwhile. */
  runSync<T>(work: Stepped<T>): T {
    this.#hook.enable();
    try {
      for (;;) {
        const { done, value } = work.next();
        if (done) return value;
      }
    } finally {
      this.#hook.disable();
    }
  }

  /** Completes `work`, and runs all jobs wherever it yields. */
  async runAsync<T>(work: Stepped<T>): Promise<T> {
    this.#hook.enable();
    const release = catchUncaught((kind, error) => this.#catch(kind, error));
    try {
      for (;;) {
        const { done, value } = work.next();
        await this.#drain();
        if (done) return value;
      }
    } finally {
      release();
      this.#hook.disable();
    }
  }

  #catch(kind: Uncaught, error: unknown): boolean {
    const fail = kind === "unhandledRejection" ? owners.getStore()?.fail : this.#running;
    fail?.(error);
    return fail !== undefined;
  }

  async #drain(): Promise<void> {
    for (let turns = 1; ; turns++) {
      this.#waiting = null;
      await nextTurn();
      const fail = this.#waiting as Fail | null;
      if (fail === null) return;
      if (turns === MAX_TURNS) return fail(`it chains ${MAX_TURNS} calls of setImmediate`);
    }
  }
}
