/** How a test run counts passes and failures. No failure may go unreported. */
import { once } from "node:events";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join, matchesGlob } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { configFor } from "../../vitest.config.ts";
import { newFolder } from "./folders.ts";
import { finish, outcomeOfCommand, ROOT } from "./outcome.ts";
import { type FileReport, outcomeOfTests } from "./run-tests.ts";
import { sampled } from "./seed.ts";
import { filesNamed } from "./tiers.ts";
import { casesForTlc } from "./tla-cases.ts";

interface Project {
  readonly test: { readonly include: string[]; readonly exclude?: string[] };
}
const projectsFor = (words: readonly string[]) =>
  configFor(words).test?.projects as unknown as readonly Project[];

describe("slow and nightly tests are asked for by name", () => {
  const SLOW = "test/kernel/runtimes/runtimes.slow.test.ts";
  const NIGHTLY = "test/kernel/runtimes/runtimes.nightly.test.ts";

  test.each([
    ["run", []],
    ["run test/kernel", []],
    ["run test/kernel/runtimes -t slow", []],
    [`run test/kernel ${SLOW}`, [SLOW]],
    [`run ./${NIGHTLY}:12`, [NIGHTLY]],
    ["run runtimes.slow", [SLOW]],
    ["run --project slow test/kernel", ["test/**/*.slow.test.ts", "test/**/*.nightly.test.ts"]],
  ])("vitest %s", (line, expected) => {
    const notQuick = projectsFor(line.split(" ")).slice(2);
    expect(notQuick.flatMap((project) => project.test.include)).toEqual(expected);
  });

  test("a folder has the files of the command's tiers, and a file is itself", () => {
    expect(filesNamed("test/kernel/", ["slow"])).toEqual([SLOW]);
    expect(filesNamed("test/kernel/runtimes", ["quick"])).toEqual([]);
    expect(filesNamed(join(ROOT, NIGHTLY), ["quick"])).toEqual([NIGHTLY]);
  });
});

describe("every test runs in one of the tiers", () => {
  const projects = projectsFor(["--project"]);

  function projectsOf(path: string): number {
    const isIn = (globs: readonly string[] = []): boolean =>
      globs.some((glob) => matchesGlob(path, glob));
    return projects.filter(({ test: it }) => isIn(it.include) && !isIn(it.exclude)).length;
  }

  test("whatever its file is called", () => {
    const files = globSync("**/*.{ts,mts,js,mjs}", {
      cwd: ROOT,
      exclude: (path) => /(?:^|\/)(?:node_modules|dist|coverage|\.)/.test(path),
    });
    const tests = files.filter((file) =>
      /^(?:describe|it|test)\b[.\w]*[(`]/m.test(readFileSync(join(ROOT, file), "utf8")),
    );
    expect(tests.length).toBeGreaterThan(100);
    expect(tests.filter((file) => projectsOf(file) !== 1)).toEqual([]);
  });

  test.each([
    ["test/kernel/a.test.ts", 1],
    ["test/kernel/a.slow.test.ts", 1],
    ["test/shell/deep/a.test.ts", 1],
    ["test/shell/a.nightly.test.ts", 1],
    ["test/shell/a.tests.ts", 0],
    ["kernel/a.test.ts", 0],
  ])("%s: %i", (path, count) => expect(projectsOf(path)).toBe(count));
});

describe("tests", () => {
  const good: FileReport = {
    file: "test/a.test.ts",
    seconds: 1,
    passed: 3,
    failed: [],
    skipped: [],
    isBroken: false,
  };

  test("count one by one", () => {
    expect(outcomeOfTests([good, good], [])).toEqual({
      passed: 6,
      failed: 0,
      again: [],
      skipped: [],
    });
  });

  test("that fail come with a command that runs them again", () => {
    const failures = ["a b is 1 (or 2)", "b"].map((name) => ({ name, why: "expected 1 to be 2" }));
    const { passed, failed, again } = outcomeOfTests([good, { ...good, failed: failures }], []);
    expect([passed, failed]).toEqual([6, 2]);
    expect(again[0]).toMatch(
      /npx vitest run test\/a\.test\.ts -t "a b is 1 .or 2." # expected 1 to be 2$/,
    );
  });

  test("fail with a file that is broken, by an error outside of them, and where none ran", () => {
    expect(outcomeOfTests([good, { ...good, isBroken: true }], [])).toMatchObject({ failed: 1 });
    expect(outcomeOfTests([good], ["a", "b"])).toMatchObject({ passed: 3, again: ["# a", "# b"] });
    expect(outcomeOfTests([], [])).toMatchObject({ passed: 0, failed: 1 });
  });
});

describe("a command", () => {
  test.each([
    [0, "Verified: all is well\n", 1, 0],
    [1, "", 0, 1],
    [0, "B1 caught\n12 passed, 0 failed\n", 12, 0],
    [1, "10 passed, 2 failed (B1, B2)\n", 10, 2],
    [1, "12 passed, 0 failed\n", 12, 1],
    [0, "0 passed, 0 failed\n", 0, 1],
  ])("that exits with %i and says %j", (code, stdout, passed, failed) => {
    expect(outcomeOfCommand("it", { code, stdout })).toMatchObject({ passed, failed });
  });
});

test("a sample is the same for the same seed, in the order of all", () => {
  const all = Array.from({ length: 100 }, (_, at) => at);
  const drawn = sampled(all, 10, 7);
  expect(new Set(drawn).size).toBe(10);
  expect(drawn).toEqual(drawn.toSorted((a, b) => a - b));
  expect(sampled(all, 10, 7)).toEqual(drawn);
  expect(sampled(all, 10, 8)).not.toEqual(drawn);
});

describe("the deadline of a command", () => {
  test("leaves a command alone that ends in time", async () => {
    expect(await finish("node -p 1+1", 10, () => {})).toEqual({ code: 0, stdout: "2\n" });
  });

  test("fails a command that hangs, and kills the server that it has started", async (context) => {
    const script = join(newFolder(), "hang.cjs");
    const listen = `require("net").createServer().listen(0, "127.0.0.1", function () {
      console.log(String(this.address().port));
    })`;
    const start = `spawn(process.execPath, ["-e", ${JSON.stringify(listen)}], { stdio: "inherit" })`;
    writeFileSync(script, `require("child_process").${start};`);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    context.onTestFinished(() => void vi.useRealTimers());
    const port = Promise.withResolvers<string>();
    const show = vi.fn(port.resolve);
    const finished = finish(`node ${script}`, 10, show);
    const socket = connect(Number(await port.promise), "127.0.0.1").on("error", () => {});
    await once(socket, "connect");
    const closed = new Promise((resolve) => socket.resume().on("close", resolve));
    vi.advanceTimersByTime(10 * 60_000);
    expect((await finished).code).toBe(1);
    expect(show).toHaveBeenLastCalledWith(expect.stringContaining("not ended within 10 minutes"));
    await closed;
  });
});

test("TLC runs no instance that it may never finish, and no weakening of one", () => {
  const { run, skipped } = casesForTlc(["RaftLivenessJoint", "RaftLivenessReads"]);
  expect(new Set(run.map(({ config }) => config))).toEqual(new Set(["RaftLivenessReads.cfg"]));
  expect(skipped.map(({ weakening }) => weakening === undefined)).toEqual([true, false, false]);
});
