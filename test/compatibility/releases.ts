/** The pinned releases, and the comparison with them. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const RELEASES_FOLDER = join(import.meta.dirname, "releases");
/** The oldest first. */
export const RELEASES = linesOf(join(RELEASES_FOLDER, "order.txt"));
/** The releases without ledger records, stored machines and database format 2. */
export const BEFORE_THE_LEDGER = ["beb1454", "1d4cac2", "ba2e03a"];
/** The releases without ledger record 2, snapshot contents 3 and simulator token 2. */
export const BEFORE_VERDICTS = [...BEFORE_THE_LEDGER, "9b76834"];
/** The releases without segments, `server.session()` and replicated addresses. */
export const BEFORE_SEGMENTS = [...BEFORE_VERDICTS, "c3df373"];
/** The releases without returning names, and without `undefined` in snapshots. */
export const BEFORE_RETURNS = [...BEFORE_SEGMENTS, "59d6afc"];
/** The releases without `quorate/portable`, and without `-0` in snapshots. */
export const BEFORE_PORTABLE = [...BEFORE_RETURNS, "0e11c4f"];
/** The releases without `quorate-values/1`, and without urgent digests. */
export const BEFORE_VALUES = [...BEFORE_PORTABLE, "0917442", "998e266"];
/** The releases without `anyResponse`, format 2 of sessions, and trace 3. */
export const BEFORE_ANY_RESPONSE = [...BEFORE_VALUES, "0f6911d"];
/** The only release that must work beside the working tree. */
export const LATEST_RELEASE = RELEASES.at(-1)!;

function linesOf(file: string): string[] {
  return readFileSync(file, "utf8").match(/^[^#\n].*/gm) ?? [];
}

export function fileOf(release: string, section: string): string {
  return join(RELEASES_FOLDER, release, `${section}.txt`);
}

/** An archive of the files that a release has stored. */
export function archiveOf(release: string, name = "stored"): string {
  return join(RELEASES_FOLDER, release, `${name}.json.gz`);
}

/** The releases that have the archive `name`. Throws if there is none, so no test passes idly. */
export function releasesWith(name: string): string[] {
  const found = RELEASES.filter((it) => existsSync(archiveOf(it, name)));
  if (found.length === 0) throw new Error(`no release has the archive ${name}`);
  return found;
}

/** The file with one section of the latest release's interface, such as `exports`. */
export const interfaceFile = (section: string): string =>
  join(import.meta.dirname, "interface", `${section}.txt`);

export const pinned = (section: string): string[] => linesOf(interfaceFile(section));

/** Why `release` cannot be pinned as `version`, or null. Operators tell releases by it. */
export function versionConflict(release: string, version: string): string | null {
  const owners = RELEASES.filter((it) => linesOf(fileOf(it, "version")).includes(version));
  if (owners.length === 0 || owners.includes(release)) return null;
  return `${version} is the version of ${owners.join(", ")}: raise it in package.json and shell/version.ts`;
}

/**
 * The facts of `before` that `now` lacks. A fact is `name` or `name: detail`, and the second
 * implies the first. A lost name is reported once, without its members.
 */
export function lostFacts(before: readonly string[], now: readonly string[]): string[] {
  const nameOf = (fact: string): string => fact.split(": ")[0]!;
  const kept = new Set([...now, ...now.map(nameOf)]);
  const lost = before
    .filter((it) => !kept.has(it))
    .map((it) => (kept.has(nameOf(it)) ? it : nameOf(it)));
  const isMember = (fact: string, of: string): boolean =>
    fact.startsWith(of) && /^[ .<([]/.test(fact.slice(of.length));
  return [...new Set(lost)].filter((fact) => !lost.some((it) => isMember(fact, it))).sort();
}
