/** The files of a checkout, committed or not: which differ from a commit, and their hashes. */
import { execFileSync } from "node:child_process";
import { cpSync, statSync } from "node:fs";
import { join } from "node:path";
import { hashOfFiles, sha256 } from "../../cli/common/package-files.ts";

function listed(root: string, command: string, ...words: readonly string[]): readonly string[] {
  const options = { cwd: root, encoding: "utf8", stdio: "pipe", maxBuffer: 2 ** 28 } as const;
  return execFileSync("git", [command, "-z", ...words], options)
    .split("\0")
    .slice(0, -1);
}

/** All that git does not ignore. */
export function filesIn(root: string): readonly string[] {
  return listed(root, "ls-files", "--cached", "--others", "--exclude-standard")
    .filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile())
    .sort();
}

/** Without ignored files, which other tests may create and delete meanwhile. */
export function copyTree(root: string, copy: string): void {
  for (const path of filesIn(root)) cpSync(join(root, path), join(copy, path));
}

/** With new and deleted files, and both names of one that has moved. */
export function changedSince(commit: string, root: string): readonly string[] {
  return [
    ...listed(root, "diff", "--name-only", "--no-renames", `${commit}^{commit}`, "--"),
    ...listed(root, "ls-files", "--others", "--exclude-standard"),
  ];
}

type Filter = (path: string) => boolean;

/** The files as they are at one moment. */
export interface Tree {
  readonly hashOf: (isChosen: Filter) => string;
  /** A file that was written since, even if it has its old text again. */
  readonly touchedAmong: (isChosen: Filter) => string | undefined;
}

export function treeAt(root: string): Tree {
  const paths = filesIn(root);
  const timeOf = (path: string) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs;
  const times = new Map(paths.map((path) => [path, timeOf(path)]));
  const hashes = paths.map((path) => hashOfFiles([path], root));
  return {
    hashOf: (isChosen) => sha256(hashes.filter((_, at) => isChosen(paths[at] as string)).join()),
    touchedAmong: (isChosen) =>
      [...paths, ...filesIn(root)].find((it) => isChosen(it) && timeOf(it) !== times.get(it)),
  };
}
