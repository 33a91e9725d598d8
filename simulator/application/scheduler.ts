/**
 * Virtual time for ordinary code. An `AsyncLocalStorage` says to which simulated process each timer
 * and each continuation belongs, so one process can be paused or ended while the others go on.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { EventQueue } from "../event-queue.ts";
import { Chance } from "./chance.ts";

/** Taken at the import, before a test can fake it. */
const realImmediate = setImmediate;

/** The real event loop gets a turn after so many events, for the timeouts of a test runner. */
const EVENTS_PER_TURN = 128;
/** So many events in a row take a millisecond. Otherwise a busy loop would stop the clock. */
const EVENTS_PER_MS = 100;
/** Code that reads the clock or a server so often in one event waits for a change in a loop. */
const MAX_POLLS = 1_000_000;
/** Code that begins so many timers and calls in one event is in a loop that lets no time pass. */
const MAX_BEGUN = 20_000;

/** Whose code runs now. */
export interface Context {
  readonly process: Process;
  readonly chance: Chance;
  /** Whether the code serves a call. */
  readonly isHandler?: boolean;
  /** For a check of `eventually`, which may fail: its mistakes, also those that it has caught. */
  readonly mistakes?: unknown[];
}

/** The clocks of a computer, which outlive its processes. Both fields are milliseconds. */
export interface Clock {
  /** By how much `Date` is ahead of the true time. */
  ahead: number;
  /** What `process.hrtime` shows when the run begins. */
  uptime: number;
}

export const contexts: AsyncLocalStorage<Context> = new AsyncLocalStorage();

/** Runs in the place of a function of Node. `real` calls that function with `given`. */
export type Replacement = (context: Context, given: never, real: () => unknown) => unknown;

export interface Observer {
  /** An event has thrown `error`. */
  readonly onError: (error: unknown) => void;
  /** An event would never end. The stack of `error` has the loop's line. */
  readonly onEndlessLoop: (error: Error) => void;
}

export class Scheduler {
  /** How many events have run: a measure of work that is the same on every computer. */
  steps = 0;
  readonly #queue = new EventQueue();
  readonly #clocks = new Map<string, Clock>();
  readonly #seed: number;
  readonly #observer: Observer;
  #stepsAtThisTime = 0;
  #polls = 0;
  #begun = 0;
  /** The process of the simulation itself, which never ends. */
  readonly root: Process;

  constructor(seed: number, observer: Observer) {
    this.#seed = seed;
    this.#observer = observer;
    this.root = this.spawn("the simulation");
  }

  get now(): number {
    return this.#queue.now;
  }

  /** The code under test reads `what`, which only events change. Throws in an endless loop. */
  poll(what: string): void {
    if (++this.#polls < MAX_POLLS) return;
    const error = new Error(`this loop waits for ${what}, but awaits no timer and no call`);
    this.#observer.onEndlessLoop(error);
    throw error;
  }

  /**
   * The code under test begins a timer or a call. If this returns false, the code is in an endless
   * loop, and must get a promise that never settles, because the loop may catch every error. This
   * throws only if the loop goes on even then.
   */
  mayBegin(): boolean {
    if (++this.#begun < MAX_BEGUN) return true;
    if (this.#begun > MAX_BEGUN && this.#begun < 2 * MAX_BEGUN) return false;
    const cause = "as when it catches the error of an aborted signal and tries again";
    const error = new Error(`this loop begins timers or calls while no time passes, ${cause}`);
    this.#observer.onEndlessLoop(error);
    if (this.#begun > MAX_BEGUN) throw error;
    return false;
  }

  /** The clock of all processes with this name. */
  clockOf(name: string): Clock {
    const clock = this.#clocks.get(name) ?? { ahead: 0, uptime: 0 };
    this.#clocks.set(name, clock);
    return clock;
  }

  /** `id` tells the random numbers of two processes with one name apart. */
  spawn(name: string, id: string = name): Process {
    return new Process(this, name, new Chance(`${this.#seed} ${id}`));
  }

  after(milliseconds: number, act: () => void): void {
    this.#queue.after(milliseconds, act);
  }

  /** Runs events until `isOver`, which must hold at the latest when none is left. */
  async runUntil(isOver: () => boolean): Promise<void> {
    let hasEnded = false;
    const step = (): void => {
      hasEnded ||= isOver();
      if (!hasEnded) this.#step();
    };
    while (!hasEnded) {
      // Between two immediates, Node runs all promise jobs and reports unhandled rejections.
      this.root.run(() => {
        for (let count = 0; count < EVENTS_PER_TURN; count++) realImmediate(step);
      });
      await new Promise((resolve) => realImmediate(resolve));
    }
  }

  #step(): void {
    const queue = this.#queue;
    this.steps++;
    this.#polls = 0;
    this.#begun = 0;
    if (queue.next > queue.now || ++this.#stepsAtThisTime >= EVENTS_PER_MS) {
      queue.now = Math.max(queue.now + 1, Number.isFinite(queue.next) ? queue.next : 0);
      this.#stepsAtThisTime = 0;
    }
    try {
      queue.take()();
    } catch (error) {
      this.#observer.onError(error);
    }
  }
}

/** The reason for which a process goes on. */
export interface Step {
  /** Follows the words "just before". */
  readonly text: string;
  /** The function of an external system, if a request to it is about to leave. */
  readonly external?: string;
}

/** A timer or a call for which a process waits. */
export interface Wait {
  /** The earliest time at which it ends. Infinite for a timer that keeps no process alive. */
  readonly due: number;
}

export const TIMER: Step = { text: "a timer of its code fires" };
export const ANSWER: Step = { text: "its code gets an answer" };
/** The proposal has left its server, and a client waits there. */
export const PROPOSAL: Step = { text: "its proposal is answered" };

/** Code that is paused and ended as a whole. */
export class Process {
  readonly scheduler: Scheduler;
  readonly name: string;
  readonly clock: Clock;
  readonly startedAt: number;
  isAlive = true;
  /** Whether its code is quorate's server, and not the user's. */
  isServer = false;
  /** When a timer or an answer last made it go on. */
  lastStepAt = 0;
  readonly waits: Set<Wait> = new Set();
  /** Called before each step. A fault that strikes in it comes between two lines of the code. */
  beforeStep: (step: Step) => void = () => {};
  readonly #context: Context;
  readonly #pauses = new Set<object>();
  readonly #held: (() => void)[] = [];

  constructor(scheduler: Scheduler, name: string, chance: Chance) {
    this.scheduler = scheduler;
    this.name = name;
    this.clock = scheduler.clockOf(name);
    this.startedAt = scheduler.now;
    this.#context = { process: this, chance };
  }

  get isPaused(): boolean {
    return this.#pauses.size > 0;
  }

  /** Runs `act` now as code of this process, whatever its state. */
  run<T>(act: () => T): T {
    return contexts.run(this.#context, act);
  }

  /** As `run`, for the code that serves a call. */
  handle<T>(act: () => T): T {
    return contexts.run({ ...this.#context, isHandler: true }, act);
  }

  /** Calls `act` as soon as this process runs: at once, after its pause, or never. */
  whenRunning(act: () => void): void {
    if (!this.isAlive) return;
    if (this.isPaused || this.#held.length > 0) this.#held.push(act);
    else act();
  }

  /** As `whenRunning`, after some time. `isWanted` is false for a timer that was cleared. */
  after(milliseconds: number, step: Step, act: () => void, isWanted?: () => boolean): void {
    this.scheduler.after(milliseconds, () => {
      if (!this.isAlive || isWanted?.() === false) return;
      this.lastStepAt = this.scheduler.now;
      if (!this.isPaused) this.beforeStep(step);
      this.whenRunning(act);
    });
  }

  /** Returns the function that ends this pause. Pauses may overlap. */
  pause(): () => void {
    const pause = {};
    this.#pauses.add(pause);
    return () => {
      if (this.#pauses.delete(pause)) this.#catchUp();
    };
  }

  /** Ends all pauses. */
  resume(): void {
    this.#pauses.clear();
    this.#catchUp();
  }

  kill(): void {
    this.isAlive = false;
    this.#held.length = 0;
  }

  /** Each step is an event of its own, so that its promise jobs run before the next. */
  #catchUp(): void {
    if (this.#held.length === 0) return;
    this.scheduler.after(0, () => {
      if (this.isPaused) return;
      const act = this.#held.shift();
      this.#catchUp();
      act?.();
    });
  }
}
