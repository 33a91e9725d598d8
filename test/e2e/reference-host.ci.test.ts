/** Real processes of the reference host, in a project that has only the built quorate-kernel. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeAll, expect, it } from "vitest";
import { projectOf } from "../examples/list-clients.ts";
import { suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { until } from "../tools/until.ts";

type Outcome = { kind: "ok"; value: number } | { kind: "refused" | "unknown" };

const ROOT = join(import.meta.dirname, "../..");
const REFERENCE_HOST = join(ROOT, "examples/reference-host");
const ROUNDS = Number(process.env["QUORATE_ROUNDS"] ?? 1);
const project = suiteFolder();
const SERVER = join(project, "server.ts");
const ENVIRONMENT = { ...process.env, LIST_SECRET: "0123456789abcdef0123456789abcdef" };
const running = new Map<number, ChildProcess>();

beforeAll(() => void projectOf("reference-host", project));

afterEach(() => Promise.all([...running.keys()].map(kill)));

const directoryOf = (port: number): string => join(project, String(port));

function start(port: number, flags: readonly string[], program = [SERVER]): void {
  const words = [...program, directoryOf(port), String(port), ...flags];
  running.set(
    port,
    spawn(process.execPath, words, { cwd: ROOT, env: ENVIRONMENT, stdio: "inherit" }),
  );
}

async function kill(port: number): Promise<void> {
  const child = running.get(port) as ChildProcess;
  running.delete(port);
  if (child.kill("SIGKILL")) await once(child, "exit");
}

/** The answer; null if the connection ends first. */
function ask<T>(port: number, request: object | string): Promise<T | null> {
  for (const child of running.values()) expect(child.exitCode).toBe(null);
  return new Promise((resolve) => {
    let text = "";
    const socket = connect(port, "127.0.0.1").setEncoding("utf8");
    socket.on("error", () => {}).on("close", () => resolve(null));
    socket.on("data", (more) => {
      text += more;
      if (!text.endsWith("\n")) return;
      resolve(JSON.parse(text));
      socket.destroy();
    });
    socket.write(`${typeof request === "string" ? request : JSON.stringify(request)}\n`);
  });
}

async function read(port: number): Promise<readonly string[]> {
  for (;;) {
    expect(running.has(port)).toBe(true);
    const answer = await ask(port, { read: true });
    if (Array.isArray(answer)) return answer;
    await sleep(50);
  }
}

it("no acknowledged write is lost when leaders, followers and all get kill -9 under load", async () => {
  const first = await freePort();
  const ports = [first, first + 1, first + 2];
  const acknowledged = new Map<string, number>();
  const refused = new Set<string>();
  let leader = first;
  let isOver = false;

  async function client(name: string): Promise<void> {
    for (let count = 0, port = first; !isOver; count++) {
      const command = `${name} ${count} é\n\u2028`;
      const outcome = await ask<Outcome>(port, { propose: command });
      if (outcome?.kind === "refused") refused.add(command);
      if (outcome?.kind === "ok") {
        acknowledged.set(command, outcome.value);
        leader = port;
      } else port = first + (count % 3);
      await sleep(outcome?.kind === "ok" ? 5 : 50);
    }
  }

  /** So many that a server that misses them needs a snapshot. */
  function moreWrites(): Promise<void> {
    const goal = acknowledged.size + 220;
    return until(() => isOver || acknowledged.size >= goal);
  }

  async function check(port: number): Promise<void> {
    const before = [...acknowledged];
    const commands = await read(port);
    expect(before.filter(([command, at]) => commands[at] !== command)).toEqual([]);
    expect(commands.filter((command) => refused.has(command))).toEqual([]);
    expect(new Set(commands).size).toBe(commands.length);
  }

  async function restart(victims: readonly number[]): Promise<void> {
    await Promise.all(victims.map(kill));
    if (victims.length === 1) await moreWrites();
    for (const port of victims) {
      // A kill hardly ever tears a write.
      appendFileSync(join(directoryOf(port), "log"), 'quorate1 7 0 1 <{"kind":"pers');
      // The founding voters now come from the disk.
      start(port, []);
    }
    await moreWrites();
    await Promise.all(ports.map(check));
  }

  async function faults(): Promise<void> {
    await moreWrites();
    await Promise.all(ports.map(check));
    for (let round = 0; round < ROUNDS; round++) {
      await restart(ports);
      await restart([leader]);
      await restart([leader === first ? first + 1 : first]);
    }
  }

  for (const port of ports) start(port, ["--create", ports.join()]);
  const tasks = [faults(), ...["a", "b", "c", "d"].map(client)];
  try {
    await Promise.race(tasks);
  } finally {
    isOver = true;
    await Promise.allSettled(tasks);
  }
  await Promise.all(ports.map(check));

  // A leader without a quorum ends the wait of its client, and claims no success.
  await Promise.all(ports.filter((it) => it !== leader).map(kill));
  expect((await ask<Outcome>(leader, { propose: "alone" }))?.kind).toMatch(/unknown|refused/);
});

it("a server runs from the sources, outlives bad requests, and shares its disk with no other", async () => {
  const port = await freePort();
  start(port, ["--create", `${port}`], ["--import", "tsx", join(REFERENCE_HOST, "server.ts")]);
  await read(port);
  for (const line of ["{", "{}", '{"propose":7}', '{"members":7}', "\nnull", "quorate1 "]) {
    expect(await ask(port, line)).toMatchObject({ kind: "refused" });
  }
  expect(await ask(port, { propose: "a" })).toEqual({ kind: "ok", value: 0 });
  start(port + 2, ["--join"]);
  const members = { voters: [`${port}`], learners: [`${port + 2}`] };
  expect(await ask(port, { members })).toEqual({ kind: "ok" });
  expect(await read(port + 2)).toEqual(["a"]);
  const errorOf = (own: number, env: NodeJS.ProcessEnv = ENVIRONMENT): string =>
    String(
      spawnSync(process.execPath, [SERVER, directoryOf(port), String(own)], {
        env,
        timeout: 60_000,
      }).stderr,
    );
  expect(errorOf(port, {})).toContain("Error: give all servers one secret");
  expect(errorOf(port)).toContain("another server may use it");
  await kill(port);
  expect(errorOf(port + 1)).toContain(`this is the store of ${port}`);
  rmSync(directoryOf(port), { recursive: true });
  expect(errorOf(port)).toContain(`the store of ${port} is empty`);
});
