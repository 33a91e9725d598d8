/** The page of the duties says which lemma needs each, and which are trusted. */
import { readFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { rowsUnder } from "../tools/pages.ts";
import { close, isProved, withoutClause } from "./chain.ts";

afterAll(close);

const page = readFileSync(new URL("../../spec/progress/duties/README.md", import.meta.url), "utf8");
const rows = rowsUnder(page, "Clause").flatMap(([name = "", , lemma]) =>
  lemma === undefined ? [] : { duty: name.slice(1, -1), lemma },
);
const needed = rows.filter(({ lemma }) => lemma !== "trusted");

it.each(needed)("$lemma fails without $duty", async ({ duty, lemma }) => {
  expect(await isProved(lemma, withoutClause(duty))).toBe(false);
});
