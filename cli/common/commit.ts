/** The commit that a checkout of this package is at. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import { CHECKERS, DATA, HOSTS, KERNEL } from "./package-files.ts";

export interface Commit {
  readonly id: string;
  /** Whether the files are not those of the commit. */
  readonly differs: boolean;
  /** Which are not: paths, or patterns where there is no repository to ask. */
  readonly changed: readonly string[];
}

export function commitWith(id: string, changed: readonly string[]): Commit {
  return { id, differs: changed.length > 0, changed };
}

/** Null unless `root` itself is a repository: an installed package lies in somebody else's. */
export function commitAt(root: string): Commit | null {
  if (!existsSync(join(root, ".git"))) return null;
  const git = (...args: string[]): string | null => {
    const options = { cwd: root, encoding: "utf8", maxBuffer: 2 ** 28 } as const;
    const { status, stdout } = spawnSync("git", ["--no-optional-locks", ...args], options);
    return status === 0 ? stdout : null;
  };
  const id = git("rev-parse", "--verify", "HEAD");
  const status = git("status", "--porcelain", "-z", "--no-renames", "--untracked-files=all");
  if (id === null || status === null) return null;
  // A new file counts if it can be loaded. An earlier report is no change.
  const isSource = (path: string): boolean =>
    [...KERNEL, ...CHECKERS, ...HOSTS, ...DATA].some((pattern) => matchesGlob(path, pattern));
  const changed = status
    .split("\0")
    .filter((line) => line !== "" && (!line.startsWith("??") || isSource(line.slice(3))))
    .map((line) => line.slice(3));
  return commitWith(id.trim(), changed);
}
