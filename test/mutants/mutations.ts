/**
 * Small changes of the kernel's text, each of which a programmer could make by mistake: another
 * comparison, a number off by one, a condition without one of its parts, a statement that is gone.
 */
import { fileURLToPath } from "node:url";
import type { Node, SourceFile } from "typescript/ast";
import {
  isBinaryExpression,
  isCallExpression,
  isConditionalExpression,
  isExpressionStatement,
  isFunctionDeclaration,
  isIfStatement,
  isImportDeclaration,
  isInterfaceDeclaration,
  isNumericLiteral,
  isPrefixUnaryExpression,
  isTypeAliasDeclaration,
} from "typescript/ast/is";
import { API } from "typescript/sync";
import type { Sources } from "../../model-checker/raft/catalog/bugs/patch.ts";

/** One change: `after` takes the place of the text from `start` to `end` in the file `path`. */
export interface Mutation {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly after: string;
}

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/**
 * Files without rules of Raft: assertions, exports, and the settings' defaults. An assertion of a
 * correct kernel never fails, so nothing can tell whether it is there.
 */
const LEFT_OUT = ["assert.ts", "index.ts", "types.ts"];

const OPERATORS: Readonly<Record<string, readonly string[]>> = {
  "<": ["<=", ">"],
  "<=": ["<", ">"],
  ">": [">=", "<"],
  ">=": [">", "<"],
  "===": ["!=="],
  "!==": ["==="],
  "+": ["-"],
  "-": ["+"],
  "*": ["+"],
  "&&": ["||"],
  "||": ["&&"],
};

/** Every mutation of the files in `kernel/`, in a fixed order. */
export function allMutations(sources: Sources): readonly Mutation[] {
  const api = new API({ cwd: ROOT });
  try {
    const snapshot = api.createSnapshot({ openProjects: [`${ROOT}kernel/tsconfig.json`] });
    const program = snapshot.getProjects()[0]?.program;
    return [...sources.keys()]
      .filter((path) => path.startsWith("kernel/") && !LEFT_OUT.some((it) => path.endsWith(it)))
      .flatMap((path) => {
        const file = program?.getSourceFile(ROOT + path);
        if (file === undefined) throw new Error(`the project has no ${path}`);
        return mutationsOf(file).map((it) => ({ path, ...it }));
      });
  } finally {
    api.close();
  }
}

type Change = Omit<Mutation, "path">;

function mutationsOf(file: SourceFile): readonly Change[] {
  const found: Change[] = [];
  const visit = (node: Node): void => {
    if (isWithoutRules(node, file)) return;
    found.push(...changesOf(node, file));
    node.forEachChild(visit);
  };
  file.forEachChild(visit);
  return found;
}

/** Types, imports and assertions: nothing that a correct kernel does depends on them. */
function isWithoutRules(node: Node, file: SourceFile): boolean {
  const called = isExpressionStatement(node) && isCallExpression(node.expression);
  const name = called ? node.expression.expression : isFunctionDeclaration(node) && node.name;
  const isAssertion = name ? /^(assert|ignore$)/.test(name.getText(file)) : false;
  const isType = isInterfaceDeclaration(node) || isTypeAliasDeclaration(node);
  return isAssertion || isType || isImportDeclaration(node);
}

function changesOf(node: Node, file: SourceFile): readonly Change[] {
  const textOf = (part: Node): string => part.getText(file);
  const replaced = (part: Node, ...texts: readonly string[]): readonly Change[] =>
    texts.map((after) => ({ start: part.getStart(file), end: part.end, after }));
  if (isBinaryExpression(node)) {
    const { left, operatorToken: operator, right } = node;
    const isCondition = ["&&", "||", "??"].includes(textOf(operator));
    return [
      ...replaced(operator, ...(OPERATORS[textOf(operator)] ?? [])),
      ...(isCondition ? replaced(node, textOf(left), textOf(right)) : []),
    ];
  }
  if (isNumericLiteral(node)) return replaced(node, `${Number(textOf(node)) + 1}`);
  if (isPrefixUnaryExpression(node)) return replaced(node, textOf(node.operand));
  if (isConditionalExpression(node)) {
    return replaced(node, textOf(node.whenTrue), textOf(node.whenFalse));
  }
  if (isCallExpression(node)) {
    const name = textOf(node.expression);
    if (name === "Math.min") return replaced(node.expression, "Math.max");
    return name === "Math.max" ? replaced(node.expression, "Math.min") : [];
  }
  if (textOf(node) === "true") return replaced(node, "false");
  if (textOf(node) === "false") return replaced(node, "true");
  const isStatement = isExpressionStatement(node) || isIfStatement(node);
  return isStatement ? replaced(node, ";") : [];
}

/** The sources with `mutation` in them. */
export function withMutation(sources: Sources, { path, start, end, after }: Mutation): Sources {
  const text = sources.get(path) ?? "";
  return new Map(sources).set(path, text.slice(0, start) + after + text.slice(end));
}

/** The lines that a mutation changes, as a diff. */
export function diffOf(sources: Sources, mutation: Mutation): string {
  const { path, start, end, after } = mutation;
  const text = sources.get(path) ?? "";
  const from = text.lastIndexOf("\n", start - 1) + 1;
  const to = text.indexOf("\n", end);
  const before = text.slice(from, to);
  const now = text.slice(from, start) + after + text.slice(end, to);
  const lines = (sign: string, part: string): string => part.replace(/^/gm, sign);
  const line = text.slice(0, start).split("\n").length;
  return `${path}:${line}\n${lines("-", before)}\n${lines("+", now)}`;
}
