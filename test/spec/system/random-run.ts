/**
 * Random runs of the statement. Hostile programs try events at any time, many of them wrong, and
 * the statement must allow exactly those that `program.ts` allows.
 */
import { hostSettings, needsFlush } from "../../../host/index.ts";
import {
  type Event,
  initialDurable,
  kernelConfig,
  type Message,
  noConfiguration,
} from "../../../kernel/index.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { sameData } from "../../../spec/statement/same-data.ts";
import type * as Statement from "../../../spec/statement/system.ts";
import { votersNamed } from "../induction/walk.ts";
import { appended, Clients } from "./history.ts";
import { Books, type Input, Program } from "./program.ts";
import { Walk } from "./walk.ts";

const NAMES = ["a", "__proto__", "c é", "d"];
const ROUNDS = 40;

/** A program with a state machine, whose reports to `host/` may lag behind. */
class Server extends Program {
  /** The state of the machine after each index that it has had. */
  states = new Map<number, string>();
  reports: Input[] = [];
  reported = 0;
  served = 0;
  /** What this process's monotonic clock shows at the time 0. */
  origin = 0;
}

export class RandomRun {
  readonly walk: Walk;
  readonly clients = new Clients();
  readonly #seed: number;
  readonly #random: () => number;
  readonly #books = new Books();
  readonly #servers: readonly Server[];
  readonly #snapshots = new Map([[0, ""]]);
  readonly #network: Message[] = [];
  readonly #old: Message[] = [];
  #apart: string | null = null;
  #names = 0;

  /** Runs with odd seeds have leases. */
  constructor(seed: number) {
    [this.#seed, this.#random] = [seed, randomNumbers(seed)];
    const founders = votersNamed(...NAMES.slice(0, 3));
    const members = (id: string) => (founders.voters.includes(id) ? founders : noConfiguration);
    this.walk = new Walk(founders, members);
    this.#servers = NAMES.map((id) => new Server(this.#books, id, initialDurable(members(id))));
    try {
      for (let round = 0; round < ROUNDS; round++) this.#round();
      this.walk.judgeLog();
    } catch (error) {
      throw new Error(`new RandomRun(${seed}): ${error}`, { cause: error });
    }
  }

  #round(): void {
    for (const it of this.#servers) if (this.#chance(it.isUp ? 0.05 : 0.7)) this.#start(it);
    const up = this.#servers.filter((it) => it.isUp);
    if (up.length === 0) return;
    const leaders = up.filter((it) => it.host.kernel.role.kind === "leader");
    const any = this.#pick(up);
    if (leaders.every(({ id }) => id === this.#apart) && this.#chance(0.8)) {
      this.#passTime(800, any);
      this.#goOn(this.#pick([10, 60]));
    }
    for (let left = 3; left > 0; left--)
      this.#pick(this.#moves(any, this.#pick([any, ...leaders, ...leaders, ...leaders])))();
    this.#goOn(this.#pick([0, 4, 15, 60]));
    this.#call(this.#pick(this.#servers), this.#doubtful(any));
    if (any.isUp) this.walk.judgeKernel(any.id);
    const { host, disk } = this.walk.system.server(any.id);
    if (!sameData([host, disk], [any.host, any.disk]))
      throw new Error(`the statement has another memory or disk for ${any.id}`);
  }

  #moves(any: Server, server: Server): (() => unknown)[] {
    const call = (input: Input) => this.#call(server, input);
    const tell = (event: Event) => call({ kind: "event", event });
    const ticket = this.#books.tickets;
    const tickets = [ticket, ticket + 1, ticket + 2].slice(0, this.#pick([1, 1, 2, 3]));
    const command = () => `${this.#names++}`;
    const learner = this.#pick([...NAMES, null]);
    const voters = NAMES.filter((it) => it !== learner);
    const learners = NAMES.filter((it) => it === learner && this.#chance(0.7));
    const change = { kind: "propose-configuration", voters, learners, force: true } as const;
    const transfer = { kind: "transfer-leadership", to: any.id } as const;
    const propose = () =>
      call({
        kind: "propose",
        proposals: tickets.map((it) => ({ ticket: it, command: command() })),
      });
    const read = () => call({ kind: "read", tickets });
    // A server that gets a snapshot never learns that its entries were displaced.
    const compact = () =>
      this.#seed % 4 < 2 && tell({ kind: "snapshot-taken", lastIndex: server.reported });
    const wait = () => this.#passTime(this.#pick([30, 90, 90, 450]), any);
    const rare = [
      () => this.#agree("crash", server),
      () => call({ kind: "abandon" }),
      () => call({ kind: "abandon-reads", count: this.#pick([0, 1, 100]) }),
      () => call({ kind: "hint", peer: any.id, isUp: this.#chance(0.5) }),
      () => tell({ kind: "propose", command: command() }),
      () => tell({ kind: "propose-batch", commands: [command(), command()] }),
      () => tell(this.#pick<Event>([change, transfer, { kind: "election-timeout" }])),
      () => this.#old.length > 0 && tell({ kind: "message", message: this.#pick(this.#old) }),
    ];
    return [
      ...[propose, propose, propose, read, read, read, compact, wait, wait],
      () => call({ ...change, ticket }),
      () => this.#chance(0.5) && call({ ...transfer, ticket }),
      () => {
        this.#apart = this.#apart === null ? server.id : null;
        // Another leader may displace the entries of these requests.
        propose();
        call({ ...change, ticket: this.#books.tickets });
      },
      ...[this.#pick(rare), this.#pick(rare)],
    ];
  }

  /** An input at the edge of what is allowed, or beyond it. */
  #doubtful({ id, host }: Server): Input {
    const near = (value: number) => value + this.#pick([-1, 0, 0, 1]);
    const index = near(host.kernel.commitIndex);
    const termAt = (it: number) => this.#books.terms.get(it) ?? 1;
    const entryAt = (it: number) => ({ index: it, term: termAt(it), response: it });
    const wrong = this.#books.tickets + this.#pick([-1, 1]);
    const forged = { ...this.#old.at(-1)!, from: "a forger" };
    return this.#pick<Input>([
      { kind: "written" },
      { kind: "installed", lastIndex: index, lastTerm: near(termAt(index)) },
      { kind: "applied", entries: [] },
      { kind: "applied", entries: [{ ...entryAt(index), term: termAt(index) + 1 }] },
      { kind: "applied", entries: [{ ...entryAt(index), response: -1 }] },
      { kind: "applied", entries: [entryAt(index - 2), entryAt(index)] },
      { kind: "applied", entries: [entryAt(1)] },
      { kind: "serve-reads", appliedIndex: this.#pick([-1, 0, this.#books.committed + 1]) },
      { kind: "abandon-reads", count: -1 },
      { kind: "read", tickets: [this.#books.tickets, wrong + 1] },
      { kind: "propose", proposals: [{ ticket: wrong, command: "" }] },
      { kind: "transfer-leadership", ticket: wrong, to: id },
      { kind: "event", event: { kind: "message", message: forged } },
      { kind: "event", event: { kind: "persisted", currentTerm: 1, lastIndex: 0, lastTerm: 0 } },
    ]);
  }

  #start(server: Server): void {
    const leaseReads = this.#seed % 2 === 1 && this.#chance(0.9);
    const config = kernelConfig(this.#chance(0.1) ? "another" : server.id, {
      ...{ leaseReads, checkQuorum: leaseReads || this.#chance(0.3), preVote: this.#chance(0.5) },
      ...{ pairReads: this.#chance(0.5), maxEntriesPerMessage: this.#pick([1, 2, 64]) },
      maxUncommittedChars: this.#pick([8, 1000]),
    });
    const origin = this.#pick([-5000, 0, 123_456]);
    const clock = { now: origin + server.now, wall: 0, jitterMs: this.#jitter() };
    if (!this.#agree("start", server, hostSettings(config, `${this.#names++}`), clock)) return;
    const index = server.disk.snapshot.lastIndex;
    const states = new Map([[index, this.#snapshots.get(index)!]]);
    Object.assign(server, { origin, states, reports: [], reported: index });
  }

  /** Only `candidate` may campaign, because votes would often be split. */
  #passTime(duration: number, candidate: Server): void {
    this.#agree("tick", candidate, candidate.now - this.#pick([0, 1]));
    for (const it of this.#servers) this.#agree("tick", it, it.now + duration);
    for (const it of this.#servers) this.#call(it, { kind: "tick", mayCampaign: it === candidate });
  }

  #goOn(moves: number): void {
    for (let left = moves; left > 0 && this.#advance(); left--);
  }

  /** Lets the network, a disk or a state machine go on. False if nothing is left to do. */
  #advance(): boolean {
    let isBusy = this.#network.length > 0;
    for (const server of this.#servers) {
      if (this.#chance(0.4)) isBusy ||= server.reports.length > 0 && server.isUp;
      else if (this.#work(server)) isBusy = true;
    }
    const [message] = this.#network.splice(this.#chance(0.8) ? 0 : -1, 1);
    if (message === undefined) return isBusy || this.#servers.some((it) => this.#work(it));
    this.#old.push(message);
    if (message.from !== this.#apart && message.to !== this.#apart)
      this.#call(this.#servers[NAMES.indexOf(message.to)]!, {
        kind: "event",
        event: { kind: "message", message: { ...message } },
      });
    return true;
  }

  #work(server: Server): boolean {
    if (this.#agree("write", server)) this.#call(server, { kind: "written" });
    else if (server.isUp && server.reports.length > 0) {
      const report = server.reports.shift()!;
      if (report.kind === "installed") server.reported = report.lastIndex;
      if (report.kind === "applied") server.reported = report.entries.at(-1)!.index;
      this.#call(server, report);
    } else return false;
    return true;
  }

  /** Passes the input, and then does what each host must do after an input. */
  #call(server: Server, input: Input): void {
    const pass = (it: Input) => this.#pass(server, it, this.#pick([0, 150, 399]));
    if (this.#chance(0.02)) this.#pass(server, input, -1);
    if (!pass(input)) return;
    while (server.isUp && needsFlush(server.host)) pass({ kind: "flush" });
    if (server.host.reads.confirmed.length > server.host.reads.confirmed.start)
      pass({ kind: "serve-reads", appliedIndex: server.reported });
  }

  #pass(server: Server, input: Input, jitterMs: number): boolean {
    const clock = { now: server.origin + server.now, wall: server.now, jitterMs };
    const first = this.#books.tickets;
    if (!this.#agree("call", server, input, clock)) return false;
    requestsIn(input).forEach((it, at) => void this.clients.ask(first + at, it));
    if (input.kind === "serve-reads") server.served = input.appliedIndex;
    while (server.actions.length + server.answers.length > 0) {
      if (this.#chance(0.03)) this.#agree("call", server, { kind: "flush" }, clock);
      if (this.#chance(0.002)) this.#agree("crash", server);
      if (!server.isUp && this.#chance(0.5)) break;
      this.#perform(server, this.#pick(["send", "feed", "tell"] as const));
    }
    return true;
  }

  #perform(server: Server, name: "send" | "feed" | "tell"): void {
    const [[action], [answer], { states }] = [server.actions, server.answers, server];
    if (!this.#agree(name, server)) return;
    if (name === "tell") {
      const { kind, ticket } = answer!;
      if (kind === "rejected" || kind === "displaced") this.clients.deny(ticket);
      if (kind === "readable") this.clients.succeed(ticket, states.get(server.served)!);
      if (answer?.kind === "applied")
        this.clients.succeed(ticket, states.get(answer.response - 1)!);
    } else if (action?.kind === "send" || action?.kind === "send-snapshot") {
      this.#network.push(action.message);
    } else if (action?.kind === "install-snapshot") {
      states.set(action.snapshot.lastIndex, this.#snapshots.get(action.snapshot.lastIndex)!);
      server.reports.push({ kind: "installed", ...action.snapshot });
    } else if (action?.kind === "apply") {
      const entries = action.entries.map(({ index, term, payload }) => {
        const command = payload.kind === "command" ? payload.command : null;
        states.set(index, appended(states.get(index - 1)!, command));
        this.#snapshots.set(index, states.get(index)!);
        return { index, term, response: index };
      });
      server.reports.push({ kind: "applied", entries });
    }
  }

  /** Tries the event in the program and in the statement. Says whether both allow it. */
  #agree(name: keyof typeof Statement.EVENTS, server: Server, ...args: unknown[]): boolean {
    const isAllowed = Reflect.apply(server[name], server, args);
    if (Reflect.apply(this.walk.attempt, this.walk, [name, server.id, ...args]) !== isAllowed) {
      const verdict = isAllowed ? "forbids" : "allows";
      throw new Error(`the statement ${verdict} ${name} at ${server.id}: ${JSON.stringify(args)}`);
    }
    if (!isAllowed) this.walk.reached.add(`no ${name}`);
    return isAllowed;
  }

  #jitter(): number {
    return this.#pick([-1, 0, 100, 200, 300, 399]);
  }

  #chance(share: number): boolean {
    return this.#random() < share;
  }

  #pick<T>(list: readonly T[]): T {
    return list[Math.floor(this.#random() * list.length)]!;
  }
}

/** The commands of an input, or null for each of its reads. */
function requestsIn(input: Input): readonly (string | null)[] {
  if (input.kind === "read") return input.tickets.map(() => null);
  if (input.kind === "propose") return input.proposals.map(({ command }) => command);
  if (input.kind !== "event") return [];
  if (input.event.kind === "propose") return [input.event.command];
  return input.event.kind === "propose-batch" ? input.event.commands : [];
}
