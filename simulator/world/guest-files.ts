/**
 * Loads the guest file by file, for c8: it misreads the source map of a bundle, and reports every
 * line as executed. Each module becomes a function of its imports, with all positions kept.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Context, compileFunction } from "node:vm";
import { bundleGuest, runBundle } from "./guest-bundle.ts";

type Exports = Record<string, unknown>;

const LINK = /^(import|export) (\*(?: as \w+)?|\{[^}]*\}) from "([^"]+)";/gm;
/** The default export of one of Node's modules, which is that module, perhaps beside some types. */
const DEFAULT_IMPORT = /^(import) (\w+)(?:, \{\s*\})? from "(node:[^"]+)";/gm;
const LOCAL_LIST = /^export (\{[^}]*\});/gm;
const DECLARATION = /^export(?= +(?:async +)?(?:const|class|function\*?) (\w+))/gm;

const blank = (text: string): string => text.replace(/\S/g, " ");

/** The pairs of `{ a, b as c }`. */
function namesIn(list: string): readonly { readonly from: string; readonly to: string }[] {
  const found = [...list.matchAll(/(\w+)(?: as (\w+))?/g)];
  return found.map(([, from = "", to = from]) => ({ from, to }));
}

/** The modules of Effect that the shell imports, by their specifiers. */
function librariesIn(context: Context, outside: (name: string) => unknown): Exports {
  const resolveDir = join(import.meta.dirname, "../../shell");
  const texts = globSync(join(resolveDir, "**/*.ts")).map((it) => readFileSync(it, "utf8"));
  const names = new Set(texts.join().match(/(?<=from )"effect\/[^"]+"/g));
  const contents = [...names].map((name) => `export * as ${name} from ${name};`).join("\n");
  const code = bundleGuest({ entryPoints: [], stdin: { contents, resolveDir } });
  return runBundle(code, context, outside) as Exports;
}

export function loadGuestFiles(context: Context, outside: (name: string) => unknown): unknown {
  // Test runners replace this module, and may lack this member.
  const { stripTypeScriptTypes } = process.getBuiltinModule("node:module");
  const loaded = new Map(Object.entries(librariesIn(context, outside)));
  const moduleAt = (specifier: string, base: string): Exports => {
    const name = specifier.startsWith(".") ? new URL(specifier, base).href : specifier;
    const isOwn = name.startsWith("file:") && !name.endsWith("/kernel/index.ts");
    if (!loaded.has(name)) loaded.set(name, isOwn ? evaluate(name) : outside(name));
    return loaded.get(name) as Exports;
  };
  const evaluate = (filename: string): Exports => {
    const imported: Exports = {};
    const exported: Exports = {};
    const own: string[] = [];
    const link = (all: string, verb: string, list: string, specifier: string): string => {
      const source = moduleAt(specifier, filename);
      const target = verb === "import" ? imported : exported;
      if (list === "*") Object.assign(target, source);
      else if (list.startsWith("*")) target[list.slice("* as ".length)] = source;
      else for (const { from, to } of namesIn(list)) target[to] = source[from];
      return blank(all);
    };
    const declare = (all: string, list: string): string => {
      for (const { from, to } of namesIn(list)) own.push(`${to}: ${from}`);
      return blank(all);
    };
    const body = stripTypeScriptTypes(readFileSync(new URL(filename), "utf8"))
      .replace(LINK, link)
      .replace(DEFAULT_IMPORT, (all, verb, name, from) => link(all, verb, `* as ${name}`, from))
      .replace(LOCAL_LIST, declare)
      .replace(DECLARATION, declare)
      .replace("import.meta.url", (all) => '""'.padEnd(all.length));
    const options = { parsingContext: context, filename };
    const run = compileFunction(`${body}return { ${own} };`, Object.keys(imported), options);
    return Object.assign(exported, run(...Object.values(imported)));
  };
  return moduleAt("./guest.ts", import.meta.url);
}
