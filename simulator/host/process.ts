/** One run of a user's host, from its start to its crash: its code, timers and state machine. */
import type { Effect, Event, PersistEffect } from "../../kernel/index.ts";
import type { Finding } from "../agreement.ts";
import type { EventQueue } from "../event-queue.ts";
import { commandsIn, type Environment, type HostContext, type RunningHost } from "./context.ts";
import type { SimulatedDisk } from "./disk.ts";
import type { HostEnvironment } from "./environment.ts";
import { isPortError } from "./port-errors.ts";

/** More running timers than this multiply: virtual time would all but stop. */
const MAX_TIMERS = 2000;

/** How a report speaks of a process. */
export interface Wording {
  /** Comes before the message of an exception. */
  readonly stops: string;
  /** Comes before a command of the state machine. */
  readonly has: string;
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function";
}

export class HostProcess {
  /** The last entry that the kernel has given to the state machine. */
  applied = 0;
  /** The number of commands in the state machine, when it was last checked. */
  commandCount = 0;
  /** Its code has run since this was last cleared. */
  hasRun = false;
  isAlive = true;
  /** The host has stopped itself, and waits for its restart. */
  isStopped = false;
  onStop = (): void => {};
  /** Whether the host may stop without a fault of its I/O, because its disk is a wrong one. */
  refuses = (): boolean => false;
  /** So many commands of its state machine are from an earlier run. */
  kept = 0;
  /** Set once the state machine was ahead of the kernel: a fault, unless it skips what it has. */
  ahead: Omit<Finding, "rule"> | null = null;
  /** The last entry that an earlier run was given to apply. */
  readonly #inherited: number;
  #isChecked = false;
  #host: RunningHost | null = null;
  #hasRecovered = false;
  /** Whether the state machine had all that the kernel gave it, when it was last checked. */
  #hasAll = false;
  /** The last persist, until the host reports it. */
  #unreported: PersistEffect | null = null;
  /** The index of the snapshot to install, until the state machine is seen to be right. */
  #suspect: number | null = null;
  readonly #armed = new Set<object>();
  readonly #context: HostContext;
  readonly #events: EventQueue;
  readonly #disk: SimulatedDisk;
  readonly #wording: Wording;

  constructor(context: HostContext, events: EventQueue, disk: SimulatedDisk, wording: Wording) {
    this.#context = context;
    this.#events = events;
    this.#disk = disk;
    this.#inherited = disk.applied;
    this.#wording = wording;
  }

  /** Null until the host has started and has called `recover`. */
  get host(): RunningHost | null {
    return this.#hasRecovered ? this.#host : null;
  }

  /** Whether the state machine is yet to show the snapshot that the kernel gave it. */
  get isLoading(): boolean {
    return this.#suspect !== null;
  }

  /** Whether the host shows no backlog: its queue of effects may be empty. */
  get isIdle(): boolean {
    return this.#hasAll && this.#unreported === null && this.#disk.isIdle;
  }

  start(environment: Environment): void {
    const started = (host: RunningHost): void => {
      if (typeof host?.commands !== "function") throw new TypeError("its start returned no host");
      this.#host = host;
    };
    this.run(() => {
      const host = this.#context.start(environment);
      if (isPromise(host)) host.then(started).then(undefined, this.#fail);
      else started(host);
    });
  }

  run(work: () => void): void {
    this.hasRun = true;
    this.#context.jobs.guard(work, this.#fail);
  }

  readonly after: HostEnvironment["after"] = (milliseconds, callback) => {
    if (!Number.isFinite(milliseconds)) throw new RangeError(`${milliseconds} is no time`);
    if (this.#armed.size >= MAX_TIMERS) throw new RangeError(`${MAX_TIMERS} timers run at once`);
    const fire = (): void => {
      if (this.#armed.delete(fire) && this.isAlive) this.run(callback);
    };
    this.#armed.add(fire);
    // At least a millisecond, so that time passes even if a host keeps itself busy.
    this.#events.after(Math.max(1, milliseconds), fire);
    return () => void this.#armed.delete(fire);
  };

  /** A host that stops without a cause would hide its own mistakes behind restarts. */
  stop(reason: unknown, hasOtherCause = false): void {
    if (this.isStopped) return;
    if (!hasOtherCause && !isPortError(reason) && !this.refuses()) return this.#fail(reason);
    this.isStopped = true;
    this.onStop();
  }

  recovered(): void {
    this.#hasRecovered = true;
  }

  takes(event: Event): void {
    if (event.kind !== "persisted") return;
    const { currentTerm, lastIndex } = this.#unreported ?? {};
    if (event.currentTerm === currentTerm && event.lastIndex === lastIndex) this.#unreported = null;
  }

  observe(effect: Effect): void {
    if (effect.kind === "persist") this.#unreported = effect;
    if (effect.kind === "apply") this.applied = effect.entries.at(-1)?.index ?? this.applied;
    if (effect.kind === "install-snapshot")
      this.applied = this.#suspect = effect.snapshot.lastIndex;
    this.#disk.applied = Math.max(this.#disk.applied, this.applied);
  }

  /** For when the host has had all the time that it needs. */
  checkStarted(): void {
    if (this.host !== null) return;
    this.#fail(this.#hasRecovered ? "its start never ends" : "it did not call environment.recover");
  }

  /** A host may apply commands late, so it may lack some, unless it has had all its time. */
  checkMachine(mayLack = true): void {
    const { committed, jobs, report } = this.#context;
    const { host, applied } = this;
    if (host === null) return;
    const expected = commandsIn(committed.slice(0, applied));
    const allowed = expected.concat(commandsIn(committed.slice(applied, this.#inherited)));
    const { has } = this.#wording;
    const wrong = (what: string): void =>
      report("Applies What Is Committed", `${has} ${what}`, this.hints());
    jobs.guard(() => {
      const found = [...host.commands()];
      const at = found.findIndex((command, i) => command !== expected[i]);
      const instead = expected[at] ?? `nothing up to entry ${applied}`;
      const difference = `${found[at]} as command ${at + 1}, where its kernel gave ${instead}`;
      if (at >= 0) this.ahead ??= { what: `${has} ${difference}`, details: this.hints() };
      if (at >= 0 || !this.#isChecked) this.kept = found.length;
      this.#isChecked = true;
      this.commandCount = found.length;
      this.#hasAll = found.length >= expected.length;
      if (found.some((command, i) => command !== allowed[i])) wrong(difference);
      else if (this.#hasAll) this.#suspect = null;
      else if (!mayLack) wrong(`no ${expected[found.length]}, although its kernel gave it`);
    }, this.#fail);
  }

  /** What to look at, if a snapshot may be at fault. */
  hints(): readonly string[] {
    const { missing } = this.#disk;
    const why = missing?.isWritten ? "whose write was not durable" : "which does not exist";
    const read = missing === null ? [] : [`It has read the file ${missing.name}, ${why}.`];
    if (this.#suspect === null) return read;
    return [
      `Look at the snapshot of entry ${this.#suspect}, which its kernel told it to install.`,
      ...read,
      missing === null
        ? "Does its file hold exactly the commands up to that entry, and replace the state machine?"
        : "Report snapshot-taken, or give the kernel a received snapshot, only once it is durable.",
    ];
  }

  readonly #fail = (error: unknown): void => {
    // A stopped host may refuse its inputs by throwing.
    if (this.isStopped) return;
    if (isPortError(error)) {
      // As in a browser, the process lives on. But a start that has failed leaves no host.
      if (this.#host === null) this.stop(error);
      else this.#context.trace(`uncaught: ${String(error)}`);
      return;
    }
    if (this.#host === null && this.refuses()) return this.stop(error, true);
    const { message = String(error), stack = "" } = Object(error) as Partial<Error>;
    const frames = stack.split("\n").filter((line) => /^\s+at /.test(line));
    const details = [...this.hints(), ...frames.slice(0, 3).map((line) => line.trim())];
    this.#context.report("Servers Run", `${this.#wording.stops}: ${message}`, details);
  };
}
