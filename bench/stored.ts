/**
 * `npm run bench -- stored`: three processes replicate a SQLite database at the default timing. They
 * load it, a follower restarts, and a fourth server joins, while small writes go on.
 *
 *   npm run bench -- stored                        200 and 2,000 MB
 *   npm run bench -- stored --megabytes 200 --kills
 *   npm run bench -- stored --inserts --against DIR
 *
 * `--inserts` only counts small inserts a second, in turns with the built checkout in `--against`.
 * `--pass` also waits for a whole pass of digests.
 * `--kills` then kills each server during an install, and restores a new cluster from a backup.
 * It needs ten times the size on the disk of the temporary folder.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { tableLines } from "../cli/common/table.ts";
import { StoredServer } from "./stored/process.ts";
import type { Place } from "./stored/server.ts";

const IDS = ["n1", "n2", "n3"];
const FIRST_PORT = 19_400;
const WARM_UP_MS = 2000;
const INSERT_MS = 5000;
const TURNS = 3;
/** After a change of the leader, at most so many bytes are loaded again. */
const LOAD_STEP = 2e7;

const membersOf = (ids: readonly string[]): Place["members"] =>
  Object.fromEntries(ids.map((id) => [id, `127.0.0.1:${FIRST_PORT + Number(id.slice(1))}`]));

class Run {
  readonly folder = mkdtempSync(join(tmpdir(), "quorate-stored-"));
  readonly all = new Map<string, StoredServer>();
  readonly rows: string[][] = [];

  async start(id: string, more: Partial<Place> = {}): Promise<StoredServer> {
    await this.all.get(id)?.kill();
    const join = !IDS.includes(id);
    const [members, folder] = [membersOf(join ? [...IDS, id] : IDS), `${this.folder}/${id}`];
    const server = new StoredServer({ id, cluster: "rows", folder, members, join, ...more });
    this.all.set(id, server);
    await server.call("setPeers", membersOf([...IDS, "n4"]));
    return server;
  }

  async leader(): Promise<StoredServer> {
    for (; ; await sleep(20)) {
      for (const it of this.all.values())
        if ((await it.call("status")).role === "leader") return it;
    }
  }

  /** Adds a row with the worst figures of all servers during `work`. */
  async measure(name: string, work: (leader: StoredServer) => Promise<unknown>): Promise<void> {
    const figures = () => Promise.all([...this.all.values()].map((it) => it.call("figures")));
    const leader = await this.leader();
    const { term } = await leader.call("status");
    await figures();
    await leader.call("trickle");
    const began = performance.now();
    await work(leader);
    const seconds = (performance.now() - began) / 1000;
    const [failed, found] = [await leader.call("rest"), await figures()];
    const peak = Math.max(...found.map((it) => it.peakBytes)) / 1e6;
    const stall = Math.max(...found.map((it) => it.stallMs));
    const terms = (await leader.call("status")).term - term;
    this.rows.push([
      name,
      seconds.toFixed(1),
      ...[peak, stall, terms, failed ?? 0].map((it) => it.toFixed(0)),
    ]);
  }

  /** What all servers hold. Throws if they differ. */
  async contents(): Promise<string> {
    const found = new Set<string>();
    for (const server of this.all.values()) {
      await server.call("ready");
      found.add(await server.call("contents"));
    }
    if (found.size !== 1) throw new Error(`the servers differ: ${[...found].join(" ")}`);
    return [...found].join();
  }

  /** Asks whoever leads, until one succeeds. */
  async atLeader(work: (leader: StoredServer) => Promise<unknown>): Promise<void> {
    while (
      !(await work(await this.leader()).then(
        () => true,
        () => false,
      ))
    )
      await sleep(100);
  }

  async end(): Promise<void> {
    for (const server of this.all.values()) await server.kill();
    this.all.clear();
    for (const id of [...IDS, "n4"])
      rmSync(join(this.folder, id), { recursive: true, force: true });
  }
}

async function measure(run: Run, megabytes: number): Promise<void> {
  const servers = await Promise.all(IDS.map((id) => run.start(id)));
  await Promise.all(servers.map((it) => it.call("ready")));
  await run.measure(`${megabytes} MB: load`, async () => {
    for (let left = megabytes * 1e6; left > 0; left -= LOAD_STEP) {
      await run.atLeader((it) => it.call("load", Math.min(left, LOAD_STEP)));
    }
  });
  await run.measure(`${megabytes} MB: restart`, async ({ place }) => {
    await (await run.start(IDS.find((id) => id !== place.id) as string)).call("ready");
  });
  await run.measure(`${megabytes} MB: new server`, async () => {
    const joiner = await run.start("n4");
    await (await run.leader()).call("changeMembers", { voters: IDS, learners: ["n4"] });
    await joiner.call("ready");
  });
  if (values.pass) {
    await run.measure(`${megabytes} MB: rest of a pass`, (leader) => leader.call("nextPass"));
    await run.measure(`${megabytes} MB: pass of digests`, (leader) => leader.call("nextPass"));
  }
  await run.contents();
}

async function withRun<A>(work: (run: Run) => Promise<A>): Promise<A> {
  const run = new Run();
  try {
    return await work(run);
  } finally {
    await run.end();
    rmSync(run.folder, { recursive: true });
  }
}

interface Inserts {
  readonly rate: number;
  /** Of all servers for one insert. */
  readonly cpuMicroseconds: number;
}

async function insertRate(run: Run, checkout?: string): Promise<Inserts> {
  const servers = await Promise.all(IDS.map((id) => run.start(id, { checkout })));
  await Promise.all(servers.map((it) => it.call("ready")));
  const leader = await run.leader();
  await leader.call("insert", WARM_UP_MS);
  const cpu = async (): Promise<number> =>
    (await Promise.all(servers.map((it) => it.call("cpu")))).reduce((sum, it) => sum + it);
  const before = await cpu();
  const { count, seconds } = await leader.call("insert", INSERT_MS);
  return { rate: count / seconds, cpuMicroseconds: ((await cpu()) - before) / count };
}

async function compareInserts(against: string | undefined): Promise<void> {
  for (let turn = 0; turn < TURNS; turn++) {
    const own = await withRun(insertRate);
    const other = against && (await withRun((run) => insertRate(run, resolve(against))));
    const text = ({ rate, cpuMicroseconds }: Inserts): string =>
      `${rate.toFixed(0)} small inserts a second, ${cpuMicroseconds.toFixed(0)} µs of CPU each`;
    const ratio = other && `: ${(own.rate / other.rate).toFixed(2)} of ${against} (${text(other)})`;
    console.log(text(own) + (ratio ?? ""));
  }
}

async function survive(run: Run): Promise<void> {
  await run.atLeader((it) => it.call("changeMembers", { voters: [...IDS, "n4"], learners: [] }));
  for (const id of IDS) {
    await run.all.get(id)?.kill();
    run.all.delete(id);
    await run.atLeader((it) => it.call("load", 100_000));
    for (const other of run.all.values()) await other.call("takeSnapshot");
    const server = await run.start(id);
    while (!(await server.call("status")).isInstalling) await sleep(10);
    await sleep(Math.random() * 200);
    await (await run.start(id)).call("ready");
    console.log(`${id} was killed during an install, and serves again`);
  }
  const [before, restore] = [await run.contents(), join(run.folder, "backup")];
  await run.atLeader((it) => it.call("backup", restore));
  await run.end();
  await Promise.all(IDS.map((id) => run.start(id, { cluster: "restored", restore })));
  if ((await run.contents()) !== before) throw new Error("the restored cluster differs");
  console.log(`a restored cluster holds the same: ${before}`);
}

const { values } = parseArgs({
  options: {
    megabytes: { type: "string", default: "200,2000" },
    kills: { type: "boolean" },
    pass: { type: "boolean" },
    inserts: { type: "boolean" },
    against: { type: "string" },
  },
});
const head = ["", "seconds", "peak MB", "longest stall, ms", "new terms", "failed writes"];
await compareInserts(values.against);
for (const megabytes of values.inserts ? [] : values.megabytes.split(",").map(Number)) {
  if (!(megabytes > 0)) throw new RangeError("--megabytes: expected numbers, such as 200,2000");
  await withRun(async (run) => {
    await measure(run, megabytes);
    console.log(tableLines([head, ...run.rows]).join("\n"));
    if (values.kills) await survive(run);
  });
}
