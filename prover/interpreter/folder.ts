/** Reads the modules of a folder. Refuses the folder if Node could run other files than those. */
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join, posix } from "node:path";
import { Unsupported } from "../symbolic/values.ts";
import { parseModule, type Sources } from "./syntax.ts";

/** Thrown if the code that runs could differ from the code proved. The message names the file. */
export class SourceRefused extends Error {}

/** No field of a `package.json` but these is known to leave imports alone. */
const INERT_FIELDS = ["name", "version", "description", "license", "private", "type"];

/**
 * The modules of `folder`, with paths that begin with `name`. They may import each other, and
 * `neighbours`, as in `../kernel/log.ts`. If such a neighbour exists on disk beside `folder`, its
 * text must equal the given one.
 * @throws SourceRefused
 */
export function readFolder(folder: string, name: string, neighbours: Sources = new Map()): Sources {
  const real = realpathSync(folder);
  const sources = new Map(modulesIn(real, name));
  const used = new Set<string>();
  for (const [path, text] of sources) {
    for (const specifier of importsOf(path, text)) {
      const target = posix.join(path.slice(name.length + 1), "..", specifier);
      if (!target.startsWith("../")) continue;
      const [, neighbour = ""] = target.split("/");
      if (neighbour === name || !neighbours.has(target.slice("../".length)))
        throw new SourceRefused(`${path}: the import of ${specifier} leaves the folder`);
      used.add(neighbour);
    }
  }
  for (const it of used) demandSame(join(real, "..", it), it, neighbours);
  return sources;
}

function demandSame(folder: string, name: string, proved: Sources): void {
  if (!existsSync(folder)) return;
  for (const [path, text] of readFolder(folder, name, proved)) {
    if (proved.has(path) && proved.get(path) !== text)
      throw new SourceRefused(`${path}: Node would import another text, from ${folder}`);
  }
}

function modulesIn(folder: string, name: string): (readonly [path: string, text: string])[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((it) => {
    const file = join(folder, it.name);
    const path = `${name}/${it.name}`;
    if (it.isDirectory()) return modulesIn(file, path);
    // Node resolves the imports of a symbolic link relative to the link's target.
    if (!it.isFile()) throw new SourceRefused(`${path}: a link, or no plain file`);
    if (it.name.toLowerCase() === "package.json" && !isInert(readFileSync(file, "utf8")))
      throw new SourceRefused(`${path}: it may change what an import loads`);
    return it.name.endsWith(".ts") ? [[path, readFileSync(file, "utf8")]] : [];
  });
}

function isInert(manifest: string): boolean {
  try {
    const fields = JSON.parse(manifest);
    return fields.type === "module" && Object.keys(fields).every((it) => INERT_FIELDS.includes(it));
  } catch {
    return false;
  }
}

/**
 * The paths that a module imports. Syntax errors and bad paths are ignored here, because `Program`
 * refuses them when it loads the module.
 */
function importsOf(path: string, text: string): readonly string[] {
  try {
    const { body } = parseModule(path, text);
    return body.flatMap((it) => ("source" in it && it.source ? `${it.source.value}` : []));
  } catch (error) {
    if (error instanceof Unsupported) return [];
    throw error;
  }
}
