/** No mistake of `blind-edits.ts` is proved, and each of its refactorings is. */
import { afterAll, expect, it } from "vitest";
import { MISTAKES, REFACTORINGS } from "./blind-edits.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

it.each(MISTAKES)("no proof if $name", async ({ harm, file, find, replace, title, words }) => {
  const sources = edited(file, find, replace);
  const result = await caseNamed(title).decide({ ...prover, sources });
  const { verdict, open, refutation, refusal } = result;
  expect(verdict, harm).not.toBe("proved");
  expect([...open, ...(refutation?.broken ?? []), refusal?.reason].join()).toContain(words);
});

it.each(REFACTORINGS)("the proof survives: $name", async ({ file, find, replace, titles }) => {
  const sources = edited(file, find, replace);
  for (const title of titles) {
    const result = await caseNamed(title).decide({ ...prover, sources });
    expect(result, title).toMatchObject({ verdict: "proved", open: [] });
  }
});
