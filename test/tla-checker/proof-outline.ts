/** What the proof of a module consists of. It needs no solver. */
import { obligationsOf } from "../../tla-checker/proof/conditions.ts";
import { type ModuleProof, provedBy } from "../../tla-checker/proof/module-proof.ts";
import { Sorts } from "../../tla-checker/proof/vocabulary.ts";

export function outlineOf(proof: ModuleProof) {
  const { conditions, steps } = obligationsOf(proof.linked, proof.statement, new Sorts());
  return {
    conditions: conditions.map(({ kind, action, goal }) => ({ kind, action, goal: goal.name })),
    proved: provedBy(proof),
    actions: [...new Set(steps.map(({ action }) => action))],
  };
}
