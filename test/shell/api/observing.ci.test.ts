/** What an operator sees of embedded servers: their log and their metrics. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { type LogFields, type SimpleOptions, startServer } from "../../../shell/index.ts";
import { readExposition } from "../../service/api/exposition.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { owned, readyCluster, sum } from "./servers.ts";

/** A busy machine causes these. */
const OF_LOAD = ["slow-disk", "blocked-event-loop"];

async function members(ids: readonly string[], more: Partial<SimpleOptions<typeof sum>> = {}) {
  const addresses: Record<string, string> = {};
  for (const id of ids) addresses[id] = `127.0.0.1:${await freePort()}`;
  const events: string[] = [];
  const warnings: string[] = [];
  const info = (_: string, { event }: LogFields) => events.push(event);
  const warn = (text: string, { event }: LogFields) =>
    OF_LOAD.includes(event) || warnings.push(text);
  const options = { cluster: "shop", members: addresses, machine: sum, ...more };
  const logger = { info, warn, error: warn };
  const start = async (id: string) =>
    owned(await startServer({ ...options, id, logger, dataDir: newFolder(), create: true }));
  return { start, events, warnings };
}

/** The values by their names, after `promtool` has accepted the text, if it is installed. */
function scrape(text: string): Record<string, number> {
  const lint = spawnSync("promtool", ["check", "metrics"], { input: text, encoding: "utf8" });
  if (lint.error === undefined) expect([lint.stdout + lint.stderr, lint.status]).toEqual(["", 0]);
  const families = readExposition(text);
  for (const { name, help, type } of families) {
    expect(help, name).not.toBeNull();
    expect(name, "snake case, with base units").not.toMatch(/[^a-z0-9_]|_(ms|kb|mb)(_|$)/);
    expect(name.endsWith("_total"), name).toBe(type === "counter");
  }
  const samples = families.flatMap(({ samples }) => samples);
  return Object.fromEntries(samples.map(({ name, value }) => [name, value]));
}

it("one server starts and stops without a warning", async () => {
  const { start, events, warnings } = await members(["n1"]);
  const server = await start("n1");
  await server.ready();
  await server.stop();
  expect([events.includes("leader"), warnings]).toEqual([true, []]);
});

it("three servers start and stop in turn without a warning, and have metrics all along", async () => {
  const { start, events, warnings } = await members(["n1", "n2", "n3"]);
  const n1 = await start("n1");
  const fresh = n1.metrics();
  await until(() => events.includes("peer-unreachable"));
  const servers = [n1, await start("n2"), await start("n3")];
  await until(() => servers.every((it) => it.status().commitIndex > 0));
  const isLeader = (it: typeof n1): number => Number(it.status().role === "leader");
  const inTurn = servers.toSorted((a, b) => isLeader(b) - isLeader(a));
  await Promise.allSettled(servers.map((it) => it.propose("1")));
  const running = inTurn.map((it) => it.metrics());
  for (const server of inTurn) await server.stop();
  expect([events.includes("peer-lost"), warnings]).toEqual([true, []]);

  expect(scrape(fresh)["quorate_has_leader"]).toBe(0);
  const all = running.map(scrape);
  expect(all.some((it) => (it["quorate_rejected_not_leader_total"] ?? 0) > 0)).toBe(true);
  expect(all[0]?.["quorate_transport_bytes_sent_total"]).toBeGreaterThan(0);
  expect(all[0]?.["quorate_storage_write_duration_seconds_count"]).toBeGreaterThan(0);
  expect(scrape(n1.metrics())["quorate_has_leader"]).toBe(0);
  expect(Object.keys(n1.counters()).filter((it) => it.startsWith("transport"))).toEqual([]);
});

it("a peer that stays away is a warning", async () => {
  const { start, warnings } = await members(["n1", "n2"], { limits: { stallMs: 200 } });
  await start("n1");
  await until(() => warnings.length > 0);
  expect(warnings[0]).toMatch(/^n1 cannot reach n2 at .*ECONNREFUSED/);
});

it("the metrics take any name of a server", async () => {
  const cluster = await readyCluster(['a "b"', "c\\d", "é{},="]);
  expect(scrape((await cluster.leader()).metrics())).toHaveProperty("quorate_peer_lag_entries");
});
