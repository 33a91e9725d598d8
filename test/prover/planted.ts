/** Decides only those conditions of an obligation about clients that a fault should break. */
import { TOPICS } from "../../prover/cluster/hints.ts";
import { discharge } from "../../prover/discharge.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { refused } from "../../prover/raft/prove-case.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, real, z3 } from "./chain.ts";

const STEPS = 1e6;

/** `file` is the end of a path. Such files must have the text `find` exactly once. */
export type Edit = readonly [file: string, find: string, replace: string];

export function withEdits(...edits: readonly Edit[]): Sources {
  const sources = new Map(real);
  for (const [file, find, replace] of edits) {
    const [found, other] = [...sources].filter(
      ([path, text]) => `/${path}`.endsWith(`/${file}`) && text.includes(find),
    );
    const parts = found?.[1].split(find) ?? [];
    if (found === undefined || other !== undefined || parts.length > 2)
      throw new Error(`${file} does not have exactly one ${find}`);
    sources.set(found[0], parts.join(replace));
  }
  return sources;
}

/**
 * For each of the `words`, what becomes of the conditions whose labels end with them: "proved",
 * "open: " and those words, or "refused: " and the reason.
 */
export async function outcomesOf(title: string, sources: Sources, words: readonly string[]) {
  const run = new Execution();
  try {
    await caseNamed(`clients: ${title}`).argue({ sources }, run);
  } catch (error) {
    return words.map(() => `refused: ${refused(title, run, error).refusal?.reason}`);
  }
  const all = [...run.conditions];
  return words.map((it) => {
    run.conditions.splice(0, Infinity, ...all.filter(({ label }) => label.endsWith(it)));
    const { open } = discharge(z3, run, { topics: TOPICS, steps: STEPS, seed: 0, mostOpen: 1 });
    return open.length === 0 ? "proved" : `open: ${it}`;
  });
}
