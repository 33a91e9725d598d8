/** The prover gives larger random programs the meaning that Node gives them. */
import { afterAll, test } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { checkPrograms, checkProof, checkUnrolled } from "./subset-runs.ts";

const z3 = await loadZ3();
afterAll(z3.close);

test("an unrolled run has Node's result", async () => {
  await checkPrograms((body, args) => checkUnrolled(z3, body, args), { depth: 3, numRuns: 200 });
});

test("no proof excludes Node's result", async () => {
  await checkPrograms((body, args) => checkProof(z3, body, args), { depth: 3, numRuns: 120 });
});
