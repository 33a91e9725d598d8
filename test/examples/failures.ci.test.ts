/** Programs that users copy from the manual and from `examples/` tell when they have failed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { ask } from "../../examples/task-board/client.ts";
import { ROOT, read } from "../tools/all-pages.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { blocksOf } from "../tools/pages.ts";

type Edit = readonly [from: string | RegExp, to: string];

function edited(source: string, ...edits: Edit[]): string {
  for (const [from] of edits) expect(source).toMatch(from);
  return edits.reduce((result, [from, to]) => result.replace(from, to), source);
}

const blockOf = (page: string, mark: string): string =>
  blocksOf(read(page) ?? "").find((it) => it.text.includes(mark))?.text ?? "";

/** Runs Node where no file can grow beyond a megabyte. */
function run(words: readonly string[], cwd = newFolder()) {
  const command = [process.execPath, "--conditions=quorate-source", ...words];
  const child = spawn("sh", ["-c", 'ulimit -f 2048; exec "$@"', "sh", ...command], { cwd });
  onTestFinished(() => void child.kill("SIGKILL"));
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  const result = ended.then(([stdout, stderr, [code]]) => ({ output: stdout + stderr, code }));
  return { stdin: child.stdin.on("error", () => {}), result };
}

function runSource(source: string) {
  const cwd = newFolder(IN_PACKAGE);
  writeFileSync(join(cwd, "main.ts"), source);
  return run(["main.ts"], cwd).result;
}

const ALONE: Edit = [/members: .*/, 'members: { n1: "127.0.0.1:0" },'];
const deployed = (): string =>
  edited(
    blockOf("docs/operating.md", "server.metrics()"),
    ALONE,
    [/ {2}listen: .*\n {2}tls: .*/, ""],
    ["/var/lib/books", "books"],
    ["listen(9100", "listen(0"],
  );
const tutorial = (): string =>
  edited(blockOf("docs/embedding.md", "shop-data"), ALONE, ["process.argv[2]!", '"n1"']);
const PAGES = {
  "operating.md": deployed,
  "embedding.md": () =>
    edited(tutorial(), [/throw await.*/, blockOf("docs/embedding.md", "SIGTERM")]),
  "kubernetes.md": () =>
    edited(deployed(), [/import \{ createServer.*/, ""], [/const metrics.*/s, ""]) +
    edited(blockOf("docs/kubernetes.md", "probes"), ["listen(8101)", 'listen(0, "127.0.0.1")']),
};
const DISK_ERROR = { code: 1, output: expect.stringMatching(/\[disk-(error|full)\]/) };

const FILL_DISK =
  'async () => { for (;;) await server.propose("0".repeat(500_000)); }).catch(() => {}';

describe.each(Object.entries(PAGES))("the server of %s", (_, source) => {
  const runWith = (work: string) =>
    runSource(edited(source(), ['process.once("SIGTERM"', `server.ready().then(${work});\n$&`]));

  it("exits with 1 after a disk error", async () => {
    expect(await runWith(FILL_DISK)).toEqual(DISK_ERROR);
  });

  it("exits with 0 after SIGTERM", async () => {
    expect(await runWith("() => process.kill(process.pid)")).toMatchObject({ code: 0 });
  });
});

it("the first program of embedding.md exits with 1 after a disk error", async () => {
  const source = edited(tutorial(), ["throw await", `server.ready().then(${FILL_DISK});\n$&`]);
  expect(await runSource(source)).toEqual(DISK_ERROR);
});

it("a server of the bank exits with 1 after a disk error", async () => {
  const { stdin, result } = run([join(ROOT, "examples/bank/main.ts"), "n1", "n1=127.0.0.1:0"]);
  stdin.write(`deposit ${"a".repeat(500_000)} 1\n`.repeat(10));
  expect(await result).toEqual(DISK_ERROR);
});

it("an agent of the task board exits with 1 after a disk error", async () => {
  const port = await freePort();
  const settings = JSON.stringify({
    id: "n1",
    dataDir: "n1",
    create: true,
    ports: { n1: [port + 1, port] },
  });
  const { result } = run([join(ROOT, "examples/task-board/agent.ts"), settings]);
  const url = `http://127.0.0.1:${port}`;
  await ask([url], { kind: "add", task: "small" });
  const body = JSON.stringify({ kind: "add", task: "a".repeat(500_000) });
  for (let count = 0; count < 10; count++)
    await fetch(url, { method: "POST", body }).catch(() => {});
  expect(await result).toEqual(DISK_ERROR);
});

it("the client of http-api.md exits with 1 if no server answers", async () => {
  const endpoint: Edit = [':8101"]', `:${await freePort()}"], deadline: 200`];
  const source = edited(blockOf("docs/http-api.md", "makePromiseClient"), endpoint);
  expect(await runSource(source)).toEqual({
    code: 1,
    output: expect.stringContaining("did not happen"),
  });
});

it("the job of watching.md orders once while the stock is low", async () => {
  const job = edited(
    blockOf("docs/watching.md", "whileLeader"),
    ["=> {};", '=> console.log("ordered");'],
    ["await sleep(100", "if (++rounds === 3) done();\n$&"],
    ["await cancel();", "await three;\n$&"],
  );
  const counter =
    "let rounds = 0; const { promise: three, resolve: done } = Promise.withResolvers();";
  const result = await runSource(blockOf("docs/watching.md", "subscribe()") + counter + job);
  expect(result).toEqual({ code: 0, output: "+2\nordered\n" });
});
