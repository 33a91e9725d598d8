/** `node bench/portable-idle.ts`: what an idle group of three portable servers costs. */
import { setTimeout as sleep } from "node:timers/promises";
import { type RunningServer, startServer } from "../portable/index.ts";

const [GROUPS, SECONDS] = [50, 10];
const VOTERS = ["a", "b", "c"];
const servers = new Map<string, RunningServer<number, null>>();
let texts = 0;

async function startGroup(cluster: string): Promise<void> {
  for (const id of VOTERS) {
    const server = await startServer({
      id,
      cluster,
      create: VOTERS,
      machine: { initial: 0, apply: (state: number) => ({ state, response: null }) },
      store: { load: () => [], append() {}, replace() {} },
      send(to, text) {
        texts++;
        setImmediate(() => servers.get(cluster + to)?.receive(text));
      },
    });
    servers.set(cluster + id, server);
  }
}

for (let group = 0; group < GROUPS; group++) await startGroup(`group ${group}`);
await Promise.all([...servers.values()].map((it) => it.ready()));
await sleep(5000);
const [sent, usage] = [texts, process.threadCpuUsage()];
await sleep(1000 * SECONDS);
const { user, system } = process.threadCpuUsage(usage);
const each = (total: number): string => (total / GROUPS / SECONDS).toFixed(1);
console.log(
  `a group, each second: ${each(texts - sent)} texts, ${each((user + system) / 1000)} ms`,
);
await Promise.all([...servers.values()].map((it) => it.stop()));
