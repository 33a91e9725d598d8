/**
 * Locates a syntax error, and says what was expected. Tree-sitter recovers from every error, so its
 * tree shows the repair, not the error. The text is therefore parsed again with logging, up to the
 * first token that no parse could accept.
 */
import type { Language, Parser } from "web-tree-sitter";
import { innermostOpen } from "./open-construct.ts";
import { grammarText, type SourceText, spanOf } from "./source-text.ts";
import { TlaError } from "./tree.ts";

/** A token that could not follow, and the parser's state before it. */
interface ParseFailure {
  readonly state: number;
  /** Where the token, or the space before it, starts. */
  readonly offset: number;
}

/** The error for a text whose tree has error nodes. */
export function syntaxError(parser: Parser, language: Language, source: SourceText): TlaError {
  const failures = firstFailures(parser, source);
  const furthest = Math.max(...failures.map(({ offset }) => offset));
  const expected = new Set(
    failures
      .filter(({ offset }) => offset === furthest)
      .flatMap(({ state }) => [...(language.lookaheadIterator(state) ?? [])]),
  );
  if (expected.has("escape_char")) {
    const place = spanOf(source, furthest, furthest + 1);
    return new TlaError('this string has no end: expected "', place);
  }
  const offset = startOfError(source.text, furthest, expected);
  const token = /^(?:\w+|"[^"\n]*"?|[^\s\w"]+)/.exec(source.text.slice(offset))?.[0] ?? "";
  const end = token.startsWith("====");
  const wanted = expectation(source, offset, expected);
  const message =
    wanted === null
      ? `unexpected ${end ? "end" : token}`
      : `expected ${wanted}, found ${end ? "the end" : token}`;
  return new TlaError(message, spanOf(source, offset, offset + token.length));
}

/** The tokens at which the GLR parser's stacks, often just one, failed. */
function firstFailures(parser: Parser, source: SourceText): readonly ParseFailure[] {
  const failures: ParseFailure[] = [];
  let current: ParseFailure = { state: 0, offset: 0 };
  let recovering = false;
  parser.setLogger((message) => {
    if (recovering) return;
    const process = /^process .*state:(\d+), row:(\d+), col:(\d+)/.exec(message);
    if (process !== null) {
      const [state, row, byte] = process.slice(1).map(Number);
      // The log counts the bytes of UTF-16.
      current = { state: state!, offset: source.lineStarts[row!]! + byte! / 2 };
    } else if (message.startsWith("detect_error")) failures.push(current);
    else if (message.startsWith("resume")) recovering = true;
  });
  parser.parse(grammarText(source))?.delete();
  parser.setLogger(null);
  return failures.length > 0 ? failures : [current];
}

/**
 * Where to report the error: usually at the token after `offset`. But after an unfinished
 * expression, the parser fails only behind the next `==` or inside the closing `====`. Then the
 * error is reported at the start of those equals signs.
 */
function startOfError(text: string, offset: number, expected: ReadonlySet<string>): number {
  const start = offset + (/^\s*/.exec(text.slice(offset))?.[0].length ?? 0);
  if (expectsExpression(expected) && text[start] !== "=") return start;
  const signs = /={2,}\s*$/.exec(text.slice(0, text[start] === "=" ? start + 1 : start));
  return signs?.index ?? start;
}

function expectsExpression(expected: ReadonlySet<string>): boolean {
  return expected.has("CHOOSE") && expected.has("LET");
}

function expectation(
  source: SourceText,
  offset: number,
  expected: ReadonlySet<string>,
): string | null {
  const few = [...expected].filter((symbol) => /^[^a-z_]+$/.test(symbol) && symbol !== "(*");
  if (expected.size < 10) return few[0] ?? null;
  if (expectsExpression(expected)) return "an expression";
  const open = innermostOpen(source.text, offset);
  if (open === null || source.text.startsWith(open.wants, offset)) return null;
  const { line, column } = spanOf(source, open.offset, open.offset + 1);
  return `${open.wants} for the ${open.word} at ${line}:${column}`;
}
