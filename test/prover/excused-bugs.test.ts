import { expect, it } from "vitest";
import { read } from "../tools/all-pages.ts";
import { rowsUnder } from "../tools/pages.ts";
import { EXCUSED } from "./excused-bugs.ts";

it("the page gives a reason for each seeded bug that is proved", () => {
  const rows = rowsUnder(read("prover/README.md") ?? "", "Seeded bug");
  expect(rows.flatMap(([names = ""]) => names.match(/(?<=`)[a-z-]+(?=`)/g))).toEqual(EXCUSED);
});
