/** The servers of an application's run: each starts, pauses and crashes with the user's code. */

import { setMaxListeners } from "node:events";
import type { ServerId } from "../../kernel/index.ts";
import { OutcomeUnknown } from "../../shell/base/errors.ts";
import type { Logger } from "../../shell/base/log.ts";
import { copyOfResponse } from "../../shell/machine/apply-entry.ts";
import { LocalCluster } from "../../shell/testing/local-cluster.ts";
import { snapshotParts } from "../../state-machine/index.ts";
import { byValue } from "../../state-machine/snapshot-value.ts";
import { textFormOf } from "../encoded-commands.ts";
import { callText } from "./answers.ts";
import { Calls, currentContext } from "./calls.ts";
import type { Holder } from "./equal-states.ts";
import { SimulatedNetwork } from "./network.ts";
import type { ApplicationPlan, Settings } from "./plan.ts";
import { type AnyServer, type Life, ProgramServer } from "./program-server.ts";
import type { Recorder } from "./recorder.ts";
import { machineOf, type Release } from "./release.ts";
import type { Process, Scheduler, Step } from "./scheduler.ts";
import { invoke, type Path, stub } from "./stub.ts";
import { sleep } from "./timers.ts";

/** With this policy, which half of the runs have, a server that lags gets a snapshot. */
const FREQUENT_SNAPSHOTS = { every: 15, trailing: 2, expansion: 0 };
/** How soon a server starts again if the user's code has stopped it, in milliseconds. */
const RESTART_DELAY = 100;
/** How often `read` looks for a leader, in milliseconds. */
const POLL_INTERVAL = 10;

/** The rules that these errors in the log of a server break. */
const RULES: Readonly<Record<string, string>> = {
  snapshot: "Your State Machine",
  diverged: "Replicas Agree",
};

interface Running extends Life {
  server?: AnyServer;
  readonly crash: AbortController;
  readonly release: Release;
  readonly machine: object;
  /** What the user's program returns. Calls wait for it. */
  readonly handlers: PromiseWithResolvers<{ readonly target: unknown }>;
}

/** The place of one server, which outlives its crashes. */
interface Slot {
  readonly id: ServerId;
  life: Running | null;
  /** What it runs from its next start on. */
  release?: Release;
  starts: number;
  /** How many faults keep it down. */
  crashes: number;
  /** Its starts and crashes, which take turns. */
  changes: Promise<void>;
}

export class Servers {
  readonly ids: readonly ServerId[];
  readonly network: SimulatedNetwork;
  readonly calls: Calls;
  readonly local: LocalCluster<unknown, unknown>;
  /** The highest term that has had a leader. */
  term = 0;
  /** As `Process.beforeStep`, for the user's code of all servers. */
  beforeStep: (id: ServerId, step: Step) => void = () => {};
  onProposal: (command: unknown, release: Release) => void = () => {};
  readonly #scheduler: Scheduler;
  readonly #recorder: Recorder;
  readonly #slots: ReadonlyMap<ServerId, Slot>;
  readonly #working: Process[] = [];
  readonly #digest: Settings["serverOptions"]["digest"];
  /** The release that is tested. In a deployment, the servers begin with another. */
  #newest: Release | undefined;
  /** If so, a client may well ask for a handler that only the other release has. */
  #deploys = false;
  /** The handlers of the server that has started last. */
  #someHandlers: unknown;

  constructor(
    plan: ApplicationPlan,
    { serverOptions }: Settings,
    scheduler: Scheduler,
    recorder: Recorder,
  ) {
    this.#scheduler = scheduler;
    this.#recorder = recorder;
    this.#digest = serverOptions.digest;
    this.ids = Array.from({ length: plan.servers }, (_, at) => `n${at + 1}`);
    const slot = { life: null, starts: 0, crashes: 0, changes: Promise.resolve() };
    this.#slots = new Map(this.ids.map((id) => [id, { ...slot, id }]));
    const processOf = (id: ServerId): Process =>
      this.#slots.get(id)?.life?.serverProcess ?? scheduler.root;
    this.network = new SimulatedNetwork(plan.seed, recorder, processOf);
    this.calls = new Calls(this.network, recorder);
    const error: Logger["error"] = (what, { event, server }) => {
      // A rollback may come just too late. That server is upgraded again in the end.
      const isOld = this.#slots.get(server)?.life?.isOld;
      const rule = event === "diverged" && isOld ? undefined : RULES[event];
      if (rule === undefined) recorder.trace(what);
      else recorder.find({ rule, what, details: [] });
    };
    this.local = new LocalCluster<unknown, unknown>({
      ...(plan.seed % 2 === 0 && { snapshots: FREQUENT_SNAPSHOTS }),
      ...serverOptions,
      ids: this.ids,
      stateMachine: ((id: ServerId) => this.#slot(id).life?.machine) as never,
      network: this.network,
      logger: { info() {}, warn() {}, error },
      onLeader: (leaderId, term) => this.#onLeader(leaderId, term),
    });
  }

  /** The server that leads the highest term, among those that are not paused. */
  get leader(): AnyServer | undefined {
    const awake = this.#running.filter(({ id }) => !this.#slot(id).life?.process.isPaused);
    const leaders = awake.filter((it) => it.status().role === "leader");
    return leaders.sort((a, b) => b.status().term - a.status().term)[0];
  }

  /** Resolves when each server has applied all that is committed now. */
  async caughtUp(): Promise<void> {
    await Promise.all([...this.#slots.values()].map(({ changes }) => changes));
    const members = (await this.local.leader()).status().configuration.voters;
    const running = this.#running.filter(({ id }) => members.includes(id));
    // A server that the user's code stops meanwhile has nothing to catch up with.
    await Promise.allSettled(running.map(({ id }) => this.ask(id, (server) => server.ready())));
  }

  /** Resolves when the server is ready, or is down. */
  async ready(id: ServerId): Promise<void> {
    await this.#slot(id).changes;
    await Promise.allSettled([this.ask(id, (server) => server.ready())]);
  }

  async start(first: Release, newest: Release): Promise<void> {
    this.#newest = newest;
    this.#deploys = first !== newest;
    for (const slot of this.#slots.values()) {
      slot.release = first;
      this.#change(slot, () => this.#boot(slot));
    }
    await this.caughtUp();
  }

  releaseOf(id: ServerId): Release | undefined {
    return this.#slot(id).release;
  }

  install(id: ServerId, release: Release): void {
    this.#slot(id).release = release;
  }

  /** The servers that run, to compare their states. */
  get holders(): readonly Holder[] {
    const running = this.#running.filter((it) => it.status().role !== "stopped");
    return running.map((server) => {
      const { machine } = textFormOf((this.#slot(server.id).life as Running).machine);
      const partsOf = this.#digest || ((state: unknown) => snapshotParts(machine, state));
      return { server, textOf: (state) => byValue([...partsOf(state)].join("")) };
    });
  }

  /** A copy of the state or of its `part`, which later commands do not change. */
  async read(part?: (state: unknown) => unknown): Promise<unknown> {
    const { process } = currentContext();
    for (; ; await sleep(process, POLL_INTERVAL)) {
      const { leader } = this;
      if (leader === undefined) continue;
      const read = this.ask(leader.id, (server) => server.read().then(copyOfResponse));
      const [outcome] = await Promise.allSettled([read]);
      if (outcome.status === "rejected") continue;
      // An error of `part` is the test's own, and no reason to read again.
      const state = await sleep(process, 0, outcome.value);
      return typeof part === "function" ? part(state) : state;
    }
  }

  /** Makes a request of the simulation to a server that runs. */
  async ask<T>(id: ServerId, request: (server: AnyServer) => Promise<T>): Promise<T> {
    const { serverProcess, server } = this.#slot(id).life ?? {};
    if (serverProcess === undefined || server === undefined) throw new Error(`${id} is down`);
    return serverProcess.run(() => request(server));
  }

  /** A random server. Like a load balancer, this mostly avoids one that is down or paused. */
  any(): ServerId {
    const { chance } = currentContext();
    const [one, other] = [0, 1].map(() => this.ids[chance.below(this.ids.length)]) as [
      ServerId,
      ServerId,
    ];
    const process = this.#slot(one).life?.process;
    return process?.isAlive && !process.isPaused ? one : other;
  }

  /** The handlers of the server `id`, for another process. */
  connect<T>(id: ServerId): T {
    const slot = this.#slot(id);
    const call = (path: Path, given: unknown[]): Promise<unknown> => {
      let life: Running | null = null;
      return this.calls.make({
        text: callText(path.join(".") || "the handler", given),
        server: id,
        callee: () => (life = slot.life?.process.isAlive ? slot.life : null),
        handle: async () =>
          invoke((await life?.handlers.promise)?.target, path, given, this.#deploys),
      });
    };
    return stub(() => this.#someHandlers, call);
  }

  /** Returns the function that starts the server again, unless another crash keeps it down. */
  crash(id: ServerId): () => void {
    const slot = this.#slot(id);
    slot.crashes++;
    this.#end(slot);
    return () => {
      if (--slot.crashes > 0) return;
      this.#recorder.trace(`${id} starts again`);
      this.#change(slot, () => this.#boot(slot));
    };
  }

  /** Returns the function that ends the pause; null if the server is down. */
  pause(id: ServerId): (() => void) | null {
    const { life } = this.#slot(id);
    if (!life?.process.isAlive) return null;
    const resumes = [life.serverProcess.pause(), life.process.pause()];
    return () => {
      for (const resume of resumes) resume();
    };
  }

  /** Crashes all servers for good. */
  async stop(): Promise<void> {
    for (const id of this.ids) this.crash(id);
    await Promise.all([...this.#slots.values()].map(({ changes }) => changes));
  }

  get #running(): readonly AnyServer[] {
    return [...this.#slots.values()].flatMap(({ life }) =>
      life?.process.isAlive && life.server ? [life.server] : [],
    );
  }

  #slot(id: ServerId): Slot {
    const slot = this.#slots.get(id);
    if (slot !== undefined) return slot;
    throw new RangeError(`there is no server ${id}; there are ${this.ids.join(", ")}`);
  }

  #change(slot: Slot, change: () => Promise<void>): void {
    slot.changes = slot.changes
      .then(change)
      .catch((error) => this.#recorder.threw(error, `the start of ${slot.id} fails with`));
  }

  async #boot(slot: Slot): Promise<void> {
    const { id, release } = slot;
    if (release === undefined || slot.crashes > 0 || slot.life?.process.isAlive) return;
    const name = `${id} ${++slot.starts}`;
    const process = this.#scheduler.spawn(id, `program ${name}`);
    const serverProcess = this.#scheduler.spawn(id, `server ${name}`);
    serverProcess.isServer = true;
    const handlers: Running["handlers"] = Promise.withResolvers();
    const machine = serverProcess.run(() => machineOf(release.machine, id));
    const connections = new Set<() => void>();
    const crash = new AbortController();
    setMaxListeners(0, crash.signal);
    const callee = { process, connections, crashed: crash.signal, isOld: release !== this.#newest };
    const life: Running = { ...callee, serverProcess, handlers, crash, release, machine };
    process.beforeStep = (step) => this.beforeStep(id, step);
    slot.life = life;
    const server = (await serverProcess.run(() => this.local.start(id))) as AnyServer;
    life.server = server;
    void server.failed.then(({ code, message }) => {
      if (!process.isAlive) return;
      if (code === undefined) return this.#scheduler.after(RESTART_DELAY, this.crash(id));
      this.#recorder.find({ rule: "Servers Run", what: `${id} stops: ${message}`, details: [] });
    });
    const parts = {
      calls: this.calls,
      recorder: this.#recorder,
      working: this.#working,
      onProposal: (command: unknown): void => this.onProposal(command, release),
    };
    const runProgram = async (): Promise<void> => {
      try {
        const { handle } = new ProgramServer(server, life, parts);
        const target = await release.program(handle);
        this.#someHandlers = target;
        handlers.resolve({ target });
      } catch (error) {
        this.#recorder.threw(error, `the program of ${id} throws`);
      }
    };
    process.whenRunning(() => void process.run(runProgram));
  }

  #end(slot: Slot): void {
    const { id, life } = slot;
    if (!life?.process.isAlive) return;
    life.process.kill();
    if (life.connections.size > 0) this.#recorder.reach("a crash interrupts a handler");
    for (const breakOff of life.connections) breakOff();
    life.connections.clear();
    life.crash.abort(new OutcomeUnknown({ message: `the connection to ${id} broke` }));
    life.serverProcess.resume();
    this.#change(slot, () => life.serverProcess.run(() => this.local.crash(id)));
  }

  #onLeader(leaderId: ServerId | null, term: number): void {
    if (leaderId === null || term <= this.term) return;
    if (this.term > 0) this.#recorder.reach("a new leader is elected");
    this.term = term;
    this.#recorder.trace(`${leaderId} leads term ${term}`);
  }
}
