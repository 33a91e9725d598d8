/**
 * The one check of each call between a case or a lemma and the proved code. The code must not offer
 * its callers more than the case tries, or the proof would say nothing about some calls.
 */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { readFolder } from "../interpreter/folder.ts";
import type { Call } from "../interpreter/scope.ts";
import type { Sources } from "../interpreter/syntax.ts";
import { FALSE } from "../smt/terms.ts";
import { isType, refuse } from "../symbolic/values.ts";

export const ROOT = fileURLToPath(new URL(".", import.meta.resolve("quorate/package.json")));

const PROVED = ["kernel", "host", "state-machine"];
/** Types that are not compared, because the code makes their values and the cases check them. */
const OUTPUTS = ["State", "PersistEffect", "HostState"];

const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|"[^"\n]*"|'[^'\n]*'|\w+|\S/g;
/** A space or a comment between two words. */
const GAP = /(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)/.source;
const DECLARATION = new RegExp(
  `^[ \\t]*(?:export${GAP}+)?(type|interface|function)${GAP}+(\\w+)${GAP}*(?=[=<{(]|extends)`,
  "gm",
);
const RENAMED = /(?<=^(?:import|export)[\w\s]*\{[^}]*)\bas\s+(\w+)/gm;
/** Matches a destructured parameter, as in `{ a, b }: Options`, which is treated like a name. */
const PATTERN = /(?<=[(,]\s*)\{[\w\s,]*\}(?=\s*:)/g;
const ENDS: Readonly<Record<string, string>> = { type: ";", interface: "}", function: ")" };
/** Comments, and what a formatter may add or drop. */
const IGNORED = /^(\/[/*]|[;,|]$|readonly$)/;

interface Declaration {
  readonly path: string;
  readonly name: string;
  readonly words: readonly string[];
}

const folderOf = (path: string): string => path.split("/")[0] as string;

/** The words of `text`, up to `end` outside all brackets. The names of parameters do not count. */
function wordsUpTo(end: string | undefined, text: string): readonly string[] {
  const words: string[] = [];
  let depth = 0;
  for (const [word] of text.matchAll(TOKEN)) {
    if (word === "{" || word === "(") depth += 1;
    if (word === "}" || word === ")") depth -= 1;
    if (word === end && depth === 0) break;
    if (end === ")" && word === ":" && words.at(-1) !== "?") words.pop();
    if (!IGNORED.test(word)) words.push(word.replaceAll("'", '"'));
  }
  return words;
}

function declarationsIn(sources: Sources, folder: string): readonly Declaration[] {
  const files = [...sources]
    .filter(([path]) => folderOf(path) === folder)
    .map(([path, text]) => [path, text.replaceAll(PATTERN, "parameter")] as const);
  return files.flatMap(([path, text]) => [
    ...[...text.matchAll(RENAMED)].map(([, name = ""]) => ({ path, name, words: [] })),
    ...[...text.matchAll(DECLARATION)].map(({ 0: head, 1: keyword = "", 2: name = "", index }) => {
      return { path, name, words: wordsUpTo(ENDS[keyword], text.slice(index + head.length)) };
    }),
  ]);
}

/** The text of all declarations of `name`. Two folders may both declare it, as with `Proposal`. */
function textOf(declarations: readonly Declaration[], name: string): string {
  return declarations.flatMap((it) => (it.name === name ? it.words.join() : [])).join(";");
}

const own = new Map<string, string>();

/**
 * The compiler ties the shapes of the cases to the types of this package. A copy that declares
 * other parameters, if only one more value of a field at any depth, has inputs that no case covers.
 * This comparison of texts catches accidents, but resolves no names. So the theorem speaks only of
 * arguments that have the types of this package.
 */
function demandSameTypes(copy: Sources, file: string, callee: string): void {
  for (const folder of own.size === 0 ? PROVED : [])
    for (const [path, text] of readFolder(join(ROOT, folder), folder, own)) own.set(path, text);
  if ([...own].every(([path, text]) => copy.get(path) === text)) return;
  const folders = [...new Set([folderOf(file), "kernel"])];
  const ours = folders.flatMap((it) => declarationsIn(own, it));
  const theirs = folders.flatMap((it) => declarationsIn(copy, it));
  // For an anonymous function, compare the types of all functions that its file exports.
  const exported = [...(own.get(file) ?? "").matchAll(/^export function (\w+)/gm)];
  const reached = new Set(
    exported.map(([, name]) => name).filter((it) => !callee || it === callee),
  );
  if (reached.size === 0) refuse(`a call of ${callee || "a function"} in ${file}`);
  for (const name of reached) {
    const known = ours.find((it) => it.name === name);
    if (known === undefined || OUTPUTS.includes(known.name)) continue;
    if (textOf(ours, known.name) !== textOf(theirs, known.name))
      refuse(`a declaration of ${name} other than that of this package's ${known.path}`);
    for (const word of known.words) if (/^[A-Z]/.test(word)) reached.add(word);
  }
}

export function checkCall(sources: Sources, { caller, file, node, args }: Call): void {
  const [isFromCode, isToCode] = [caller, file].map((it) => PROVED.includes(folderOf(it)));
  if (isFromCode === isToCode) return;
  const callee = node.id?.name ?? "";
  const name = callee || "a function";
  if (isFromCode) {
    if (args.length > node.params.length) refuse(`a further argument for ${name} of ${file}`);
    return;
  }
  for (const [at, { type, end }] of node.params.entries()) {
    if (at >= args.length || type === "RestElement") refuse(`a further parameter of ${name}`);
    const isOptional = type === "AssignmentPattern" || sources.get(file)?.[end] === "?";
    if (isOptional && isType(args[at], undefined) === FALSE)
      refuse(`an optional parameter of ${name} that its case never leaves out`);
  }
  demandSameTypes(sources, file, callee);
}
