/**
 * Data that is embedded in the page: the stories, the specification, and the kernel's modules with
 * the patch of each seeded bug. This runs at build time, and in tests.
 */
import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { transform } from "esbuild";
import { bugs } from "../model-checker/raft/catalog/bugs/index.ts";
import { kernelSources } from "../model-checker/raft/catalog/bugs/load.ts";
import { UnfitBugError, withBug } from "../model-checker/raft/catalog/bugs/patch.ts";
import { readSpecification } from "../model-checker/raft/conformance/conformance.ts";
import { type Packed, packed } from "./model/packed.ts";
import { rules } from "./model/rules.ts";
import { sharedModules } from "./model/shared-modules.ts";
import { type Splice, spliceOf } from "./model/splice.ts";

const SCRIPTS = new URL("../test/scripts/", import.meta.url);

/** The interaction scripts by their names, without the output, which the kernel computes. */
export const scripts: Readonly<Record<string, string>> = Object.fromEntries(
  readdirSync(SCRIPTS)
    .filter((name) => name.endsWith(".txt"))
    .map((name) => {
      const paragraphs = readFileSync(new URL(name, SCRIPTS), "utf8").trimEnd().split("\n\n");
      const inputs = paragraphs.map((text) => text.replace(/\n----\n[\s\S]*/, "\n----"));
      return [name.replace(/\.txt$/, ""), inputs.join("\n\n")];
    }),
);

/** `tla/Raft.tla`, for the conformance check. */
const written = await readSpecification();
/** After `Spec` come only properties, which the check of a step does not read. */
const lines = written.text.split("\n");
const lastLine = lines.findIndex((line) => line.startsWith("Spec ==")) + 1;
/** Without properties and comments. The rest keeps its line and column. */
export const specification: Packed = packed({
  modules: written.modules
    .filter(({ name }) => name === "Raft")
    .map((it) => ({ ...it, units: it.units.filter(({ at }) => at.line <= lastLine) })),
  text: lines
    .slice(0, lastLine)
    .join("\n")
    .replace(/\\\*.*$|^\(\*[\s\S]*?\*\)$/gm, (comment) => comment.replace(/./g, "")),
});

const sources = kernelSources();

/** An excerpt of a source file. */
export interface Excerpt {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

/** From the line that matches `first` to the first that matches `last`. */
function excerptIn(file: string, text: string, first: RegExp, last: RegExp): Excerpt | null {
  const lines = text.split("\n");
  const from = lines.findIndex((line) => first.test(line));
  if (from === -1) return null;
  const length = lines.slice(from).findIndex((line) => last.test(line));
  return {
    file,
    line: from + 1,
    text: lines
      .slice(from, from + length + 1)
      .join("\n")
      .trimEnd(),
  };
}

function excerptOf(name: string): Excerpt {
  const { text } = written;
  const ofSpecification = excerptIn("tla/Raft.tla", text, RegExp(`^${name}(\\(.*\\))? ==`), /^$/);
  const ofKernel = [...sources].map(([path, source]) => {
    return excerptIn(path, source, RegExp(`^export function ${name}\\(`), /^}$/);
  });
  const found = [ofSpecification, ...ofKernel].find((passage) => passage !== null);
  if (found === undefined || found === null) throw new Error(`${name} is written nowhere`);
  return found;
}

/** The source of each rule: a function of the kernel, and an action of the specification. */
export const excerpts: Readonly<Record<string, Excerpt>> = Object.fromEntries(
  rules
    .flatMap(({ tla, handler }) => [tla, handler])
    .filter((name) => name !== null)
    .map((name) => [name, excerptOf(name)]),
);

async function compiled(text: string): Promise<string> {
  const { code } = await transform(text, { loader: "ts", format: "cjs", minifyWhitespace: true });
  return code;
}

async function mapped<T, R>(
  all: Iterable<readonly [string, T]>,
  change: (value: T) => Promise<R>,
): Promise<Readonly<Record<string, R>>> {
  const changed = [...all].map(async ([name, value]) => [name, await change(value)] as const);
  return Object.fromEntries(await Promise.all(changed));
}

/** The modules that export the parts of a `Kernel`. */
export const entries: readonly string[] = ["kernel/index.ts", "state-machine/sessions.ts"];

/** The sources with each seeded bug that fits them: a reworded kernel must still build. */
const patched = new Map(
  bugs.flatMap((bug) => {
    try {
      return [[bug.name, withBug(sources, bug)] as const];
    } catch (error) {
      if (!(error instanceof UnfitBugError)) throw error;
      process.stderr.write(`The explorer lacks the seeded bug ${bug.name}: it no longer fits.\n`);
      return [];
    }
  }),
);

/** The sources of the entries and of all that they import, with or without a bug. */
function importedSources(): readonly (readonly [string, string])[] {
  const variants = [sources, ...patched.values()];
  const paths = new Set(entries);
  for (const path of paths) {
    const text = [...new Set(variants.map((it) => it.get(path)))].join();
    for (const [, name = ""] of text.matchAll(/ from "(\.[^"]+)"/g)) {
      const imported = posix.join(path, "..", name);
      if (!(imported in sharedModules)) paths.add(imported);
    }
  }
  return [...sources].filter(([path]) => paths.has(path));
}

/** The kernel's modules as JavaScript, by their paths. */
export const modules: Readonly<Record<string, string>> = await mapped(importedSources(), compiled);

/** The patch of each seeded bug. */
export const patches: Readonly<Record<string, readonly Splice[]>> = await mapped(
  patched,
  async (variant) => {
    const changed = [...variant].filter(([path, text]) => text !== sources.get(path));
    const splices = changed.map(async ([path, text]) => {
      const before = modules[path];
      if (before === undefined) throw new Error(`a seeded bug changes ${path}, which is shared`);
      return spliceOf(path, before, await compiled(text));
    });
    return Promise.all(splices);
  },
);
