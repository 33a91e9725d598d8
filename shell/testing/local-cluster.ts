/** Several servers in one process, to test an application. Each may crash and restart. */

import type { ServerId } from "../../kernel/index.ts";
import type {
  AppliedCommand,
  CommandForm,
  MachineInMemory,
  MachineOnDisk,
  ProposedCommand,
} from "../../state-machine/command-forms.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { CallOptions, EmbeddedServer, PromiseServer } from "../api/promise-server.ts";
import { startWithMachine } from "../api/start-server.ts";
import { atMost, News, systemClock } from "../base/clock.ts";
import { NotLeader, OutcomeUnknown, Refused, Stopped } from "../base/errors.ts";
import { RETRY_MS } from "../calls/call.ts";
import type { OnLeader } from "../driver/announcements.ts";
import type { Storage } from "../interfaces/handles.ts";
import type { ServerOptions } from "../server/server-options.ts";
import { LocalNetwork } from "./local-network.ts";
import { memoryStorage } from "./memory-storage.ts";

/** A server of a machine whose member `command` has the type `K`. */
export type ServerOf<S, R, K> = EmbeddedServer<S, R, ProposedCommand<K>, AppliedCommand<K>>;

/** Keeps `servers.includes(server)` valid for a program that has typed `server` more narrowly. */
type Searchable<S, R, C> = Pick<readonly PromiseServer<S, R, C, unknown>[], "includes" | "indexOf">;

/** Those that are not described here are passed to each server, as the options of `startServer`. */
export interface LocalClusterOptions<S, R, M = StateMachine<S, R>>
  extends Omit<ServerOptions<S, R>, "id" | "peers" | "stateMachine"> {
  /** The names of its first servers. */
  readonly ids: readonly ServerId[];
  readonly stateMachine: M;
  /** By default a new one. */
  readonly network?: LocalNetwork;
}

/** A machine, or a function that makes one for each start of a server. */
type Machines<M> = M | ((id: ServerId) => M);

/**
 * A cluster in one process, for testing an application. Its servers store everything in memory,
 * which survives their crashes. They run on real timers, or on the fake ones of a test runner.
 * @example
 * ```ts
 * import { LocalCluster } from "quorate/shell";
 *
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const machine = { initial: 0, apply };
 * const cluster = new LocalCluster({ ids: ["a", "b", "c"], stateMachine: machine });
 * await cluster.startAll();
 * await cluster.propose("5");
 * await cluster.crash((await cluster.leader()).status().id);
 * console.log(await cluster.read((sum) => sum)); // 5
 * await cluster.stop();
 * ```
 */
export class LocalCluster<S, R, K extends CommandForm = undefined> {
  readonly network: LocalNetwork;
  private readonly options: LocalClusterOptions<S, R, Machines<object>>;
  private readonly storages: Map<ServerId, Storage["Service"]>;
  private readonly running = new Map<ServerId, ServerOf<S, R, K>>();
  /** Tells when a server starts, crashes or learns of another leader. */
  private readonly news = new News();

  /** No server runs yet: call `start` or `startAll`. */
  constructor(options: LocalClusterOptions<S, R, Machines<MachineOnDisk<S, R, K>>>);
  constructor(options: LocalClusterOptions<S, R, Machines<MachineInMemory<S, R, K>>>);
  constructor(options: LocalClusterOptions<S, R, Machines<object>>) {
    this.options = options;
    this.network = options.network ?? new LocalNetwork();
    this.storages = new Map(options.ids.map((id) => [id, storageOf(options.ids)]));
  }

  /** The servers that run. */
  get servers(): readonly ServerOf<S, R, K>[] & Searchable<S, R, ProposedCommand<K>> {
    return [...this.running.values()];
  }

  /**
   * Starts a server with what it has stored. With `join`, `id` may be a new server, which waits
   * until `addMember` adds it, with any text as its address. Rejects if `id` is unknown or runs.
   */
  async start(id: ServerId, { join = false } = {}): Promise<ServerOf<S, R, K>> {
    if (join && !this.storages.has(id)) this.storages.set(id, storageOf([]));
    const storage = this.storages.get(id);
    if (storage === undefined) throw new RangeError(`${id} is not a server of this cluster`);
    if (this.running.has(id)) throw new RangeError(`${id} runs already`);
    const { stateMachine, ids: _ids, network: _network, ...serverOptions } = this.options;
    const peers = new Map([...this.storages.keys()].map((it) => [it, "here"]));
    peers.delete(id);
    const transport = this.network.transport(id);
    const onLeader: OnLeader = (...leader) => {
      this.news.tell();
      return serverOptions.onLeader?.(...leader);
    };
    const server = await startWithMachine<S, R, ProposedCommand<K>, AppliedCommand<K>>(
      { ...serverOptions, id, peers, storage, transport, onLeader },
      typeof stateMachine === "function" ? stateMachine(id) : stateMachine,
    );
    this.running.set(id, server);
    this.news.tell();
    return server;
  }

  /** Starts every server that does not run. */
  async startAll(): Promise<void> {
    for (const id of this.storages.keys()) if (!this.running.has(id)) await this.start(id);
  }

  /** Stops a server at once, as a crash would. Does nothing if it does not run. */
  async crash(id: ServerId): Promise<void> {
    const server = this.running.get(id);
    this.running.delete(id);
    this.news.tell();
    await server?.crash();
  }

  /** Stops every server. */
  async stop(): Promise<void> {
    await Promise.all([...this.storages.keys()].map((id) => this.crash(id)));
  }

  /** Waits for a leader, and returns the one of the highest term. Rejects if no server runs. */
  leader(): Promise<ServerOf<S, R, K>> {
    return this.nextLeader();
  }

  private async nextLeader(signal?: AbortSignal): Promise<ServerOf<S, R, K>> {
    for (;;) {
      signal?.throwIfAborted();
      const leading = [...this.running.values()]
        .filter((server) => server.status().role === "leader")
        .toSorted((a, b) => b.status().term - a.status().term)[0];
      if (leading !== undefined) return leading;
      if (this.running.size === 0) throw new Error("no server of this cluster runs");
      await this.nextNews();
    }
  }

  /** Waits for news. A refusal can also pass without any, so the wait has a limit. */
  private async nextNews(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const stopListening = this.news.listen(resolve);
    await atMost(systemClock, RETRY_MS, promise);
    stopListening();
  }

  /**
   * Proposes a command to the leader. Retries if there was no leader and nothing happened. With
   * `repeatable`, which is for commands that may be applied twice, it also retries if the outcome
   * is unknown. Rejects with every other `RequestError`, and if no server runs.
   */
  async propose(command: ProposedCommand<K>, { repeatable = false } = {}): Promise<R> {
    return this.withLeader((leader) => leader.propose(command), repeatable);
  }

  /** The leader's `read`, with every command that was answered before. Retries like `propose`. */
  read<V>(part: (state: S) => V, options?: CallOptions): Promise<V>;
  read(): Promise<S>;
  async read(part?: (state: S) => unknown, options?: CallOptions): Promise<unknown> {
    if (typeof part !== "function") return this.withLeader((leader) => leader.read());
    return this.withLeader((leader) => leader.read(part, options), false, options?.signal);
  }

  private async withLeader<T>(
    ask: (leader: ServerOf<S, R, K>) => Promise<T>,
    repeatable = false,
    signal?: AbortSignal,
  ): Promise<T> {
    for (;;) {
      try {
        return await ask(await this.nextLeader(signal));
      } catch (error) {
        if (!isRetriable(error) && !(repeatable && error instanceof OutcomeUnknown)) throw error;
        await this.nextNews();
      }
    }
  }
}

function storageOf(voters: readonly ServerId[]): Storage["Service"] {
  return memoryStorage({ voters, outgoingVoters: [], learners: [] });
}

function isRetriable(error: unknown): boolean {
  if (error instanceof NotLeader || error instanceof Stopped) return true;
  // Only reads lose their leader: a command whose leader is lost has an unknown outcome.
  const passing = ["overloaded", "transferring", "leader-lost"];
  return error instanceof Refused && passing.includes(error.reason);
}
