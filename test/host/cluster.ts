/** Three voters and a learner on `quorate/host`, in virtual time. Every run is the same. */
import {
  type Action,
  type Answer,
  type Clock,
  type HostInput,
  type HostSettings,
  type HostState,
  hostSettings,
  needsFlush,
  nextTick,
  startHost,
  stepHost,
} from "../../host/index.ts";
import {
  type Durable,
  durableAfter,
  initialDurable,
  type KernelConfig,
  kernelConfig,
} from "../../kernel/index.ts";

export type Input = HostInput<string, null>;

interface Server {
  readonly settings: HostSettings;
  host: HostState<string>;
  disk: Durable;
  appliedIndex: number;
  tickAt: number;
}

export interface Setup {
  readonly options: Partial<KernelConfig>;
  /** The servers, each with its election timeout. Other members are dead. */
  readonly timeouts: Readonly<Record<string, number>>;
  readonly firstDisk: (id: string) => Durable;
  readonly delayMs: (from: string, to: string) => number;
  readonly startTime: number;
  /** Whether the caller asks for `nextTick` only after a tick, and not after other inputs. */
  readonly sleeps: boolean;
}

export const MEMBERS = { voters: ["a", "b", "c"], outgoingVoters: [], learners: ["d"] };
const USUAL: Setup = {
  options: {},
  timeouts: { a: 400, b: 400, c: 190, d: 400 },
  firstDisk: () => initialDurable(MEMBERS),
  // The learner is far away.
  delayMs: (from, to) => (from === "d" || to === "d" ? 40 : 5),
  startTime: 0,
  sleeps: false,
};

export class Cluster {
  /** "ab" loses the messages from a to b. */
  readonly cut: Set<string> = new Set();
  /** The last answer to each ticket. */
  readonly answers: Map<string, Answer<string, null>> = new Map();
  readonly #servers = new Map<string, Server>();
  readonly #inputs = new Map<number, readonly (readonly [string, Input])[]>();
  readonly #setup: Setup;
  #now: number;
  #random = 1;

  /** Server a gets the time to become leader. */
  constructor(setup: Partial<Setup> = {}) {
    this.#setup = { ...USUAL, ...setup };
    this.#now = this.#setup.startTime;
    this.startAll();
    this.give("a", { kind: "event", event: { kind: "campaign" } });
    this.pass(1000);
  }

  /** Starts each server from its disk. No write may be running. */
  startAll(): void {
    const { options, timeouts, firstDisk } = this.#setup;
    for (const [id, electionTimeout] of Object.entries(timeouts)) {
      const timing = { electionTimeout, heartbeatInterval: 80, leaseDuration: 100 };
      const settings = hostSettings(kernelConfig(id, options), `${id}${this.#now}`, timing);
      const disk = this.#servers.get(id)?.disk ?? firstDisk(id);
      const host = startHost<string>(settings, disk, this.#clock(settings));
      const tickAt = nextTick(settings, host, this.#now);
      this.#servers.set(id, { settings, host, disk, appliedIndex: 0, tickAt });
    }
  }

  get hasLeader(): boolean {
    return [...this.#servers.values()].some(({ host }) => host.kernel.role.kind === "leader");
  }

  give(id: string, input: Input): void {
    const server = this.#servers.get(id) as Server;
    this.#call(server, input);
    while (needsFlush(server.host)) this.#call(server, { kind: "flush" });
    this.#call(server, { kind: "serve-reads", appliedIndex: server.appliedIndex });
    if (input.kind === "tick" || !this.#setup.sleeps)
      server.tickAt = nextTick(server.settings, server.host, this.#now);
  }

  pass(ms: number): void {
    for (let k = 0; k < ms; k++) {
      const now = ++this.#now;
      for (const [id, input] of this.#inputs.get(now) ?? []) this.give(id, input);
      for (const [id, { tickAt }] of this.#servers)
        if (tickAt <= now) this.give(id, { kind: "tick" });
    }
  }

  #clock({ timing }: HostSettings): Clock {
    this.#random = (this.#random * 48271) % 2147483647;
    return { now: this.#now, wall: this.#now, jitterMs: this.#random % timing.electionTimeout };
  }

  #later(ms: number, id: string, input: Input): void {
    const time = this.#now + ms;
    this.#inputs.set(time, [...(this.#inputs.get(time) ?? []), [id, input]]);
  }

  #call(server: Server, input: Input): void {
    const result = stepHost(server.settings, server.host, input, this.#clock(server.settings));
    server.host = result.host;
    for (const answer of result.answers) this.answers.set(answer.ticket, answer);
    for (const action of result.actions) this.#perform(server, action);
  }

  #perform(server: Server, action: Action): void {
    const { id } = server.settings.config;
    if (action.kind === "persist") {
      server.disk = durableAfter(server.disk, action);
      this.#later(1, id, { kind: "written" });
    } else if (action.kind === "apply") {
      server.appliedIndex += action.entries.length;
      const entries = action.entries.map(({ index, term }) => ({ index, term, response: null }));
      this.#call(server, { kind: "applied", entries });
    } else if (action.kind === "send" && !this.cut.has(id + action.message.to)) {
      const { message } = action;
      if (!this.#servers.has(message.to)) return;
      const ms = this.#setup.delayMs(id, message.to);
      this.#later(ms, message.to, { kind: "event", event: { kind: "message", message } });
    }
  }
}
