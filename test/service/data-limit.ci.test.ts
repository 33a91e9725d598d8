/** With `maxDataBytes`, the leader refuses writes that add data. */

import { readFileSync } from "node:fs";
import * as Effect from "effect/Effect";
import { afterEach, expect, it, vi } from "vitest";
import type { RecentEvent } from "../../service/recent-events.ts";
import type { Service } from "../../service/service.ts";
import { until } from "../tools/until.ts";
import {
  cleanUp,
  clientOf,
  freeAddress,
  inOrder,
  newFolder,
  run,
  runStoppable,
} from "./in-process.ts";

afterEach(cleanUp);

/** With a key of two characters, it counts as 1,000 bytes. */
const VALUE = "x".repeat(886);
const FULL = {
  _tag: "Failed",
  code: "data-limit",
  message: expect.stringContaining("delete keys"),
};

async function put({ api }: Service, key: string, headers = {}) {
  const response = await fetch(`${api.url}/v1/kv/${key}`, {
    method: "PUT",
    headers: { "content-type": "application/json", ...headers },
    body: JSON.stringify({ value: VALUE }),
  });
  await response.text();
  return response.status;
}

async function sizeAt({ api }: Service) {
  const metrics = await (await fetch(`${api.url}/metrics`)).text();
  return Number(/^quorate_data_bytes (\d+)/m.exec(metrics)?.[1]);
}

async function refusalsAt({ api }: Service) {
  const metrics = await (await fetch(`${api.url}/metrics`)).text();
  return Number(/status="507"\} (\d+)/.exec(metrics)?.[1]);
}

async function alone(maxDataBytes: number, dataDir = newFolder()) {
  const started = await runStoppable("n1", { n1: await freeAddress() }, { maxDataBytes, dataDir });
  return { ...started, client: clientOf([started.service], 60_000) };
}

it("concurrent writes at all servers fill the limit exactly, and a new leader keeps it", async () => {
  const members = { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
  const options = { maxDataBytes: 10_000, timing: { electionTimeout: 1500 } };
  const all = await inOrder(
    await Promise.all(Object.keys(members).map((id) => run(id, members, options))),
  );
  const client = clientOf(all, 60_000);
  const statuses = await Promise.all(
    Array.from({ length: 60 }, (_, at) => put(all[at % 3]!, `${at + 10}`)),
  );
  expect(statuses.toSorted()).toEqual([...Array(10).fill(200), ...Array(50).fill(507)]);
  await client.transfer(all[1].server.id);
  await expect(client.put("new", "")).rejects.toMatchObject(FULL);
  // A client that gets only refusals learns from them who leads.
  const late = clientOf([all[2], all[0], all[1]], 60_000);
  await until(async () => {
    const before = await refusalsAt(all[1]);
    await expect(late.put("new", "")).rejects.toThrow("delete keys");
    return (await refusalsAt(all[1])) > before;
  });
  await client.delete(`${statuses.indexOf(200) + 10}`);
  const batched = await Promise.allSettled([..."abcdefgh"].map((it) => client.put(it + it, VALUE)));
  expect(batched.filter((it) => it.status === "fulfilled")).toHaveLength(1);
  expect(await sizeAt(all[1])).toBe(10_000);
});

it("concurrent writes of one key need its room only once", async () => {
  const { client, service } = await alone(1000);
  await client.get("aa");
  await Promise.all(Array.from({ length: 30 }, () => client.put("aa", VALUE)));
  expect(await sizeAt(service)).toBe(1000);
});

it("a full service shows its size in its status, and logs its refusals only once", async () => {
  const { client, service } = await alone(1500);
  const warnings = async () =>
    Object(await (await fetch(`${service.api.url}/v1/events`)).json()).events.filter(
      (it: RecentEvent) => it.event === "data-limit",
    );
  await client.put("aa", VALUE);
  expect((await client.status()).data).toEqual({ bytes: 1000, maxBytes: 1500 });
  expect(await warnings()).toEqual([]);
  expect([await put(service, "bb"), await put(service, "cc")]).toEqual([507, 507]);
  const message = expect.stringContaining("to 1000 bytes of data, and the limit is 1500");
  expect(await warnings()).toMatchObject([{ level: "warn", message }]);
});

it.each([
  [1500.5, 1500],
  [Infinity, Number.MAX_SAFE_INTEGER],
])("a client can read the status of a server with the limit %d", async (limit, maxBytes) => {
  const { client } = await alone(limit);
  expect((await client.status()).data).toEqual({ bytes: 0, maxBytes });
});

it("after a restart with a lower limit, all that adds no data goes on", async () => {
  const dataDir = newFolder();
  const first = await alone(10_000, dataDir);
  await first.client.put("aa", VALUE);
  await first.client.snapshot();
  await first.client.put("bb", VALUE);
  await first.client.increment("count", 9);
  await first.stop();
  const { client, service } = await alone(1500, dataDir);
  await expect(client.put("aa", `${VALUE}x`)).rejects.toMatchObject(FULL);
  await expect(client.increment("other", 1)).rejects.toMatchObject(FULL);
  await client.increment("count", 1);
  await client.put("aa", VALUE.toUpperCase());
  expect(await client.get("bb")).toMatchObject({ value: VALUE });
  const lastIndex = () => Effect.runSync(service.server.status).lastIndex;
  // The leader may append the outcomes of the earlier writes meanwhile, but only once.
  await vi.waitFor(async () => {
    const before = lastIndex();
    expect([await put(service, "cc"), lastIndex()]).toEqual([507, before]);
  }, 60_000);
  await client.put("aa", "");
  await client.delete("bb");
  expect(await put(service, "cc")).toBe(200);
});

it("a retry of a write that has taken effect is not refused", async () => {
  const { client, service } = await alone(1000);
  await client.get("aa");
  const opened = await fetch(`${service.api.url}/v1/sessions`, { method: "POST" });
  const session = Object(await opened.json()).client;
  const write = (sequence: number) =>
    put(service, "aa", { "idempotency-key": `${session}.${sequence}` });
  expect(await Promise.all([1, 1, 1].map(write))).toEqual([200, 200, 200]);
  await client.delete("aa");
  await client.put("bb", VALUE);
  expect([await write(1), await write(2)]).toEqual([200, 507]);
});

it.each(["x", "€", '"\n\u0001'])(
  "data of %j counts as its backup, plus 100 bytes a key",
  async (text) => {
    const { client, service } = await alone(1e9);
    const keys = Array.from({ length: 300 }, (_, at) => `key ${at}`);
    for (const key of keys.slice(0, 5)) await client.put(key, "short");
    await Promise.all(keys.map((key) => client.put(key, text.repeat(2000))));
    await Promise.all(keys.slice(100, 200).map((key) => client.delete(key)));
    const backup = await (await fetch(`${service.api.url}/v1/backup`)).arrayBuffer();
    expect((await sizeAt(service)) / (backup.byteLength + 200 * 100)).toBeCloseTo(1, 2);
  },
);

it.each([
  ["compose.yaml", "compose.yaml", /mem_limit: (\d+)g/],
  ["kubernetes.yaml", "kubernetes.yaml", /limits: \{ memory: (\d+)Gi/],
  ["server.json", "quorate.service", /MemoryMax=(\d+)G/],
])("the limit in deploy/%s fits the memory by the sizing rule", (settings, unit, gibibytes) => {
  const numberIn = (file: string, pattern: RegExp) =>
    Number(
      pattern.exec(readFileSync(new URL(`../../deploy/${file}`, import.meta.url), "utf8"))?.[1],
    );
  const needed = 2 ** 28 + 10 * numberIn(settings, /max_?data_?bytes\D+(\d+)/i);
  expect(needed).toBeLessThanOrEqual(2 ** 30 * numberIn(unit, gibibytes));
});
