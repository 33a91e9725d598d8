/** What a report is about: the version and commit of the package, and hashes of its files. */
import { readFileSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { VERSION } from "../../shell/version.ts";
import {
  type BuildRecord,
  changedSince,
  freshBuild,
  IS_BUILT,
  readBuildRecord,
  SOURCES,
} from "../common/build-record.ts";
import { type Commit, commitAt, commitWith } from "../common/commit.ts";
import { BUILD, DATA, type Hashes, hashesOf, KERNEL, ROOT } from "../common/package-files.ts";

export interface Subject {
  readonly version: string;
  /** Null if neither a repository nor the build knows one. */
  readonly commit: Commit | null;
  /** Whether `dist/`, which importers load, is built from these sources, and so is hashed. */
  readonly coversBuild: boolean;
  readonly hashes: Hashes;
}

/**
 * The files that this process checks, and checks with.
 * @throws UsageError if it runs a bundle, and a source or a built file has changed since.
 */
export function currentSubject(root = ROOT, isBuilt = IS_BUILT): Subject {
  const record = isBuilt ? freshBuild([...SOURCES, ...BUILD], root) : readBuildRecord(root);
  // An installed package has the other sources only compiled.
  const present = hashesOf([...(isBuilt ? KERNEL : SOURCES), ...DATA], root);
  const coversBuild = record !== null && (isBuilt || isBuildOf(present, record, root));
  const hashes = { ...(coversBuild && record.hashes), ...present };
  const commit = commitAt(root) ?? recordedCommit(record, present);
  return { version: VERSION, commit, coversBuild, hashes };
}

function isBuildOf(sources: Hashes, record: BuildRecord, root: string): boolean {
  const isSame = SOURCES.every((pattern) => sources[pattern] === record.hashes[pattern]);
  return isSame && changedSince(record, BUILD, root).length === 0;
}

function recordedCommit(record: BuildRecord | null, present: Hashes): Commit | null {
  if (record === null || record.commit === null) return null;
  const changed = Object.keys(present).filter((it) => present[it] !== record.hashes[it]);
  return commitWith(record.commit.id, [...record.commit.changed, ...changed]);
}

/** Which code the report is about, in sentences. */
export function subjectSentences({ version, commit, coversBuild }: Subject): readonly string[] {
  const { changed = [] } = commit ?? {};
  const more = changed.length > 3 ? `, and ${changed.length - 3} more` : "";
  const state = commit?.differs
    ? `but the tree differs from it: ${changed.slice(0, 3).join(", ")}${more}`
    : "unchanged";
  const origin = commit === null ? "of no known commit" : `commit ${commit.id}, ${state}`;
  const uncovered = "Importers load dist/, which is not built from these sources and not covered.";
  return [`This is quorate ${version}, ${origin}.`, ...(coversBuild ? [] : [uncovered])];
}

/** The version of an optional peer dependency, or null if it is not installed. */
export function installedVersion(name: string): string | null {
  try {
    const file = findPackageJSON(name, import.meta.url);
    return file === undefined ? null : JSON.parse(readFileSync(file, "utf8")).version;
  } catch {
    return null;
  }
}
