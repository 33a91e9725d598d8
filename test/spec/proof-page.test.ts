/** The proof stays readable: its lemmas have comments, and its page names only what exists. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LEMMAS } from "../../prover/induction/lemmas.ts";

const ROOT = join(import.meta.dirname, "../..");
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");
const codeOf = (pattern: string) => globSync(pattern, { cwd: ROOT }).map(read).join("\n");

it("each lemma and each predicate has a comment", () => {
  const declaration = /(\*\/\n)?^(?:export )?const (\w+)[^=;]*=\s+(?:lemma|\w+Lemma|predicate)\(/gm;
  const found = [...codeOf("spec/proof/**/*.ts").matchAll(declaration)];
  expect(found.map(([, , name]) => name)).toEqual(expect.arrayContaining([...LEMMAS]));
  expect(found.filter(([, comment]) => !comment).map(([, , name]) => name)).toEqual([]);
});

it("each name on the page of the proof is in the code", () => {
  const code = codeOf("{spec/proof/**,spec/statement,prover/cluster}/*.ts");
  const words = new Set(code.replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*/g, "").match(/\w+/g));
  const names = [...read("spec/proof/README.md").matchAll(/`(\w+)`/g)].map(([, name]) => name);
  expect(names).toContain("leaderCompletenessHolds");
  expect(names.filter((name) => !words.has(name!))).toEqual([]);
});
