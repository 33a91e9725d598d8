/** Decides a case for an edit of `host/`. */
import { expect } from "vitest";
import { caseNamed, edited, prover } from "./chain.ts";

/** The clause is one that fails: in Node, or else as the open condition. */
export type Edit = [
  name: string,
  title: string,
  clause: string,
  file: string,
  find: string,
  replace: string,
];

export async function expectNoProof([, title, clause, file, find, replace]: Edit): Promise<void> {
  const sources = edited(`host/${file}.ts`, find, replace);
  const { verdict, open, refutation, refusal } = await caseNamed(`host: ${title}`).decide({
    ...prover,
    sources,
  });
  expect(verdict).not.toBe("proved");
  expect([...open, ...(refutation?.broken ?? []), refusal?.reason].join()).toContain(clause);
}
