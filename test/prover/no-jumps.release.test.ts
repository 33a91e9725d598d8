/** No contract and no hint can excuse a kernel whose terms or indexes jump towards 2^53. */
import { afterAll, expect, it } from "vitest";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { explore } from "../../prover/raft/prove-case.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, close, edited, prover, withoutClause, z3 } from "./chain.ts";
import { firstOpen } from "./first-open.ts";

afterAll(close);

it.each([
  ["termRisesByOne", "isSmallState"],
  ["logGrowsByOne", "isSmallState"],
  ["peersAreRight", "isSmallState"],
  ["changesAreWrittenFirst", "isSmallEffect"],
  ["termIsReal", "isSmallEffect"],
  ["numbersAreWellFormed", "isSmallEffect"],
  ["conflictIsInTheLog", "isSmallEffect"],
])("without the clause %s, the formula %s is not proved", async (clause, formula) => {
  const { decide } = caseNamed("induction: no term or index jumps");
  const { open } = await decide({ ...prover, sources: withoutClause(clause), pins: {} });
  expect(open).toEqual([formula]);
});

/** The first open condition about small numbers, as if the contract had excused all others. */
function openIn(title: string, sources: Sources) {
  const { run } = explore(sources, CASES.find((it) => it.title === title)!, new Execution());
  return firstOpen(z3, run, "Small");
}

it.each([
  [
    "recover",
    "kernel/recover.ts",
    "    currentTerm,\n",
    "    currentTerm: currentTerm + 2 ** 50,\n",
  ],
  ["initialDurable", "kernel/recover.ts", "currentTerm: 0", "currentTerm: 2 ** 50"],
  [
    "durableAfter",
    "kernel/durability.ts",
    "return { currentTerm,",
    "return { currentTerm: 2 ** 50,",
  ],
  ["propose to leader", "kernel/replication.ts", "? last + 1 :", "? last + 2 ** 50 :"],
])("a jump in the case %s is not proved", (title, file, find, replace) => {
  expect(openIn(title, prover.sources)).toBeUndefined();
  expect(openIn(title, edited(file, find, replace))).toMatch("Small");
});
