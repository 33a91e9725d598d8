/** Which scopes to run after a change of a file: those that catch a seeded bug in that file. */
import { type Scope, scopes } from "../scopes.ts";
import { bugNamed } from "./index.ts";
import type { Sources } from "./patch.ts";

export interface ScopesOfFile {
  /** The file, or if no canary patches it, the nearest files that import it and have one. */
  readonly patched: readonly string[];
  readonly scopes: readonly Scope[];
}

/** The path among `sources` of `file`, which may lie in a copy of their folder. */
export function sourceNamed(sources: Sources, file: string): string | undefined {
  const given = `/${file.replaceAll("\\", "/")}`;
  const name = given.slice(given.lastIndexOf("/"));
  const paths = [...sources.keys()].filter((path) => path.endsWith(name));
  return paths.find((path) => given.endsWith(`/${path}`)) ?? paths[0];
}

export function scopesOfFile(sources: Sources, path: string): ScopesOfFile {
  const seen = new Set([path]);
  const patching = (file: string): readonly Scope[] =>
    scopes.filter((scope) => textsOf(scope).some((text) => sources.get(file)?.includes(text)));
  for (let files = [path]; files.length > 0;) {
    const patched = files.filter((file) => patching(file).length > 0);
    const found = new Set(patched.flatMap(patching));
    if (found.size > 0) return { patched, scopes: scopes.filter((scope) => found.has(scope)) };
    const imported = files;
    files = [...sources.keys()].filter(
      (other) => !seen.has(other) && imported.some((file) => imports(sources, other, file)),
    );
    for (const file of files) seen.add(file);
  }
  return { patched: [], scopes: [] };
}

/** The scopes with a canary whose text is gone: a change has touched exactly what they watch. */
export function scopesOfChangedText(sources: Sources): readonly Scope[] {
  const all = [...sources.values()];
  const isGone = (text: string): boolean => !all.some((source) => source.includes(text));
  return scopes.filter((scope) => textsOf(scope).some(isGone));
}

function textsOf({ canaries = [] }: Scope): readonly string[] {
  return canaries.map(bugNamed).flatMap((bug) => [bug, ...(bug.also ?? [])].map((it) => it.find));
}

/** Only files of one folder count, and no index: through it every file would import all others. */
function imports(sources: Sources, importer: string, file: string): boolean {
  const folder = importer.slice(0, importer.lastIndexOf("/") + 1);
  if (!file.startsWith(folder) || importer === `${folder}index.ts`) return false;
  return sources.get(importer)?.includes(`from "./${file.slice(folder.length)}"`) ?? false;
}
