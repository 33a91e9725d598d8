/** Loads a model from files: the module, its dependencies, and its configuration. */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { TextError } from "../lib/text/decode.ts";
import { readText } from "../lib/text/read.ts";
import { loadModel, type ModelOptions, type TlaModel } from "./exploration/model.ts";
import { library, type ModuleWords, standardModules, standardWords } from "./standard/index.ts";
import { numberTexts, numberValues } from "./string-order.ts";
import { type ModelConfig, parseConfig } from "./syntax/config.ts";
import { loadParser } from "./syntax/parser.ts";
import { holdsModule, sourceText } from "./syntax/source-text.ts";
import { type FindModule, type Module, type Span, TlaError, type Unit } from "./syntax/tree.ts";

/** Where modules are looked for, and what to leave out. */
export interface LoadOptions extends ModelOptions {
  /** Folders to look in after the one that holds the module. */
  readonly libraries?: readonly string[];
}

/**
 * Reads a .tla file with everything it needs, and its configuration. For the first model that a
 * process reads, CHOOSE picks the same string as TLC. For later models it may pick another.
 * @throws TlaError for a mistake in a file, or the file system's error if `moduleFile` or
 * `configFile` cannot be read.
 */
export async function loadFile(
  moduleFile: string,
  configFile: string,
  options: LoadOptions = {},
): Promise<TlaModel> {
  const { root, find, config } = await readInstance(moduleFile, configFile, options.libraries);
  return loadModel(root, find, config, options);
}

/** Parses the files of a model without evaluating anything. It throws like `loadFile`. */
export async function readInstance(
  moduleFile: string,
  configFile: string,
  libraries: readonly string[] = [],
): Promise<Modules & { readonly config: ModelConfig }> {
  // TLC reads the configuration first too: strings are ordered by their first appearance.
  const config = await readConfig(configFile);
  numberValues(config);
  return { ...(await readModules(moduleFile, libraries)), config };
}

/** A module and all that it needs, read from files. */
export interface Modules {
  readonly root: string;
  /** All modules that were parsed, the root first. Built-in standard modules are not among them. */
  readonly modules: readonly Module[];
  readonly find: FindModule;
}

/** Reads a .tla file with everything it needs. It throws like `loadFile`. */
export async function readModules(
  moduleFile: string,
  libraries: readonly string[] = [],
): Promise<Modules> {
  const folders = [dirname(moduleFile), ...libraries];
  const modules = new Map<string, Module>();
  const read = new Map<string, ModuleWords>(standardWords);
  const files: SourceFile[] = [{ file: moduleFile, text: readSource(moduleFile) }];
  const parser = await loadParser();
  const add = ({ file, text }: SourceFile, name: string): readonly Needed[] => {
    const module = parser.parseModule(file, text, name);
    modules.set(module.name, module);
    const { extended, instanced } = neededBy(module);
    if (library.get(name) === text) return [...extended, ...instanced];
    read.set(module.name, {
      text: sourceText(file, text, { module: name }).text,
      extended: extended.map((each) => each.name),
      instanced: instanced.map((each) => each.name),
    });
    return [...extended, ...instanced];
  };
  const pending = [...add(files[0] as SourceFile, basename(moduleFile, ".tla"))];
  const root = [...modules.keys()][0] as string;
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (modules.has(next.name) || standardModules.has(next.name)) continue;
    const found = findModule(next.name, next.at, folders, files);
    if (!files.includes(found)) files.push(found);
    pending.push(...add(found, next.name));
  }
  numberTexts(root, read);
  return { root, modules: [...modules.values()], find: (name) => modules.get(name) };
}

function readSource(file: string): string {
  try {
    return readText(file);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new TlaError(`cannot read ${file}: ${error.message}`, null);
  }
}

interface SourceFile {
  readonly file: string;
  readonly text: string;
}

/** Looks for a module in a file of its name, then in the files already read, then in `library`. */
function findModule(
  name: string,
  at: Span,
  folders: readonly string[],
  known: readonly SourceFile[],
): SourceFile {
  for (const folder of folders) {
    const file = join(folder, `${name}.tla`);
    if (existsSync(file)) return { file, text: readSource(file) };
  }
  const shared = known.find(({ text }) => holdsModule(text, name));
  if (shared !== undefined) return shared;
  const own = library.get(name);
  if (own !== undefined) return { file: `${name}.tla`, text: own };
  throw new TlaError(`module ${name} was not found in ${folders.join(", ")}`, at);
}

/** A module's name, and where it is named. */
interface Needed {
  readonly name: string;
  readonly at: Span;
}

/** The modules that `module` depends on, except its inner modules. */
function neededBy(module: Module): {
  readonly extended: readonly Needed[];
  readonly instanced: readonly Needed[];
} {
  const extended: Needed[] = [...module.extends];
  const instanced: Needed[] = [];
  const inside = new Set<string>();
  const visit = (node: unknown): void => {
    if (typeof node !== "object" || node === null) return;
    if (Array.isArray(node)) return node.forEach(visit);
    // An INSTANCE may stand in any LET.
    const { kind } = node as { kind?: unknown };
    if (kind === "instance") {
      const { module: name, at } = node as Extract<Unit, { kind: "instance" }>;
      instanced.push({ name, at });
    } else if (kind === "module") {
      const inner = (node as Extract<Unit, { kind: "module" }>).module;
      inside.add(inner.name);
      extended.push(...inner.extends);
    }
    for (const part of Object.values(node)) visit(part);
  };
  visit(module.units);
  const isOutside = ({ name }: Needed) => !inside.has(name);
  return { extended: extended.filter(isOutside), instanced: instanced.filter(isOutside) };
}

/** The configuration that belongs to a module if none is named: the same name, `.cfg`. */
export function configFileOf(moduleFile: string): string {
  return join(dirname(moduleFile), `${basename(moduleFile, ".tla")}.cfg`);
}

/** Reads a .cfg file. It throws like `loadFile`. */
export async function readConfig(configFile: string): Promise<ModelConfig> {
  return parseConfig(configFile, readSource(configFile));
}
