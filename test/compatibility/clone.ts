/** Builds a commit of this repository in another folder. It needs git's history, and a registry. */
import { execFileSync, type StdioOptions } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";

export const REPOSITORY = join(import.meta.dirname, "../..");

export const git = (cwd: string, ...args: string[]): string =>
  execFileSync("git", args, { cwd, encoding: "utf8" }).trim();

type Output = "inherit" | "ignore";

/** `root` must be an empty folder. */
export function cloneAndBuild(commit: string, root: string, output: Output = "inherit"): void {
  git(root, "clone", "--quiet", "--no-checkout", REPOSITORY, ".");
  git(root, "checkout", "--quiet", commit);
  const stdio: StdioOptions = ["ignore", output, "inherit"];
  execFileSync("npm", ["ci", "--ignore-scripts"], { cwd: root, stdio });
  execFileSync("npm", ["run", "build"], { cwd: root, stdio });
}

/** Puts the sources of `commit` into the folder `root`, by default with today's dependencies. */
export function exportSources(commit: string, root: string, installation = REPOSITORY): void {
  mkdirSync(root, { recursive: true });
  git(root, "clone", "--quiet", "--shared", "--no-checkout", REPOSITORY, ".");
  git(root, "checkout", "--quiet", commit);
  symlinkSync(join(installation, "node_modules"), join(root, "node_modules"));
}

/** A folder with the dependencies of `commit`. They are installed once after each `npm ci`. */
function installationOf(commit: string): string {
  const folder = join(REPOSITORY, "node_modules/.cache", `release-${commit}`);
  if (existsSync(folder)) return folder;
  mkdirSync(dirname(folder), { recursive: true });
  const cwd = mkdtempSync(`${folder}-`);
  for (const name of ["package.json", "package-lock.json"])
    writeFileSync(join(cwd, name), git(REPOSITORY, "show", `${commit}:${name}`));
  execFileSync("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd });
  // Another test may have been quicker.
  if (!existsSync(folder)) renameSync(cwd, folder);
  return folder;
}

/** Like `exportSources`, but with the dependencies of `commit`. */
export function exportRelease(commit: string, root: string): void {
  exportSources(commit, root, installationOf(commit));
}

/** Like `cloneAndBuild`, but installs as `exportRelease` does. */
export function buildRelease(commit: string, root: string): void {
  exportRelease(commit, root);
  execFileSync("npm", ["run", "build"], { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
}
