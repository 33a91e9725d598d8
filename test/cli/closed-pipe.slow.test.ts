/** A reader that closes its pipe ends the command, which claims no more than it has done. */
import { spawn } from "node:child_process";
import { once } from "node:events";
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
