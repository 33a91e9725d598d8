/** Reads TypeScript, and answers the questions about its syntax that the interpreter has. */
import { SourceMap } from "node:module";
import { type AnyNode, type Program, parse } from "acorn";
import { transformSync } from "esbuild";
import { withoutTypes } from "../../lib/import-sources.ts";
import { refuse } from "../symbolic/values.ts";

/** The text of each file, by its path. */
export type Sources = ReadonlyMap<string, string>;

const parsed = new Map<string, Program>();

/**
 * Node's removal of types can join two statements or drop one. The package is compiled instead, so
 * it would run other code than the prover has read.
 * @throws SyntaxError if esbuild makes one program of `text`, and another of Node's `code`.
 */
function demandSameWhenCompiled(text: string, code: string): void {
  const tsconfigRaw = { compilerOptions: { verbatimModuleSyntax: true } };
  const options = { tsconfigRaw, minifyWhitespace: true };
  const stripped = transformSync(code, options).code;
  const compiled = transformSync(text, { ...options, loader: "ts" }).code;
  if (stripped === compiled) return;
  let common = 0;
  while (stripped[common] === compiled[common]) common += 1;
  const lines = compiled.slice(0, common + 1).split("\n");
  const { map } = transformSync(text, { ...options, loader: "ts", sourcemap: true });
  const origin = new SourceMap(JSON.parse(map)).findOrigin(lines.length, lines.at(-1)?.length ?? 1);
  const place = "lineNumber" in origin ? ` near line ${origin.lineNumber}` : "";
  throw new SyntaxError(
    `Node and a compiler read it differently${place}: end each statement with a semicolon`,
  );
}

/** Types are replaced by spaces, as Node does it, so lines stay where they are. */
export function parseModule(path: string, text: string): Program {
  const known = parsed.get(text);
  if (known !== undefined) return known;
  try {
    const code = path.endsWith(".ts") ? withoutTypes(text) : text;
    const program = parse(code, { ecmaVersion: 2024, sourceType: "module", locations: true });
    // acorn can mistake a division at the start of a line for a new statement that begins with a
    // regular expression. Node would run the code between the slashes, unseen by the prover.
    const doubtful = nodesOf(program).find(
      ({ type, start }) => type === "ExpressionStatement" && code[start] === "/",
    );
    if (doubtful !== undefined)
      throw new SyntaxError(`a statement begins with a slash in line ${doubtful.loc?.start.line}`);
    if (code !== text) demandSameWhenCompiled(text, code);
    parsed.set(text, program);
    return program;
  } catch (error) {
    return refuse(`text that does not parse (${(error as Error).message.split("\n")[0]})`);
  }
}

function once<T>(compute: (node: AnyNode) => T): (node: AnyNode) => T {
  const results = new WeakMap<AnyNode, T>();
  return (node) => {
    if (!results.has(node)) results.set(node, compute(node));
    return results.get(node) as T;
  };
}

/** `node` and all inside it, in the order of the text. */
export const nodesOf: (node: AnyNode) => readonly AnyNode[] = once((node) => {
  const children = Object.values(node).flat() as readonly (AnyNode | null)[];
  const inside = children.flatMap((it) => (typeof it?.type === "string" ? nodesOf(it) : []));
  return [node, ...inside.sort((a, b) => a.start - b.start)];
});

export const firstVar = once((node) =>
  nodesOf(node).find((it) => it.type === "VariableDeclaration" && it.kind === "var"),
);

/** The name of the method that `node` calls, or null. */
export function methodOf(node: AnyNode): string | null {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return null;
  const { computed, property } = node.callee;
  return !computed && property.type === "Identifier" ? property.name : null;
}

/** The methods that change an array or a set in place. */
export const MUTATORS: readonly string[] = ["push", "unshift", "sort", "reverse", "add", "delete"];

/** The methods whose result is a new array. */
export const COPIERS: readonly string[] = [
  ...["map", "filter", "slice", "concat", "with", "toSorted", "toReversed"],
];

/** Whether `node` creates a new array or set, to which nothing else can refer yet. */
export function isNew(node: AnyNode): boolean {
  if (node.type === "ArrayExpression" || node.type === "NewExpression") return true;
  const method = methodOf(node) ?? "";
  if (method !== "sort" && method !== "reverse") return COPIERS.includes(method);
  return node.type === "CallExpression" && "object" in node.callee && isNew(node.callee.object);
}

/** The names that `node` assigns or changes in place. It ignores scopes, so may list too many. */
export const changedNames = once((node): ReadonlySet<string> => {
  const targets = nodesOf(node).flatMap((it): readonly AnyNode[] => {
    if (it.type === "AssignmentExpression") return [it.left];
    if (it.type === "UpdateExpression") return [it.argument];
    const isMutation = it.type === "CallExpression" && MUTATORS.includes(methodOf(it) ?? "");
    return isMutation && "object" in it.callee ? [it.callee.object] : [];
  });
  return new Set(targets.flatMap((it) => (it.type === "Identifier" ? it.name : [])));
});

/** The loops of a function, in the order of the text. */
export const loopsOf = once((node) =>
  nodesOf(node).filter(
    (it) => /^(For|ForOf|ForIn|While)Statement$/.test(it.type) || methodOf(it) === "forEach",
  ),
);

/** The names that a pattern declares. */
export function declaredBy(pattern: AnyNode | null): readonly string[] {
  switch (pattern?.type) {
    case "Identifier":
      return [pattern.name];
    case "VariableDeclaration":
      return pattern.declarations.flatMap(({ id }) => declaredBy(id));
    case "ObjectPattern":
      return pattern.properties.flatMap((it) => declaredBy(it.type === "Property" ? it.value : it));
    case "ArrayPattern":
      return pattern.elements.flatMap(declaredBy);
    case "AssignmentPattern":
      return declaredBy(pattern.left);
    case "RestElement":
      return declaredBy(pattern.argument);
    default:
      return [];
  }
}

/** A kind of syntax in words, for a refusal: `TryStatement` is "a try statement". */
export function inWords({ type }: AnyNode): string {
  const words = type.replace(/(?<=.)[A-Z]/g, " $&").toLowerCase();
  return `${/^[aeiou]/.test(words) ? "an" : "a"} ${words}`;
}
