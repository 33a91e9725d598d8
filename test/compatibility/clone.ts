/** Builds a commit of this repository in another folder. It needs git's history, and a registry. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";

export const REPOSITORY = join(import.meta.dirname, "../..");

export const git = (cwd: string, ...args: string[]): string =>
  execFileSync("git", args, { cwd, encoding: "utf8" }).trim();

type Output = "inherit" | "ignore";

function cloneAndInstall(commit: string, root: string, output: Output): void {
  git(root, "clone", "--quiet", "--no-checkout", REPOSITORY, ".");
  git(root, "checkout", "--quiet", commit);
  execFileSync("npm", ["ci", "--ignore-scripts"], {
    cwd: root,
    stdio: ["ignore", output, "inherit"],
  });
}

/** `root` must be an empty folder. */
export function cloneAndBuild(commit: string, root: string, output: Output = "inherit"): void {
  cloneAndInstall(commit, root, output);
  execFileSync("npm", ["run", "build"], { cwd: root, stdio: ["ignore", output, "inherit"] });
}

/** Puts the sources of `commit` into the folder `root`, with today's dependencies. It is quick. */
export function exportSources(commit: string, root: string): void {
  mkdirSync(root, { recursive: true });
  git(root, "clone", "--quiet", "--shared", "--no-checkout", REPOSITORY, ".");
  git(root, "checkout", "--quiet", commit);
  symlinkSync(join(REPOSITORY, "node_modules"), join(root, "node_modules"));
}

/** The place, version and checksum of each dependency in the text of a `package-lock.json`. */
function lockedIn(lock: string): string[] {
  const { "": _, ...dependencies } = JSON.parse(lock).packages;
  return Object.entries<{ version: string; integrity?: string }>(dependencies).map(
    ([path, { version, integrity }]) => `${path} ${version} ${integrity}`,
  );
}

/** Like `exportSources`, but installs the dependencies of `commit` if we no longer use them all. */
export function exportRelease(commit: string, root: string): void {
  const installed = lockedIn(readFileSync(join(REPOSITORY, "package-lock.json"), "utf8"));
  const needed = lockedIn(git(REPOSITORY, "show", `${commit}:package-lock.json`));
  if (needed.every((it) => installed.includes(it))) exportSources(commit, root);
  else cloneAndInstall(commit, root, "inherit");
}

/** Like `cloneAndBuild`, but installs only where `exportRelease` does. */
export function buildRelease(commit: string, root: string): void {
  exportRelease(commit, root);
  execFileSync("npm", ["run", "build"], { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
}
