/** A cluster of programs that embed a server. No start names a member that was added later. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Status as Embedded } from "../../../shell/index.ts";
import { exportSources, REPOSITORY } from "../../compatibility/clone.ts";
import { LATEST_RELEASE } from "../../compatibility/releases.ts";
import { CLUSTER } from "../../e2e/partitions/network.ts";
import { type ExitStatus, ServerProcess } from "../../e2e/server-process.ts";
import { BOOTSTRAP_MEMBERS, Fleet, type Status } from "../fleet.ts";
import type { Workload } from "../programs.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";
import { Deposits, type Reply } from "./deposits.ts";
import type { Settings } from "./program.ts";

const PROGRAM = join(import.meta.dirname, "program.ts");
/** It starts faster than its sources. */
const BUILT = join(REPOSITORY, "dist/shell/index.js");
const CLIENTS_OF_A_SERVER = 4;
const REST_MS = 80;

export class EmbeddedCluster extends Fleet {
  readonly deposits = new Deposits();
  readonly #workload: Workload;
  readonly #runs: { readonly id: string; readonly process: ServerProcess }[] = [];
  readonly #waiting = new Map<ServerProcess, Map<number, (reply: Reply) => void>>();
  #founders: Readonly<Record<string, string>> = {};
  #serial = 0;
  #isOver = false;

  constructor(directory: string, workload: Workload) {
    super(directory);
    this.#workload = workload;
  }

  /** Starts the first members. Those of the earlier release are then upgraded, one by one. */
  async found(say: (text: string) => void): Promise<void> {
    const { earlier } = this.#workload;
    if (earlier) exportSources(LATEST_RELEASE, join(this.directory, LATEST_RELEASE));
    for (let at = 0; at < BOOTSTRAP_MEMBERS; at++) this.add(true).runsEarlier = earlier;
    this.#founders = Object.fromEntries(this.servers.map(({ id, place }) => [id, place.peer]));
    await this.startAll();
    await this.isWell();
    for (const server of this.servers.filter((it) => it.runsEarlier)) {
      say(`${server.id} is upgraded`);
      await this.works(400);
      await server.process?.end("SIGTERM");
      server.runsEarlier = false;
      await this.start(server);
      await this.isWell();
    }
  }

  async begin(server: Server): Promise<"serves" | ExitStatus> {
    const { id, place, isBootstrapMember, runsEarlier } = server;
    const members = { ...(isBootstrapMember && this.#founders), [id]: place.peer };
    const dataDir = server.disk.data;
    const settings: Settings = {
      entry: runsEarlier ? join(this.directory, LATEST_RELEASE, "shell/index.ts") : BUILT,
      isStored: this.#workload.stored,
      repeatsBlindly: this.#workload.plant === "blind-retries",
      tlsFiles: await this.network.flags(id, this.directory),
      options: {
        id,
        cluster: CLUSTER,
        members,
        dataDir,
        join: !isBootstrapMember,
        ...(isBootstrapMember && !runsEarlier && { create: true }),
      },
    };
    const words = [process.execPath, PROGRAM, JSON.stringify(settings)];
    const own = new ServerProcess([...this.network.prefix(server.host), ...words]);
    this.#runs.push({ id, process: own });
    const begun = await this.soon(`${id} starts`, server.runs(own, true));
    if (begun !== "serves") return begun;
    this.#listenTo(own);
    for (let at = 0; at < CLIENTS_OF_A_SERVER; at++) {
      // One client of each server has no session.
      void this.#deposit(own, runsEarlier || at === 0 ? "propose" : "deposit");
    }
    return begun;
  }

  #listenTo(own: ServerProcess): void {
    const waiting = new Map<number, (reply: Reply) => void>();
    this.#waiting.set(own, waiting);
    own.child.on("message", ({ serial, ...reply }: Reply & { serial: number }) => {
      waiting.get(serial)?.(reply);
      waiting.delete(serial);
    });
    void own.ended.then(() => {
      this.#waiting.delete(own);
      for (const answer of waiting.values()) answer({ error: "Ended" });
    });
  }

  async #deposit(own: ServerProcess, call: string): Promise<void> {
    while (own.isRunning && !this.#isOver) {
      await this.deposits.make(call, (command) => this.#ask(own, call, [command]));
      await sleep(REST_MS);
    }
  }

  #ask(own: ServerProcess | null, name: string, given: readonly unknown[]): Promise<Reply> {
    const waiting = own && this.#waiting.get(own);
    if (!waiting) return Promise.resolve({ error: "Ended" });
    const serial = ++this.#serial;
    own.child.send([serial, name, given], () => {});
    return new Promise((answer) => waiting.set(serial, answer));
  }

  /** Calls a method of the embedded server. */
  call(server: Server, name: string, ...given: readonly unknown[]): Promise<Reply> {
    return this.#ask(server.process, name, given);
  }

  async #answer<T>(what: string, server: Server, name: string): Promise<T> {
    const reply = await this.until(`${server.id} ${what}`, async () => {
      const it = await this.call(server, name);
      return it.error === undefined ? it : null;
    });
    return reply.value as T;
  }

  async start(server: Server): Promise<void> {
    const begun = await this.begin(server);
    if (begun === "serves") return;
    const words = server.process?.said.join("\n");
    throw new Violation(`${server.id} does not start again: ${JSON.stringify(begun)}: ${words}`);
  }

  async status(server: Server): Promise<(Status & Embedded) | null> {
    const status = (await this.call(server, "status")).value as Embedded | undefined;
    if (status === undefined) return null;
    return { ...status, leader: status.leaderId === null ? null : { id: status.leaderId } };
  }

  async write(_: string, value: string): Promise<void> {
    const { process: own } = this.servers.findLast((it) => it.isHealthy) as Server;
    await this.deposits.make("deposit", (it) => this.#ask(own, "deposit", [it]), value);
  }

  async works(count = 20): Promise<void> {
    const goal = this.deposits.acknowledged + count;
    await this.until("clients go on", async () => this.deposits.acknowledged >= goal || null);
  }

  /** Also checks the deposits that each server has. */
  async answersAll(): Promise<void> {
    const last = this.#serial;
    const open = () => [...this.#waiting.values()].flatMap((it) => [...it.keys()]);
    await this.until("all calls end", async () => open().every((it) => it > last) || null);
    for (const server of this.servers) {
      await this.deposits.check(() => this.#answer("answers a read", server, "deposits"));
    }
  }

  async takesSnapshot(server: Server): Promise<void> {
    await this.#answer("takes a snapshot", server, "takeSnapshot");
  }

  protected assertNoneHasDiverged(): void {
    for (const { id, process: own, complaint } of this.servers) {
      const alarm = complaint ?? own?.events.find(({ code }) => code === "states-differ");
      if (alarm !== undefined) throw new Violation(`${id}: ${alarm.message}`);
    }
  }

  override async stop(): Promise<void> {
    this.#isOver = true;
    await this.answersAll();
    await super.stop();
  }

  /** Returns the file. */
  saveLogs(): string {
    const file = join(this.directory, "servers.log");
    const texts = this.#runs.map(({ id, process: it }) => [`# ${id}`, ...it.said].join("\n"));
    writeFileSync(file, texts.join("\n"));
    return file;
  }
}
