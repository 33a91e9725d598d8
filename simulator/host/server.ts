/** One server of a host simulation: it starts the user's host, and observes all that it does. */
import { isDeepStrictEqual } from "node:util";
import {
  type Configuration,
  type Durable,
  type Effect,
  type Entry,
  type Event,
  type Message,
  recover,
  type State,
  step,
} from "../../kernel/index.ts";
import type { EventQueue } from "../event-queue.ts";
import type { FaultInjector } from "../fault-injector.ts";
import { SimulatedDisk } from "./disk.ts";
import type { HostEnvironment, HostUnderTest, StartHost } from "./environment.ts";
import { Obligations, type Report } from "./rules.ts";

/** Milliseconds in which a host must report the outcome of a snapshot transfer. */
const TIME_TO_REPORT = 5000;
/** More running timers than this multiply: virtual time would all but stop. */
const MAX_TIMERS = 2000;

export interface HostContext {
  readonly start: StartHost;
  readonly bootstrap: Configuration;
  readonly events: EventQueue;
  readonly injector: FaultInjector;
  /** The committed entries, as the kernels have given them out. */
  readonly committed: Entry[];
  readonly readNames: Set<string>;
  readonly report: Report;
  readonly count: (name: string) => void;
  readonly trace: (text: string) => void;
  readonly transmit: (message: Message, snapshot: string | undefined) => void;
}

export function commandsIn(entries: readonly Entry[]): readonly string[] {
  return entries.flatMap(({ payload }) => (payload.kind === "command" ? [payload.command] : []));
}

export class HostServer {
  readonly id: string;
  host: HostUnderTest | null = null;
  obligations: Obligations | null = null;
  /** The term that its kernel leads, or 0. */
  leadsTerm = 0;
  /** There was no fault, and the server has a leader: its election timer must not fire. */
  isSteady = false;
  /** The obligations of the run that crashed. They bind the disk until the next `recover`. */
  #crashed: Obligations | null = null;
  /** The state that the kernel returned last, and when it last reset the election timer. */
  #state: State | null = null;
  #resetAt = 0;
  readonly #context: HostContext;
  readonly #disk = new SimulatedDisk();
  /** Changes at each start and crash. */
  #run = 0;

  constructor(id: string, context: HostContext) {
    this.id = id;
    this.#context = context;
  }

  start(): void {
    this.#run++;
    this.#guarded("stops", () => {
      this.host = this.#context.start(this.#environment());
      if (this.obligations === null) throw new Error("it did not call environment.recover");
      this.#checkRestart();
    });
  }

  crash(): void {
    this.#run++;
    this.#crashed = this.obligations ?? this.#crashed;
    this.host = this.obligations = null;
    this.leadsTerm = 0;
    this.#disk.crash();
  }

  /** Calls the host, if it runs, and then checks its state machine. */
  call(work: (host: HostUnderTest) => void): void {
    const { host, obligations } = this;
    if (host === null || obligations === null) return;
    this.#guarded("stops", () => {
      work(host);
      this.#checkMachine(host, obligations.applied, `${this.id} has`);
    });
  }

  /** A host may apply commands late. This is for when it has had all the time it needs. */
  checkNothingIsMissing(): void {
    const given = commandsIn(this.#context.committed.slice(0, this.obligations?.applied ?? 0));
    const missing = given[[...(this.host?.commands() ?? [])].length];
    if (missing === undefined) return;
    const what = `${this.id} lacks ${missing}, which its kernel gave it, or a snapshot should hold`;
    this.#context.report("Applies What Is Committed", what);
  }

  #guarded(verb: string, work: () => void): void {
    try {
      work();
    } catch (error) {
      const { message = String(error), stack = "" } = Object(error) as Partial<Error>;
      const frames = stack.split("\n").filter((line) => /^\s+at /.test(line));
      const details = frames.slice(0, 3).map((line) => line.trim());
      this.#context.report("Servers Run", `${this.id} ${verb}: ${message}`, details);
    }
  }

  #checkMachine(host: HostUnderTest, applied: number, subject: string): void {
    const expected = commandsIn(this.#context.committed.slice(0, applied));
    const found = [...host.commands()];
    const at = found.findIndex((command, i) => command !== expected[i]);
    if (at < 0) return;
    const instead = expected[at] ?? `nothing up to entry ${applied}`;
    const what = `${subject} ${found[at]} as command ${at + 1}, where its kernel gave ${instead}`;
    this.#context.report("Applies What Is Committed", what);
  }

  /** Starts another host on a copy of the durable files, to see what a crash would leave. */
  #checkRestart(): void {
    const obligations = this.obligations ?? this.#crashed;
    if (obligations === null) return;
    const recovered: Durable[] = [];
    const ignore = (): void => {};
    this.#guarded("could not restart after a crash now", () => {
      const host = this.#context.start({
        id: this.id,
        bootstrap: this.#context.bootstrap,
        run: "probe",
        step,
        recover: (config, durable) => {
          recovered.push(durable);
          obligations.recovers(durable);
          return recover(config, durable);
        },
        disk: this.#disk.copy().open({ begin: ignore, changed: ignore }),
        send: ignore,
        after: () => ignore,
        now: () => this.#context.events.now,
        random: () => 0,
      });
      const [durable] = recovered;
      if (durable === undefined) throw new Error("it did not call environment.recover");
      const subject = `after a crash now, ${this.id} would have`;
      this.#checkMachine(host, durable.snapshot.lastIndex, subject);
    });
  }

  /** The timers of this run of the server. */
  #timers(): HostEnvironment["after"] {
    const run = this.#run;
    const armed = new Set<object>();
    return (milliseconds, callback) => {
      if (!Number.isFinite(milliseconds)) throw new RangeError(`${milliseconds} is no time`);
      if (armed.size >= MAX_TIMERS) throw new RangeError(`${MAX_TIMERS} timers run at once`);
      const fire = (): void => {
        if (armed.delete(fire) && this.#run === run) this.call(callback);
      };
      armed.add(fire);
      // At least a millisecond, so that time passes even if a host keeps itself busy.
      this.#context.events.after(Math.max(1, milliseconds), fire);
      return () => void armed.delete(fire);
    };
  }

  #checkStep(state: State, event: Event): void {
    const { id } = this;
    const { events, readNames, report } = this.#context;
    if (!isDeepStrictEqual(state, this.#state)) {
      const what = `${id} gives ${event.kind} to another state than its kernel returned last`;
      report("Steps From The Last State", what);
    }
    this.obligations?.takes(event);
    if (event.kind === "read" && readNames.size === readNames.add(`${id} ${event.read}`).size) {
      report("Read Names Are Unique", `${id} names a second read ${event.read}`);
    }
    // A leader's election timer is for CheckQuorum.
    if (this.isSteady && event.kind === "election-timeout" && this.leadsTerm === 0) {
      const when = `${events.now - this.#resetAt} ms after its last reset-timer`;
      report("No Timeouts Without Faults", `the election timer of ${id} fires ${when}`, [
        "Does each reset-timer cancel the running timer? Does the heartbeat timer fire in time?",
      ]);
    }
  }

  #environment(): HostEnvironment {
    const { id } = this;
    const { bootstrap, events, injector, report, transmit } = this.#context;
    const run = this.#run;
    const after = this.#timers();
    return {
      id,
      bootstrap,
      run: `${id}.${run}`,
      recover: (config, durable) => {
        const result = recover(config, durable);
        (this.obligations ?? this.#crashed)?.recovers(durable);
        this.#state = result.state;
        this.obligations = new Obligations(id, durable, report);
        for (const effect of result.effects) this.#observe(effect, after);
        return result;
      },
      step: (config, state, event) => {
        this.#checkStep(state, event);
        const result = step(config, state, event);
        this.#state = result.state;
        this.#noteLeader(result.state.role.kind === "leader" ? result.state.currentTerm : 0);
        for (const effect of result.effects) this.#observe(effect, after);
        return result;
      },
      disk: this.#disk.open({
        begin: (complete) => after(injector.writeTime(id), complete),
        changed: () => this.#checkRestart(),
      }),
      send: (message, snapshot) => {
        this.obligations?.sends(message);
        transmit(message, snapshot);
      },
      after: (milliseconds, callback) => after(milliseconds, () => callback()),
      now: () => events.now,
      random: injector.prng(`host ${id}`),
    };
  }

  #noteLeader(term: number): void {
    if (term > 0 && term !== this.leadsTerm) {
      this.#context.count("elections");
      this.#context.trace(`${this.id} leads term ${term}`);
    }
    this.leadsTerm = term;
  }

  #observe(effect: Effect, after: HostEnvironment["after"]): void {
    const { committed, count, events, trace, report } = this.#context;
    this.obligations?.asked(effect);
    if (effect.kind === "reset-timer" && effect.timer === "election") this.#resetAt = events.now;
    if (effect.kind === "apply") for (const it of effect.entries) committed[it.index - 1] ??= it;
    if (effect.kind === "persist" && effect.snapshot !== null) count("logs compacted");
    if (effect.kind === "install-snapshot") {
      count("snapshots installed");
      trace(`${this.id} installs a snapshot of entry ${effect.snapshot.lastIndex}`);
    }
    if (effect.kind !== "send-snapshot") return;
    count("snapshots sent");
    trace(`${this.id} is to send a snapshot to ${effect.message.to}`);
    after(TIME_TO_REPORT, () => {
      if (![...(this.obligations?.transfers.values() ?? [])].includes(effect)) return;
      const what = `${this.id} reports neither snapshot-sent nor snapshot-failed`;
      report("Snapshot Transfers Are Reported", `${what} within ${TIME_TO_REPORT} ms`);
    });
  }
}
