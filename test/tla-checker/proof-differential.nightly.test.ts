import { expect, it, onTestFinished } from "vitest";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { SEED } from "../tools/seed.ts";
import { compare, extensionOf } from "./proof-differential.ts";

const MODULES = 10_000;
const EXTENSIONS = 3000;

it(`the prover proves nothing that the checker refutes, in ${MODULES} random modules`, async () => {
  const solver = await openSolver("package");
  onTestFinished(() => solver.close());
  const { counts, wrong } = await compare(SEED, MODULES, solver);
  expect(wrong).toEqual([]);
  // A prover that refused everything would pass otherwise.
  expect(counts["none/proved"]).toBeGreaterThan(MODULES / 50);
  expect(counts["invariant/not proved"]).toBeGreaterThan(MODULES / 10);
});

it(`nor in ${EXTENSIONS} that assume a proof, with ENABLED, lemmas and step properties`, async () => {
  const solver = await openSolver("package");
  onTestFinished(() => solver.close());
  const { counts, wrong } = await compare(SEED, EXTENSIONS, solver, extensionOf);
  expect(wrong).toEqual([]);
  expect(counts["none/proved"]).toBeGreaterThan(EXTENSIONS / 20);
  expect(counts["invariant/not proved"]).toBeGreaterThan(EXTENSIONS / 10);
});
