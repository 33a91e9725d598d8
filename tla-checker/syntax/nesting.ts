/**
 * The grammar's scanner keeps open bulleted lists and proofs in a buffer of 1 KiB, and writes past
 * its end if there are too many. So their depth is bounded before the grammar sees the text.
 */
import { type SourceText, spanOf } from "./source-text.ts";
import { TlaError } from "./tree.ts";

const MAX_DEPTH = 100;
const MAX_BRACKETS = 1500;
/** The time that the grammar takes for a line grows faster than the line. */
const MAX_COLUMN = 50_000;
const TOKEN = /\n|"(?:[^"\\\n]|\\.)*"|\/\\|\\\/|<<|>>|<(?:\d+|\+)>|\[\]|\\?\w+|\S/g;
const BULLETS = ["/\\", "\\/", "∧", "∨"];
const OPENERS = ["(", "[", "{", "<<", "⟨"];
const CLOSERS = [")", "]", "}", ">>", "⟩"];
/** After the end of an operand, `/\` is an infix operator and opens no list. */
const OPERAND_END =
  /^(?!(?:IF|THEN|ELSE|IN|CASE|ENABLED|UNCHANGED|SUBSET|UNION|DOMAIN)$)(?:[\w"')\]}⟩]|>>)/;

/** @throws TlaError where the text is nested too deeply, or a line is too long. */
export function assertShallow(source: SourceText): void {
  let lists: { readonly column: number; readonly brackets: number }[] = [];
  const proofs: string[] = [];
  let [lineStart, brackets, previous] = [0, 0, ""];
  for (const { 0: token, index } of source.text.matchAll(TOKEN)) {
    if (token === "\n") {
      lineStart = index + 1;
      continue;
    }
    const column = index - lineStart;
    if (OPENERS.includes(token)) brackets++;
    if (CLOSERS.includes(token)) brackets--;
    const isAligned = lists.some((it) => it.column === column);
    lists = lists.filter((it) => it.column < column && it.brackets <= brackets);
    if (BULLETS.includes(token) && (isAligned || !OPERAND_END.test(previous))) {
      lists.push({ column, brackets });
    }
    if (token === "QED") proofs.pop();
    if (token === "<+>" || (/^<\d/.test(token) && !proofs.includes(token))) proofs.push(token);
    const excess = excessOf(Math.max(lists.length, proofs.length), brackets, column);
    if (excess !== null) throw new TlaError(excess, spanOf(source, index, index + token.length));
    previous = token;
  }
}

function excessOf(depth: number, brackets: number, column: number): string | null {
  if (depth > MAX_DEPTH) return `nested more than ${MAX_DEPTH} deep`;
  if (brackets > MAX_BRACKETS) return "nested too deeply";
  return column > MAX_COLUMN ? `a line of more than ${MAX_COLUMN} columns: break it` : null;
}
