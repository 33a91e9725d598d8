/**
 * Puts three servers of the service through what needs the most memory. Each value has a `€`, so
 * V8 stores it with two bytes a character, in the state and in the log.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { makePromiseClient, type PromiseClient } from "../../service/client/index.ts";
import { snapshotDefaults } from "../../shell/runtime/make-server.ts";
import { cleanUp, makeTempDirectory } from "../shell/process.ts";
import { NarrowLink } from "./narrow-link.ts";
import { type Peaks, ServerProcess } from "./process.ts";

export interface TrialOptions {
  /** The file of the command `quorate`. */
  readonly main: string;
  /** The size of all values together, and of each. */
  readonly dataBytes: number;
  readonly valueBytes: number;
  /** The memory of each server. Half of it is heap, as in a container. */
  readonly memoryBytes: number;
  /** Seven free ports. */
  readonly ports: readonly number[];
}

/** The highest figures of any server during one phase. */
export interface Phase extends Peaks {
  readonly name: string;
  /** The leader holds the longest log that it ever keeps for a follower. */
  readonly hasLongestLog: boolean;
}

/** Yields each phase at its end. Throws if a server ends by itself, as it does at a full heap. */
export async function* memoryTrial(options: TrialOptions): AsyncGenerator<Phase> {
  const trial = new Trial(options);
  try {
    yield await trial.measure("load the data", () => trial.load());
    yield await trial.measure("a restart, and a catch-up by snapshot", () => trial.catchUp());
    yield await trial.measure("the longest log for a follower", () => trial.lagFarthest(), true);
    yield await trial.measure("a restart of all with that log", () => trial.restartAll(), true);
    yield await trial.measure("a follower at 55 % of the speed", () => trial.outrunFollower());
  } finally {
    await trial.close();
  }
}

/** The bytes of values that are written at the same time. */
const BYTES_IN_FLIGHT = 400_000;

class Trial {
  readonly #options: TrialOptions;
  readonly #servers: readonly ServerProcess[];
  readonly #leader: ServerProcess;
  /** The other servers reach it through `#link`. */
  readonly #follower: ServerProcess;
  readonly #link: NarrowLink;
  readonly #client: PromiseClient;
  /** The log from which a snapshot is due, and the lag up to which a leader keeps its log. */
  readonly #usualLog: number;
  readonly #allowedLag: number;
  #puts = 0;
  #isClosed = false;

  constructor(options: TrialOptions) {
    const { main, dataBytes, memoryBytes, ports } = options;
    const folder = makeTempDirectory();
    const urlOf = (at: number): string => `http://127.0.0.1:${ports[at + 3]}`;
    const members = [0, 1, 2].map((at) => `n${at + 1}=127.0.0.1:${ports[at]}@${urlOf(at)}`);
    const heap = Math.floor(memoryBytes / 2 / 2 ** 20);
    const serverAt = (at: number, ...more: string[]): ServerProcess => {
      const id = `n${at + 1}`;
      return new ServerProcess(id, urlOf(at), [
        ...[`--max-old-space-size=${heap}`, "--max-semi-space-size=16", main, "serve", "--create"],
        ...["--id", id, "--cluster", "memory", "--data-dir", join(folder, id), "--insecure"],
        ...["--members", members.join(), "--election-timeout", "5000", ...more],
      ]);
    };
    this.#options = options;
    this.#leader = serverAt(0);
    this.#follower = serverAt(2, "--peer-listen", `127.0.0.1:${ports[6]}`);
    this.#servers = [this.#leader, serverAt(1), this.#follower];
    this.#link = new NarrowLink(ports[6] as number);
    this.#client = makePromiseClient({ endpoints: [urlOf(0), urlOf(1)], deadline: 120_000 });
    this.#usualLog = Math.max(snapshotDefaults.maxLogChars, dataBytes);
    this.#allowedLag = snapshotDefaults.maxLogChars + 2 * dataBytes;
  }

  async measure(name: string, work: () => Promise<void>, hasLongestLog = false): Promise<Phase> {
    const done = work().then(() => true);
    for (let isDone = false; !isDone;) {
      isDone = await Promise.race([done, sleep(200, false)]);
      await Promise.all(this.#servers.map((it) => it.sample()));
      const failure = this.#servers.find((it) => it.failure !== null)?.failure;
      if (failure) throw new Error(`${name}: ${failure}`);
    }
    const all = this.#servers.map((it) => it.takePeaks());
    const live = Math.max(...all.map((it) => it.live));
    const resident = Math.max(...all.map((it) => it.resident));
    const warnings = all.flatMap((it) => it.warnings);
    return { name, live, resident, warnings, hasLongestLog };
  }

  async load(): Promise<void> {
    await this.#link.listen(this.#options.ports[2] as number);
    await this.#startAll();
    await this.#write(this.#options.dataBytes);
    await this.#snapshotOn(this.#servers);
  }

  /** Goes on until the leader has given the follower up. That then gets a snapshot as it runs. */
  async outrunFollower(): Promise<void> {
    await this.#expectInstall(async () => {
      this.#link.narrow();
      const speed = 0.55;
      await this.#write((1.1 * this.#allowedLag) / (1 - speed), speed);
      await this.#snapshotOn(this.#servers.slice(0, 2));
      this.#link.grant(Number.POSITIVE_INFINITY);
    });
  }

  /** The follower restores its own snapshot and a long log, and then the leader's snapshot. */
  async catchUp(): Promise<void> {
    await this.#write(0.9 * this.#usualLog);
    await this.#follower.kill();
    await this.#write(this.#options.valueBytes);
    await this.#snapshotOn(this.#servers.slice(0, 2));
    await this.#expectInstall(async () => {
      this.#follower.start();
      await this.#write(0.2 * this.#usualLog);
    });
  }

  /**
   * The leader takes a snapshot when the follower has passed a log of the usual length, and keeps
   * that log until the follower has passed the snapshot too. So the log has the lag twice.
   */
  async lagFarthest(): Promise<void> {
    await this.#snapshotOn(this.#servers);
    // The leader sees a larger lag, because the follower acknowledges only whole messages.
    const lag = 0.9 * this.#allowedLag - 3e6;
    const slowSpeed = 0.3;
    const log = this.#usualLog + 2 * lag;
    this.#link.narrow();
    const first = lag / (1 - slowSpeed);
    await this.#write(first, slowSpeed);
    await this.#write(0.97 * log - first, 1);
    const leader = this.#leader;
    const entries = (await leader.metric("last_index")) - (await leader.metric("snapshot_index"));
    if (entries * this.#options.valueBytes < 0.9 * log)
      throw new Error(
        `the leader has kept only ${entries} entries, so this trial shows too little`,
      );
  }

  async restartAll(): Promise<void> {
    await Promise.all(this.#servers.map((it) => it.kill()));
    this.#link.grant(Number.POSITIVE_INFINITY);
    await this.#startAll();
    await this.#snapshotOn(this.#servers);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#client.close();
    await Promise.all(this.#servers.map((it) => it.kill()));
    this.#link.close();
    await cleanUp();
  }

  async #startAll(): Promise<void> {
    for (const server of this.#servers) server.start();
    for (const server of this.#servers) await this.#until(() => server.isReady());
    if ((await this.#client.status()).leader?.id !== "n1") await this.#client.transfer("n1");
  }

  /** Overwrites the keys in turn. A narrow link gets the share `speed` of what is written. */
  async #write(bytes: number, speed = 0): Promise<void> {
    const { dataBytes, valueBytes } = this.#options;
    const end = this.#puts + Math.ceil(bytes / valueBytes);
    const writer = async (): Promise<void> => {
      while (this.#puts < end) {
        const put = this.#puts++;
        const key = `key ${put % Math.floor(dataBytes / valueBytes)}`;
        await this.#client.put(key, `${put} €`.padEnd(valueBytes - 2, "x"));
        this.#link.grant(speed * valueBytes);
      }
    };
    await Promise.all(Array.from({ length: Math.ceil(BYTES_IN_FLIGHT / valueBytes) }, writer));
  }

  async #snapshotOn(servers: readonly ServerProcess[]): Promise<void> {
    for (const server of servers) {
      await this.#until(() => server.isReady());
      const client = makePromiseClient({ endpoints: [server.url], deadline: 120_000 });
      await client.snapshot().finally(() => client.close());
    }
  }

  async #expectInstall(work: () => Promise<void>): Promise<void> {
    const installed = (): Promise<number> => this.#follower.metric("snapshots_installed_total");
    const before = await installed();
    await work();
    await this.#until(() => this.#follower.isReady());
    if ((await installed()) === before) throw new Error("the follower has needed no snapshot");
  }

  async #until(holds: () => Promise<boolean>): Promise<void> {
    while (!this.#isClosed && !(await holds())) await sleep(100);
  }
}
