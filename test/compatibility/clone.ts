/** Builds a commit of this repository in another folder. It needs git's history, and a registry. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";

export const REPOSITORY = join(import.meta.dirname, "../..");

export const git = (cwd: string, ...args: string[]): string =>
  execFileSync("git", args, { cwd, encoding: "utf8" }).trim();

/** `root` must be an empty folder. */
export function cloneAndBuild(
  commit: string,
  root: string,
  output: "inherit" | "ignore" = "inherit",
): void {
  git(root, "clone", "--quiet", "--no-checkout", REPOSITORY, ".");
  git(root, "checkout", "--quiet", commit);
  execFileSync("npm", ["ci", "--ignore-scripts"], {
    cwd: root,
    stdio: ["ignore", output, "inherit"],
  });
  execFileSync("npm", ["run", "build"], { cwd: root, stdio: ["ignore", output, "inherit"] });
}

/** Puts the sources of `commit` into the folder `root`, with today's dependencies. It is quick. */
export function exportSources(commit: string, root: string): void {
  mkdirSync(root, { recursive: true });
  git(root, "clone", "--quiet", "--shared", "--no-checkout", REPOSITORY, ".");
  git(root, "checkout", "--quiet", commit);
  symlinkSync(join(REPOSITORY, "node_modules"), join(root, "node_modules"));
}
