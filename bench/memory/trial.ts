/**
 * Puts three servers of the service through what needs the most memory. They have the default limit
 * on their data, so the trial also fails if that refuses a write.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { makePromiseClient, type PromiseClient } from "../../service/client/index.ts";
import { cleanUp, makeTempDirectory } from "../shell/process.ts";
import { NarrowLink } from "./narrow-link.ts";
import { type Peaks, ServerProcess } from "./process.ts";
import { Workload, type WorkloadOptions } from "./workload.ts";

export interface TrialOptions extends WorkloadOptions {
  /** The file of the command `quorate`. */
  readonly main: string;
  /** Seven free ports. */
  readonly ports: readonly number[];
}

/** The highest figures of any server during one phase. */
export interface Phase extends Peaks {
  readonly name: string;
  /** The leader may hold the longest log that it ever keeps for a follower. */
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
    yield await trial.measure(
      "a follower at 55 % of the speed",
      () => trial.outrunFollower(),
      true,
    );
  } finally {
    await trial.close();
  }
}

/** The bytes of values that are written at the same time. */
const BYTES_IN_FLIGHT = 400_000;
const MOST_IN_FLIGHT = 512;

class Trial {
  readonly #options: TrialOptions;
  readonly #servers: readonly ServerProcess[];
  readonly #leader: ServerProcess;
  /** The other servers reach it through `#link`. */
  readonly #follower: ServerProcess;
  readonly #link: NarrowLink;
  readonly #client: PromiseClient;
  readonly #workload: Workload;
  #puts = 0;
  #isClosed = false;

  constructor(options: TrialOptions) {
    const { main, memoryBytes, ports } = options;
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
    this.#workload = new Workload(options);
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
    await this.#write(this.#workload.keys);
    await this.#snapshotOn(this.#servers);
  }

  /** Goes on until the leader has given the follower up. That then gets a snapshot as it runs. */
  async outrunFollower(): Promise<void> {
    await this.#expectInstall(async () => {
      this.#link.narrow();
      const speed = 0.55;
      const { allowedLag, longestLog } = this.#workload;
      await this.#write(Math.min((1.1 * allowedLag) / (1 - speed), 1.6 * longestLog), speed);
      await this.#snapshotOn(this.#servers.slice(0, 2));
      this.#link.grant(Number.POSITIVE_INFINITY);
    });
  }

  /** The follower restores its own snapshot and a long log, and then the leader's snapshot. */
  async catchUp(): Promise<void> {
    await this.#write(0.9 * this.#workload.usualLog);
    await this.#follower.kill();
    await this.#write(1);
    await this.#snapshotOn(this.#servers.slice(0, 2));
    await this.#expectInstall(async () => {
      this.#follower.start();
      await this.#write(0.2 * this.#workload.usualLog);
    });
  }

  /**
   * The leader takes a snapshot when the follower has passed a log of the usual length, and keeps
   * that log until the follower has passed the snapshot too. So the log has the lag twice, if the
   * heap has room for that.
   */
  async lagFarthest(): Promise<void> {
    await this.#snapshotOn(this.#servers);
    const { longestLog, safeLag } = this.#workload;
    const slowSpeed = 0.3;
    const puts = 0.95 * longestLog;
    this.#link.narrow();
    const first = Math.min(puts, safeLag / (1 - slowSpeed));
    await this.#write(first, slowSpeed);
    await this.#write(puts - first, 1);
    const leader = this.#leader;
    const entries = (await leader.metric("last_index")) - (await leader.metric("snapshot_index"));
    if (entries < 0.9 * longestLog)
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

  /** A narrow link gets the share `speed` of what is written. */
  async #write(puts: number, speed = 0): Promise<void> {
    const workload = this.#workload;
    const end = this.#puts + Math.ceil(puts);
    const writer = async (): Promise<void> => {
      while (this.#puts < end) {
        const put = this.#puts++;
        await this.#client.put(workload.keyOf(put), workload.valueOf(put));
        this.#link.grant(speed * workload.wireBytes);
      }
    };
    const length = Math.min(Math.ceil(BYTES_IN_FLIGHT / workload.wireBytes), MOST_IN_FLIGHT);
    await Promise.all(Array.from({ length }, writer));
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
