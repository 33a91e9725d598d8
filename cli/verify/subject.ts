/** What a report is about: the version of the package, and hashes of its files. */
import { createHash } from "node:crypto";
import { globSync, readFileSync, statSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VERSION } from "../../shell/version.ts";
import { UsageError } from "../common/exit-codes.ts";

export const ROOT: string = fileURLToPath(
  new URL(".", import.meta.resolve("quorate/package.json")),
);

/** The build records in this file the hashes of the sources that it bundled into the command. */
export const BUILT_FROM = "dist/cli/built-from.json";
const BUNDLED = ["kernel/*.ts", "state-machine/*.ts", "spec/*.ts"];
const TLA = "tla/*";
const BUNDLE = "dist/{cli,tree-sitter}/*";
const CHECKERS = "{cli,model-checker,tla-checker,tables,text}/**/*.ts";

export interface Subject {
  readonly version: string;
  /** SHA-256, by the pattern of the files. */
  readonly hashes: Readonly<Record<string, string>>;
}

export function sha256(data: string | Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}

/** As `sha256sum PATTERN | sha256sum` in the C locale. Null if no file matches. */
function hashOf(pattern: string, root: string): string | null {
  const paths = globSync(pattern, { cwd: root })
    .filter((path) => statSync(join(root, path)).isFile())
    .map((path) => path.replaceAll("\\", "/"));
  const lines = paths.sort().map((path) => `${sha256(readFileSync(join(root, path)))}  ${path}\n`);
  return lines.length === 0 ? null : sha256(lines.join(""));
}

function hashesOf(patterns: readonly string[], root: string): Subject["hashes"] {
  const pairs = patterns.map((pattern) => [pattern, hashOf(pattern, root)]);
  return Object.fromEntries(pairs.filter(([, hash]) => hash !== null));
}

export function bundledHashes(root = ROOT): Subject["hashes"] {
  return hashesOf(BUNDLED, root);
}

/**
 * The files that this process checks, and checks with.
 * @throws UsageError if it runs a bundle of other sources than those that a reader would see.
 */
export function currentSubject(root = ROOT, isBuilt = import.meta.url.endsWith(".js")): Subject {
  if (!isBuilt) return { version: VERSION, hashes: hashesOf([...BUNDLED, TLA, CHECKERS], root) };
  const built: Subject["hashes"] = JSON.parse(readFileSync(join(root, BUILT_FROM), "utf8"));
  const stale = Object.entries(bundledHashes(root)).find(([files, hash]) => built[files] !== hash);
  if (stale !== undefined) {
    throw new UsageError(
      `${stale[0]} changed since the command was built: npm run build, or install it again`,
    );
  }
  return { version: VERSION, hashes: { ...built, ...hashesOf([TLA, BUNDLE], root) } };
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
