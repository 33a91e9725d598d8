/** One server of a host simulation: it starts the user's host, and observes all that it does. */
import { isDeepStrictEqual } from "node:util";
import {
  type Durable,
  type Effect,
  type Entry,
  type Event,
  isJoint,
  recover,
  type State,
  step,
} from "../../kernel/index.ts";
import { commandsIn, type Environment, type HostContext, type RunningHost } from "./context.ts";
import { type DiskContext, SimulatedDisk, WRITE_FAILURES, type WriteFailure } from "./disk.ts";
import type { HostOperations } from "./environment.ts";
import type { Stepped } from "./jobs.ts";
import { isSuccess, type Told } from "./outcomes.ts";
import { portError } from "./port-errors.ts";
import { probe, probeKill } from "./probe.ts";
import { HostProcess } from "./process.ts";
import { Reads } from "./reads.ts";
import { OpenRequests } from "./requests.ts";
import { Obligations } from "./rules.ts";
import { TimerLog } from "./timers.ts";

/** Milliseconds in which a host must report the outcome of a snapshot transfer. */
const TIME_TO_REPORT = 5000;
/** Milliseconds for which a host that has stopped itself still gets inputs. */
const TIME_TO_RESTART = 200;

/** What lasts from a start to the next crash. */
interface Life {
  readonly process: HostProcess;
  readonly reads: Reads;
  readonly timers: TimerLog;
  readonly requests: OpenRequests;
  /** When its last write that hung ends; null if none has hung. */
  hangsUntil: number | null;
}

/** A disk, with what the kernel has asked to be on it. */
export interface Volume {
  readonly disk: SimulatedDisk;
  readonly obligations: Obligations | null;
}

export class HostServer {
  readonly id: string;
  /** After a crash they bind the disk until the next `recover`. */
  obligations: Obligations | null = null;
  /** The term that its kernel leads, or 0. */
  leadsTerm = 0;
  /** There was no fault, and the server has a leader: its election timer must not fire. */
  isSteady = false;
  /** When its kernel first got an election timeout. */
  firstTimeout = Number.POSITIVE_INFINITY;
  /** Whether its kernel has ever left term 0. */
  hasHadTerm = false;
  /** A server whose disk may be a wrong one may refuse it. */
  suspicion: "none" | "may-refuse" | "has-refused" = "none";
  #life: Life | null = null;
  /** The state that the kernel returned last. */
  #state: State | null = null;
  /** The probes to run, and the checks that need to know what they find, in order. */
  readonly #postponed: (Stepped | (() => void))[] = [];
  readonly #context: HostContext;
  #disk = new SimulatedDisk();
  /** Changes at each start and crash. */
  #run = 0;

  constructor(id: string, context: HostContext) {
    this.id = id;
    this.#context = context;
  }

  get volume(): Volume {
    return { disk: this.#disk, obligations: this.obligations };
  }

  /** Only while the server is down. */
  set volume({ disk, obligations }: Volume) {
    this.#disk = disk;
    this.obligations = obligations;
  }

  /** The last entry that its kernel has given to the state machine since its start. */
  get applied(): number {
    return this.#life?.process.applied ?? 0;
  }

  get isUp(): boolean {
    return this.#life !== null;
  }

  get host(): RunningHost | null {
    return this.#life?.process.host ?? null;
  }

  /** Whether the host's code has run since `settle`. */
  get hasRun(): boolean {
    return this.#life?.process.hasRun ?? false;
  }

  /** The election timeouts since it last applied an entry. */
  get campaigns(): number {
    return this.#life?.timers.campaigns ?? 0;
  }

  get owesReads(): boolean {
    return this.#life?.reads.isWaiting ?? false;
  }

  get isStopped(): boolean {
    return this.#life?.process.isStopped ?? false;
  }

  get openRequest(): string | undefined {
    return this.#life?.requests.oldest;
  }

  start(): void {
    const { id } = this;
    const context = this.#context;
    const wording = { stops: `${id} stops`, has: `${id} has` };
    const process = new HostProcess(context, context.events, this.#disk, wording);
    const reads = new Reads(context, {
      id,
      canAnswer: (index) =>
        process.applied >= index && process.isIdle && !this.obligations?.transfers.size,
      after: (time, callback) => context.events.after(time, () => process.isAlive && callback()),
    });
    this.#run++;
    this.#life = {
      process,
      reads,
      timers: new TimerLog(),
      requests: new OpenRequests(),
      hangsUntil: null,
    };
    process.onStop = () => this.#restartSoon(process);
    process.refuses = () => {
      if (this.suspicion === "none") return false;
      context.count("disks refused");
      this.suspicion = "has-refused";
      return true;
    };
    process.start(this.#environment(this.#life));
  }

  #restartSoon(process: HostProcess): void {
    const { count, events, trace } = this.#context;
    count("stops");
    trace(`${this.id} stops itself`);
    events.after(TIME_TO_RESTART, () => {
      if (!process.isAlive) return;
      trace(`${this.id} starts again`);
      this.crash(true);
      this.start();
    });
  }

  crash(keepsCache: boolean): void {
    this.#run++;
    if (this.#life !== null) this.#life.process.isAlive = false;
    this.#life = null;
    this.leadsTerm = 0;
    this.#disk.crash(keepsCache);
  }

  /** Calls the host, if it runs. */
  call(work: (host: RunningHost) => void): void {
    const { host } = this;
    if (host !== null) this.#life?.process.run(() => work(host));
  }

  propose(command: string, tell: (outcome: Told) => void): void {
    const reply = (outcome: Told): void => {
      tell(outcome);
      if (!isSuccess(outcome)) return;
      this.#checkApplied(commandsIn(this.#context.committed).indexOf(command) + 1);
    };
    this.call((host) => {
      this.#request(`the proposal of ${command}`, "proposeWithOutcome" in host, (end) => {
        if (!("proposeWithOutcome" in host)) {
          return host.propose(command, () => reply({ kind: "acknowledged" }));
        }
        return host.proposeWithOutcome(command, (outcome) => {
          end();
          reply(outcome);
        });
      });
    });
  }

  /** Makes the request of an operator. */
  operate(name: string, call: (host: HostOperations) => unknown): void {
    this.call((host) => this.#request(name, false, () => call(host as HostOperations)));
  }

  #request(name: string, mustReply: boolean, call: (end: () => void) => unknown): void {
    this.#life?.requests.make(`${name} at ${this.#context.events.now} ms`, mustReply, call);
  }

  read(answer: (commands: Iterable<string>) => void): void {
    this.call((host) => {
      const request = (this.#life as Life).reads.requested();
      const answered = (commands: Iterable<string>): void => {
        request.isAnswered = true;
        const found = [...commands];
        answer(found);
        this.#checkApplied(found.length);
      };
      this.#request("the read", false, () => host.read?.(answered));
    });
  }

  /** Completes the checks of an event, once the host's jobs have run. */
  *settle(): Stepped {
    const { process, reads } = this.#life as Life;
    for (const it of this.#postponed) {
      if (typeof it === "function") it();
      else if (this.obligations !== null) yield* it;
    }
    this.#postponed.length = 0;
    process.checkMachine();
    this.#checkApplied(process.commandCount);
    process.hasRun = false;
    this.#disk.missing = null;
    reads.settled();
  }

  /** For when the host has had all the time that it needs. */
  checkNothingIsMissing(): void {
    this.#life?.process.checkStarted();
    this.#life?.process.checkMachine(false);
  }

  hints(): readonly string[] {
    return this.#life?.process.hints() ?? [];
  }

  suspectTimers(): readonly string[] {
    return this.#life?.timers.suspects(this.id, this.#context.events.now) ?? [];
  }

  /** A probe needs the jobs of its host, which cannot run inside the call of another host. */
  #inOrder(check: () => void): void {
    if (this.#postponed.length === 0) check();
    else this.#postponed.push(check);
  }

  #checkApplied(count: number): void {
    if (count <= (this.#life?.process.kept ?? 0)) return;
    this.#inOrder(() => this.obligations?.applied(count));
  }

  #checkStep({ process, reads, timers }: Life, state: State, event: Event): void {
    const { id } = this;
    const { count, events, readNames, report } = this.#context;
    if (!isDeepStrictEqual(state, this.#state)) {
      const what = `${id} gives ${event.kind} to another state than its kernel returned last`;
      report("Steps From The Last State", what);
    }
    this.#inOrder(() => this.obligations?.takes(event));
    if (event.kind === "read" && readNames.size === readNames.add(`${id} ${event.read}`).size) {
      report("Read Names Are Unique", `${id} names a second read ${event.read}`);
    }
    if (event.kind === "transfer-leadership" && this.leadsTerm > 0) count("leadership transfers");
    if (event.kind === "read") reads.asked(event.read);
    if (event.kind === "election-timeout") {
      this.firstTimeout = Math.min(this.firstTimeout, events.now);
    }
    // A leader's election timer is for CheckQuorum.
    if (this.isSteady && event.kind === "election-timeout" && this.leadsTerm === 0) {
      const age = timers.age("election", events.now);
      const when = age === null ? "without a reset-timer" : `${age} ms after its last reset-timer`;
      report("No Timeouts Without Faults", `the election timer of ${id} fires ${when}`, [
        "Does each reset-timer cancel the running timer? Does the heartbeat timer fire in time?",
      ]);
    }
    process.takes(event);
    timers.takes(event, events.now, this.leadsTerm > 0);
  }

  #diskContext(life: Life): DiskContext {
    const { id } = this;
    const context = this.#context;
    const { count, events, injector } = context;
    const recovers = (durable: Durable): void => this.obligations?.recovers(durable);
    return {
      failure: () => {
        const error = portError(context, id, "write");
        if (error === null) return null;
        const at = Math.floor(injector.prng(`errors of ${id}`)() * WRITE_FAILURES.length);
        return { error, how: WRITE_FAILURES[at] as WriteFailure["how"] };
      },
      begin: (done) => {
        const hung = injector.find("hung-write", id) ?? injector.find("hung-leader", id);
        if (hung === undefined) return void life.process.after(injector.writeTime(id), done);
        count("hung writes");
        life.hangsUntil = hung.fault.at + hung.fault.lasts;
        life.process.after(life.hangsUntil - events.now, done);
      },
      changed: () => this.#postponed.push(probe(id, context, this.#disk.copy(), recovers)),
      cached: () => this.#postponed.push(probeKill(id, context, this.#disk.copyWithCache())),
    };
  }

  readonly #send: HostContext["transmit"] = (message, snapshot, done) => {
    this.#inOrder(() => this.obligations?.sends(message));
    const error = portError(this.#context, this.id, "send");
    if (error !== null) throw error;
    this.#context.transmit(message, snapshot, done);
  };

  #environment(life: Life): Environment {
    const { id } = this;
    const { bootstrap, events, injector, report } = this.#context;
    const { process } = life;
    const disk = this.#diskContext(life);
    return {
      id,
      bootstrap,
      run: `${id}.${this.#run}`,
      recover: (config, durable) => {
        const result = recover(config, durable);
        const recovered = structuredClone(durable);
        this.#inOrder(() => {
          this.obligations?.recovers(recovered);
          this.obligations = new Obligations(id, recovered, report);
        });
        process.recovered();
        this.#observe(life, result.state, result.effects);
        disk.changed();
        return result;
      },
      step: (config, state, event) => {
        this.#checkStep(life, state, event);
        const result = step(config, state, event);
        this.#observe(life, result.state, result.effects);
        return result;
      },
      ...this.#disk.open(disk),
      send: (message, snapshot) => this.#send(message, snapshot),
      sendSnapshot: (message, snapshot, done) =>
        this.#send(message, snapshot, (hasArrived) => process.after(1, () => done(hasArrived))),
      sendText: (to, text) => {
        const error = portError(this.#context, id, "send");
        if (error !== null) throw error;
        this.#context.transmitText(id, to, text);
      },
      stop: (reason) => process.stop(reason, life.hangsUntil !== null),
      after: process.after,
      now: () => events.now,
      random: injector.prng(`host ${id}`),
    };
  }

  #observe({ process, reads, timers }: Life, state: State, effects: readonly Effect[]): void {
    const { count, events, trace } = this.#context;
    const term = state.role.kind === "leader" ? state.currentTerm : 0;
    if (term > 0 && term !== this.leadsTerm) {
      count("elections");
      trace(`${this.id} leads term ${term}`);
    }
    this.leadsTerm = term;
    this.hasHadTerm ||= state.currentTerm > 0;
    this.#state = state;
    reads.observe(state, effects);
    for (const effect of effects) {
      this.#inOrder(() => this.obligations?.asked(effect));
      timers.observe(effect, events.now);
      process.observe(effect);
      this.#note(process, effect);
    }
  }

  #note(process: HostProcess, effect: Effect): void {
    const { committed, count, trace } = this.#context;
    if (effect.kind === "apply") for (const it of effect.entries) this.#commit(it);
    if (effect.kind === "apply" || effect.kind === "install-snapshot") {
      const { length } = commandsIn(committed.slice(0, process.applied));
      this.#inOrder(() => this.obligations?.askedToApply(effect, length));
    }
    if (effect.kind === "persist" && effect.snapshot !== null) count("logs compacted");
    const appended = effect.kind === "persist" ? effect.entries : [];
    if (appended.some((it) => it.payload.kind === "configuration"))
      count("configurations appended");
    if (effect.kind === "install-snapshot") {
      count("snapshots installed");
      trace(`${this.id} installs a snapshot of entry ${effect.snapshot.lastIndex}`);
    }
    if (effect.kind !== "send-snapshot") return;
    count("snapshots sent");
    trace(`${this.id} is to send a snapshot to ${effect.message.to}`);
    this.#awaitReport(process, effect);
  }

  #commit(entry: Entry): void {
    const { committed, count, trace } = this.#context;
    const { index, payload } = entry;
    if (committed[index - 1] !== undefined) return;
    committed[index - 1] = entry;
    if (payload.kind !== "configuration" || isJoint(payload.configuration)) return;
    const { voters, learners } = payload.configuration;
    count("changes of members");
    trace(`the voters are ${voters.join(", ")}; learners: ${learners.join(", ") || "none"}`);
  }

  #awaitReport(process: HostProcess, transfer: Effect): void {
    const { events, report } = this.#context;
    const since = events.now;
    process.after(TIME_TO_REPORT, () => {
      if (![...(this.obligations?.transfers.values() ?? [])].includes(transfer)) return;
      if (process.isStopped) return;
      // The transfer may have waited for the disk.
      if ((this.#life?.hangsUntil ?? 0) > since) return this.#awaitReport(process, transfer);
      const what = `${this.id} reports neither snapshot-sent nor snapshot-failed`;
      report("Snapshot Transfers Are Reported", `${what} within ${TIME_TO_REPORT} ms`);
    });
  }
}
