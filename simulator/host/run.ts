/** Runs a plan on a cluster of a user's hosts, in virtual time. */

import { isMember } from "../../kernel/index.ts";
import type { Finding } from "../agreement.ts";
import { EventQueue } from "../event-queue.ts";
import { type Counts, FaultInjector } from "../fault-injector.ts";
import type { Line, Run } from "../result.ts";
import { commandsIn, type HostContext, type Subject } from "./context.ts";
import type { HostPlan, PlannedKind } from "./faults.ts";
import type { Stepped } from "./jobs.ts";
import { committedMembers } from "./members.ts";
import { Nemesis } from "./nemesis.ts";
import { Network } from "./network.ts";
import { isSuccess, Outcomes } from "./outcomes.ts";
import { HostServer } from "./server.ts";

/** Once faults have ended, the cluster must work again within so many milliseconds. */
const TIME_TO_RECOVER = 30_000;
/** Or within so many election timeouts of each server: timers that race make time slow. */
const MAX_CAMPAIGNS = 1000;
/** Milliseconds between the requests of that time. */
const RETRY = 250;
/** Milliseconds for which a run without faults goes on, with no requests. */
const IDLE = 10_000;

export class HostRun {
  readonly #plan: HostPlan;
  readonly #context: HostContext;
  readonly #servers: HostServer[];
  readonly #nemesis: Nemesis;
  readonly #outcomes: Outcomes;
  readonly #counts: Counts = {};
  readonly #lines: Line[] = [];
  #finding: Finding | null = null;
  #requests = 0;
  #isOver = false;
  /** The most election timeouts in a row that a server had when faults ended. */
  #campaignsBefore: number | null = null;
  /** The successes since faults ended. */
  #late: { command?: string; isRead?: boolean } | null = null;

  constructor(subject: Subject, plan: HostPlan) {
    const ids = Array.from({ length: plan.servers }, (_, at) => `n${at + 1}`);
    const events = new EventQueue();
    const count = (name: string): void => {
      this.#counts[name] = (this.#counts[name] ?? 0) + 1;
    };
    const injector = new FaultInjector<PlannedKind>(plan.seed, ids, count);
    this.#plan = plan;
    this.#context = {
      ...subject,
      bootstrap: { voters: [...ids], outgoingVoters: [], learners: [] },
      events,
      injector,
      committed: [],
      readNames: new Set(),
      count,
      report: (rule, what, details = []) => {
        this.#finding ??= { rule, what: shortened(what), details: details.map(shortened) };
      },
      trace: (text) => this.#lines.push({ at: events.now, text: shortened(text) }),
      transmit: (message, snapshot, done) => network.transmit(message, snapshot, done),
      transmitText: (from, to, text) => {
        const deliver = (): void =>
          this.#servers.find(({ id }) => id === to)?.call((host) => host.receiveText?.(text));
        for (const time of network.arrivals({ from, to })) events.after(time, deliver);
      },
    };
    const network = new Network(this.#context, (message, snapshot) => {
      const receiver = this.#servers.find(({ id }) => id === message.to);
      receiver?.call((host) => host.receive(message, snapshot));
      return Boolean(receiver?.host);
    });
    this.#outcomes = new Outcomes(this.#context);
    this.#servers = ids.map((id) => new HostServer(id, this.#context));
    this.#nemesis = new Nemesis(this.#context, {
      ids,
      servers: this.#servers,
      propose: this.#propose.bind(this),
    });
  }

  /** When the first election timer fired. */
  get firstTimeout(): number {
    return Math.min(...this.#servers.map((it) => it.firstTimeout));
  }

  *run(): Stepped<Run> {
    const { events } = this.#context;
    const { orders: operations, faults } = this.#plan;
    for (const server of this.#servers) server.start();
    for (const fault of faults) events.after(fault.at, () => this.#nemesis.begin(fault));
    for (const { at, command } of operations) {
      events.after(at, () => (command === null ? this.#read() : this.#propose()));
    }
    const end = Math.max(operations.at(-1)?.at ?? 0, ...faults.map((it) => it.at + it.lasts)) + 1;
    events.after(end, () => this.#recover(end + TIME_TO_RECOVER));
    for (;;) {
      if (this.#servers.some((it) => it.hasRun)) yield;
      for (const server of this.#servers) if (server.hasRun) yield* server.settle();
      this.#outcomes.checkRefusals();
      if (this.#finding !== null || this.#isOver) break;
      events.now = events.next;
      events.take()();
    }
    const [counts, lines] = [this.#counts, this.#lines];
    return { finding: this.#finding, counts, lines, milliseconds: events.now, hash: "" };
  }

  /** Every server gets a command of its own, so that stale leaders get some too. */
  #propose(acknowledged?: () => void, ending = ""): void {
    const late = this.#late;
    const suffix = this.#context.injector.find("non-ascii") ? "é€😀" : ending;
    this.#requests++;
    for (const server of this.#servers) {
      const command = `${server.id}-${this.#requests}${suffix}`;
      server.propose(command, (outcome) => {
        this.#outcomes.told(server.id, command, outcome);
        if (!isSuccess(outcome)) return;
        acknowledged?.();
        if (late !== null) late.command ??= command;
      });
    }
  }

  #read(): void {
    const { committed, count, report } = this.#context;
    const [late, floor] = [this.#late, commandsIn(committed).length];
    for (const server of this.#servers) {
      const answer = (commands: Iterable<string>): void => {
        const [found, all] = [[...commands], commandsIn(committed)];
        count("reads");
        if (late !== null) late.isRead = true;
        const wrong = found.find((it, at) => it !== all[at]);
        if (wrong === undefined && found.length >= floor) return;
        const how =
          wrong === undefined
            ? `without ${all[floor - 1]}, which was committed before the read began`
            : `with ${wrong}, which is not committed at that position`;
        report("Reads Are Linearizable", `${server.id} answers a read ${how}`, server.hints());
      };
      server.read(answer);
    }
  }

  /** Sends requests until the cluster works again. */
  #recover(deadline: number): void {
    const { events, report } = this.#context;
    this.#late ??= {};
    const missing = this.#missing();
    if (missing === null) return this.#awaitRequests(events.now + TIME_TO_RECOVER);
    const campaigns = Math.min(...this.#servers.map((it) => it.campaigns));
    this.#campaignsBefore ??= Math.max(...this.#servers.map((it) => it.campaigns));
    if (events.now >= deadline || campaigns > this.#campaignsBefore + MAX_CAMPAIGNS) {
      for (const server of this.#servers) server.checkNothingIsMissing();
      const seconds = (events.now - deadline + TIME_TO_RECOVER) / 1000;
      const what = `${missing}, ${seconds} s after the last fault`;
      const timers = this.#servers.flatMap((it) => it.suspectTimers());
      report("Progress", what, timers);
      return;
    }
    if (this.#late.command === undefined) this.#propose();
    if (!this.#late.isRead) this.#read();
    events.after(RETRY, () => this.#recover(deadline));
  }

  #awaitRequests(deadline: number): void {
    const { events, isStrict, report } = this.#context;
    const server = this.#servers.find((it) => it.openRequest !== undefined);
    if (!isStrict || server === undefined) return this.#finish();
    if (events.now < deadline) return events.after(RETRY, () => this.#awaitRequests(deadline));
    report("Requests End", `${server.id} never ends ${server.openRequest}`, [
      `The cluster has worked again for ${TIME_TO_RECOVER / 1000} s.`,
    ]);
  }

  /** The cluster works. If there was no fault, it must keep its leader while it is idle. */
  #finish(): void {
    if (this.#plan.faults.length > 0) return this.#end();
    for (const server of this.#servers) server.isSteady = true;
    this.#context.events.after(IDLE, () => this.#end());
  }

  #end(): void {
    this.#isOver = !this.#servers.some((it) => it.owesReads);
    this.#context.events.after(RETRY, () => this.#end());
  }

  #missing(): string | null {
    const { command, isRead } = this.#late ?? {};
    if (command === undefined) return "no command is acknowledged";
    const members = committedMembers(this.#context);
    for (const { id, host, obligations, isStopped } of this.#servers) {
      if (!isMember(members, id)) continue;
      if (isStopped) return `${id} has stopped`;
      if (host?.read !== undefined && !isRead) return "no read is answered";
      if (![...(host?.commands() ?? [])].includes(command)) return `${id} lacks ${command}`;
      if (obligations?.transfers.size) return `${id} still sends snapshots`;
    }
    return null;
  }
}

/** A report does not spell out the command of `large-command`. */
function shortened(text: string): string {
  return text.replace(/€{20,}/g, (all) => `€… (${all.length} times)`);
}
