/**
 * `npm run bench -- seals [ROWS] [SECONDS]`: how long a seal of a large state holds up a write. The
 * defaults are a million rows and 30 seconds.
 *
 * Three processes run with default settings, and then with `digest: false`. The leader fills a Map,
 * and then writes every 5 ms. The table has its slowest write, and the elections in that time.
 */
import { type ChildProcess, fork } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startNodeServer } from "../portable/node/index.ts";
import { startServer } from "../shell/index.ts";

interface Plan {
  readonly kind: "full" | "portable";
  readonly hasSeals: boolean;
  readonly id: string;
  readonly folder: string;
  readonly secret: string;
  readonly rows: number;
  readonly seconds: number;
}

type Rows = Map<string, { item: string; cents: number }>;

const MEMBERS: Record<string, string> = {
  a: "127.0.0.1:17301",
  b: "127.0.0.1:17302",
  c: "127.0.0.1:17303",
};
const BATCH = 5000;

function apply(rows: Rows, command: string): { state: Rows; response: null } {
  for (let count = command === "fill" ? BATCH : 0; count > 0; count--)
    rows.set(`order-${rows.size}`, { item: `tea ${count % 100}`, cents: count });
  rows.set("last", { item: command, cents: 0 });
  return { state: rows, response: null };
}

async function serve({ kind, hasSeals, id, folder, secret, rows, seconds }: Plan): Promise<void> {
  const machine = { initial: new Map() as Rows, apply };
  const common = { id, cluster: "seals", machine, ...(!hasSeals && { digest: false as const }) };
  const directory = join(folder, id);
  const server = await (kind === "full"
    ? startServer({ ...common, members: MEMBERS, dataDir: directory, create: true })
    : startNodeServer({
        ...{ ...common, directory, secret, create: Object.keys(MEMBERS), onAlarm() {} },
        addressOf: (name) => MEMBERS[name] as string,
      }));
  await server.ready();
  if (server.status().role !== "leader") return;
  for (let count = 0; count < rows; count += BATCH) await server.propose("fill");
  await sleep(1000);
  const { term } = server.status();
  let slowestMs = 0;
  for (const end = performance.now() + 1000 * seconds; performance.now() < end; await sleep(5)) {
    const began = performance.now();
    await server.propose("write").catch(() => {});
    slowestMs = Math.max(slowestMs, performance.now() - began);
  }
  process.send?.({ slowestMs: Math.round(slowestMs), elections: server.status().term - term });
}

async function measure(plan: Omit<Plan, "id" | "folder" | "secret">): Promise<object> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-seals-"));
  const secret = randomBytes(32).toString("hex");
  const children: ChildProcess[] = Object.keys(MEMBERS).map((id) =>
    fork(import.meta.filename, ["--serve", JSON.stringify({ ...plan, id, folder, secret })]),
  );
  const [figures] = await Promise.race(children.map((it) => once(it, "message")));
  await Promise.all(children.map((it) => it.kill("SIGKILL") && once(it, "exit")));
  rmSync(folder, { recursive: true });
  return { server: plan.kind, seals: plan.hasSeals, ...figures };
}

const [first = "1000000", second = "30"] = process.argv.slice(2);
if (first === "--serve") await serve(JSON.parse(second));
else {
  const table: object[] = [];
  for (const kind of ["full", "portable"] as const) {
    for (const hasSeals of [true, false])
      table.push(await measure({ kind, hasSeals, rows: Number(first), seconds: Number(second) }));
  }
  console.table(table);
}
