/** Reads from the kernel's source which features meet in one function, or in those that it calls. */
import { stripTypeScriptTypes } from "node:module";
import { type AnyNode, parse } from "acorn";
import type { Sources } from "../../../../../../model-checker/raft/catalog/bugs/patch.ts";
import { BASIC_RAFT, FEATURES, type Words } from "./features.ts";

export type Meetings = ReadonlyMap<string, readonly string[]>;

/** All that a server is told or remembers. */
const ROOT_TYPES = ["KernelConfig", "Event", "State", "Durable"];

/** These only choose a handler, so each of their cases counts as a function of its own. */
const ROUTERS = ["step.ts dispatch", "step.ts handle"];

/** These tables list every setting or message, and no row depends on another. */
const TABLES = ["settings.ts DEFAULTS", "settings.ts RANGES", "validate-message.ts FIELDS"];

function kernelFiles(sources: Sources) {
  return [...sources]
    .filter(([path]) => path.startsWith("kernel/"))
    .map(([path, text]) => ({ file: path.slice("kernel/".length), text }));
}

/** The fields and string literals of the root types and of all types in them, as `Type.word`. */
function declaredWords(sources: Sources) {
  // The formatter indents every line of a declaration but its first and its last.
  const declarations = kernelFiles(sources)
    .flatMap(({ text }) => text.replace(/\/\*[\s\S]*?\*\/|\/\/.*/g, "").split(/^(?=\w)/m))
    .map((text) => ({ text, name: /^(?:export )?(?:interface|type) (\w+)/.exec(text)?.[1] }));
  const types = new Set(ROOT_TYPES);
  const words = new Set<string>();
  for (const type of types) {
    for (const { text } of declarations.filter(({ name }) => name === type)) {
      if (/\btypeof\b/.test(text)) throw new Error(`cannot read the type ${type}: it uses typeof`);
      for (const [word] of text.matchAll(/"[^"]*"|\w+(?=\??[:(])/g)) words.add(`${type}.${word}`);
      for (const [name] of text.matchAll(/\w+/g)) types.add(name);
    }
  }
  return [...words].filter((it) => !it.endsWith(".kind"));
}

const qualified = (words: Words) =>
  Object.entries(words).flatMap(([type, all]) => all.split(" ").map((it) => `${type}.${it}`));

/** Where the kernel's types and `features.ts` differ. */
export function unmatchedWords(sources: Sources) {
  const declared = declaredWords(sources);
  const known = [BASIC_RAFT, ...Object.values(FEATURES).map((it) => it.words)].flatMap(qualified);
  return {
    withoutFeature: declared.filter((it) => !known.includes(it)),
    notInKernel: known.filter((it) => !declared.includes(it)),
  };
}

function nodesIn(value: unknown): AnyNode[] {
  if (typeof value !== "object" || value === null) return [];
  const inner = Object.values(value).flatMap(nodesIn);
  return "type" in value ? [value as AnyNode, ...inner] : inner;
}

/** The string that `node` is, or the field that it reads or writes. */
function wordOf(node: AnyNode) {
  if (node.type === "Literal") return node.raw;
  if (node.type !== "MemberExpression" && node.type !== "Property") return undefined;
  const key = node.type === "Property" ? node.key : node.property;
  if (key.type === "Literal") return String(key.value);
  return key.type === "Identifier" ? key.name : undefined;
}

function featuresNamedIn(nodes: readonly AnyNode[]) {
  const used = new Set(nodes.map(wordOf));
  const isUsed = (words: string) => words.split(" ").some((it) => used.has(it));
  return Object.keys(FEATURES).filter((it) => Object.values(FEATURES[it]!.words).some(isUsed));
}

/** The declarations of a file, each as `FILE NAME`, and the origin of each name that it imports. */
function declarationsOf(file: string, text: string) {
  const program = parse(stripTypeScriptTypes(text), {
    ecmaVersion: "latest",
    sourceType: "module",
  });
  const declared = new Map<string, AnyNode>();
  const imported = new Map<string, string>();
  const nameOf = (node: AnyNode) => {
    if (node.type === "Identifier") return node.name;
    throw new Error(`cannot follow the ${node.type} in kernel/${file}`);
  };
  for (const statement of program.body) {
    const node =
      (statement.type === "ExportNamedDeclaration" && statement.declaration) || statement;
    if (node.type === "ImportDeclaration") {
      const from = String(node.source.value).replace("./", "");
      for (const it of node.specifiers) {
        imported.set(it.local.name, `${from} ${nameOf("imported" in it ? it.imported : it)}`);
      }
    } else if (node.type !== "EmptyStatement") {
      for (const it of node.type === "VariableDeclaration" ? node.declarations : [node]) {
        declared.set(`${file} ${nameOf("id" in it ? it.id : it)}`, it);
      }
    }
  }
  return { declared, imported };
}

/** For each function, the features that its own text names, and the declarations that it uses. */
function callGraph(sources: Sources) {
  const graph = new Map<string, { features: string[]; uses: string[] }>();
  for (const { file, text } of kernelFiles(sources).filter((it) => it.file !== "index.ts")) {
    const { declared, imported } = declarationsOf(file, text);
    const add = (name: string, nodes: readonly AnyNode[]) => {
      const uses = nodes
        .flatMap((it) => (it.type === "Identifier" ? [it.name] : []))
        .filter((it) => imported.has(it) || declared.has(`${file} ${it}`))
        .map((it) => imported.get(it) ?? `${file} ${it}`);
      graph.set(name, { features: featuresNamedIn(nodes), uses });
    };
    for (const [name, node] of declared) {
      const nodes = TABLES.includes(name) ? [] : nodesIn(node);
      const cases = ROUTERS.includes(name) ? nodes.filter((it) => it.type === "SwitchCase") : [];
      const inCases = new Set(nodesIn(cases));
      const shared = nodes.filter((it) => !inCases.has(it));
      add(name, shared);
      for (const it of cases) {
        if (it.consequent.at(-1)?.type !== "ReturnStatement") {
          throw new Error(`cannot follow a case of ${name} that does not end with return`);
        }
        add(`case ${it.test ? wordOf(it.test) : name}`, [...shared, ...nodesIn(it)]);
      }
    }
  }
  graph.get("recover.ts recover")!.features.push("crashes");
  return graph;
}

/** The outermost functions that an input runs, named as in `meetingsIn`. */
export function handlersOf(input: string) {
  return input === "recover" ? ["recover.ts recover"] : ["step.ts step", `case "${input}"`];
}

export function pairsOf(features: readonly string[]) {
  const sorted = Object.keys(FEATURES).filter((it) => features.includes(it));
  return sorted.flatMap((one, at) => sorted.slice(at + 1).map((other) => `${one} + ${other}`));
}

/**
 * Each pair of features that meets, with the functions in which it does. A function includes all
 * that it calls, so that no pair is lost when some lines move into a helper.
 */
export function meetingsIn(sources: Sources): Meetings {
  const graph = callGraph(sources);
  const meetings = new Map<string, string[]>();
  for (const name of graph.keys()) {
    const reached = new Set([name]);
    const features: string[] = [];
    for (const next of reached) {
      const found = graph.get(next);
      if (found === undefined) throw new Error(`cannot find ${next}, which ${name} uses`);
      features.push(...found.features);
      for (const it of found.uses) reached.add(it);
    }
    for (const pair of pairsOf(features)) meetings.set(pair, [...(meetings.get(pair) ?? []), name]);
  }
  return meetings;
}
