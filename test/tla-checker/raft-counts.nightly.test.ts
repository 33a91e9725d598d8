/** All bounded instances of the specification have the states that TLC counts. */
import { expect, it } from "vitest";
import { raftCases } from "../tools/tla-cases.ts";
import { exploreEdited } from "./raft.ts";

it.each(raftCases())("$config: TLC's counts, and nothing violated", async (model) => {
  const { generated, distinct, depth } = model;
  const result = await exploreEdited(model, () => {});
  expect(result).toMatchObject({ verdict: "exhausted", generated, distinct, depth });
});
