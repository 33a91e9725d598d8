/** Every example runs and prints what its last comment says. `QUORATE_REWRITE=1` writes that. */
import { execFile } from "node:child_process";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { specifiersOf } from "../tools/tidy.ts";

const ROOT = join(import.meta.dirname, "../..");
const MAX_LINES = 150;
const PRINTED = /\n\/\* It prints:\n([\s\S]*)\*\/\n$/;

/** It simulates a hundred clusters, which takes longer than all the others together. */
export const SIMULATED: readonly string[] = ["examples/rate-limiter.ts"];
export const OTHERS: readonly string[] = globSync("examples/*.ts", {
  cwd: ROOT,
  exclude: SIMULATED,
});

export function testExample(path: string): void {
  const file = join(ROOT, path);
  const text = readFileSync(file, "utf8");

  it("prints what it says", async () => {
    const words = ["--conditions=quorate-source", file];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
    expect(stderr).toBe("");
    if (process.env["QUORATE_REWRITE"]) {
      writeFileSync(
        file,
        `${text.replace(PRINTED, "\n").trimEnd()}\n\n/* It prints:\n${stdout}*/\n`,
      );
    } else expect(stdout).toBe(PRINTED.exec(text)?.[1]);
  });

  it("is short, and uses nothing but the package", () => {
    expect(text.split("\n").length).toBeLessThanOrEqual(MAX_LINES);
    expect(specifiersOf(text).filter((it) => !/^(node:|quorate\/)/.test(it))).toEqual([]);
  });
}
