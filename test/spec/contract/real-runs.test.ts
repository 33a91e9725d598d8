/** An exhaustive search meets what the contract assumes, and keeps what it claims. */
import { expect, it } from "vitest";
import { step } from "../../../kernel/index.ts";
import { scopeNamed } from "../../../model-checker/raft/catalog/scopes.ts";
import { check } from "../../../model-checker/raft/check/check.ts";
import { scopeOptions } from "../../../model-checker/raft/check/scope-options.ts";
import { realKernel } from "../../../model-checker/raft/model/kernel.ts";
import { brokenClauses, leastPast, unmetAssumptions } from "../../../spec/contract/evaluate.ts";

it("every step of the model checker keeps the contract", async () => {
  const falseClauses = new Set<string>();
  let steps = 0;
  const judged: typeof step = (config, s, event) => {
    const given = { config, s, event, past: leastPast(config, s, event) };
    const result = step(config, s, event);
    const broken = brokenClauses({ ...given, n: result.state }, result.effects);
    for (const name of [...unmetAssumptions(given), ...broken]) falseClauses.add(name);
    steps += 1;
    return result;
  };
  const options = scopeOptions(scopeNamed("stale-answers") as never);
  const result = await check({
    ...options,
    conform: false,
    kernel: { ...realKernel, step: judged },
  });
  expect([result.verdict, [...falseClauses]]).toEqual(["exhausted", []]);
  expect(steps).toBeGreaterThan(200);
});
