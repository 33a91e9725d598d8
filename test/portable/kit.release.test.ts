import { expect, it } from "vitest";
import { hostFaultKinds, simulateHost } from "../../simulator/index.ts";
import { SEED } from "../tools/seed.ts";
import { startPortable } from "./kit.ts";

it("the portable server passes 2,000 runs of `simulateHost` with every fault on", async () => {
  const { counts } = await simulateHost(startPortable, { seed: SEED, runs: 2000, strict: true });
  const wanted = ["changes of members", "leadership transfers", "stops", "slow transfers"];
  expect(Object.keys(counts)).toEqual(
    expect.arrayContaining([...Object.keys(hostFaultKinds), ...wanted]),
  );
});
