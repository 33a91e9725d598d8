/** What the build was made from, so that no command gives a verdict about an earlier kernel. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Commit, commitAt } from "./commit.ts";
import { UsageError } from "./exit-codes.ts";
import {
  BUILD,
  BUILT_KERNEL,
  CHECKERS,
  DATA,
  type Hashes,
  HOSTS,
  hashesOf,
  hashOf,
  KERNEL,
  ROOT,
} from "./package-files.ts";

const FILE = "dist/cli/built-from.json";
export const SOURCES = [...KERNEL, ...CHECKERS, ...HOSTS];

/** Whether this process runs the bundle, and not the sources. */
export const IS_BUILT: boolean = import.meta.url.endsWith(".js");

export interface BuildRecord {
  readonly hashes: Hashes;
  readonly commit: Commit | null;
}

/** `read`: the hashes of the sources before the build read them. A later edit makes it stale. */
export function writeBuildRecord(root = ROOT, read = hashesOf(SOURCES, root)): void {
  const hashes = { ...read, ...hashesOf([...DATA, ...BUILD], root) };
  const record: BuildRecord = { hashes, commit: commitAt(root) };
  writeFileSync(join(root, FILE), JSON.stringify(record));
}

/** Null if there is no build, or no finished one. */
export function readBuildRecord(root: string): BuildRecord | null {
  try {
    const record = JSON.parse(readFileSync(join(root, FILE), "utf8"));
    return typeof record.hashes === "object" ? record : null;
  } catch {
    return null;
  }
}

/** Those of `patterns` whose files have changed. A package or an image leaves sources out. */
export function changedSince(
  { hashes }: BuildRecord,
  patterns: readonly string[],
  root: string,
): readonly string[] {
  return patterns.filter((pattern) => {
    const hash = hashOf(pattern, root);
    return hash !== hashes[pattern] && (hash !== null || !SOURCES.includes(pattern));
  });
}

/** @throws UsageError if the build is not that of the files of `patterns`. */
export function freshBuild(patterns: readonly string[], root: string): BuildRecord {
  const record = readBuildRecord(root);
  const [stale] = record === null ? [] : changedSince(record, patterns, root);
  if (record !== null && stale === undefined) return record;
  const why = stale ? `${stale} changed since the command was built` : `${FILE} is missing`;
  throw new UsageError(
    `${why}. In a clone, run "npm run build", or run the sources with "npm run quorate -- ...". ` +
      "Else install the package again, and give a kernel of your own with --kernel FILE",
  );
}

/**
 * Every command that judges the kernel calls this first. `more` are other sources that it judges.
 * @throws UsageError if it runs a bundle of other code than a reader sees, or an importer loads.
 */
export function assertFreshBuild(more: readonly string[] = []): void {
  if (IS_BUILT) freshBuild([...KERNEL, BUILT_KERNEL, ...CHECKERS, ...more], ROOT);
}
