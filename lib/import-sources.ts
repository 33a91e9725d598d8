/** Imports TypeScript modules from their text. */
import { registerHooks, stripTypeScriptTypes } from "node:module";

/** Caches stripped code by its source text, because variants of a kernel share most files. */
const stripped = new Map<string, string>();

/** Types are replaced by spaces, as Node does it. */
export function withoutTypes(text: string): string {
  // Silence Node's warning that `stripTypeScriptTypes` is experimental.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    const code = stripped.get(text) ?? stripTypeScriptTypes(text);
    stripped.set(text, code);
    return code;
  } finally {
    process.emitWarning = emitWarning;
  }
}

/**
 * The modules at `paths`. They and all that they import from `sources` have addresses of their own,
 * under `name`. A name is loaded once: whoever asks again gets the same modules.
 */
export async function importSources(
  sources: ReadonlyMap<string, string>,
  name: string,
  paths: readonly string[],
): Promise<readonly unknown[]> {
  const root = `quorate-bug:/${encodeURIComponent(name)}/`;
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const url = URL.parse(specifier, context.parentURL)?.href ?? "";
      return url.startsWith(root) ? { url, shortCircuit: true } : next(specifier, context);
    },
    load(url, context, next) {
      const source = url.startsWith(root) ? sources.get(url.slice(root.length)) : undefined;
      if (source === undefined) return next(url, context);
      return { format: "module", source: withoutTypes(source), shortCircuit: true };
    },
  });
  try {
    const modules: unknown[] = [];
    for (const path of paths) modules.push(await import(root + path));
    return modules;
  } finally {
    hooks.deregister();
  }
}
