/** Real processes of the service and its commands, in heaps that have no room for copies. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { ServerProcess } from "../../bench/memory/process.ts";
import { makePromiseClient } from "../../service/client/index.ts";
import { newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { MAIN } from "../tools/server-command.ts";
import { until } from "../tools/until.ts";

const MIB = 2 ** 20;
const keyOf = (at: number) => `key ${String(at).padStart(6, "0")}`;
const valueAt = (at: number) => `${at} € "quoted"`.padEnd(100_000, "x");

const quorate = (heap: number, ...words: string[]) =>
  promisify(execFile)(process.execPath, [`--max-old-space-size=${heap}`, MAIN, ...words]);

async function lone(cluster: string) {
  const port = await freePort();
  const url = `http://127.0.0.1:${port + 1000}`;
  const members = `n1=127.0.0.1:${port}@${url}`;
  const flags = ["--id", "n1", "--cluster", cluster, "--members", members];
  flags.push("--data-dir", newFolder());
  const client = makePromiseClient({ endpoints: [url], deadline: 120_000 });
  onTestFinished(() => client.close());
  const start = async (heap: number, ...ofNode: string[]) => {
    const node = [`--max-old-space-size=${heap}`, ...ofNode];
    const words = [...node, MAIN, "serve", ...flags, "--insecure", "--create"];
    const server = new ServerProcess("n1", url, words);
    onTestFinished(() => server.kill());
    server.start();
    await until(async () => server.failure !== null || (await server.isReady()));
    expect(server.failure).toBeNull();
    return server;
  };
  return { url, flags, client, start };
}

/** A server whose snapshot has 600 values of 100 kB. */
async function restoredServer() {
  const server = await lone("restored");
  const configuration = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const head = { format: "quorate backup 1", cluster: "old", index: 601, term: 1, configuration };
  const items = Array.from({ length: 600 }, (_, at) => [keyOf(at), valueAt(at), at + 1]);
  const file = join(newFolder(), "backup");
  writeFileSync(file, `${JSON.stringify(head)}\n${JSON.stringify({ revision: 600, items })}\n`);
  await quorate(1024, "restore", file, ...server.flags);
  return server;
}

it.each([96, 160])(
  "a server with a heap of %i MiB refuses what it cannot hold, restarts, and makes room",
  async (heap) => {
    const { client, start } = await lone("full");
    const first = await start(heap);
    let count = 0;
    const fill = async () => {
      for (; count * 100_000 < 2 * heap * MIB; count++)
        await client.put(keyOf(count), valueAt(count));
    };
    await expect(fill()).rejects.toMatchObject({ code: "data-limit" });
    expect(count * 100_000).toBeGreaterThan((heap * MIB) / 16);
    await first.kill();
    await start(heap);
    expect((await client.get(keyOf(count - 1)))?.value).toBe(valueAt(count - 1));
    await client.delete(keyOf(0));
    await client.put(keyOf(count), valueAt(count));
  },
);

it("a server starts from 60 MB of data with 48 MiB of heap beside them", async () => {
  const { client, start } = await restoredServer();
  await start(58 + 48);
  expect((await client.get(keyOf(599)))?.value).toBe(valueAt(599));
});

it("the state and a log of nearly its size each take about the size of the data", async () => {
  // The metrics ask for the use of memory, which then has no garbage.
  const probe = "const use = process.memoryUsage; process.memoryUsage = () => (gc(), use())";
  const collecting = ["--expose-gc", "--import", `data:text/javascript,${probe}`];
  const empty = await (await lone("empty")).start(1024, ...collecting);
  const { client, start } = await restoredServer();
  const server = await start(1024, ...collecting);
  for (let at = 0; at < 540; at++) await client.put(keyOf(at), valueAt(at + 600));
  expect(await server.metric("snapshots_taken_total")).toBe(0);
  const used = (await server.metric("heap_used_bytes")) - (await empty.metric("heap_used_bytes"));
  expect(used).toBeGreaterThan(1.5 * 60e6);
  expect(used).toBeLessThan(2.3 * 60e6);
});

it("a backup holds the keys and their text once, and a restore only the keys", async () => {
  const [old, next] = [await restoredServer(), await lone("next")];
  await old.start(1024);
  const file = join(newFolder(), "saved");
  // The text has a `€`, and so takes two bytes a character.
  await quorate(3 * 58 + 48, "backup", file, "--endpoints", old.url, "--deadline", "200");
  await quorate(58 + 48, "restore", file, ...next.flags);
  await next.start(1024);
  expect((await next.client.get(keyOf(599)))?.value).toBe(valueAt(599));
});
