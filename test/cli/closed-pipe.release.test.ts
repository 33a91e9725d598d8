/** A closed pipe or a full disk ends the command, which claims no more than it has done. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const MAIN = join(import.meta.dirname, "../../cli/main.ts");

it.each([
  ["check deep", "stderr", 141],
  ["check deep --unbounded", "stderr", 141],
  ["check --servers 1 --terms 1 --no-conform --quiet", "stdout", 0],
  ["check --bug vote-twice --quiet", "stdout", 1],
  ["scopes", "stdout", 0],
] as const)("%s with a closed %s exits with %i", async (words, stream, expected) => {
  const child = spawn(process.execPath, [MAIN, ...words.split(" ")]);
  child[stream].destroy();
  const [code] = await once(child, "exit");
  expect(code).toBe(expected);
});

it
  .skipIf(!existsSync("/dev/full"))
  .each(["check --servers 1 --terms 1 --no-conform", "check --bug vote-twice --json", "--help"])(
  "%s gives no verdict if its output is lost",
  (words) => {
    const full = openSync("/dev/full", "w");
    const { status, stderr } = spawnSync(process.execPath, [MAIN, ...words.split(" ")], {
      stdio: ["ignore", full, "pipe"],
      encoding: "utf8",
    });
    closeSync(full);
    expect([status, stderr]).toEqual([70, expect.stringMatching(/ENOSPC[^\n]*\n$/)]);
  },
);
