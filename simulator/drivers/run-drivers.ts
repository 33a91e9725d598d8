/** Runs a plan on bare drivers, without storage, transport or identity. That is fast. */

import { createHash } from "node:crypto";
import { configurationOf, type ServerId } from "../../kernel/index.ts";
import { tagOfMessage } from "../../shell/base/codes.ts";
import type { Journal } from "../../shell/interfaces/handles.ts";
import type { SessionResponse, Sessions } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { Finding } from "../agreement.ts";
import { Client, type Operation } from "../client.ts";
import { EventQueue } from "../event-queue.ts";
import { type Counts, FaultInjector } from "../fault-injector.ts";
import { shown } from "../format.ts";
import { MachineChecker } from "../machine-checker.ts";
import type { Fault, Plan } from "../plan.ts";
import type { Line, Run } from "../result.ts";
import type { SystemUnderTest } from "../system-under-test.ts";
import { Cluster, type HostObserver, type Server } from "./cluster.ts";
import { Deployments } from "./deployments.ts";
import { Divergence } from "./divergence.ts";
import { type FaultContext, Faults } from "./faults.ts";
import { Marks } from "./marks.ts";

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

class ObservedCluster<S> extends Cluster<Sessions<S>, SessionResponse<string>> {
  onStep: (server: Outer<S>, step: Journaled) => void = () => {};

  protected override stepped(server: Outer<S>, ...step: Journaled): void {
    this.onStep(server, step);
  }
}

/** When the last thing happens that a plan has. */
function endOf({ orders: operations, faults, deployments = [] }: Plan): number {
  const ends = [
    ...faults.map(({ at, lasts }) => at + lasts),
    ...deployments.map(({ at }) => at + 1),
  ];
  return Math.max(0, ...ends, operations.at(-1)?.at ?? 0);
}

export class DriverRun<S, R> {
  readonly #system: SystemUnderTest<S, R>;
  readonly #plan: Plan;
  readonly #events = new EventQueue();
  readonly #injector: FaultInjector;
  readonly #checker: MachineChecker<S, R>;
  readonly #cluster: ObservedCluster<S>;
  readonly #faults: Faults<Sessions<S>, SessionResponse<string>>;
  readonly #deployments: Deployments<Sessions<S>, SessionResponse<string>> | null;
  readonly #divergence: Divergence<Sessions<S>, SessionResponse<string>> | undefined;
  readonly #ids: readonly ServerId[];
  readonly #operations: Operation[] = [];
  readonly #hash = createHash("sha256");
  readonly #counts: Counts = {};
  readonly #lines: Line[] = [];
  /** Writes and snapshots whose completion is in the event queue. */
  readonly #scheduled = new WeakSet<object>();
  readonly #findings: Finding[] = [];
  #clients: readonly Client<S>[] = [];
  #leader = "";
  /** The version of the machine that is in force. */
  #version = 0;

  constructor(system: SystemUnderTest<S, R>, plan: Plan, observer?: HostObserver) {
    this.#system = system;
    this.#plan = plan;
    this.#ids = Array.from({ length: plan.servers + 1 }, (_, at) => `n${at + 1}`);
    this.#injector = new FaultInjector(plan.seed, this.#ids, (name) => this.#count(name));
    this.#checker = new MachineChecker(system, (it) => this.#findings.push(it));
    const { upgradeFrom } = system;
    const { kernel, timing, makesNoSeals } = system.bugs ?? {};
    const marks = new Marks<Sessions<S>>();
    this.#cluster = new ObservedCluster({
      machineOf: (id) =>
        marks.around(
          this.#checker.machineForServer(),
          (at) => this.#divergence?.markAt(id, at) ?? 0,
        ),
      sealerOf: (textOf) =>
        makesNoSeals ? null : marks.sealer(textOf, () => this.#count("seals")),
      onApplied: (id, state) => this.#divergence?.read(id, state),
      earlierMachineOf: upgradeFrom && (() => this.#checker.earlierMachineForServer()),
      show: ({ machine }) => shown(machine),
      servers: plan.servers,
      joining: 1,
      seed: plan.seed,
      kernel: { leaseReads: plan.leases },
      observer,
      diskBugs: system.bugs ?? {},
      timing: { leaseDuration: LEASE, ...timing },
      ...(kernel === undefined ? {} : { code: kernel }),
    });
    const context: FaultContext<Sessions<S>, SessionResponse<string>> = {
      cluster: this.#cluster,
      events: this.#events,
      injector: this.#injector,
      count: (name) => this.#count(name),
      trace: (text) => this.#trace(text),
    };
    this.#faults = new Faults(context);
    this.#deployments = upgradeFrom
      ? new Deployments(context, plan.deployments ?? [], endOf(plan))
      : null;
    // The earlier release could not read a snapshot with a mark.
    this.#divergence = upgradeFrom ? undefined : new Divergence(context, marks);
    this.#cluster.onStep = (server, step) => this.#observe(server, step);
    this.#cluster.agreement.onStep = (step) => {
      this.#hash.update(step.text);
      this.#checker.check(step);
    };
  }

  run(): Run {
    const { orders: planned, faults } = this.#plan;
    const machine = this.#checker.machineForServer();
    this.#checker.begin(machine);
    if (this.#findings.length === 0) {
      for (const fault of faults) this.#events.after(fault.at, () => this.#begin(fault));
      const clients = new Set(planned.map(({ client }) => client));
      this.#clients = [...clients].sort((a, b) => a - b).map((at) => this.#client(at));
      const end = endOf(this.#plan);
      while (!this.#isOver(end)) this.#advance();
    }
    if (this.#finding === null) this.#checker.end(this.#operations, machine);
    for (const { client, command } of this.#unanswered) {
      this.#trace(`${client} ${command ?? "reads"} -> no answer yet`);
    }
    return {
      finding: this.#finding,
      hash: this.#hash.digest("hex").slice(0, 16),
      counts: this.#counts,
      lines: this.#lines,
      milliseconds: this.#events.now,
    };
  }

  #begin(fault: Fault): void {
    if (fault.kind !== "divergence") this.#faults.begin(fault);
    else this.#divergence?.begin(fault, this.#faults.targetOf(fault));
  }

  get #finding(): Finding | null {
    return this.#findings[0] ?? this.#cluster.findings[0] ?? null;
  }

  get #unanswered(): readonly Operation[] {
    return this.#operations.filter(({ answer, hasFailed }) => answer === null && !hasFailed);
  }

  #count(name: string): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }

  #trace(text: string): void {
    this.#lines.push({ at: this.#events.now, text });
  }

  /** Whether a violation was found, or all faults have ended and all work is done. */
  #isOver(end: number): boolean {
    if (this.#finding !== null) return true;
    const { now } = this.#events;
    if (now < end) return false;
    const divergence = this.#divergence?.isActive ? this.#divergence : undefined;
    const isIdle = this.#injector.isIdle && this.#clients.every((it) => it.isDone);
    if (divergence) {
      const isCalm = this.#injector.isIdle && (!this.#cluster.leader() || this.#hasCaughtUp());
      if (isCalm && divergence.unfinished === null) divergence.mend();
    } else if (isIdle && this.#isUpgraded() && this.#hasCaughtUp() && !this.#withOpenRequest())
      return this.#checkAlarms();
    if (now < end + TIME_TO_RECOVER) return false;
    const since = `${TIME_TO_RECOVER / 1000} s after the last fault`;
    this.#findings.push({ rule: "Progress", what: `${this.#unfinished()}, ${since}`, details: [] });
    return true;
  }

  /** Seals have compared states that `Agreement` has found equal, so no alarm has a cause. */
  #checkAlarms(): true {
    for (const { id, driver } of this.#cluster.servers) {
      const alarm = driver?.status.alarms?.find((it) => tagOfMessage(it) === "states-differ");
      const what = `${id} has no cause for this: ${alarm}`;
      if (alarm !== undefined) this.#findings.push({ rule: "Servers Run", what, details: [] });
    }
    return true;
  }

  #unfinished(): string {
    const ofSeals = this.#divergence?.isActive && this.#divergence.unfinished;
    if (ofSeals) return ofSeals;
    const [waiting] = this.#unanswered;
    if (waiting) return `${waiting.client} gets no answer to ${waiting.command ?? "a read"}`;
    if (!this.#isUpgraded()) return "the version of the machine does not come into force";
    const server = this.#hasCaughtUp() ? this.#withOpenRequest() : undefined;
    return server ? `${server.id} leaves a request open` : "a server does not catch up";
  }

  /** Clients retry elsewhere, so their progress does not show a request that never ends. */
  #withOpenRequest(): Outer<S> | undefined {
    return this.#cluster.servers.find(({ driver }) => driver?.counters["requests_pending"]);
  }

  /** Whether all servers run the machine under test, and its version is in force. */
  #isUpgraded(): boolean {
    const isInForce = this.#version === versionOf(this.#system.machine);
    return isInForce && this.#deployments?.isDone !== false;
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

  /** Advances time to the next queued event or server timer, and runs it. */
  #advance(): void {
    const { now, next } = this.#events;
    let [time, waking]: [number, Outer<S> | null] = [next, null];
    for (const server of this.#cluster.servers) {
      const { driver, clock } = server;
      if (driver === null || server.suspended) continue;
      const local = this.#cluster.timeOf(server);
      const deadline = driver.nextDeadline(server.handledAt ?? local);
      // Rounded up, so that the timer has run out by then.
      const wait = Math.max(1, Math.ceil((deadline - local) / clock.rate));
      if (now + wait < time) [time, waking] = [now + wait, server];
    }
    this.#events.now = this.#cluster.now = time;
    if (waking === null) this.#events.take()();
    else this.#cluster.input(waking, { kind: "wake" });
    this.#scheduleEffects();
  }

  /** Schedules the messages, writes and snapshots that the servers have begun. */
  #scheduleEffects(): void {
    for (const flight of this.#cluster.network.splice(0)) {
      const { from, to } = flight.message;
      const arrivals = this.#injector.arrivals(from, to);
      for (const time of arrivals) this.#events.after(time, () => this.#cluster.deliver(flight));
      if (arrivals.length === 0) this.#events.after(PAUSE, () => this.#cluster.lose(flight));
    }
    this.#scheduleReporting();
    for (const server of this.#cluster.servers) {
      const { writing, saving } = server;
      if (writing !== null && !this.#scheduled.has(writing)) this.#write(server, writing);
      if (saving === null || this.#scheduled.has(saving)) continue;
      this.#scheduled.add(saving);
      this.#events.after(SNAPSHOT_TIME, () => {
        if (server.saving !== saving) return;
        this.#count("snapshots taken");
        this.#cluster.completeSnapshot(server);
      });
    }
    this.#observeLeader();
  }

  #scheduleReporting(): void {
    for (const flight of this.#cluster.reports.splice(0)) {
      for (const time of this.#injector.arrivals(flight.from, flight.to)) {
        this.#events.after(time, () => this.#cluster.deliverReport(flight));
      }
    }
  }

  #observeLeader(): void {
    const leader = this.#cluster.leader();
    const { term, machineVersion = 0 } = leader?.driver?.status ?? {};
    const name = leader === undefined ? "" : `${leader.id} leads term ${term}`;
    if (name !== "" && name !== this.#leader) {
      this.#count("elections");
      this.#trace(name);
      this.#leader = name;
    }
    if (machineVersion > this.#version) {
      this.#version = machineVersion;
      this.#count("versions raised");
      this.#trace(`version ${machineVersion} of the machine comes into force`);
    }
  }

  #write(server: Outer<S>, writing: NonNullable<Outer<S>["writing"]>): void {
    this.#scheduled.add(writing);
    const time = this.#injector.writeTime(server.id);
    for (const kind of ["lost-write", "torn-write"] as const) {
      const active = this.#injector.find(kind, server.id);
      if (active === undefined) continue;
      this.#events.after(time / 2, () => {
        if (server.writing === writing) this.#faults.crash(server, active);
      });
    }
    const { bugs } = this.#system;
    const timeout = bugs?.writeTimeout ?? Number.POSITIVE_INFINITY;
    this.#events.after(Math.min(time, timeout), () => {
      if (server.writing !== writing) return;
      if (time <= timeout) return this.#cluster.completeWrite(server);
      server.writing = null;
      this.#cluster.input(server, { kind: "written" });
    });
  }

  #observe({ id }: Outer<S>, [event, state, effects]: Journaled): void {
    this.#hash.update(`${this.#events.now} ${id} ${JSON.stringify(event)}\n`);
    if (state.role.kind === "leader") this.#divergence?.leads(id);
    for (const effect of effects) {
      if (effect.kind !== "install-snapshot") continue;
      this.#divergence?.installs(id);
      this.#count("snapshots installed");
      this.#trace(`${id} installs a snapshot of entry ${effect.snapshot.lastIndex}`);
    }
    if (event.kind !== "propose-configuration" || !effects.some(({ kind }) => kind === "persist")) {
      return;
    }
    this.#count("changes of members");
    this.#trace(`${id} changes the members to ${configurationOf(state).voters.join(", ")}`);
  }

  #failed({ client, command, entry }: Operation): void {
    this.#count("commands failed");
    this.#trace(`${client} ${command} -> MachineFailed`);
    if (this.#cluster.agreement.failures.some((it) => it.command === entry)) return;
    const what = `${client} was told that ${command} failed, but the log has no such failure`;
    this.#findings.push({ rule: "Linearizability", what, details: [] });
  }

  #client(at: number): Client<S> {
    const name = `c${at + 1}`;
    const machine = this.#checker.machineForServer();
    const operations = this.#plan.orders.filter(({ client }) => client === at);
    return new Client(name, at, operations, {
      now: () => this.#events.now,
      retryDelay: 25,
      servers: this.#ids,
      after: (milliseconds, act) => this.#events.after(milliseconds, act),
      transmit: (act) => {
        for (const time of this.#injector.arrivals(name, name)) this.#events.after(time, act);
      },
      ask: (id, request) => {
        const server = this.#cluster.serverNamed(id) as Outer<S>;
        if (server.driver === null) return false;
        this.#cluster.input(server, { kind: "request", request });
        return true;
      },
      textOf: (id, state) =>
        this.#cluster.viewOf(this.#cluster.serverNamed(id) as Outer<S>, state).text,
      begins: (operation) => this.#operations.push(operation),
      answered: (operation) => {
        const { command, answer, hasFailed } = operation;
        if (hasFailed) return this.#failed(operation);
        this.#count(command === null ? "reads" : "commands");
        const text = answer?.text ?? "";
        const read = (): string => `reads ${shown(machine.restore(text).machine)}`;
        this.#trace(`${name} ${command === null ? read() : `${command} -> ${text}`}`);
      },
      retries: () => this.#count("requests sent again"),
    });
  }
}
