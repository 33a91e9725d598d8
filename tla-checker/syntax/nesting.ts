/**
 * The grammar's scanner keeps open bulleted lists and proofs in a buffer of 1 KiB, and writes past
 * its end if there are too many. So their depth is bounded before the grammar sees the text.
 */
import { type SourceText, spanOf } from "./source-text.ts";
import { TlaError } from "./tree.ts";

const MAX_DEPTH = 100;
const TOKEN = /\n|"(?:[^"\\\n]|\\.)*"|\/\\|\\\/|<<|>>|<(?:\d+|\+)>|\[\]|\\?\w+|\S/g;
const BULLETS = ["/\\", "\\/", "∧", "∨"];
const OPENERS = ["(", "[", "{", "<<", "⟨"];
const CLOSERS = [")", "]", "}", ">>", "⟩"];
/** After the end of an operand, `/\` is an infix operator and opens no list. */
const OPERAND_END =
  /^(?!(?:IF|THEN|ELSE|IN|CASE|ENABLED|UNCHANGED|SUBSET|UNION|DOMAIN)$)(?:[\w"')\]}⟩]|>>)/;

/** @throws TlaError where bulleted lists or proofs are nested too deeply. */
export function demandShallow(source: SourceText): void {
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
    if (Math.max(lists.length, proofs.length) > MAX_DEPTH) {
      const at = spanOf(source, index, index + token.length);
      throw new TlaError(`nested more than ${MAX_DEPTH} deep`, at);
    }
    previous = token;
  }
}
