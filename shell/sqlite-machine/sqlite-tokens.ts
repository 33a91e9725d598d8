/** SQL as SQLite cuts it into words, quoted texts and signs. */

const COMMENT = /--[^\n]*|\/\*.*?(?:\*\/|$)|\ufeff/;
const QUOTED = /(?:'[^']*')+|(?:"[^"]*")+|(?:`[^`]*`)+|\[[^\]]*\]/;
const WORD = /[\w$\x80-\uffff]+/;
const TOKEN = new RegExp(`${COMMENT.source}|(${QUOTED.source}|${WORD.source}|\\S)`, "gs");

export function* tokensOf(sql: string): Generator<{ readonly text: string; readonly at: number }> {
  for (const { 1: text, index } of sql.matchAll(TOKEN)) {
    if (text !== undefined) yield { text, at: index };
  }
}

/** A name in one spelling. SQLite ignores the case of ASCII only. */
export function nameOf(token: string): string {
  const first = token.charAt(0);
  const inner = "'\"`[".includes(first) ? token.slice(1, -1) : token;
  const name = "'\"`".includes(first) ? inner.replaceAll(first + first, first) : inner;
  return name.replace(/[A-Z]+/g, (it) => it.toLowerCase());
}
