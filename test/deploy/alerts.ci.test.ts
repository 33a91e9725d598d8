/**
 * Prometheus evaluates `deploy/alerts.yaml` on the metrics of real servers. Each scrape is repeated
 * for as long as its phase lasts. A fault that is costly to cause is a changed sample of a scrape.
 */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { Service } from "../../service/service.ts";
import { HEAP_PER_DATA_BYTE, HEAP_PER_SNAPSHOT_BYTE } from "../../shell/memory/heap-rule.ts";
import { cleanUp, clientOf, freeAddress, runStoppable } from "../service/in-process.ts";
import { suiteFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";

const RULES = join(import.meta.dirname, "../../deploy/alerts.yaml");
const SCRAPES_A_MINUTE = 4;
const IDS = ["n1", "n2", "n3"];

/** The value of each series. */
type Scrape = Readonly<Record<string, number>>;

const seriesOf = (name: string, id: string, labels = ""): string =>
  `${name}{job="quorate",namespace="a",instance="${id}",${labels}}`;
const down = (id: string): Scrape => ({ [seriesOf("up", id)]: 0 });
const minutes = (count: number, scrape: Scrape): Scrape[] =>
  Array(count * SCRAPES_A_MINUTE).fill(scrape);

async function scrapeOf({ api, server }: Service): Promise<Scrape> {
  const text = await (await fetch(`${api.url}/metrics`)).text();
  const samples = [...`${text}up 1`.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)];
  // This machine's disk may be slow.
  const numberOf = (name: string, text?: string) =>
    name.includes("_duration_") ? 0 : Number(text);
  return Object.fromEntries(
    samples.map(([, name = "", labels, value]) => [
      seriesOf(name, server.id, labels),
      numberOf(name, value),
    ]),
  );
}

/** The first scrape of these servers in which each metric has the given sum. */
async function scrapeWhen(services: Iterable<Service>, sums: Scrape): Promise<Scrape> {
  const all = [...services];
  let scrape: Scrape = {};
  const sumOf = (name: string): number =>
    Object.entries(scrape).reduce(
      (sum, [series, value]) => sum + (series.startsWith(`quorate_${name}{`) ? value : 0),
      0,
    );
  await until(async () => {
    scrape = Object.assign({}, ...(await Promise.all(all.map(scrapeOf))));
    const isLed = Object.entries(scrape).some(([it, value]) => it.includes('"leader"') && value);
    return (
      isLed === sumOf("has_leader") > 0 &&
      Object.entries(sums).every(([name, sum]) => sumOf(name) === sum)
    );
  });
  return scrape;
}

/** A cluster restarts each server, shrinks, and loses its majority. */
async function record() {
  const members = { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
  const services = new Map<string, Service>();
  const stops = new Map<string, () => Promise<void>>();
  const start = async (id: string) => {
    const { service, stop } = await runStoppable(id, members, {
      dataDir: join(folder, id),
      maxDataBytes: 1000,
    });
    services.set(id, service);
    stops.set(id, stop);
  };
  const stop = (id: string) => services.delete(id) && stops.get(id)?.();
  const serving = ({ size } = services) =>
    scrapeWhen(services.values(), { has_leader: size, transport_outbound: size * (size - 1) });
  await Promise.all(IDS.map(start));
  const healthy = await serving();
  const update = minutes(1, healthy);
  let missing: Scrape = {};
  for (const id of IDS) {
    await stop(id);
    missing = await serving();
    await start(id);
    const starting = await scrapeWhen(services.values(), {});
    update.push(...minutes(1.5, { ...missing, ...down(id) }), starting, await serving());
  }
  const client = clientOf([...services.values()], 60_000);
  const remove = () =>
    client.members.remove("n3").then(
      () => true,
      ({ code }) => code === "not-found",
    );
  await until(remove);
  const removed = await scrapeWhen(services.values(), { in_trouble: 1, has_leader: 2 });
  await stop("n3");
  const shrunk = await serving();
  await stop("n2");
  const alone = await scrapeWhen(services.values(), { has_leader: 0 });
  return { healthy, update, missing, removed, shrunk, alone };
}

/** The alerts that fire at any time, without their prefix. */
function alertsIn(scrapes: readonly Scrape[]): readonly string[] {
  const input = [...new Set(scrapes.flatMap(Object.keys))].map((series) => ({
    series,
    values: scrapes.map((it) => it[series] ?? "stale").join(" "),
  }));
  const seconds = 60 / SCRAPES_A_MINUTE;
  const query = {
    expr: 'count_over_time(ALERTS{alertstate="firing"}[1d])',
    eval_time: `${(scrapes.length - 1) * seconds}s`,
  };
  const tests = [{ interval: `${seconds}s`, input_series: input, promql_expr_test: [query] }];
  const file = join(folder, "test.json");
  writeFileSync(
    file,
    JSON.stringify({ rule_files: [RULES], evaluation_interval: `${seconds}s`, tests }),
  );
  // It expects no samples, and prints those that it gets.
  const { status, output } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
  const names = [...new Set(output.join("").match(/(?<=alertname="Quorate)\w+/g))];
  expect(status, output.join("")).toBe(Math.min(1, names.length));
  return names.sort();
}

const folder = suiteFolder();
let real: Awaited<ReturnType<typeof record>>;

/** Ten minutes of a healthy cluster, in which the series that match have other values. */
function changed(pattern: RegExp, valueAt: (scrape: number) => number): Scrape[] {
  const matching = Object.keys(real.healthy).filter((it) => pattern.test(it));
  expect(matching).not.toEqual([]);
  return minutes(10, real.healthy).map((scrape, at) => ({
    ...scrape,
    ...Object.fromEntries(matching.map((it) => [it, valueAt(at)])),
  }));
}

function besideHealthy(scrape: Scrape): Scrape[] {
  const other = Object.entries(real.healthy).map(([it, value]) => [
    it.replace('"a"', '"b"'),
    value,
  ]);
  return minutes(1, { ...scrape, ...Object.fromEntries(other) });
}

/** The time of promtool begins at 0. */
function expiringIn(days: number): Scrape[] {
  const expiry = seriesOf("quorate_certificate_expiry_timestamp_seconds", "n1");
  return minutes(1, { ...real.healthy, [expiry]: days * 86_400 });
}

const heapShare = (share: number): number =>
  share * (real.healthy[seriesOf("quorate_heap_limit_bytes", "n1")] as number);

/** Embedded servers, whose snapshots have the `share` of the size that their heaps allow. */
function ofProgram(share: number): Scrape[] {
  return changed(/heap_snapshot/, () => heapShare(share / HEAP_PER_SNAPSHOT_BYTE)).map((scrape) =>
    Object.fromEntries(Object.entries(scrape).filter(([it]) => !it.includes("quorate_data_"))),
  );
}

const FAULTS: readonly [fault: string, alert: string, scrapes: () => Scrape[]][] = [
  ["a stopped server", "ServerDown", () => minutes(3, { ...real.missing, ...down("n3") })],
  ["a pod without an address", "MemberMissing", () => minutes(10, real.missing)],
  ["a lost majority beside a healthy cluster", "NoLeader", () => besideHealthy(real.alone)],
  ["a stopped cluster beside a healthy one", "NoLeader", () => besideHealthy(down("n1"))],
  ["the loss of all targets", "NoLeader", () => [real.healthy, ...minutes(1, {})]],
  ["a removed server that stays", "InTrouble", () => minutes(10, real.removed)],
  ["an alarm", "Alarm", () => changed(/alarms/, () => 1)],
  ["a deleted directory", "DirectoryGone", () => changed(/storage_bytes/, () => 0)],
  ["data near its limit", "DataLimit", () => changed(/quorate_data_bytes/, () => 900)],
  ["a slow follower", "Lag", () => changed(/peer_lag/, () => 20_000)],
  [
    "an election each minute",
    "Elections",
    () => changed(/quorate_term/, (at) => Math.floor(at / SCRAPES_A_MINUTE)),
  ],
  ["a write of a second", "SlowDisk", () => changed(/storage_write.*le="[^0]/, (at) => at)],
  ["6 GB on the manifest's volume", "Storage", () => changed(/storage_bytes/, () => 3e9)],
  [
    "a peak of the heap",
    "Heap",
    () => changed(/heap_live/, (at) => heapShare(at === 5 ? 0.6 : 0.3)),
  ],
  [
    "a snapshot of which a server warns",
    "HeapTooSmall",
    () => changed(/heap_snapshot/, () => heapShare(1.01 / HEAP_PER_DATA_BYTE)),
  ],
  ["such a snapshot in a program's server", "HeapTooSmall", () => ofProgram(1.01)],
  ["a certificate with 13 days left", "CertificateExpires", () => expiringIn(13)],
  [
    "a snapshot that keeps failing",
    "SnapshotsFailing",
    () => changed(/snapshots_failing/, () => 1),
  ],
  ["a huge state", "SnapshotTooLarge", () => changed(/snapshots_too_large/, () => 1)],
];

const HEALTHY: readonly [what: string, scrapes: () => Scrape[]][] = [
  ["a rolling update with 90 seconds for each server", () => real.update],
  ["a planned shrink", () => [...minutes(1.5, real.removed), ...minutes(10, real.shrunk)]],
  ["a heap full of garbage", () => changed(/heap_used/, () => heapShare(0.9))],
  [
    "the largest snapshot that the manual allows",
    () => changed(/heap_snapshot/, () => heapShare(0.99 / HEAP_PER_DATA_BYTE)),
  ],
  ["the same in a program's server", () => ofProgram(0.99)],
  ["a certificate with 15 days left", () => expiringIn(15)],
];

it("every alert has a fault in this test", () => {
  const rules: { alert: string }[] = parse(readFileSync(RULES, "utf8")).groups[0].rules;
  expect(new Set(FAULTS.map(([, it]) => `Quorate${it}`))).toEqual(
    new Set(rules.map(({ alert }) => alert)),
  );
});

describe.skipIf(spawnSync("promtool", ["--version"]).error)("according to promtool", () => {
  beforeAll(async () => {
    real = await record().finally(cleanUp);
  });

  it.each(FAULTS)("%s raises only %s", (_, alert, scrapes) => {
    expect(alertsIn(scrapes())).toEqual([alert]);
  });

  it.each(HEALTHY)("%s raises no alert", (_, scrapes) => {
    expect(alertsIn(scrapes())).toEqual([]);
  });
});
