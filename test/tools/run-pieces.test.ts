/** A long check repeats exactly what has not passed with today's inputs. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { IN_PACKAGE, newFolder } from "./folders.ts";
import { ROOT } from "./outcome.ts";
import { type Piece, piecesDue, RESULTS, runPieces } from "./run-pieces.ts";
import { runTests } from "./run-tests.ts";
import { changedSince, copyTree } from "./working-tree.ts";

let root: string;
const write = (name: string, text: string) => writeFileSync(join(root, name), text);
const git = (line: string) => execFileSync("git", line.split(" "), { cwd: root, stdio: "pipe" });

beforeEach(() => {
  root = newFolder(IN_PACKAGE);
  git("init");
  write(".gitignore", RESULTS);
  write("a", "1");
  write("b", "1");
});

const PASSED = { passed: 1, failed: 0, again: [] };
const piece = (name: string, run: Piece["run"] = async () => PASSED): Piece => {
  return { name, group: name, dependsOn: (path) => path.startsWith(name), run };
};
const options = (settings = "") => ({ root, jobs: 2, settings, print: () => {} });
const due = (settings = "") =>
  piecesDue([piece("a"), piece("b")], options(settings)).map(({ name }) => name);
const rowOf = async (a: Piece) => (await runPieces([a, piece("b")], options())).table[1];

it("a piece that has passed does not run again, unless the settings differ", async () => {
  expect(await rowOf(piece("a"))).toMatch(/^a +passed +1 of 1 +0 /);
  expect(await rowOf(piece("a", () => expect.fail()))).toMatch(/^a +passed +1 of 1 +1 /);
  expect([due(), due("another seed")]).toEqual([[], ["a", "b"]]);
});

it.each([
  ["an input changes", () => write("a", "2")],
  ["an input is added", () => write("a2", "")],
  ["an input is deleted", () => rmSync(join(root, "a"))],
  ["an input is renamed", () => renameSync(join(root, "a"), join(root, "a2"))],
  ["its record is torn", () => write(`${RESULTS}/a.json`, "{")],
])("a piece runs again if %s", async (_, change) => {
  await rowOf(piece("a"));
  change();
  expect(due()).toEqual(["a"]);
});

const touching = async () => {
  utimesSync(join(root, "a"), 1, 1);
  return PASSED;
};

it.each<[string, string, Piece["run"]]>([
  ["fails", "FAILED", async () => ({ ...PASSED, failed: 1 })],
  ["throws", "FAILED", () => Promise.reject(new Error())],
  ["skips a test", "INCOMPLETE", async () => ({ ...PASSED, skipped: ["x"] })],
  ["runs while an input is written", "INCOMPLETE", touching],
])("a piece that %s is %s, and runs again", async (_, result, run) => {
  expect(await rowOf(piece("a", run))).toContain(result);
  expect(due()).toEqual(["a"]);
});

it("a piece whose input is written during the build has not passed", async () => {
  await runPieces([piece("a"), piece("b")], { ...options(), prepare: touching });
  expect(due()).toEqual(["a"]);
});

it("a copy of the tree has new files, but no ignored or deleted one", () => {
  git("add a");
  rmSync(join(root, "a"));
  write(RESULTS, "");
  const copy = newFolder();
  copyTree(root, copy);
  expect(readdirSync(copy).sort()).toEqual([".gitignore", "b"]);
});

it("a file goes on after its passed tests, but never counts a skipped one", async () => {
  const test = {
    setupFiles: [join(ROOT, "test/tools/setup.ts")],
    experimental: { viteModuleRunner: false },
  };
  write("vitest.config.js", `export default ${JSON.stringify({ test })};`);
  write(
    "a.test.js",
    `import { appendFileSync, existsSync } from "node:fs";
    import { it } from "vitest";
    const at = (name) => new URL(name, import.meta.url);
    it("one", () => appendFileSync(at("ran"), "1"));
    it.runIf(existsSync(at("program")))("two", () => appendFileSync(at("ran"), "2"));`,
  );
  const file = piece("a", async (log, resumption) => {
    return (await runTests(["a.test.js"], { root, log, resumption })).outcome;
  });
  expect(await rowOf(file)).toContain("INCOMPLETE");
  write("program", "");
  expect(await rowOf(file)).toContain("passed");
  expect(readFileSync(join(root, "ran"), "utf8")).toBe("12");
});

it("moved, changed and new files differ from a commit, which must exist", () => {
  git("add .");
  git("-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -m first");
  expect(changedSince("HEAD", root)).toEqual([]);
  git("mv a c");
  write("b", "2");
  write("d", "");
  expect(changedSince("HEAD", root)).toEqual(["a", "b", "c", "d"]);
  expect(() => changedSince("b", root)).toThrow("bad revision");
});
