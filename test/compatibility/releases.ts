/** The pinned releases, and the comparison with them. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const RELEASES_FOLDER = join(import.meta.dirname, "releases");
export const RELEASES = readdirSync(RELEASES_FOLDER).filter((name) => !name.startsWith("."));
/** The releases without ledger records, stored machines and database format 2. */
export const BEFORE_THE_LEDGER = ["beb1454", "1d4cac2", "ba2e03a"];
/** The releases without ledger record 2, snapshot contents 3 and simulator token 2. */
export const BEFORE_VERDICTS = [...BEFORE_THE_LEDGER, "9b76834"];
/** The release that the nemesis rolls back to. */
export const LATEST_RELEASE = "c3df373";

function linesOf(file: string): string[] {
  return readFileSync(file, "utf8").match(/^[^#\n].*/gm) ?? [];
}

/** The facts that `release` has in one section, such as `exports`. */
export function pinned(release: string, section: string): string[] {
  return linesOf(join(RELEASES_FOLDER, release, `${section}.txt`));
}

/** Why `release` cannot be pinned as `version`, or null. Operators tell releases by it. */
export function versionConflict(release: string, version: string): string | null {
  const owners = RELEASES.filter((it) => pinned(it, "version").includes(version));
  if (owners.length === 0 || owners.includes(release)) return null;
  return `${version} is the version of ${owners.join(", ")}: raise it in package.json and shell/version.ts`;
}

export const KNOWN_BREAKS = linesOf(join(import.meta.dirname, "known-breaks.txt"));

export function knownBreaks(release: string, section: string): string[] {
  const prefix = `${release} ${section} `;
  return KNOWN_BREAKS.filter((it) => it.startsWith(prefix))
    .map((it) => it.slice(prefix.length))
    .sort();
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
