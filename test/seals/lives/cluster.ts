/** What the operator and the callers of a cluster do, and what they expect of it. */
import { deepStrictEqual } from "node:assert";
import type { Loose } from "../corpus/program.ts";
import { type Build, partsOf, viewOf } from "./build.ts";
import { type Applied, SingleCopy } from "./single-copy.ts";
import type { Running, Site } from "./sites.ts";
import { sleep } from "./virtual-time.ts";

/** Servers compare their states at most once a second. */
const REST_MS = 1500;
const PATIENCE_MS = 120_000;

type Member = Running & { readonly build: Build };

export class Cluster {
  site: Site;
  readonly members = new Map<string, Member>();
  readonly log: Applied[] = [];
  /** A server with a planted fault. Nothing is expected of it. */
  suspect: string | null = null;
  #step = "the first start";
  #session: { readonly client: number; number: number } | null = null;
  readonly #copies = new Map<Build, SingleCopy>();
  readonly #failures = new Map<Member, string>();

  constructor(site: Site) {
    this.site = site;
  }

  /** Runs `life`, names the step at which it fails, and ends all servers. */
  async live<T>(life: () => Promise<T>): Promise<T> {
    const hang = Promise.withResolvers<never>();
    setTimeout(() => hang.reject(new Error("a call hangs")), 10 * PATIENCE_MS);
    try {
      return await Promise.race([life(), hang.promise]);
    } catch (cause) {
      const troubles = [...this.members.keys()].flatMap((id) => this.troubleOf(id) ?? []);
      throw new Error([`at ${this.#step}: ${cause}`, ...troubles].join("\n"), { cause });
    } finally {
      await this.end("kill");
    }
  }

  /** Each step is followed by a rest, so that the servers compare what it has left. */
  async step(name: string, work: () => Promise<unknown>): Promise<void> {
    this.#step = name;
    await work();
    for (let third = 0; third < 3; third++) {
      await sleep(REST_MS / 3);
      this.#assertServing();
    }
  }

  /** Why a server that should run does not serve. */
  troubleOf(id: string): string | undefined {
    const member = this.members.get(id)!;
    const trouble = this.#failures.get(member) ?? member.server.status().trouble;
    return trouble && `${id} does not serve: ${trouble}`;
  }

  async launch(id: string, build: Build): Promise<void> {
    const member = { ...(await this.site.start(id, build)), build };
    this.members.set(id, member);
    member.server.failed.then((why: Error) => this.#failures.set(member, String(why.cause ?? why)));
  }

  /** Starts servers, and waits until they serve in the highest version that all members have. */
  async start(build: Build, ids = this.site.founders): Promise<void> {
    for (const id of ids) await this.launch(id, build);
    await this.#until("a leader", () => this.#findLeader());
    for (const id of ids) await this.#ready(id);
    const members = [...this.members.values()];
    const version = Math.min(...members.map((it) => partsOf(it.build).version ?? 0));
    await this.#until(`version ${version}`, () =>
      members.every((it) => (it.server.status().machineVersion ?? 0) >= version),
    );
  }

  async end(how: "stop" | "kill", ids: readonly string[] = [...this.members.keys()]) {
    const ending = ids.map((id) => this.members.get(id)!);
    for (const id of ids) this.members.delete(id);
    await Promise.all(ending.map((it) => it.end(how)));
  }

  /** Goes on at another site, as after a restore, which ends all sessions. */
  moveTo(site: Site): void {
    this.site = site;
    this.#session = null;
  }

  async leader(): Promise<Member> {
    const id = await this.#until("a leader", () => this.#findLeader());
    await this.#ready(id);
    return id === this.#findLeader() ? this.members.get(id)! : this.leader();
  }

  /** Sends the next `count` commands of the program in `build`. */
  async send({ program }: Build, count: number): Promise<void> {
    for (let sent = 0; sent < count; sent++) {
      const command = program.command(this.log.length);
      const { server, encode, build } = await this.leader();
      const text = program.maxSessions
        ? await this.#inSession(server, build, encode(command))
        : encode(command);
      const version = server.status().machineVersion ?? 0;
      const applied = this.#nextIndex(server);
      try {
        const response = await server.propose(text);
        program.use?.(response);
      } catch (error) {
        if (!program.throws || (error as Loose)._tag !== "MachineFailed") throw error;
      }
      this.log.push({ command, version, index: await applied });
    }
  }

  async read(id: string): Promise<unknown> {
    const { server, build } = this.members.get(id)!;
    return viewOf(build, await server.read());
  }

  /** Each read must give what a single copy of that server's program gives. */
  async check(ids: readonly string[] = [...this.members.keys()]): Promise<void> {
    await this.leader();
    for (const id of ids) {
      await this.#ready(id);
      const { build } = this.members.get(id)!;
      if (!this.#copies.has(build)) this.#copies.set(build, new SingleCopy(build));
      deepStrictEqual(await this.read(id), this.#copies.get(build)!.viewAfter(this.log));
    }
  }

  async snapshot(id: string): Promise<void> {
    if (this.site.isPortable) return;
    await this.#ready(id);
    await this.members.get(id)!.server.takeSnapshot();
  }

  async add(id: string, build: Build): Promise<void> {
    const voters = [...this.members.keys()];
    const { server } = await this.leader();
    await this.launch(id, build);
    if (!this.site.isPortable) return server.addMember(id, this.site.addressOf(id));
    await server.changeMembers({ voters, learners: [id] });
    await this.#ready(id);
    await sleep(REST_MS);
    await server.changeMembers({ voters: [...voters, id], learners: [] });
  }

  async #inSession(server: Loose, { release: { library } }: Build, text: string) {
    this.#session ??= { client: (await server.propose(library.openSession)).client, number: 0 };
    return library.sessionCommand(this.#session.client, ++this.#session.number, text);
  }

  /** The index of the next command that `server` applies. */
  async #nextIndex(server: Loose): Promise<number> {
    if (this.site.isPortable) {
      const { promise, resolve } = Promise.withResolvers<Loose>();
      const cancel = server.onApplied(resolve);
      return (await promise.finally(cancel)).index;
    }
    for await (const { index } of server.subscribe()) return index;
    return Number.NaN;
  }

  #findLeader(): string | undefined {
    const statuses = [...this.members].map(([id, it]) => ({ ...it.server.status(), id }));
    const term = Math.max(...statuses.map((it) => it.term));
    return statuses.find((it) => it.role === "leader" && it.term === term)?.id;
  }

  #ready(id: string): Promise<void> {
    return this.members.get(id)!.server.ready();
  }

  #assertServing(): void {
    const ids = [...this.members.keys()].filter((id) => id !== this.suspect);
    if (ids.some((id) => this.troubleOf(id))) throw new Error("a healthy server refuses");
  }

  async #until<T>(what: string, find: () => T): Promise<NonNullable<T>> {
    for (let waited = 0; waited < PATIENCE_MS; waited += 100) {
      const found = find();
      if (found) return found;
      await sleep(100);
    }
    throw new Error(`waited in vain for ${what}`);
  }
}
