/** Witnesses, canaries and the end-to-end properties on the command line. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { quorate } from "../run.ts";

const run = (words: string) => quorate(words.split(" "));

test("the README's two commands have the same bounds, and the bug loses a command", async () => {
  const readme = readFileSync(new URL("../../../README.md", import.meta.url), "utf8");
  const [sound = "", buggy = ""] = readme.match(/(?<=^npx quorate )check figure-8.*/gm) ?? [];
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "lost.trace");
  const first = await run(`${sound} --json`);
  const second = await quorate([...buggy.split(" "), "--json", "--trace", file]);
  expect([first.code, second.code]).toEqual([0, 1]);
  const { bounds, trace } = JSON.parse(second.stdout);
  expect(bounds).toEqual(JSON.parse(first.stdout).bounds);
  expect(trace.explanation.sentence).toMatch(
    /leads term 4 without "a" of term 1, which was committed/,
  );
  expect((await quorate(["replay", file, "--quiet"])).stdout).toContain(
    "Violated: Leader Completeness",
  );
});

test("a scope fails where a flag puts a witness out of reach", async () => {
  const { code, stdout } = await run("check default --terms 1 --no-conform");
  expect(stdout).toMatch(/^Incomplete: /);
  expect(stdout).toContain("\nNever happened: commands compete for an index, ");
  expect(stdout).toContain("\nReached: restart with a command\n");
  expect(stdout).toMatch(/\nStates in which a bound cut a step off: terms \d+%/);
  expect(code).toBe(1);
});

test("bounds without a scope have no witnesses, and the result says so", async () => {
  const { code, stdout } = await run("check --terms 1 --no-conform");
  expect(stdout).toContain("No witnesses were required");
  expect(code).toBe(0);
});

test.each([
  ["", 0, "Leader Completeness\n\n1 of 1 canary caught"],
  [" --batch 2", 1, "NOT CAUGHT\n\n0 of 1 canary caught"],
  [" --max-states 1", 3, "stopped (states)\n\n0 of 1 canary caught"],
])("check figure-8 --canaries%s exits %i", async (flags, expected, text) => {
  const { code, stdout } = await run(`check figure-8 --canaries${flags}`);
  expect(stdout).toContain(text);
  expect(code).toBe(expected);
});

test.each([
  ["--properties end-to-end --conform", "turn conform off"],
  ["--properties some", "end-to-end"],
  ["reads-learners --terms 1", "the prefix of scope reads-learners fails at line"],
])("check %s is refused", async (flags, text) => {
  const { code, stderr } = await run(`check ${flags}`);
  expect(stderr).toContain(text);
  expect(code).toBe(2);
});
