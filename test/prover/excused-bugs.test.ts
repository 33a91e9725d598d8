import { expect, it } from "vitest";
import { bugs } from "../../model-checker/raft/catalog/bugs/index.ts";
import { read } from "../tools/all-pages.ts";
import { rowsUnder } from "../tools/pages.ts";
import { EXCUSED } from "./excused-bugs.ts";

it("the page gives a reason for each seeded bug that is proved", () => {
  const rows = rowsUnder(read("prover/README.md") ?? "", "Seeded bug");
  expect(rows.flatMap(([names = ""]) => names.match(/(?<=`)[a-z-]+(?=`)/g))).toEqual(EXCUSED);
});

it("the evidence counts the seeded stalls that the experiment demands to be refuted", () => {
  const stalls = bugs.filter(({ harms }) => harms === "liveness");
  const refuted = stalls.filter(({ name }) => !EXCUSED.includes(name));
  const sentence = `the ${stalls.length} seeded bugs .* \`quorate prove\` refutes ${refuted.length},`;
  expect(read("docs/evidence.md")).toMatch(new RegExp(sentence));
});
