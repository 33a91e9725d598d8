/** A cluster of the key-value service, and its clients, for the nemesis. */

import { execFile } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { makePromiseClient, type PromiseClient } from "../../service/client/index.ts";
import type { ErrorCode } from "../../shell/base/codes.ts";
import { tagOfMessage } from "../../shell/base/codes.ts";
import { Load, request } from "../e2e/load.ts";
import { CLUSTER } from "../e2e/partitions/network.ts";
import { TOKEN, tokenFlags } from "../e2e/partitions/servers.ts";
import { type ExitStatus, ServerProcess, serve } from "../e2e/server-process.ts";
import { isAlarm, type LogEvent, peersOf } from "./events.ts";
import { BOOTSTRAP_MEMBERS, Fleet, type Status } from "./fleet.ts";
import type { Programs } from "./programs.ts";
import { RELEASE, versionOfRelease } from "./releases/machine.ts";
import type { Server } from "./server.ts";
import { Violation } from "./violation.ts";

/** An operator's mistake in starting a server. */
export interface OperatorError {
  readonly dataDir?: string;
  readonly joins?: boolean;
}

/** A server has ended by itself, or does not participate. */
export interface Refusal {
  readonly kind: "refused";
  readonly why: string;
  readonly code: ErrorCode | undefined;
}

/** The outcome of starting a server on data that may be corrupt. */
export type StartOutcome = { readonly kind: "well" } | Refusal;

export class Cluster extends Fleet {
  /** The servers whose stored machine was harmed, so that an alarm about them is right. */
  readonly damagedMachines = new Set<string>();
  /** The servers that have a file which was harmed. */
  readonly damagedDirectories = new Set<string>();
  readonly client: PromiseClient;
  readonly load: Load;
  readonly #tokens: readonly string[];
  readonly #programs: Programs;
  /** The name of the cluster, and the journals of its servers. A restore begins another one. */
  readonly generations: { readonly name: string; readonly journals: string[] }[] = [
    { name: CLUSTER, journals: [] },
  ];
  /** Each start of a server. */
  readonly runs: { readonly process: ServerProcess; readonly release: number }[] = [];
  /** The voters, as the cluster last listed them. */
  voters: readonly string[] = [];
  /** Gives stopped replicas the code that they ask for. Null if there is only one release. */
  mend: (() => Promise<void>) | null = null;
  /** The highest version of the machine that all members have had at one time. */
  commonVersion = 0;
  readonly #inFlight = new Set<Promise<void>>();
  isPaused = false;
  /** Clients begin no more requests. */
  isOver = false;

  private constructor(directory: string, programs: Programs, load: LoadSettings) {
    super(directory);
    this.#programs = programs;
    this.#tokens = tokenFlags(directory);
    const { urls } = this.network;
    this.client = this.newClient();
    const rests = { restMs: 40, retryMs: 200 };
    this.load = new Load(urls, 8, { staying: urls.length, token: TOKEN, ...rests, ...load });
  }

  static async found(directory: string, programs: Programs, load: LoadSettings): Promise<Cluster> {
    const cluster = new Cluster(directory, programs, load);
    for (let at = 0; at < BOOTSTRAP_MEMBERS; at++) cluster.add(true);
    cluster.voters = cluster.servers.map(({ id }) => id);
    await cluster.startAll();
    return cluster;
  }

  /** Makes a request beside those of `load`, unless clients pause. */
  async unlessPaused(ask: () => Promise<void>): Promise<void> {
    if (this.isPaused) return;
    const asked = ask();
    this.#inFlight.add(asked);
    await asked.finally(() => this.#inFlight.delete(asked));
  }

  /** Does `work` while no client has a request in flight. */
  async pausedFor<T>(work: () => Promise<T>): Promise<T> {
    this.isPaused = true;
    try {
      await Promise.all(this.#inFlight);
      return await this.load.pausedFor(work);
    } finally {
      this.isPaused = false;
    }
  }

  /** A client with sessions of its own. */
  newClient(): PromiseClient {
    // No packet leaves the namespaces of the test.
    const access = { token: TOKEN, proxyEncrypts: true };
    return makePromiseClient({ endpoints: this.network.urls, ...access, deadline: 30_000 });
  }

  protected override add(isBootstrapMember: boolean): Server {
    const others = this.servers;
    const server = super.add(isBootstrapMember);
    server.release = Math.max(0, ...others.map(({ release }) => release));
    server.runsEarlier = this.#programs.earlier !== null && others.every((it) => it.runsEarlier);
    return server;
  }

  #programOf({ runsEarlier }: Server): readonly string[] {
    const { today, earlier } = this.#programs;
    return runsEarlier && earlier !== null ? earlier : today;
  }

  #noteVersions(): void {
    const oldest = Math.min(...this.servers.map(({ release }) => release));
    this.commonVersion = Math.max(this.commonVersion, versionOfRelease(oldest));
  }

  get #generation(): Cluster["generations"][number] {
    return this.generations.at(-1) as Cluster["generations"][number];
  }

  /** The flags that say who a server is, and where all are. */
  #placeFlags({ id }: Server, dataDir: string): readonly string[] {
    const members = this.servers.map(({ place: it }) => `${it.id}=${it.peer}@${it.client}`);
    const names = ["--id", id, "--cluster", this.#generation.name];
    return [...names, "--members", members.join(","), "--data-dir", dataDir];
  }

  /** Starts a server. Without a journal, where its data is not what it should be. */
  async begin(
    server: Server,
    isJournaled = true,
    mistake: OperatorError = {},
  ): Promise<"serves" | ExitStatus> {
    const { id, host, disk, isBootstrapMember } = server;
    const { dataDir = disk.data, joins = !isBootstrapMember } = mistake;
    const { name, journals } = this.#generation;
    const journal = join(this.directory, "journals", name, id);
    if (isJournaled && !journals.includes(journal)) journals.push(journal);
    this.#noteVersions();
    const flags = [
      ...this.#placeFlags(server, dataDir),
      ...["--log-format", "json", ...this.#tokens, ...(joins ? ["--join"] : [])],
      ...(await this.network.flags(id, this.directory, name)),
      ...(isJournaled ? ["--journal", journal] : []),
    ];
    const process = new ServerProcess([
      ...this.network.prefix(host),
      ...["env", `${RELEASE}=${server.release}`],
      // An operator has left it on. As a variable, so that a release without it starts too.
      `QUORATE_CREATE=${!joins}`,
      "QUORATE_PROXY_ENCRYPTS=true",
      ...serve(flags, this.#programOf(server)),
    ]);
    this.runs.push({ process, release: server.release });
    return await this.soon(`${id} starts`, server.runs(process, isJournaled));
  }

  /** Starts a server, which must serve, or ask for another release. */
  async start(server: Server): Promise<void> {
    const begun = await this.begin(server);
    if (begun === "serves" || (this.mend && server.complaint)) return;
    const words = server.process?.said.join("\n");
    throw new Violation(`${server.id} does not start again: ${JSON.stringify(begun)}: ${words}`);
  }

  async status({ place }: Server): Promise<Status | null> {
    const reply = await request("GET", `${place.client}/v1/status`, undefined, TOKEN);
    return reply.status === 200 ? (reply.body as unknown as Status) : null;
  }

  /** While all have run one machine, no replica differs or must stop. @throws Violation */
  protected assertNoneHasDiverged(): void {
    if (this.runs.some(({ release }) => release > 0)) return;
    this.#assertNoFalseAlarm();
    const stopped = this.servers.find((it) => it.hasOwnData && it.disk.isSound && it.complaint);
    if (stopped === undefined) return;
    const why = stopped.complaint?.message;
    throw new Violation(`${stopped.id} stops, although release 0 should do: ${why}`);
  }

  #assertNoFalseAlarm(): void {
    for (const { id, hasOwnData, disk, process } of this.servers) {
      if (!hasOwnData || this.damagedMachines.has(id)) continue;
      const alarm = process?.events.find((it) => isAlarm(it) && !this.#isExcused(it, disk.isSound));
      if (alarm !== undefined) throw new Violation(`${id} raises a false alarm: ${alarm.message}`);
    }
  }

  /** Whether an alarm may be about harm that the nemesis has done. */
  #isExcused(alarm: LogEvent, isDiskSound: boolean): boolean {
    const peers = peersOf(alarm);
    if (peers.some((id) => this.damagedMachines.has(id))) return true;
    // A server that only knows that it differs from its leader names nobody.
    if (alarm.code === "states-differ") return peers.length === 0 && this.damagedMachines.size > 0;
    return !isDiskSound || [alarm.server, ...peers].some((id) => this.damagedDirectories.has(id));
  }

  /** A server stores a snapshot, and deletes what its log has before that. */
  async takesSnapshot({ id, place }: Server): Promise<void> {
    await this.until(`${id} takes a snapshot`, async () => {
      const reply = await request("POST", `${place.client}/v1/snapshot`, {}, TOKEN);
      return reply.status === 200 || null;
    });
  }

  /** Clients go on. */
  async works(operations = 20): Promise<void> {
    await this.soon("clients go on", this.load.progress(operations));
  }

  override async isWell(): Promise<void> {
    await this.mend?.();
    await super.isWell();
  }

  async write(key: string, value: string): Promise<void> {
    await this.client.put(key, value).catch(() => {});
  }

  /** No server leaves a request open. Clients pause between requests, so each is idle at times. */
  async answersAll(): Promise<void> {
    for (const { id, place } of this.servers) {
      await this.until(`${id} answers every request that it took`, async () => {
        const headers = { authorization: `Bearer ${TOKEN}` };
        const text = await fetch(`${place.client}/metrics`, { headers })
          .then((response) => response.text())
          .catch(() => "");
        return /^quorate_requests_pending 0$/m.test(text) || null;
      });
    }
  }

  /** Starts a server on data that may be corrupt, and waits for the outcome. */
  async startOutcome(
    server: Server,
    isJournaled: boolean,
    mistake: OperatorError = {},
  ): Promise<StartOutcome> {
    const begun = await this.begin(server, isJournaled, mistake);
    if (begun !== "serves") return refused(server, begun);
    const { commitIndex = 0 } = (await this.status(await this.leader())) ?? {};
    const { process: own } = server;
    return await this.until(`${server.id} is well, or says why not`, async () => {
      if (own?.isRunning !== true) return refused(server, (await own?.ended) as ExitStatus);
      const status = await this.status(server);
      if (status?.trouble !== undefined) {
        server.hasOwnData = false;
        return { kind: "refused", why: status.trouble, code: tagOfMessage(status.trouble) };
      }
      return (status?.appliedIndex ?? -1) >= commitIndex ? { kind: "well" } : null;
    });
  }

  /** A new server that does not run yet, and that takes itself for a bootstrap member. */
  falseBootstrapMember(): Server {
    return this.add(true);
  }

  /** Loses all data, and starts a cluster of another name from `file`, as an operator does. */
  async restore(file: string): Promise<void> {
    await this.killAll();
    this.generations.push({ name: `${CLUSTER}-${this.generations.length + 1}`, journals: [] });
    // Restored servers admit each other by their snapshots, so one release restores all.
    const program = this.#programOf(this.servers[0] as Server);
    for (const server of this.servers) {
      rmSync(server.disk.data, { recursive: true });
      const words = ["restore", file, ...this.#placeFlags(server, server.disk.data)];
      await promisify(execFile)(process.execPath, [...program, ...words]);
    }
    await this.startAll();
  }

  /** Lets a new server take the place of `old`, which may be dead. */
  async replace(old: Server): Promise<Server> {
    const next = await this.joining();
    await this.changes(`${next.id} replaces ${old.id}`, (voters) => {
      if (voters.includes(next.id) && !voters.includes(old.id)) return null;
      return this.client.members.replace(old.id, next.place);
    });
    await this.retire(old);
    return next;
  }

  /** Makes `server` a voter again, on an empty directory. It is restarted to get a journal. */
  async bringBack(server: Server): Promise<void> {
    await server.kill();
    this.damagedDirectories.delete(server.id);
    await this.start(server);
    let isBack = false;
    const replace = async () => {
      await this.client.members.replace(server.id, server.place);
      isBack = true;
    };
    await this.changes(`${server.id} returns`, () => (isBack ? null : replace()));
  }

  /** Asks for a membership change until `ask`, which is given the voters, has nothing to ask. */
  async changes(
    what: string,
    ask: (voters: readonly string[], learners: readonly string[]) => Promise<void> | null,
  ): Promise<void> {
    await this.until(what, async () => {
      try {
        const { voters, outgoingVoters, learners } = await this.client.members.list();
        this.voters = voters;
        const asked = outgoingVoters.length > 0 ? undefined : ask(voters, learners);
        if (asked === null) return true;
        await asked;
      } catch (error) {
        // It was refused, or nobody knows what came of it: look again.
        this.refusals.push(`${what}: ${(error as Error).message}`);
      }
      return null;
    });
  }

  override async retire(server: Server): Promise<void> {
    await super.retire(server);
    this.#noteVersions();
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.client.close();
  }
}

/** Seeds a bug into the clients, to show that the check can fail. */
export type LoadSettings = Pick<ConstructorParameters<typeof Load>[2] & object, "plant">;

/** A server that ends by itself says why, with the exit code of a failure. */
function refused(server: Server, { code, signal }: ExitStatus): StartOutcome {
  const failure = server.process?.events.findLast(({ event }) => event === "failed");
  if (code === 4 && failure) return { kind: "refused", why: failure.message, code: failure.code };
  throw new Violation(
    `${server.id} ended with ${code ?? signal}: ${server.process?.said.join("\n")}`,
  );
}
