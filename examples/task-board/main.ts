/**
 * Three agents share a task board. Two of them are killed while they work. Others take over, and
 * every task is finished once. Run it: `node examples/task-board/main.ts`
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Settings } from "./agent.ts";
import type { Board, Task } from "./board.ts";
import { ask, look } from "./client.ts";

const disks = mkdtempSync(join(tmpdir(), "task-board-"));
const running = new Map<string, ChildProcess>();

process.on("exit", () => {
  for (const agent of running.values()) agent.kill("SIGKILL");
  rmSync(disks, { recursive: true, force: true, maxRetries: 5 });
});
// The client retries for as long as the board has no majority, so this program sets a limit.
setTimeout(() => {
  throw new Error("the pages are not written after five minutes");
}, 300_000).unref();

/** Free ports: all are taken before one is let go, so no two are the same. */
async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

const [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0] = await freePorts(6);
const ports = { n1: [a, b], n2: [c, d], n3: [e, f] } as const;
const addresses = Object.values(ports).map(([, board]) => `http://127.0.0.1:${board}`);

function start(id: string, create = false): void {
  const settings: Settings = { id, dataDir: join(disks, id), create, ports };
  const agent = fork(join(import.meta.dirname, "agent.ts"), [JSON.stringify(settings)]);
  running.set(id, agent);
  agent.on("exit", (code, signal) => {
    if (!agent.killed) throw new Error(`${id} has ended by itself, with ${code ?? signal}`);
  });
}

/** Waits until the board has what `find` looks for. */
async function until<A>(find: (board: Board) => A | undefined): Promise<A> {
  for (;;) {
    const found = find(await look(addresses));
    if (found !== undefined) return found;
    await sleep(50);
  }
}

for (const id of Object.keys(ports)) start(id, true);
for (let page = 1; page <= 9; page++) await ask(addresses, { kind: "add", task: `page ${page}` });
console.log("nine pages are to be written");

for (const victim of ["n1", "n2"]) {
  const isHeld = ({ state, agent }: Task): boolean => state === "claimed" && agent === victim;
  const { name } = await until(({ tasks }) => tasks.find(isHeld));
  running.get(victim)?.kill("SIGKILL");
  console.log(`${victim} is killed while it writes ${name}`);
  const task = await until(({ tasks }) => tasks.find((it) => it.name === name && !isHeld(it)));
  console.log(`${task.agent} takes over ${name}`);
  start(victim);
}

const { tasks } = await until((board) =>
  board.tasks.every(({ state }) => state === "finished") ? board : undefined,
);
console.log("\nThe board:");
for (const { name, result, claim } of tasks) {
  console.log(`${name}: ${result}${claim > 1 ? `, after ${claim - 1} other(s)` : ""}`);
}
for (const agent of running.values()) agent.kill("SIGKILL");
