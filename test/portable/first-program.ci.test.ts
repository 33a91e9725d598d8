/** The programs of the guide are safe to copy. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { read } from "../tools/all-pages.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { programsOf } from "../tools/pages.ts";

const programs = programsOf(read("docs/portable.md")!);

/** The first program that has `mark`, in a folder of its own, after edits `[from, to]`. */
function program(mark: string, ...edits: (readonly [string, string])[]) {
  let { source } = programs.find((it) => it.source.includes(mark))!;
  for (const [from, to] of edits) {
    expect(source).toContain(from);
    source = source.replace(from, () => to);
  }
  const cwd = newFolder(IN_PACKAGE);
  writeFileSync(join(cwd, "main.ts"), source);
  function run(...words: string[]): string {
    const args = ["--conditions=quorate-source", "main.ts", ...words];
    const env = { ...process.env, SUM_SECRET: "0123456789abcdef0123456789abcdef" };
    const ran = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8" });
    return `${ran.stdout}${ran.stderr}exit ${ran.status}`;
  }
  return { cwd, run };
}

it("the first program creates its stores once, and revives no damaged or lost one", async () => {
  const { cwd, run } = program("startNodeServer", ["7401", `${await freePort()}`]);
  expect(run()).toContain("the store of a is empty");
  expect(run("--create")).toBe("5\n5\nexit 0");
  expect(run()).toBe("10\n10\nexit 0");

  const file = join(cwd, "sum-a/log");
  const damaged = readFileSync(file, "utf8").replace('"5"', '"4"');
  writeFileSync(file, damaged);
  expect(run()).toMatch(/it is damaged.*exit 1$/s);
  expect(readFileSync(file, "utf8")).toBe(damaged);

  rmSync(join(cwd, "sum-a"), { recursive: true });
  expect(run()).toContain("the store of a is empty");
  expect(run("--create")).toMatch(/Start a on its old store.*exit 1$/s);
});

it("the server for three machines exits with 1 when its disk fails", async () => {
  const losesFile =
    'await server.ready(); fs.rmSync("data/log"); server.propose("1").catch(() => {});';
  const { run } = program(
    "SUM_SECRET",
    ['["a", "b", "c"]', '["a"]'],
    ["/var/lib/sum", "data"],
    [".sum.internal:7000`", `\` && "127.0.0.1:${await freePort()}"`],
    ["throw await", `import fs from "node:fs"; ${losesFile} throw await`],
  );
  expect(run("a", "--create")).toMatch(/a write failed.*exit 1$/s);
});

it("the store on SQLite has one owner, and flushes the drive's cache on macOS", () => {
  const { run } = program(
    "DatabaseSync",
    ["  return {\n", `console.log(db.prepare("PRAGMA fullfsync").get().fullfsync); return {`],
    [
      "export function",
      'storeIn("a.db").close(); const owner = storeIn("a.db"); storeIn("a.db"); function',
    ],
  );
  expect(run()).toMatch(/^1\n1\n(?!1).*database is locked/s);
});

it.each([
  [
    "an append that is not awaited",
    "files.append(",
    "void files.append(",
    "Persisted Means Durable",
  ],
  [
    "a replace that is not atomic",
    'replace: (texts) => files.write("log", ',
    'replace: async (texts) => (await files.write("log", "")) ?? files.append("log", ',
    "Restart Recovers What Was Persisted",
  ],
])("the test of a store finds %s", (_, from, to, rule) => {
  expect(program("simulateHost", [from, to]).run()).toContain(`SimulationError: ${rule}`);
});
