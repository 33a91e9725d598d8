/**
 * The compiler ties `shapes.ts` to the types of this package's kernel. A copy that declares other
 * inputs, if only one more value of a field, would have inputs that no case covers.
 */
import { SourceRefused } from "../interpreter/folder.ts";
import type { Sources } from "../interpreter/syntax.ts";

/** What a host makes. States and writes come from the kernel, and the cases show their shapes. */
const INPUTS = ["Event", "KernelConfig", "Durable"];

const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|"[^"\n]*"|'[^'\n]*'|\w+|\S/g;
const DECLARATION = /^[ \t]*(?:export\s+)?(type|interface)\s+(\w+)\s*(?=[=<{]|extends)/gm;
/** Comments, and what a formatter may add or drop. */
const IGNORED = /^(\/[/*]|[;,|]$|readonly$)/;

interface Declaration {
  readonly path: string;
  readonly name: string;
  readonly words: readonly string[];
}

/** The words of `text`, up to `end` outside all braces. */
function wordsUpTo(end: string, text: string): readonly string[] {
  const words: string[] = [];
  let depth = 0;
  for (const [word] of text.matchAll(TOKEN)) {
    if (word === "{") depth += 1;
    if (word === "}") depth -= 1;
    if (word === end && depth === 0) break;
    if (!IGNORED.test(word)) words.push(word.replaceAll("'", '"'));
  }
  return words;
}

function declarationsIn(sources: Sources): readonly Declaration[] {
  return [...sources].flatMap(([path, text]) =>
    [...text.matchAll(DECLARATION)].map((match) => {
      const [head, keyword, name = ""] = match;
      const rest = text.slice(match.index + head.length);
      return { path, name, words: wordsUpTo(keyword === "type" ? ";" : "}", rest) };
    }),
  );
}

/** @throws SourceRefused unless `copy` declares the inputs, and their parts, as `own` does. */
export function demandSameInputs(copy: Sources, own: Sources): void {
  const ours = declarationsIn(own);
  const theirs = declarationsIn(copy);
  const reached = new Set(INPUTS);
  for (const name of reached) {
    const known = ours.find((it) => it.name === name);
    if (known === undefined) continue;
    const given = theirs.filter((it) => it.name === name);
    const other = given.find((it) => it.words.join() !== known.words.join());
    if (given.length === 0 || other !== undefined) {
      throw new SourceRefused(
        `${(other ?? known).path}: the type ${name} is not that of this package, so no case ` +
          "covers all of it. Change it in a clone, with prover/raft/shapes.ts",
      );
    }
    for (const word of known.words) reached.add(word);
  }
}
