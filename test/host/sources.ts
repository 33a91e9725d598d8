/** The text of the core and what it imports, with or without a planted bug. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ROOT } from "../../cli/common/package-files.ts";
import { importSources } from "../../lib/import-sources.ts";

export interface Edit {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export function sourcesWith(pattern: string, edit?: Edit): Map<string, string> {
  const paths = globSync(pattern, { cwd: ROOT });
  const sources = new Map(paths.map((it) => [it, readFileSync(join(ROOT, it), "utf8")]));
  if (edit === undefined) return sources;
  const parts = sources.get(edit.file)?.split(edit.find) ?? [];
  if (parts.length !== 2) throw new Error(`${edit.file} must have once: ${edit.find}`);
  return sources.set(edit.file, parts.join(edit.replace));
}

/** The module `entry`, on a core with `edit`. Only the files of `pattern` are loaded anew. */
export async function importWith<M>(pattern: string, entry: string, edit: Edit): Promise<M> {
  const sources = sourcesWith(pattern, edit);
  for (const [path, text] of sources) {
    const resolved = text.replaceAll(/from "([^"]+)"/g, (all, specifier: string) => {
      if (!specifier.startsWith(".")) return `from "${import.meta.resolve(specifier)}"`;
      const target = join(path, "..", specifier);
      return sources.has(target) ? all : `from "${pathToFileURL(join(ROOT, target))}"`;
    });
    sources.set(path, resolved);
  }
  const [module] = await importSources(sources, JSON.stringify([entry, edit]), [entry]);
  return module as M;
}
