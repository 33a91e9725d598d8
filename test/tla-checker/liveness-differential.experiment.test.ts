import { it } from "vitest";
import { SEED } from "../tools/seed.ts";
import { expectAgreement } from "./liveness-differential.ts";

it("temporal verdicts are those of the definitions, on 20,000 random problems", async () => {
  await expectAgreement(20_000, SEED);
});
