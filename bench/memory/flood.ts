/**
 * 64 clients try to write ten times `dataBytes` to servers with the default limit on their data.
 * Then all servers crash, and start again with the same heap.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  Failed,
  makePromiseClient,
  type PromiseClient,
  Unknown,
} from "../../service/client/index.ts";
import { cleanUp, makeTempDirectory } from "../shell/process.ts";
import { ServerProcess } from "./process.ts";
import type { TrialOptions } from "./trial.ts";

const CLIENTS = 64;
/** On a busy computer the servers shed load, and one write may wait for minutes. */
const PATIENCE = { deadline: 600_000, attemptTimeout: 60_000 };

export interface Flood {
  /** The keys that were accepted. */
  readonly keys: string[];
  /** How long each refusal took, in milliseconds. */
  readonly refusals: number[];
  /** The highest figures of any server, in bytes. */
  readonly data: number;
  readonly live: number;
  readonly resident: number;
}

/**
 * Throws if a server ends, if a write fails for another reason, if deletes make no room, or if a
 * server lacks an acknowledged write after its restart.
 */
export async function floodTrial(options: TrialOptions): Promise<Flood> {
  const servers = serversOf(options);
  const endpoints = servers.map(({ url }) => url);
  const clients = Array.from({ length: CLIENTS }, () =>
    makePromiseClient({ endpoints, ...PATIENCE }),
  );
  try {
    for (const server of servers) server.start();
    const flooded = flood(clients, options).then(async (it) => {
      await Promise.all(servers.map((server) => server.kill()));
      for (const server of servers) server.start();
      for (const server of servers) await assertHasAll(server, it.keys, options);
      return it;
    });
    let [data, result] = [0, null as Awaited<typeof flooded> | null];
    while (result === null) {
      result = await Promise.race([flooded, sleep(200, null)]);
      for (const server of servers) {
        await server.sample();
        data = Math.max(data, await server.metric("data_bytes"));
        if (server.failure !== null) throw new Error(server.failure);
      }
    }
    const peaks = servers.map((it) => it.takePeaks());
    const live = Math.max(...peaks.map((it) => it.live));
    return { ...result, data, live, resident: Math.max(...peaks.map((it) => it.resident)) };
  } finally {
    await Promise.all(clients.map((it) => it.close()));
    await Promise.all(servers.map((it) => it.kill()));
    await cleanUp();
  }
}

function serversOf({ main, memoryBytes, ports }: TrialOptions): ServerProcess[] {
  const folder = makeTempDirectory();
  const ids = ["n1", "n2", "n3"];
  const urlOf = (at: number): string => `http://127.0.0.1:${ports[at + 3]}`;
  const members = ids.map((id, at) => `${id}=127.0.0.1:${ports[at]}@${urlOf(at)}`).join();
  const heap = Math.floor(memoryBytes / 2 / 2 ** 20);
  return ids.map(
    (id, at) =>
      new ServerProcess(id, urlOf(at), [
        ...[`--max-old-space-size=${heap}`, "--max-semi-space-size=16", main, "serve", "--create"],
        ...["--id", id, "--data-dir", join(folder, id), "--insecure", "--members", members],
        ...["--election-timeout", "5000"],
      ]),
  );
}

async function flood(
  clients: readonly PromiseClient[],
  { dataBytes, valueChars }: TrialOptions,
): Promise<Pick<Flood, "keys" | "refusals">> {
  const [keys, refusals]: [string[], number[]] = [[], []];
  let puts = 0;
  const write = async (client: PromiseClient): Promise<void> => {
    while (puts * valueChars < 10 * dataBytes) {
      const [key, began] = [`key ${puts++}`, performance.now()];
      try {
        await client.put(key, valueAt(key, valueChars));
        keys.push(key);
      } catch (error) {
        if (!isDataLimit(error)) throw error;
        refusals.push(performance.now() - began);
      }
    }
  };
  // Each client finds the leader and opens its session, before any time is measured.
  await Promise.all(clients.map((it) => it.delete("key")));
  await Promise.all(clients.map(write));
  for (const [at, key] of keys.slice(0, CLIENTS).entries()) {
    await clients[at]?.delete(key);
    const other = key.toUpperCase();
    await clients[at]?.put(other, valueAt(other, valueChars));
    keys[at] = other;
  }
  return { keys, refusals };
}

/** If an earlier attempt has timed out, the client reports the refusal as an unknown outcome. */
function isDataLimit(error: unknown): boolean {
  if (error instanceof Unknown) return error.message.startsWith("data-limit: ");
  return error instanceof Failed && error.code === "data-limit";
}

function valueAt(key: string, chars: number): string {
  return `${key} €`.padEnd(chars, "x");
}

/** Each server answers a linearizable read from its own state. */
async function assertHasAll(
  { id, url }: ServerProcess,
  keys: readonly string[],
  { valueChars }: TrialOptions,
): Promise<void> {
  const client = makePromiseClient({ endpoints: [url], ...PATIENCE });
  const missing = new Set(keys);
  try {
    for (let after: string | null = ""; after !== null;) {
      const page = await client.list({ limit: 1000, ...(after !== "" && { after }) });
      for (const { key, value } of page.items)
        if (value === valueAt(key, valueChars)) missing.delete(key);
      after = page.next;
    }
  } finally {
    await client.close();
  }
  if (missing.size > 0) throw new Error(`${id} has lost ${missing.size} acknowledged writes`);
}
