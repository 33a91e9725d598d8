/** The model checker evaluates what the contract says of requests. */
import { expect, it } from "vitest";
import type { Effect } from "../../kernel/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import { scopeNamed } from "../../model-checker/raft/catalog/scopes.ts";
import { check } from "../../model-checker/raft/check/check.ts";
import { scopeOptions } from "../../model-checker/raft/check/scope-options.ts";
import { requestsKeepTheContract } from "../../spec/properties/request-invariants.ts";
import { leaderOf, propose, server } from "../kernel/build.ts";
import { bareStep, reasonsOf, stepOf, tampered } from "./build.ts";
import { wrongRequests } from "./wrong-requests.ts";

const accepted = stepOf(leaderOf(3), propose("a"));
const rejected = stepOf(server(), propose("a"));
const rejection = rejected.effects[0] as Effect;

it("holds of what the kernel does", () => {
  for (const step of [accepted, rejected]) expect(requestsKeepTheContract.holds(step)).toBe(true);
});

it.each([
  ["rejectedChangesNothing", tampered(accepted, {}, [rejection])],
  ["refusesOnlyANewRequest", { ...bareStep(leaderOf(3), {}), effects: [rejection] }],
  ["acceptedIsAppended", tampered(rejected, {}, [])],
  ["rejectsOnce", tampered(rejected, {}, [rejection, rejection])],
  ["leaderIdIsTrue", tampered(rejected, { leaderId: "n3" })],
  ["removalWasReported", tampered(accepted, {}, [{ kind: "removed", index: 1 }])],
])("a violation names %s", (clause, step) => {
  const { name, holds } = requestsKeepTheContract;
  expect(holds(step)).toBe(false);
  expect(reasonsOf([requestsKeepTheContract], [[name, step]])).toContain(clause);
});

it.each(wrongRequests)("the scope $scope catches $name", async ({ scope, breaks, ...bug }) => {
  const options = scopeOptions(scopeNamed(scope)!);
  const { trace } = await check({ ...options, conform: false, kernel: await kernelWith(bug) });
  expect(trace?.property).toBe(breaks);
});
