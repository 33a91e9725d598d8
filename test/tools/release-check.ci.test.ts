/** The release check, with our configuration of Vitest, in a repository of a few tiny tests. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { newFolder } from "./folders.ts";
import { ROOT } from "./root.ts";
import { until } from "./until.ts";

const FLAGS = manifest.scripts["test:release"].split("vitest run ")[1]!.replaceAll('"', "");
const TOOLS = ["covering", "folders", "passes", "seed", "setup", "summary", "working-tree"];
const COPIED = [
  ...["package.json", "vitest.config.ts", "cli/common/v8-flags.ts", "lib/tables"],
  ...TOOLS.map((name) => `test/tools/${name}.ts`),
];

/** It notes that it has run. With the variable `HARM`, it then does `harm`. */
const testFile = (name: string, harm = ""): string => `
  import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
  import { afterAll, expect, it } from "vitest";
  appendFileSync(".tmp/ran", "${name}");
  it("passes", () => {});
  if (process.env.HARM) { ${harm} }`;

/** The quick file `q` runs first, and then `c`, `b` and `a`. Only `b` does `harm`. */
function repository(harm: string) {
  const cwd = newFolder();
  const write = (path: string, text: string) => writeFileSync(join(cwd, path), text);
  for (const path of COPIED) cpSync(join(ROOT, path), join(cwd, path), { recursive: true });
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
  write(".gitignore", "node_modules\n.tmp\n");
  write("source.txt", "old");
  write("test/q.test.ts", testFile("q"));
  for (const it of "abc") write(`test/${it}.release.test.ts`, testFile(it, it === "b" ? harm : ""));
  const git = (line: string) => execFileSync("git", line.split(" "), { cwd, stdio: "pipe" });
  git("init");
  git("-c user.name=test -c user.email=test@example.com commit --allow-empty -m first");
  mkdirSync(join(cwd, ".tmp"));

  function start(variables: object = {}, ...more: string[]) {
    rmSync(join(cwd, ".tmp/ran"), { force: true });
    const release = { npm_lifecycle_event: "test:release", VITEST_MAX_WORKERS: "1", NO_COLOR: "1" };
    const env = { PATH: process.env["PATH"], ...release, ...variables };
    const words = ["node_modules/vitest/vitest.mjs", "run", ...FLAGS.split(" "), ...more];
    const child = spawn(process.execPath, words, { cwd, env });
    onTestFinished(() => void child.kill());
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].on("data", (piece) => (output[name] += piece));
    }
    const ended = once(child, "close").then(([code]) => ({
      code,
      ran: readFileSync(join(cwd, ".tmp/ran"), "utf8"),
      last: output.stdout.trimEnd().split("\n").at(-1),
    }));
    return { child, output, ended };
  }
  return { write, start, run: (...given: Parameters<typeof start>) => start(...given).ended };
}

const HARM = { HARM: "1" };
const FAILS = `it("fails", () => expect("this").toBe("that"));`;
const WHOLE = { code: 0, ran: "qcba", last: "4 passed, 0 failed, in one run" };

test("a check shows a failure at once, resumes after Ctrl-C, and then begins anew", async () => {
  const { start, run } = repository(`${FAILS} it("hangs", () => new Promise(() => {}));`);
  const { child, output, ended } = start(HARM);
  await until(() =>
    /FAIL test\/b.release.test.ts > fails\n.*'this' to be 'that'/.test(output.stderr),
  );
  child.kill("SIGINT");
  expect(await ended).toMatchObject({ ran: "qcb", code: expect.toSatisfy((it) => it !== 0) });
  const last = "4 passed, 0 failed, resumed: earlier runs passed 1 of the files";
  expect(await run()).toEqual({ code: 0, ran: "qba", last });
  expect(await run()).toEqual(WHOLE);
});

test.each([
  ["a failed test", FAILS],
  ["a skipped test", `it.skip("is skipped", () => {});`],
  ["a failed hook", `afterAll(() => { throw new Error("in a hook"); });`],
  ["an unhandled rejection", `it("leaks", () => void Promise.reject(new Error("leak")));`],
  ["a killed worker", `it("dies", () => process.kill(process.pid, "SIGKILL"));`],
])("a file with %s has not passed", async (_, harm) => {
  const { run } = repository(harm);
  expect((await run(HARM)).code).toBe(1);
  expect(await run()).toMatchObject({ code: 0, ran: "qb" });
});

test.each(["source.txt", "added.txt"])("no pass counts after a write of %s", async (path) => {
  const { run, write } = repository(FAILS);
  await run(HARM);
  write(path, "new");
  expect(await run()).toEqual(WHOLE);
});

test("no pass counts for another seed", async () => {
  const { run } = repository(FAILS);
  await run(HARM);
  expect(await run({ QUORATE_SEED: "2" })).toEqual(WHOLE);
});

test("no pass counts after an edit during the run, even if it is undone", async () => {
  const { run } = repository(`for (const it of ["new", "old"]) writeFileSync("source.txt", it);`);
  const last = "4 passed, 0 failed, void: the tree changed during the run";
  expect(await run(HARM)).toEqual({ code: 1, ran: "qcba", last });
  expect((await run()).ran).toBe("qba");
});

test("a part of the check uses no passes, and does not call itself a run", async () => {
  const { run } = repository(FAILS);
  await run(HARM);
  expect(await run({}, "test/c")).toEqual({ code: 0, ran: "c", last: "1 passed, 0 failed" });
});
