/** Something notices if a duty is weakened, and the page of the duties says what. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { rowsUnder } from "../../tools/pages.ts";
import { NEEDED_DUTIES } from "./needed.ts";
import { PLANTED_BUGS } from "./planted-bugs.ts";

const PAGE = new URL("../../../spec/progress/duties/README.md", import.meta.url);

// `test/prover/docs.test.ts` checks that the page has one row for each duty.
it("each duty is needed by the proof or has a planted bug, as its row says", () => {
  const rows = rowsUnder(readFileSync(PAGE, "utf8"), "Clause");
  const guards = [
    ...Object.values(NEEDED_DUTIES).flatMap((duties) => duties.map((it) => `\`${it}\`: proof`)),
    ...Object.keys(PLANTED_BUGS).map((it) => `\`${it}\`: bug`),
  ];
  expect(rows.map(([duty, , guard]) => `${duty}: ${guard}`).sort()).toEqual(guards.sort());
});
