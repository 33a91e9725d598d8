/** The page of the duties says which lemma needs each, and which are trusted. */
import { readFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { discharge } from "../../prover/discharge.ts";
import { RANKING_LEMMAS } from "../../prover/lemmas/ranking-cases.ts";
import { TOPICS } from "../../prover/lemmas/topics.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { rowsUnder } from "../tools/pages.ts";
import { caseNamed, close, isProved, prover, real, withoutClause, z3 } from "./chain.ts";

afterAll(close);

const page = readFileSync(new URL("../../spec/progress/duties/README.md", import.meta.url), "utf8");
const rows = rowsUnder(page, "Clause").flatMap(([name = "", , lemma]) =>
  lemma === undefined ? [] : { duty: name.slice(1, -1), lemma },
);
const trusted = rows.filter(({ lemma }) => lemma === "trusted").map(({ duty }) => duty);
const needed = rows.filter(({ lemma }) => lemma !== "trusted");

/** A lemma gets only the first attempts at each condition. The first test shows them enough. */
async function holdsWithout(lemma: string, duties: readonly string[]): Promise<boolean> {
  const sources = duties.reduce((from, duty) => withoutClause(duty, from), real);
  // An invariant may serve only to show another duty, in a case of the kernel.
  if (!RANKING_LEMMAS.some((it) => it.title === lemma)) return isProved(lemma, sources);
  const [title, run] = [`progress: ${lemma}`, new Execution()];
  await caseNamed(title).argue({ ...prover, sources }, run);
  const options = { ...prover, title, topics: TOPICS, mostOpen: 1, isFalse: () => true };
  return discharge(z3, run, options).open.length === 0;
}

it.each(RANKING_LEMMAS)("$title needs no trusted duty", async ({ title }) => {
  expect(await holdsWithout(title, trusted)).toBe(true);
});

it.each(needed)("$lemma fails without $duty", async ({ duty, lemma }) => {
  expect(await holdsWithout(lemma, [duty])).toBe(false);
});
