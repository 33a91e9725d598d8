import { it } from "vitest";
import { SEED } from "../tools/seed.ts";
import { expectAgreement } from "./oracle/compare.ts";

it("the evaluator agrees with the definitions of TLA+ on 10,000 random modules", async () => {
  await expectAgreement(10_000, SEED);
});
