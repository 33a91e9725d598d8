/** Puts a bug into the sources: text in, text out, so that it works wherever text can be loaded. */
import type { Patch } from "./bug.ts";

/** Source files by their path, such as `kernel/commit.ts`. */
export type Sources = ReadonlyMap<string, string>;

const EXPORT = /^export (?:function\*?|const|class) (\w+)/gm;
const IMPORT = /^import \{([^}]*)\}/gm;

/** The sources were changed where a seeded bug patches them. */
export class UnfitBugError extends Error {
  override readonly name = "UnfitBugError";

  constructor(bug: string, why: string) {
    super(`the seeded bug ${bug} no longer fits the sources: ${why}`);
  }
}

/**
 * The sources with `bug` in them. Imports are added as needed.
 * @throws UnfitBugError where a text to find does not occur in the sources exactly once.
 */
export function withBug(sources: Sources, bug: Patch): Sources {
  const result = new Map(sources);
  for (const { find, replace } of [bug, ...(bug.also ?? [])]) {
    const matches = [...result].flatMap(([path, text]) =>
      text
        .split(find)
        .slice(1)
        .map(() => path),
    );
    const [path, ...others] = matches;
    if (path === undefined || others.length > 0) {
      const where =
        path === undefined ? "nowhere" : `${matches.length} times: ${matches.join(", ")}`;
      throw new UnfitBugError(bug.name, `this text stands ${where}\n${find}`);
    }
    const text = (result.get(path) as string).replace(find, () => replace);
    result.set(path, importsFor(replace, path, text, sources) + text);
  }
  return result;
}

/** Imports for the functions of sibling files that `added` calls and `text` lacks. */
function importsFor(added: string, path: string, text: string, sources: Sources): string {
  const called = new Set(added.match(/(?<![\w.])\w+(?=\()/g));
  const imported = [...text.matchAll(IMPORT)].flatMap(
    ([, names = ""]) => names.match(/\w+/g) ?? [],
  );
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  const isOther = (it: string): boolean => it.startsWith(folder) && it !== path;
  return [...sources]
    .filter(([other]) => isOther(other))
    .flatMap(([other, source]) => {
      const names = [...source.matchAll(EXPORT)].map(([, name = ""]) => name);
      const missing = names.filter((name) => called.has(name) && !imported.includes(name));
      const from = `./${other.slice(folder.length)}`;
      return missing.length === 0 ? [] : [`import { ${missing.join(", ")} } from "${from}";\n`];
    })
    .join("");
}
