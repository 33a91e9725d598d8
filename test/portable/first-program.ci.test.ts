/** The first program of the guide is safe to copy. */
import { spawnSync } from "node:child_process";
import { globSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { read } from "../tools/all-pages.ts";
import { IN_PACKAGE, suiteFolder } from "../tools/folders.ts";
import { programsOf } from "../tools/pages.ts";

const cwd = suiteFolder(IN_PACKAGE);
const { source } = programsOf(read("docs/portable.md")!)[0]!;

function run(...words: string[]): string {
  const args = ["--conditions=quorate-source", "sum.ts", ...words];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });
  return stdout + stderr;
}

it("it creates its stores once, frees them, and never revives a lost one", () => {
  // A store that is still open would be locked.
  writeFileSync(join(cwd, "sum.ts"), `${source}\nfor (const id of voters) storeIn(id + ".db");`);
  expect(run()).toContain("the store of a is empty");
  expect(run("--create")).toBe("5\n5\n");
  expect(run()).toBe("10\n10\n");

  for (const file of globSync("a.db*", { cwd })) rmSync(join(cwd, file));
  expect(run("--create")).toContain("Error: This cluster exists already");
  expect(run()).toContain("the store of a is empty");
});
