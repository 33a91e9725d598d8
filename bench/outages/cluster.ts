/** The processes of a product on loopback. Nothing restarts them by itself. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { Agent, request } from "node:http";
import { join } from "node:path";
import { freePort } from "../../test/tools/free-port.ts";
import { cleanUp, giveUp, makeTempDirectory, start } from "../shell/process.ts";
import { until } from "../shell/system.ts";
import { type Call, KEYS, type Place, type Product, T } from "./products.ts";
import { type Relay, startRelay } from "./relay.ts";

export interface Figure {
  readonly value: number;
  /** Shown beside the figure, because it must not be read without. */
  readonly note?: string;
}

export class Cluster {
  readonly product: Product;
  readonly places: Place[] = [];
  readonly relays: Relay[] = [];
  readonly #running = new Map<Place, ChildProcess>();
  readonly #agent = new Agent({ keepAlive: true, maxFreeSockets: Infinity });

  constructor(product: Product) {
    this.product = product;
  }

  async addPlace(isRelayed: boolean): Promise<void> {
    const port = await freePort();
    if (isRelayed) this.relays.push(startRelay(port + 2, port + 1));
    this.places.push({
      id: `n${this.places.length + 1}`,
      directory: join(makeTempDirectory(), "data"),
      url: `http://127.0.0.1:${port}`,
      listen: `127.0.0.1:${port + 1}`,
      peer: `127.0.0.1:${port + (isRelayed ? 2 : 1)}`,
    });
  }

  /** Starts each server that does not run. */
  startAll(): void {
    for (const place of this.places.filter((it) => !this.#running.has(it))) {
      const [program = "", ...words] = this.product.command(place, this.places);
      const child = start(program, words, { stdio: ["ignore", "ignore", "pipe"] });
      let output = "";
      child.stderr?.on("data", (chunk: Buffer) => {
        output = `${output}${chunk}`.slice(-1000);
      });
      child.once("close", (code) => {
        this.#running.delete(place);
        if (code) giveUp(`${this.product.name}: ${place.id} ended with code ${code}: ${output}`);
      });
      this.#running.set(place, child);
    }
  }

  signal(place: Place, signal: NodeJS.Signals): void {
    this.#running.get(place)?.kill(signal);
  }

  async stop(places: readonly Place[], signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const children = places.flatMap((it) => this.#running.get(it) ?? []);
    for (const child of children) child.kill(signal);
    await Promise.all(children.map((child) => once(child, "close")));
  }

  others(place: Place): readonly Place[] {
    return this.places.filter((it) => it !== place);
  }

  /** Undoes every fault, waits until each server takes a write, and returns the leader. */
  async heal(): Promise<Place> {
    const { name, leadsIn } = this.product;
    for (const place of this.places) this.signal(place, "SIGCONT");
    this.startAll();
    for (const place of this.places) {
      const writes = async () => (await this.call(place, "write", T)) || null;
      await until(`${name}: a write at ${place.id}`, 25, writes);
    }
    return until(`a leader of ${name}`, 25, async () => {
      for (const place of this.places) if ((await leadsIn(place.url)) !== null) return place;
      return null;
    });
  }

  /** Whether a call succeeds as a whole within `ms`. */
  async call(place: Place, call: Call, ms: number): Promise<boolean> {
    return (await this.failuresOf(place, call, ms)).length === 0;
  }

  /** Makes a call, and says why each failed command did. After `ms` it closes the connection. */
  failuresOf({ url }: Place, call: Call, ms: number): Promise<readonly string[]> {
    const { method, path, body } = this.product.calls[call];
    const options = { method, agent: this.#agent, headers: { "content-type": "application/json" } };
    const { promise, resolve } = Promise.withResolvers<readonly string[]>();
    const fail = (why = "no answer"): void =>
      resolve(Array(call === "batch" ? KEYS.length : 1).fill(why));
    const sent = request(url + path, options, (response) => {
      let text = "";
      response.on("data", (chunk: Buffer) => (text += chunk));
      response.on("error", () => fail());
      response.on("end", () => {
        const codes = text.match(/(?<="code":")[^"]+/g) ?? [];
        if (response.statusCode === 200) resolve(codes);
        else fail(codes[0] ?? `status ${response.statusCode}`);
      });
    });
    const timer = setTimeout(() => sent.destroy(), ms);
    sent.on("error", () => fail()).end(body);
    return promise.finally(() => clearTimeout(timer));
  }

  async close(): Promise<void> {
    this.#agent.destroy();
    for (const relay of this.relays) relay.close();
    await this.stop(this.places, "SIGKILL");
    await cleanUp();
  }
}
