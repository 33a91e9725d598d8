/** `docs/scopes.md`: each section comes from a report of real runs of two parts. */
import { expect, test } from "vitest";
import { type Outcome, outcome } from "../../../../../cli/verify/part.ts";
import { COMMON_SITUATIONS } from "../../../../../cli/verify/scope-checks.ts";
import { check, type Scope, scopeOptions, scopes } from "../../../../../model-checker/index.ts";
import { planWith, reportWith } from "../../../../cli/verify/reports.ts";
import { matrixRow, publish, publishedRows } from "../../../../tools/evidence.ts";

/** `npm test` exhausts this scope, and fails unless every witness of it is reached. */
export const MAIN_SCOPE = "default";

/** What the main check leaves open: the columns that are no witnesses. A short search has them. */
async function beyondMainCheck(scope: Scope): Promise<Outcome> {
  const { witnesses: required = [] } = scope;
  const witnesses = Object.values(COMMON_SITUATIONS).filter((it) => !required.includes(it));
  const options = { ...scopeOptions(scope), witnesses, conform: false, maxStates: 50_000 };
  const { trace, unreached } = await check(options);
  expect([trace, witnesses.filter((it) => unreached.includes(it))]).toEqual([null, []]);
  const findings = { Reached: [...required, ...witnesses] };
  return outcome("passed", "Exhausted by the main check.", { findings });
}

/** A test for each of the scopes that `isChosen` picks. Only the nightly repeats the main check. */
export function testScopes(isChosen: (scope: Scope) => boolean, { repeatsMainCheck = false } = {}) {
  test.each(scopes.filter(isChosen))(
    "$name reaches and catches what is published",
    async (scope) => {
      const only = [`scope/${scope.name}`, `canaries/${scope.name}`];
      const plan = planWith({ plan: "full", only });
      const outcomes: Record<string, Outcome> = {};
      for (const { id, compute } of plan.selected) {
        const isRepeated = id === `scope/${MAIN_SCOPE}` && !repeatsMainCheck;
        outcomes[id] = await (isRepeated ? beyondMainCheck(scope) : compute!());
        expect(outcomes[id].result, JSON.stringify(outcomes[id], null, 2)).toBe("passed");
      }
      const report = JSON.parse(JSON.stringify(reportWith(plan, outcomes)));
      if (process.env["QUORATE_REWRITE"]) publish(report);
      const hint = "to renew the row: QUORATE_REWRITE=1";
      expect(publishedRows().get(scope.name), hint).toBe(matrixRow(report, scope));
    },
  );
}
