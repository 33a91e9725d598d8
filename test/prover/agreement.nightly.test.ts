import { afterAll, expect, it } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { expectAgreement } from "./agreement.ts";

const z3 = await loadZ3();
afterAll(z3.close);

it.each(
  CASES.filter(({ title }) => title !== "recover with a gap").map((it) => [it.title, it] as const),
)("Node and the prover agree on %s", async (_, it) =>
  expect(await expectAgreement(z3, it, 0)).toBeGreaterThan(0),
);
