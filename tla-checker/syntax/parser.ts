/**
 * The parser of TLA+ modules: the grammar that the TLA+ community keeps, run by tree-sitter, and
 * its trees turned into the abstract syntax of `tree.ts`. `build.ts` puts both into `dist/`.
 * They are large, so they are loaded on the first call.
 */
/// <reference path="./tree-sitter.d.ts" />

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Language, Parser } from "web-tree-sitter";
import { childrenOf, liftTree, type SyntaxNode } from "./concrete-tree.ts";
import { expression } from "./expressions.ts";
import { assertShallow } from "./nesting.ts";
import { withPrefixOperators } from "./prefix-operators.ts";
import { grammarText, type SourceText, sourceText, spanOf } from "./source-text.ts";
import { syntaxError } from "./syntax-error.ts";
import { type Expression, type Module, TlaError } from "./tree.ts";
import { definition, module } from "./units.ts";

/** Reads TLA+; both functions throw TlaError for text that is not TLA+. */
export interface TlaParser {
  /**
   * Parses a module from the text of a .tla file, ignoring text before `---- MODULE` and after
   * `====`. Among several modules it picks the one called `name`, or else the first. `name`
   * defaults to the file's name.
   */
  parseModule(file: string, text: string, name?: string): Module;
  /** A single expression; its places count from the start of `text`. */
  parseExpression(text: string, file?: string): Expression;
}

let loaded: Promise<TlaParser> | null = null;

/** Loads the grammar, once. */
export function loadParser(): Promise<TlaParser> {
  loaded ??= load();
  return loaded;
}

async function load(): Promise<TlaParser> {
  const treeSitter = await import("#tree-sitter");
  const { resolve } = createRequire(import.meta.url);
  const unzipped = (name: string): Buffer => gunzipSync(readFileSync(resolve(name)));
  await treeSitter.Parser.init({ wasmBinary: unzipped("#tree-sitter.wasm.gz") });
  const language = await treeSitter.Language.load(unzipped("#tlaplus.wasm.gz"));
  const parser = new treeSitter.Parser().setLanguage(language);
  const treeOf = (source: SourceText) => syntaxTree(parser, language, source);
  return {
    parseModule: (file, text, name) =>
      parseModule(treeOf, sourceText(file, text, { module: name ?? basename(file, ".tla") })),
    parseExpression: (text, file = "expression") => parseExpression(treeOf, file, text),
  };
}

type TreeOf = (source: SourceText) => SyntaxNode;

function parseModule(treeOf: TreeOf, source: SourceText): Module {
  const root = treeOf(source);
  const [only] = childrenOf(root, "module");
  if (only === undefined) throw new Error("the text was found to hold a module");
  const reading = { ...source, expression, definition };
  return guardingDepth(source, only, () => module(reading, withPrefixOperators(source, only)));
}

/** The expression as the only definition of a module, on the lines after its header. */
function parseExpression(treeOf: TreeOf, file: string, text: string): Expression {
  const source = sourceText(file, `---- MODULE expression ---- value ==\n${text}\n====`, {
    firstLine: 0,
  });
  const { units } = parseModule(treeOf, source);
  const [unit, other] = units;
  if (unit?.kind !== "operator") throw new Error("the header defines a value");
  if (other !== undefined) throw new TlaError("expected one expression, found more", other.at);
  return unit.body;
}

/**
 * A short chunk of text, because the lexer often backtracks and copies its chunk each time. A chunk
 * never splits a surrogate pair.
 */
function chunkOf(text: string, start: number): string {
  const last = start + 255;
  return text.slice(start, last + ((text.codePointAt(last) ?? 0) > 0xffff ? 2 : 1));
}

function syntaxTree(parser: Parser, language: Language, source: SourceText): SyntaxNode {
  assertShallow(source);
  const text = grammarText(source);
  const tree = parser.parse((start) => chunkOf(text, start));
  if (tree === null) throw new Error("the parser has no language");
  const cursor = tree.walk();
  try {
    if (tree.rootNode.hasError) throw syntaxError(parser, language, source);
    return liftTree(cursor, source);
  } finally {
    cursor.delete();
    tree.delete();
  }
}

/** Turns a stack overflow into a TlaError. Parsing recurses as deep as the text is nested. */
function guardingDepth<T>(source: SourceText, root: SyntaxNode, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new TlaError("nested too deeply", spanOf(source, root.start, root.end));
  }
}
