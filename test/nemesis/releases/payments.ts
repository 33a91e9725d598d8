/** Clients that send each payment once, and the check that its outcome never changes. */
import { setTimeout as wait } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { request } from "../../e2e/load.ts";
import { TOKEN } from "../../e2e/partitions/servers.ts";
import type { Cluster } from "../cluster.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";
import { ATTEMPTS, BONUS, PAYMENTS } from "./machine.ts";

const REST_MS = 80;

/** What a client was told: the value of its key, `MachineFailed`, a refusal, or nothing. */
type Told = number | "failed" | "refused" | "unknown";

interface Page {
  readonly items: { readonly key: string; readonly value: string }[];
  readonly next: string | null;
}

export class Payments {
  readonly #cluster: Cluster;
  readonly #told = new Map<string, Told>();
  /** Payments that a stopped replica took for a success. */
  readonly #cited = new Set<string>();
  /** Whether clients send payments at which only some of the servers throw. */
  areDisputed = false;
  /** The version under which the last payment was acknowledged. */
  version = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    for (let client = 0; client < 2; client++) void this.#work();
  }

  async #work(): Promise<void> {
    while (!this.#cluster.isOver) {
      await this.#cluster.unlessPaused(() => this.#pay());
      await wait(REST_MS);
    }
  }

  async #pay(): Promise<void> {
    const { servers } = this.#cluster;
    const releases = servers.map(({ release }) => release);
    const [oldest, newest, serial] = [
      Math.min(...releases),
      Math.max(...releases),
      this.#told.size,
    ];
    const needs = [0, oldest, newest + 1, this.areDisputed ? newest : 0][serial % 4];
    const key = `${PAYMENTS}${needs}.${serial}`;
    const { place } = servers[Math.floor(serial / 4) % servers.length] as Server;
    this.#told.set(key, "unknown");
    const reply = await request("POST", `${place.client}/v1/kv/${key}/increment`, { by: 1 }, TOKEN);
    const told = toldBy(reply);
    this.#told.set(key, told);
    if (typeof told === "number") this.version = Math.floor(told / BONUS);
  }

  /** A replica has stopped because the log has `key` as a success. `check` holds it to that. */
  cite(key: string): void {
    this.#cited.add(key);
  }

  /** Compares the state of each server with what clients were told. @throws Violation */
  async check(): Promise<void> {
    const [told, cited] = [[...this.#told], [...this.#cited]];
    for (const server of this.#cluster.servers) {
      const values = await this.#read(server);
      for (const [key, outcome] of told) {
        const wrong = this.#anomaly(outcome, values.get(key));
        if (wrong === null) continue;
        throw new Violation(`${key} ${wrong}: ${server.id} has ${values.get(key) ?? "nothing"}`);
      }
      const absent = cited.find((key) => !values.has(key));
      if (absent) throw new Violation(`a replica stopped for ${absent}, which took no effect`);
    }
  }

  #anomaly(told: Told, value: number | undefined): string | null {
    if (told === "failed") return value === undefined ? null : "was told MachineFailed";
    if (told === "refused") return value === undefined ? null : "was refused";
    if (told !== "unknown" && value !== told) return `was acknowledged as ${told}`;
    if (value === undefined) return null;
    if (value % BONUS !== 1) return "took effect more than once";
    const isEarly = Math.floor(value / BONUS) > this.#cluster.commonVersion;
    return isEarly ? "was applied under a version that not all members had" : null;
  }

  /** Compares all keys of all servers, once clients have stopped. @throws Violation */
  async checkReplicas(): Promise<void> {
    const [first, ...others] = this.#cluster.servers as [Server, ...Server[]];
    const expected = await this.#list(first, "");
    for (const { key, value } of expected) {
      if (key.startsWith(ATTEMPTS) && value !== "1")
        throw new Violation(`${key} took effect more than once`);
    }
    for (const server of others) {
      const found = await this.#list(server, "");
      if (isDeepStrictEqual(found, expected)) continue;
      // A request that its client gave up may have taken effect meanwhile.
      if (!isDeepStrictEqual(await this.#list(first, ""), expected)) return this.checkReplicas();
      const odd = expected.find((it, at) => !isDeepStrictEqual(it, found[at])) ?? found.at(-1);
      throw new Violation(`${first.id} and ${server.id} end with different states, at ${odd?.key}`);
    }
  }

  async #read(server: Server): Promise<ReadonlyMap<string, number>> {
    const items = await this.#list(server, PAYMENTS);
    return new Map(items.map(({ key, value }) => [key, Number(value)]));
  }

  async #list({ id, place }: Server, prefix: string): Promise<Page["items"]> {
    const items: Page["items"] = [];
    for (let after: string | null = ""; after !== null;) {
      const query = new URLSearchParams({ prefix, limit: "1000" });
      if (after !== "") query.set("after", after);
      const url = `${place.client}/v1/kv?${query}`;
      const page: Page = await this.#cluster.until(`${id} lists its keys`, async () => {
        const reply = await request("GET", url, undefined, TOKEN);
        return reply.status === 200 ? (reply.body as unknown as Page) : null;
      });
      items.push(...page.items);
      after = page.next;
    }
    return items;
  }

  get counts(): Readonly<Record<"acknowledged" | Exclude<Told, number>, number>> {
    const counts = { acknowledged: 0, failed: 0, refused: 0, unknown: 0 };
    for (const it of this.#told.values()) counts[typeof it === "number" ? "acknowledged" : it]++;
    return counts;
  }
}

function toldBy(reply: Awaited<ReturnType<typeof request>>): Told {
  if (reply.status === null) return reply.isSure ? "refused" : "unknown";
  const { value, code, detail } = reply.body;
  if (reply.status === 200) return value as number;
  if (code === "internal" && String(detail).includes("is too new")) return "failed";
  return code === "internal" || code === "outcome-unknown" ? "unknown" : "refused";
}
