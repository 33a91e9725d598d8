import { expect, it } from "vitest";
import { compareWithOracle } from "./differential.ts";

it("the unbounded search agrees with the reference search on many random protocols", async () => {
  const { exhausted, violated } = await compareWithOracle(600, 600);
  expect(Math.min(exhausted, violated)).toBeGreaterThan(60);
});
