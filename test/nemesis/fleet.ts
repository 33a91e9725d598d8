/** Real servers, each with its own host and disk. A subclass knows their program and its clients. */
import { Namespaces } from "../e2e/partitions/namespaces.ts";
import type { Link } from "../e2e/partitions/network.ts";
import type { ExitStatus } from "../e2e/server-process.ts";
import { Disk } from "./disk.ts";
import { Server } from "./server.ts";
import { Violation } from "./violation.ts";

const HOSTS: readonly string[] = ["h1", "h2", "h3", "h4", "h5"];
export const BOOTSTRAP_MEMBERS = 3;
/** The deadline of every wait: long enough for the busiest machine. */
const DEADLINE_MS = 900_000;

/** The fields of a status that the nemesis reads. */
export interface Status {
  readonly id: string;
  readonly role: string;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly leader: { readonly id: string } | null;
  readonly trouble?: string;
}

const wait = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

export abstract class Fleet {
  readonly directory: string;
  readonly network: Namespaces = new Namespaces(HOSTS);
  /** Why membership changes did not happen at once. */
  readonly refusals: string[] = [];
  readonly #servers = new Set<Server>();
  readonly #brokenLinks = new Set<string>();
  #names = 0;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Starts a server. */
  abstract begin(server: Server): Promise<"serves" | ExitStatus>;
  /** Starts a server, which must serve. */
  abstract start(server: Server): Promise<void>;
  abstract status(server: Server): Promise<Status | null>;
  /** One write of a client, whatever comes of it. */
  abstract write(key: string, value: string): Promise<void>;
  /** Clients go on. */
  abstract works(): Promise<void>;
  /** No server leaves a request open. */
  abstract answersAll(): Promise<void>;
  /** A server stores a snapshot, and deletes what its log has before that. */
  abstract takesSnapshot(server: Server): Promise<void>;
  /** @throws Violation */
  protected abstract assertNoneHasDiverged(): void;

  protected add(isBootstrapMember: boolean): Server {
    const id = `n${++this.#names}`;
    const [host] = this.spareHosts;
    if (host === undefined) throw new Error("no host is left");
    const server = new Server(id, host, new Disk(this.directory, id), isBootstrapMember);
    this.#servers.add(server);
    return server;
  }

  setLink(from: string, to: string, link: Link): void {
    this.network.set(from, to, link);
    this.#brokenLinks[link === "down" || link === "silent" ? "add" : "delete"](`${from}>${to}`);
  }

  reaches(from: Server, to: Server): boolean {
    return !this.#brokenLinks.has(`${from.host}>${to.host}`);
  }

  /** The members. */
  get servers(): readonly Server[] {
    return [...this.#servers];
  }

  get spareHosts(): readonly string[] {
    return HOSTS.filter((host) => !this.servers.some((server) => server.host === host));
  }

  /** Starts all that do not run. */
  async startAll(): Promise<void> {
    const stopped = this.servers.filter((server) => server.process?.isRunning !== true);
    await Promise.all(stopped.map((server) => this.start(server)));
  }

  /** Polls until there is a result, or the timeout. @throws Broken */
  async soon<T>(what: string, promise: Promise<T>): Promise<T> {
    const { promise: late, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(() => {
      const words = this.servers.map(({ id, process: it }) => `${id}: ${it?.said.slice(-3)}`);
      words.push(...this.refusals.slice(-3));
      reject(new Violation(`${what}: not in ${DEADLINE_MS / 1000} s\n${words.join("\n")}`));
    }, DEADLINE_MS);
    try {
      return await Promise.race([promise, late]);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Asks again until there is an answer. @throws Broken */
  async until<T>(what: string, ask: () => Promise<T | null>): Promise<T> {
    let isLate = false;
    const asking = async (): Promise<T> => {
      for (;;) {
        this.assertNoneHasDiverged();
        const answer = await ask();
        if (answer !== null || isLate) return answer as T;
        await wait(50);
      }
    };
    return await this.soon(what, asking()).finally(() => {
      isLate = true;
    });
  }

  /** The server that leads and says so. */
  async leader(): Promise<Server> {
    return await this.until("a server leads", async () => {
      const asked = this.servers.filter((server) => !server.isUnresponsive);
      const all = await Promise.all(asked.map((server) => this.status(server)));
      const leaders = all.filter((status) => status?.role === "leader");
      const latest = leaders.toSorted((a, b) => (b?.term ?? 0) - (a?.term ?? 0))[0];
      return asked.find(({ id }) => id === latest?.id) ?? null;
    });
  }

  /** Whether one leads, and the others follow and have what it has committed. */
  async areInStep(): Promise<boolean> {
    const statuses = () => Promise.all(this.servers.map((server) => this.status(server)));
    const leader = (await statuses()).find((it) => it?.role === "leader");
    if (!leader) return false;
    return (await statuses()).every(
      (it) =>
        it?.term === leader.term &&
        it.leader?.id === leader.id &&
        it.appliedIndex >= leader.commitIndex &&
        it.trouble === undefined,
    );
  }

  /** Ends all servers. */
  async killAll(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
  }

  /** All servers are in step, and clients go on. */
  async isWell(): Promise<void> {
    await this.until(
      "all servers follow one leader, and have its entries",
      async () => (await this.areInStep()) || null,
    );
    await this.works();
  }

  /** A new server, which is no member yet. */
  async joining(): Promise<Server> {
    const server = this.add(false);
    await this.start(server);
    return server;
  }

  /** Stops a server that is no member any more, and frees its host. */
  async retire(server: Server): Promise<void> {
    await server.kill();
    server.disk.discard();
    this.#servers.delete(server);
  }

  /** Ends all. @throws Violation where a server does not end well. */
  async stop(): Promise<void> {
    this.assertNoneHasDiverged();
    for (const { id, process: it } of this.servers) {
      const ending = it === null ? null : await this.soon(`${id} stops`, it.end("SIGTERM"));
      if (ending?.code !== 0) throw new Violation(`${id} ended with ${JSON.stringify(ending)}`);
    }
    for (const { disk } of this.servers) disk.discard();
  }
}
