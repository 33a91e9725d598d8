/** Portable servers in virtual time, on stores and links that a test can change. */
import { setImmediate } from "node:timers/promises";
import { recover, step } from "../../kernel/index.ts";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { type RunningServer, type ServerOptions, startServer } from "../../portable/index.ts";
import type { StateMachine, TextMachineOptions } from "../../state-machine/index.ts";

export const list: StateMachine<string[], number> = {
  initial: [],
  apply: (state, command) => ({ state, response: state.push(command) - 1 }),
  snapshot: JSON.stringify,
  restore: JSON.parse,
};

export const THREE = ["a", "b", "c"];

export class Cluster<S, R> {
  now = 0;
  readonly random: () => number;
  readonly servers = new Map<string, RunningServer<S, R>>();
  readonly stores = new Map<string, readonly string[]>();
  /** How many transfers of snapshots have begun. */
  transfers = 0;
  /** How long a write takes. It may throw. */
  writeMs = (_id: string): number => 2;
  /** How long a text travels; null if it is lost. It may throw. */
  travelMs = (_from: string, _to: string, _text: string): number | null => 1;
  /** Whether `send` returns a promise of the arrival. */
  tellsArrival = false;
  /** That of another release may take its place. */
  startServer = startServer;
  readonly #options: Omit<Partial<ServerOptions<S, R>>, "machine"> & {
    machine: TextMachineOptions<S, R>;
  };
  readonly #timers: { time: number; work: (() => void) | null }[] = [];
  #starts = 0;

  constructor(
    machine: TextMachineOptions<S, R>,
    options: Partial<ServerOptions<S, R>> = {},
    seed = 1,
  ) {
    this.#options = { machine, ...options };
    this.random = randomNumbers(seed);
  }

  after = (ms: number, work: () => void): (() => void) => {
    const timer = { time: this.now + ms, work: work as (() => void) | null };
    this.#timers.splice(this.#timers.findLastIndex((it) => it.time <= timer.time) + 1, 0, timer);
    return () => {
      timer.work = null;
    };
  };

  get timers(): number {
    return this.#timers.filter((it) => it.work).length;
  }

  async until(isDone: () => unknown, limit = 60_000): Promise<void> {
    const end = this.now + limit;
    for (await setImmediate(); !isDone(); await setImmediate()) {
      const timer = this.#timers.shift();
      if (timer === undefined || timer.time > end) throw new Error(`not in ${limit} ms: ${isDone}`);
      this.now = timer.time;
      timer.work?.();
    }
  }

  /** Lets time pass until `promise` is settled. */
  async wait<V>(promise: Promise<V>, limit?: number): Promise<V> {
    const ended: unknown[] = [];
    void Promise.allSettled([promise]).then((it) => ended.push(it));
    await this.until(() => ended.length > 0, limit);
    return promise;
  }

  sleep = (ms: number): Promise<void> => new Promise((done) => this.after(ms, done));
  run = (ms: number): Promise<void> => this.wait(this.sleep(ms), ms);
  at = (id: string): RunningServer<S, R> => this.servers.get(id) as RunningServer<S, R>;
  texts = (id: string): readonly string[] => this.stores.get(id) ?? [];

  async start(
    id: string,
    options: Partial<ServerOptions<S, R>> = {},
  ): Promise<RunningServer<S, R>> {
    const write = (texts: () => readonly string[]) =>
      this.sleep(this.writeMs(id)).then(() => this.stores.set(id, texts()));
    const { after, random } = this;
    const starting = this.startServer({
      id,
      cluster: "test",
      store: {
        load: () => this.texts(id),
        append: (texts) => write(() => this.texts(id).concat(texts)),
        replace: (texts) => write(() => texts),
      },
      send: (to, text) => {
        if (this.servers.has(to) && text.includes("install-snapshot-request")) this.transfers++;
        const ms = this.travelMs(id, to, text);
        if (ms === null) return undefined;
        const arrival = this.sleep(ms).then(() => this.servers.get(to)?.receive(text));
        return this.tellsArrival ? arrival : undefined;
      },
      onAlarm() {},
      runtime: { step, recover, after, random, run: `run${++this.#starts}`, now: () => this.now },
      ...this.#options,
      ...options,
    });
    this.servers.set(id, await this.wait(starting));
    return this.at(id);
  }

  /** Founds a cluster of `voters`. Only `ids` go on to the first election. Returns their leader. */
  async found(ids = THREE, voters = ids): Promise<RunningServer<S, R>> {
    await this.greet(ids, voters);
    return this.leader();
  }

  /** The same, but it returns before that election. */
  async greet(ids = THREE, voters = ids): Promise<void> {
    const absent = voters.filter((id) => !ids.includes(id));
    for (const id of [...ids, ...absent]) await this.start(id, { create: voters });
    if (absent.length > 0) await this.run(200);
    for (const id of absent) {
      await this.wait(this.at(id).stop());
      this.servers.delete(id);
    }
  }

  async restart(
    id: string,
    options: Partial<ServerOptions<S, R>> = {},
  ): Promise<RunningServer<S, R>> {
    await this.wait(this.at(id).stop());
    return this.start(id, options);
  }

  async leader(): Promise<RunningServer<S, R>> {
    const find = () =>
      [...this.servers.values()].find((it) => {
        const { role, trouble, appliedIndex, lastIndex } = it.status();
        return role === "leader" && !trouble && appliedIndex === lastIndex;
      });
    await this.until(find);
    await this.run(10);
    // A rival that campaigned at the same moment may have deposed it meanwhile.
    return find() ?? this.leader();
  }

  follower(): RunningServer<S, R> {
    return [...this.servers.values()].find(
      (it) => it.status().role === "follower",
    ) as RunningServer<S, R>;
  }

  /** Proposes at a steady rate. Each command must succeed. */
  async load(
    leader: RunningServer<S, R>,
    perSecond: number,
    seconds: number,
    command = "x",
  ): Promise<void> {
    const calls: Promise<R>[] = [];
    const together = Math.ceil(perSecond / 100);
    while (calls.length < perSecond * seconds) {
      for (let count = 0; count < together; count++) calls.push(leader.propose(command));
      await this.run((1000 * together) / perSecond);
    }
    await this.wait(Promise.all(calls));
  }
}
