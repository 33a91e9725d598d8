/** The recipes of the pages work when they are copied. Only addresses and one path are replaced. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { read } from "./tools/all-pages.ts";
import { IN_PACKAGE, newFolder, suiteFolder } from "./tools/folders.ts";
import { freePort } from "./tools/free-port.ts";
import { blocksOf } from "./tools/pages.ts";
import { MAIN } from "./tools/server-command.ts";
import { until } from "./tools/until.ts";

const IDS = ["n1", "n2", "n3"];

// The command of these sources, whatever is built or installed.
const bin = suiteFolder();
const SCRIPTS = { quorate: 'exec node "$MAIN" "$@"', npx: 'exec "$@"' };
for (const [name, text] of Object.entries(SCRIPTS)) {
  writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}
const ENVIRONMENT = {
  PATH: [bin, dirname(process.execPath), process.env["PATH"]].join(delimiter),
  MAIN,
  NODE_OPTIONS: "--conditions=quorate-source",
  NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
};

/** The blocks under a heading. Each address in them becomes a free port on loopback. */
async function recipe(path: string, heading: string): Promise<readonly string[]> {
  const sections = (read(path) ?? "").split(/^## /m);
  let section = sections.find((it) => it.startsWith(`${heading}\n`)) ?? "";
  const ADDRESS = /\d+(?:\.\d+){3}:\d+/g;
  const ports = new Map<string, number>();
  for (const address of new Set(section.match(ADDRESS))) ports.set(address, await freePort());
  section = section.replaceAll(ADDRESS, (it) => `127.0.0.1:${ports.get(it)}`);
  expect(section).toContain("```sh");
  return blocksOf(section).map(({ text }) => text);
}

/** A shell that ends at the first command that fails, or with the test. */
function terminal(cwd: string) {
  const shell = spawn("bash", ["-eu"], { cwd, env: ENVIRONMENT, detached: true });
  let screen = "";
  let isOpen = true;
  const closed = once(shell, "close").then(() => (isOpen = false));
  for (const stream of [shell.stdout, shell.stderr]) stream.on("data", (it) => (screen += it));
  onTestFinished(async () => {
    if (isOpen) process.kill(-shell.pid!, "SIGKILL");
    await closed;
  });
  const shows = async (text: RegExp): Promise<string> => {
    // Node names its version after an uncaught error.
    await until(() => text.test(screen) || !isOpen || /^Node\.js v/m.test(screen));
    expect(screen).toMatch(text);
    return screen;
  };
  const type = (lines: string): void => void shell.stdin.write(`${lines}\n`);
  const run = (lines: string): Promise<string> => {
    screen = "";
    type(`${lines}\necho THE END`);
    return shows(/THE END/);
  };
  return { type, shows, run };
}

it("three processes wait for each other, go on without their leader, and keep their count", async () => {
  const [program = "", commands = ""] = await recipe("docs/embedding.md", "Run three processes");
  const folder = newFolder(IN_PACKAGE);
  const namesLeader = "setInterval(() => console.log(server.status().leaderId, 'leads'), 200);";
  writeFileSync(join(folder, "shop.ts"), program.replace("throw await", `${namesLeader}\n$&`));
  const [first = "", ...others] = commands.split("\n");
  const user = terminal(folder);
  user.type(first);
  const waits = /n1 waits for n2, n3: a first start needs all members/;
  expect(read("docs/embedding.md")).toMatch(waits);
  await user.shows(waits);
  user.type(others.join("\n"));
  for (const id of IDS) await user.shows(new RegExp(`^${id} reads \\d+$`, "m"));
  const [, leader] = /.*^n(\d) leads$/ms.exec(await user.shows(/^n\d leads$/m)) ?? [];
  await user.run(`kill -9 %${leader}`);
  const goesOn = new RegExp(`^n[^${leader}] leads$[^]*^n[^${leader}] reads (\\d+)$`, "m");
  const [, count] = goesOn.exec(await user.shows(goesOn)) ?? [];
  await user.run("kill $(jobs -pr); wait");
  await user.run(commands.replaceAll(" --create", ""));
  const reads = /^n\d reads (\d+)$/m;
  const [, afterRestart] = reads.exec(await user.shows(reads)) ?? [];
  expect(Number(afterRestart)).toBeGreaterThan(Number(count));
});

it("a cluster grows, and replaces a server that has crashed", async () => {
  const [program = "", command = ""] = await recipe("docs/members.md", "In your program");
  const folder = newFolder(IN_PACKAGE);
  writeFileSync(join(folder, "grow.ts"), program);
  const [, shown] = /console\.log.*; \/\/ (.*)/.exec(program) ?? [];
  expect(await terminal(folder).run(command)).toContain(`${shown}\n`);
});

it("a real cluster serves with TLS and a token", async () => {
  const [prepare = "", serve = "", ask = ""] = await recipe("docs/operating.md", "A real cluster");
  const home = newFolder();
  const operator = terminal(home);
  await operator.run(prepare);
  const [members] = /^MEMBERS=.*/m.exec(prepare) ?? [];
  const hosts = IDS.map((id) => {
    const folder = newFolder();
    const files = new Set(serve.replaceAll("$ID", id).match(/\S+\.(?:pem|key|json)\b/g));
    expect(files.size).toBe(4);
    for (const file of files) cpSync(join(home, file), join(folder, file));
    const host = terminal(folder);
    host.type(`${members}\n${serve.replace("ID=n1", `ID=${id}`).replaceAll(" /", " ./")}`);
    return host;
  });
  await Promise.all(hosts.map((host) => host.shows(/ (?:leads|follows) /)));
  // The exit code of `status` is 1 during an election.
  const screen = await operator.run(`${ask.trimEnd()} || [ $? = 1 ]`);
  for (const id of IDS) expect(screen).toMatch(new RegExp(`${id} .*(leader|follower|candidate)`));
});

it("the README's cluster keeps a key", async () => {
  const [start = "", ask = ""] = await recipe("README.md", "A cluster in one command");
  expect((await recipe("docs/operating.md", "Try it")).join("")).toContain(start + ask);
  // The default ports may be those of somebody's cluster.
  const port = await freePort();
  const cluster = terminal(newFolder());
  cluster.type(`export TMPDIR=$PWD\n${start.trimEnd()} --port ${port}`);
  await cluster.shows(new RegExp(`http://127.0.0.1:${port}`));
  const client = terminal(newFolder());
  client.type(`export QUORATE_ENDPOINTS=http://127.0.0.1:${port}`);
  expect(await client.run(ask)).toMatch(/^hello$/m);
});
