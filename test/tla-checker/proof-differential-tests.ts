/** The differential tests of the prover, for so many random modules of each kind. */
import { expect, it, onTestFinished } from "vitest";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { SEED } from "../tools/seed.ts";
import { compare, extensionOf } from "./proof-differential.ts";

export function testDifferentially({
  modules,
  extensions,
}: Record<"modules" | "extensions", number>) {
  it(`the prover proves nothing that the checker refutes, in ${modules} random modules`, async () => {
    const solver = await openSolver("package");
    onTestFinished(() => solver.close());
    const { counts, wrong } = await compare(SEED, modules, solver);
    expect(wrong).toEqual([]);
    // A prover that refused everything would pass otherwise.
    expect(counts["none/proved"]).toBeGreaterThan(modules / 50);
    expect(counts["invariant/not proved"]).toBeGreaterThan(modules / 10);
  });

  it(`nor in ${extensions} that assume a proof, with ENABLED, lemmas and step properties`, async () => {
    const solver = await openSolver("package");
    onTestFinished(() => solver.close());
    const { counts, wrong } = await compare(SEED, extensions, solver, extensionOf);
    expect(wrong).toEqual([]);
    expect(counts["none/proved"]).toBeGreaterThan(extensions / 20);
    expect(counts["invariant/not proved"]).toBeGreaterThan(extensions / 10);
  });
}
