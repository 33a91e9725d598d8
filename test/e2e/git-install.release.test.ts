/** npm runs the script `prepare` both for an installation from git and for the first `npx`. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newFolder } from "../tools/folders.ts";
import { ROOT, run } from "./installed.ts";

it("an installation from a git URL builds the last commit, and its command runs", () => {
  const project = newFolder();
  writeFileSync(join(project, "package.json"), "{}");
  run(project, "npm", "install", "--no-audit", "--no-fund", `git+file://${ROOT}`);
  expect(run(project, "npx", "--no", "--", "quorate", "--help")).toContain("check");
});

it.each([
  [true, "uses that build"],
  [false, "builds"],
])("the first npx in a clone (built: %s) %s", (isBuilt) => {
  const clone = newFolder();
  const { name, bin, scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const build = "touch was-built";
  const manifest = { name, version: "0.0.0", bin, scripts: { prepare: scripts.prepare, build } };
  writeFileSync(join(clone, "package.json"), JSON.stringify(manifest));
  mkdirSync(join(clone, "dist/cli"), { recursive: true });
  writeFileSync(join(clone, bin.quorate), '#!/usr/bin/env node\nconsole.log("ran");');
  if (isBuilt) writeFileSync(join(clone, "dist/cli/built-from.json"), "{}");
  expect(run(clone, "npx", "--cache", join(newFolder(), "cache"), "quorate")).toContain("ran");
  expect(existsSync(join(clone, "was-built"))).toBe(!isBuilt);
});
