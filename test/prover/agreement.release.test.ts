import { afterAll, expect, it } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { expectAgreement } from "./agreement.ts";

const z3 = await loadZ3();
afterAll(z3.close);

const ALWAYS_THROWS = /^(recover with a gap|any other kind of event)/;

it.each(
  CASES.filter(({ title }) => !ALWAYS_THROWS.test(title)).map((it) => [it.title, it] as const),
)("Node and the prover agree on %s", async (_, it) =>
  expect(await expectAgreement(z3, it, 0)).toBeGreaterThan(0),
);
