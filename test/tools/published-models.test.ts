import { expect, it } from "vitest";
import { type CheckReport, compare, type PublishedModel } from "./published-models.ts";

const MODEL: PublishedModel = {
  module: "M.tla",
  path: "M.cfg",
  runtime: "00:00:01",
  mode: "exhaustive search",
  result: "success",
  distinctStates: 5,
  totalStates: 9,
  stateDepth: 3,
};
const REPORT = { verdict: "exhausted", distinct: 5, generated: 9, depth: 3, violation: null };
const DEADLOCK = { verdict: "violated", violation: { kind: "deadlock" } };

it.each<[string, string, string, Partial<CheckReport>]>([
  ["the same counts", "agrees", "success", {}],
  ["a smaller depth", "agrees", "success", { depth: 2 }],
  ["a greater depth", "WRONG", "success", { depth: 4 }],
  ["other distinct states", "WRONG", "success", { distinct: 4 }],
  ["other generated states", "WRONG", "success", { generated: 10 }],
  ["a missed violation", "WRONG", "liveness failure", {}],
  ["a spurious violation", "WRONG", "success", DEADLOCK],
  ["another kind of violation", "WRONG", "safety failure", DEADLOCK],
  ["the same kind of violation", "agrees", "deadlock failure", DEADLOCK],
  ["a vacuous verdict", "refused", "success", { gaps: ["there is no fair behaviour"] }],
  ["an evaluation error", "refused", "success", { verdict: "error" }],
  ["a search that was stopped", "timeout", "success", { verdict: "limit" }],
])("a report with %s counts as: %s", (_, outcome, result, report) => {
  expect(compare({ ...MODEL, result }, { ...REPORT, ...report }).outcome).toBe(outcome);
});
