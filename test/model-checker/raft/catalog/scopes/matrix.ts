/** `docs/lists/scopes.md`: each section comes from a report of real runs of two parts. */
import { expect, test } from "vitest";
import type { Outcome } from "../../../../../cli/verify/part.ts";
import { type Scope, scopes } from "../../../../../model-checker/index.ts";
import { planWith, reportWith } from "../../../../cli/verify/reports.ts";
import { matrixRow, publish, publishedRows } from "../../../../tools/evidence.ts";

/** A test for each of the scopes that `isChosen` picks. */
export function testScopes(isChosen: (scope: Scope) => boolean) {
  test.each(scopes.filter(isChosen))(
    "$name reaches and catches what is published",
    async (scope) => {
      const only = [`scope/${scope.name}`, `canaries/${scope.name}`];
      const plan = planWith({ plan: "full", only });
      const outcomes: Record<string, Outcome> = {};
      for (const { id, compute } of plan.selected) {
        outcomes[id] = await compute!();
        expect(outcomes[id].result, JSON.stringify(outcomes[id], null, 2)).toBe("passed");
      }
      const report = JSON.parse(JSON.stringify(reportWith(plan, outcomes)));
      if (process.env["QUORATE_REWRITE"]) publish(report);
      const hint = "to renew the row: QUORATE_REWRITE=1";
      expect(publishedRows().get(scope.name), hint).toBe(matrixRow(report, scope));
    },
  );
}
