/**
 * Runs a plan: real drivers, clients that retry, and the faults of the plan, in virtual time. The
 * same plan always gives the same run, and the same hash.
 */
import { createHash } from "node:crypto";
import { configurationOf, type ServerId } from "../kernel/index.ts";
import type { Journal } from "../shell/driver/services.ts";
import type { SessionResponse, Sessions } from "../state-machine/index.ts";
import { watching } from "../state-machine/outside.ts";
import type { Finding } from "./agreement.ts";
import { Client, type Operation } from "./client.ts";
import { Cluster, type Server } from "./cluster.ts";
import { EventQueue } from "./event-queue.ts";
import { Examination, faultAlone } from "./examination.ts";
import { type Counts, FaultInjector } from "./fault-injector.ts";
import { Faults } from "./faults.ts";
import { shown } from "./format.ts";
import type { Plan } from "./plan.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** Something that happened, for people. */
export interface Line {
  readonly at: number;
  readonly text: string;
}

/** How a run ended. */
export interface Run {
  /** What must not happen, and did; null if all is well. */
  readonly finding: Finding | null;
  /** Equal for equal runs, in any process. */
  readonly hash: string;
  /** How often what happened, faults above all. */
  readonly counts: Counts;
  readonly lines: readonly Line[];
  /** How long it took in virtual time. */
  readonly milliseconds: number;
}

type Journaled = Parameters<(typeof Journal.Service)["stepped"]>;
type Outer<S> = Server<Sessions<S>, SessionResponse<string>>;

/** Once faults have ended, all work must be done within so many milliseconds. */
const TIME_TO_RECOVER = 30_000;
/** How long a disk takes for a snapshot, in milliseconds. */
const SNAPSHOT_TIME = 20;
/** How long a leader waits before it hears that a snapshot is lost. */
const PAUSE = 100;
/** Milliseconds. With clocks that drift, a slow leader's lease still ends before others vote. */
const LEASE = 250;

/** A cluster that tells of each step of its kernels. */
class ObservedCluster<S> extends Cluster<Sessions<S>, SessionResponse<string>> {
  onStep: (server: Outer<S>, step: Journaled) => void = () => {};

  protected override stepped(server: Outer<S>, ...step: Journaled): void {
    this.onStep(server, step);
  }
}

/** Runs `plan`, until something is found or all work is done. */
export function runPlan<S, R>(subject: SystemUnderTest<S, R>, given: Plan): Run {
  const { machine } = subject;
  // The leader refuses some commands before they are in the log.
  const orders = given.orders.filter(({ command }) => {
    return command === null || (machine.check?.(command) ?? null) === null;
  });
  const plan = { ...given, orders };
  const commands = plan.orders.flatMap(({ command }) => (command === null ? [] : [command]));
  const finding = faultAlone(subject, commands);
  if (finding !== null) return { finding, hash: "", counts: {}, lines: [], milliseconds: 0 };
  return watching(() => runCluster(subject, plan));
}

function runCluster<S, R>(subject: SystemUnderTest<S, R>, plan: Plan): Run {
  // Every refusal of a request is an error, and most of its cost is the stack that nobody reads.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return new Running(subject, plan).run();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

class Running<S, R> {
  readonly #subject: SystemUnderTest<S, R>;
  readonly #plan: Plan;
  readonly #agenda = new EventQueue();
  readonly #weather: FaultInjector;
  readonly #examination: Examination<S, R>;
  readonly #cluster: ObservedCluster<S>;
  readonly #faults: Faults<Sessions<S>, SessionResponse<string>>;
  readonly #ids: readonly ServerId[];
  readonly #operations: Operation[] = [];
  readonly #hash = createHash("sha256");
  readonly #counts: Counts = {};
  readonly #lines: Line[] = [];
  /** Writes and snapshots that the agenda knows of. */
  readonly #scheduled = new WeakSet<object>();
  readonly #findings: Finding[] = [];
  #clients: readonly Client<S>[] = [];
  #leader = "";

  constructor(subject: SystemUnderTest<S, R>, plan: Plan) {
    this.#subject = subject;
    this.#plan = plan;
    this.#ids = Array.from({ length: plan.servers + 1 }, (_, at) => `n${at + 1}`);
    this.#weather = new FaultInjector(plan.seed, this.#ids, (name) => this.#count(name));
    this.#examination = new Examination(subject, (it) => this.#findings.push(it));
    const { kernel, timing } = subject.bugs ?? {};
    this.#cluster = new ObservedCluster({
      machineOf: () => this.#examination.machineForServer(),
      show: ({ machine }) => shown(machine),
      servers: plan.servers,
      joining: 1,
      seed: plan.seed,
      kernel: { leaseReads: plan.leases },
      diskBugs: subject.bugs ?? {},
      timing: { leaseDuration: LEASE, ...timing },
      ...(kernel === undefined ? {} : { code: kernel }),
    });
    this.#faults = new Faults({
      cluster: this.#cluster,
      agenda: this.#agenda,
      weather: this.#weather,
      count: (name) => this.#count(name),
      tell: (text) => this.#tell(text),
    });
    this.#cluster.onStep = (server, step) => this.#observe(server, step);
    this.#cluster.agreement.onStep = (step) => {
      this.#hash.update(step.text);
      this.#examination.check(step);
    };
  }

  run(): Run {
    const { orders, faults } = this.#plan;
    const machine = this.#examination.machineForServer();
    this.#examination.begin(machine);
    if (this.#findings.length === 0) {
      for (const fault of faults) this.#agenda.after(fault.at, () => this.#faults.begin(fault));
      const clients = new Set(orders.map(({ client }) => client));
      this.#clients = [...clients].sort((a, b) => a - b).map((at) => this.#client(at));
      const end = Math.max(0, ...faults.map(({ at, lasts }) => at + lasts), orders.at(-1)?.at ?? 0);
      while (!this.#isOver(end)) this.#proceed();
    }
    if (this.#finding === null) this.#examination.end(this.#operations, machine);
    for (const { client, command, answer } of this.#operations) {
      if (answer === null) this.#tell(`${client} ${command ?? "reads"} -> no answer yet`);
    }
    return {
      finding: this.#finding,
      hash: this.#hash.digest("hex").slice(0, 16),
      counts: this.#counts,
      lines: this.#lines,
      milliseconds: this.#agenda.now,
    };
  }

  get #finding(): Finding | null {
    return this.#findings[0] ?? this.#cluster.findings[0] ?? null;
  }

  #count(name: string): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }

  #tell(text: string): void {
    this.#lines.push({ at: this.#agenda.now, text });
  }

  /** Whether something was found, or all faults have ended and all work is done. */
  #isOver(end: number): boolean {
    if (this.#finding !== null) return true;
    const { now } = this.#agenda;
    if (now < end) return false;
    if (this.#weather.isCalm && this.#clients.every((it) => it.isDone) && this.#hasCaughtUp()) {
      return true;
    }
    if (now < end + TIME_TO_RECOVER) return false;
    const waiting = this.#operations.find(({ answer }) => answer === null);
    const what =
      waiting === undefined
        ? "a server does not catch up"
        : `${waiting.client} gets no answer to ${waiting.command ?? "a read"}`;
    const since = `${TIME_TO_RECOVER / 1000} s after the last fault`;
    this.#findings.push({ rule: "Progress", what: `${what}, ${since}`, details: [] });
    return true;
  }

  /** Whether all members have applied all that is committed. */
  #hasCaughtUp(): boolean {
    const status = this.#cluster.leader()?.driver?.status;
    if (status === undefined) return false;
    const { voters, learners } = status.configuration;
    return [...voters, ...learners].every((id) => {
      const applied = this.#cluster.serverNamed(id)?.driver?.status.appliedIndex ?? -1;
      return applied >= status.commitIndex;
    });
  }

  /** Lets the next thing happen: one of the agenda, or a timer of a server. */
  #proceed(): void {
    const { now, next } = this.#agenda;
    let [time, waking]: [number, Outer<S> | null] = [next, null];
    for (const server of this.#cluster.servers) {
      const { driver, clock } = server;
      if (driver === null || server.suspended) continue;
      const local = this.#cluster.timeOf(server);
      // Rounded up, so that the timer has run out by then.
      const wait = Math.max(1, Math.ceil((driver.nextLook(local) - local) / clock.rate));
      if (now + wait < time) [time, waking] = [now + wait, server];
    }
    this.#agenda.now = this.#cluster.now = time;
    if (waking === null) this.#agenda.take()();
    else this.#cluster.input(waking, { kind: "wake" });
    this.#settle();
  }

  /** Puts on the agenda what the servers have begun: messages, writes and snapshots. */
  #settle(): void {
    for (const flight of this.#cluster.network.splice(0)) {
      const { from, to } = flight.message;
      const arrivals = this.#weather.arrivals(from, to);
      for (const time of arrivals) this.#agenda.after(time, () => this.#cluster.deliver(flight));
      if (arrivals.length === 0) this.#agenda.after(PAUSE, () => this.#cluster.lose(flight));
    }
    for (const server of this.#cluster.servers) {
      const { writing, saving } = server;
      if (writing !== null && !this.#scheduled.has(writing)) this.#write(server, writing);
      if (saving === null || this.#scheduled.has(saving)) continue;
      this.#scheduled.add(saving);
      this.#agenda.after(SNAPSHOT_TIME, () => {
        if (server.saving !== saving) return;
        this.#count("snapshots taken");
        this.#cluster.completeSnapshot(server);
      });
    }
    const leader = this.#cluster.leader();
    const name =
      leader === undefined ? "" : `${leader.id} leads term ${leader.driver?.status.term}`;
    if (name !== "" && name !== this.#leader) {
      this.#count("elections");
      this.#tell(name);
      this.#leader = name;
    }
  }

  #write(server: Outer<S>, writing: NonNullable<Outer<S>["writing"]>): void {
    this.#scheduled.add(writing);
    const time = this.#weather.writeTime(server.id);
    for (const kind of ["lost-write", "torn-write"] as const) {
      const active = this.#weather.find(kind, server.id);
      if (active === undefined) continue;
      this.#agenda.after(time / 2, () => {
        if (server.writing === writing) this.#faults.crash(server, active);
      });
    }
    const patience = this.#subject.bugs?.writePatience ?? Number.POSITIVE_INFINITY;
    this.#agenda.after(Math.min(time, patience), () => {
      if (server.writing !== writing) return;
      if (time <= patience) return this.#cluster.completeWrite(server);
      server.writing = null;
      this.#cluster.input(server, { kind: "written" });
    });
  }

  /** Takes note of a step of a kernel. */
  #observe({ id }: Outer<S>, [event, state, effects]: Journaled): void {
    this.#hash.update(`${this.#agenda.now} ${id} ${JSON.stringify(event)}\n`);
    for (const effect of effects) {
      if (effect.kind !== "install-snapshot") continue;
      this.#count("snapshots installed");
      this.#tell(`${id} installs a snapshot of entry ${effect.snapshot.lastIndex}`);
    }
    if (event.kind !== "propose-configuration" || !effects.some(({ kind }) => kind === "persist")) {
      return;
    }
    this.#count("changes of members");
    this.#tell(`${id} changes the members to ${configurationOf(state).voters.join(", ")}`);
  }

  #client(at: number): Client<S> {
    const name = `c${at + 1}`;
    const machine = this.#examination.machineForServer();
    const orders = this.#plan.orders.filter(({ client }) => client === at);
    return new Client(name, at, orders, {
      now: () => this.#agenda.now,
      servers: this.#ids,
      after: (milliseconds, act) => this.#agenda.after(milliseconds, act),
      travel: (act) => {
        for (const time of this.#weather.arrivals(name, name)) this.#agenda.after(time, act);
      },
      ask: (id, ask) => {
        const server = this.#cluster.serverNamed(id) as Outer<S>;
        if (server.driver === null) return false;
        this.#cluster.input(server, { kind: "ask", ask });
        return true;
      },
      textOf: (state) => machine.snapshot(state),
      begins: (operation) => this.#operations.push(operation),
      answered: ({ command, answer }) => {
        this.#count(command === null ? "reads" : "commands");
        const text = answer?.text ?? "";
        const read = (): string => `reads ${shown(machine.restore(text).machine)}`;
        this.#tell(`${name} ${command === null ? read() : `${command} -> ${text}`}`);
      },
      retries: () => this.#count("requests sent again"),
    });
  }
}
