/**
 * Cuts the script of a case into queries that stand alone. Then a solver needs no incremental mode,
 * and can be stopped at one query.
 */

/** It holds if each of its queries is `unsat`. */
export interface ExportedCondition {
  readonly label: string;
  readonly queries: readonly string[];
}

interface Command {
  readonly text: string;
  /** Its keyword, and each symbol after it. A comment has none. */
  readonly words: readonly string[];
}

const TOKEN = /;.*|\|[^|]*\||"[^"]*"|[()]|[^\s()|";]+/g;
const NAMING: readonly unknown[] = ["define-fun", "declare-fun", "declare-const"];

function* commandsIn(script: string): Generator<Command> {
  let words = new Set<string>();
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of script.matchAll(TOKEN)) {
    if (depth === 0) start = index;
    if (token === "(") depth += 1;
    else if (token === ")") depth -= 1;
    else if (token[0] !== ";") words.add(token[0] === "|" ? token.slice(1, -1) : token);
    if (depth > 0) continue;
    yield { text: script.slice(start, index + token.length), words: [...words] };
    words = new Set();
  }
}

/** Leaves out the definitions that no assertion uses: reading them can take longer than solving. */
function queryOf(commands: readonly Command[]): string {
  const used = new Set<string | undefined>();
  const lines = ["(check-sat)\n"];
  for (const { text, words } of commands.toReversed()) {
    if (NAMING.includes(words[0]) && !used.has(words[1])) continue;
    for (const word of words) used.add(word);
    lines.push(text);
  }
  return lines.reverse().join("\n");
}

/** A comment with a label in JSON begins each condition. Each `push` and `pop` has one level. */
export function* conditionsIn(script: string): Generator<ExportedCondition> {
  let levels: Command[][] = [[]];
  let condition: { label: string; queries: string[] } | undefined;
  for (const command of commandsIn(script)) {
    const [keyword] = command.words;
    if (keyword === undefined) {
      if (condition !== undefined) yield condition;
      condition = { label: JSON.parse(command.text.slice(1)), queries: [] };
    } else if (keyword === "check-sat") {
      if (condition === undefined) throw new Error("a query belongs to no condition");
      condition.queries.push(queryOf(levels.flat()));
    } else if (keyword === "reset") levels = [[]];
    else if (keyword === "push") levels.push([]);
    else if (keyword === "pop") levels.pop();
    else levels.at(-1)?.push(command);
  }
  if (condition !== undefined) yield condition;
}

/** The labels of `conditionsIn`, without the work of cutting. */
export function labelsIn(script: string): readonly string[] {
  return [...script.matchAll(/^; (".*")$/gm)].map(([, label = ""]) => JSON.parse(label));
}
