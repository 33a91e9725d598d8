import { expect, it } from "vitest";
import { simulateHost } from "../../simulator/index.ts";
import { SEED } from "../tools/seed.ts";
import { startPortable } from "./kit.ts";

it("the portable server passes `simulateHost` with every fault on", async () => {
  const { counts } = await simulateHost(startPortable, { seed: SEED, runs: 20, strict: true });
  const wanted = ["responses", "refusals", "unknown outcomes", "reads", "snapshots installed"];
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(wanted));
});
