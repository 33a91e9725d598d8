/** One server of a host simulation: it starts the user's host, and observes all that it does. */
import {
  type Configuration,
  type Durable,
  type Effect,
  type Entry,
  type Message,
  recover,
  step,
} from "../../kernel/index.ts";
import type { EventQueue } from "../event-queue.ts";
import type { FaultInjector } from "../fault-injector.ts";
import { SimulatedDisk } from "./disk.ts";
import type { HostEnvironment, HostUnderTest, StartHost } from "./environment.ts";
import { Obligations, type Report } from "./rules.ts";

/** Milliseconds in which a host must report the outcome of a snapshot transfer. */
const TIME_TO_REPORT = 5000;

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

  /** Starts another host on the durable files, without any I/O, to see what a crash would leave. */
  #checkRestart(): void {
    if (this.obligations === null) return;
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
          this.obligations?.recovers(durable);
          return recover(config, durable);
        },
        disk: { read: (name) => this.#disk.files.get(name), write: ignore, append: ignore },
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

  #environment(): HostEnvironment {
    const { id } = this;
    const { bootstrap, events, injector, readNames, report, transmit } = this.#context;
    const run = this.#run;
    const after = (milliseconds: number, callback: () => void): (() => void) => {
      if (!Number.isFinite(milliseconds)) throw new RangeError(`${milliseconds} is no time`);
      let isArmed = true;
      // At least a millisecond, so that time passes even if a host keeps itself busy.
      events.after(Math.max(1, milliseconds), () => {
        if (isArmed && this.#run === run) this.call(callback);
      });
      return () => {
        isArmed = false;
      };
    };
    return {
      id,
      bootstrap,
      run: `${id}.${run}`,
      recover: (config, durable) => {
        const result = recover(config, durable);
        this.obligations = new Obligations(id, durable, report);
        for (const effect of result.effects) this.#observe(effect, after);
        return result;
      },
      step: (config, state, event) => {
        this.obligations?.takes(event);
        if (event.kind === "read" && readNames.size === readNames.add(`${id} ${event.read}`).size) {
          report("Read Names Are Unique", `${id} names a second read ${event.read}`);
        }
        const result = step(config, state, event);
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
    const { committed, count, trace, report } = this.#context;
    this.obligations?.asked(effect);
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
