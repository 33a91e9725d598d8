import { expect, it, onTestFinished } from "vitest";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { SEED } from "../tools/seed.ts";
import { compare } from "./proof-differential.ts";

const MODULES = 150;

it(`the prover proves nothing that the checker refutes, in ${MODULES} random modules`, async () => {
  const solver = await openSolver("package");
  onTestFinished(() => solver.close());
  const { counts, wrong } = await compare(SEED, MODULES, solver);
  expect(wrong).toEqual([]);
  // A prover that refused everything would pass otherwise.
  expect(counts["none/proved"]).toBeGreaterThan(MODULES / 50);
  expect(counts["invariant/not proved"]).toBeGreaterThan(MODULES / 10);
});
