import { it } from "vitest";
import { expectAgreement } from "./liveness-differential.ts";

it("temporal verdicts are those of the definitions, on 200 random problems", async () => {
  await expectAgreement(200, 1);
});
