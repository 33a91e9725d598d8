/** Three processes of `quorate/portable/node` under load, and their operator. */
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { MembersWanted } from "../../../portable/index.ts";
import { NAMES, type Reply, startClients } from "../../examples/list-clients.ts";
import { secret } from "../../portable/node/links.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { Violation } from "../violation.ts";
import { Host } from "./host.ts";

export class Cluster {
  readonly hosts: readonly Host[];
  readonly clients = startClients((name, command) => this.#call(name, command));
  readonly #acknowledged: string[] = [];
  readonly #violation = Promise.withResolvers<never>();

  private constructor(hosts: readonly Host[]) {
    this.hosts = hosts;
    // `works` reports it.
    this.#violation.promise.catch(() => {});
  }

  static async found(): Promise<Cluster> {
    const [first, folder] = [await freePort(), newFolder()];
    const ports = Object.fromEntries(NAMES.map((name, at) => [name, first + at]));
    const hosts = NAMES.map(
      (id) => new Host({ id, create: NAMES, directory: join(folder, id), secret, ports }),
    );
    onTestFinished(() => kill(hosts));
    for (const host of hosts) host.start();
    const cluster = new Cluster(hosts);
    await cluster.works(hosts);
    return cluster;
  }

  /** Clients write, and read at each of `hosts`. None of those may end meanwhile. */
  async works(hosts = this.hosts): Promise<void> {
    let isOver = false;
    const progress = this.clients.progress(hosts.map(({ name }) => name));
    const ending = until(() => isOver || hosts.some(({ why }) => why !== null));
    await Promise.race([this.#violation.promise, progress, ending]).finally(() => {
      isOver = true;
    });
    const ended = hosts.find(({ why }) => why !== null);
    if (ended) throw new Violation(`${ended.settings.id} has ended: ${ended.why}`);
  }

  /** Waits until `host` follows a leader, or has ended. Returns its reason in that case. */
  async refusalOf(host: Host): Promise<string | null> {
    await until(async () => (await host.status()).leaderId ?? host.why);
    return host.why;
  }

  /** Takes the way out that `why` names. The other two servers run. */
  async replace(host: Host, why: string): Promise<void> {
    expect(why).toMatch(/add the server under a new name/i);
    const voters = this.#ids;
    await host.kill();
    host.rename();
    host.start();
    await this.#change({ voters, learners: [host.settings.id] });
    await this.#change({ voters: this.#ids });
  }

  get #ids(): readonly string[] {
    return this.hosts.map(({ settings }) => settings.id);
  }

  async #change(given: MembersWanted): Promise<void> {
    await until(async () => {
      const calls = this.hosts.map((it) => it.call({ name: "changeMembers", given }));
      return (await Promise.all(calls)).includes(null);
    });
  }

  /** The check of the whole history comes at the end. This one names a loss at once. */
  async #call(name: string, command: string | null): Promise<Reply> {
    const host = this.hosts.find((it) => it.name === name) as Host;
    const earlier = this.#acknowledged.length;
    const call =
      command === null ? { name: "read" as const } : { name: "propose" as const, given: command };
    const reply = (await host.call(call)) as Reply;
    if (command !== null && typeof reply === "number") this.#acknowledged.push(command);
    if (!Array.isArray(reply)) return reply;
    const read = new Set(reply);
    const lost = this.#acknowledged.slice(0, earlier).filter((it) => !read.has(it)).length;
    if (lost > 0) this.#violation.reject(new Violation(`${lost} acknowledged commands are lost`));
    return reply;
  }
}

export async function kill(hosts: readonly Host[]): Promise<void> {
  await Promise.all(hosts.map((it) => it.kill()));
}
