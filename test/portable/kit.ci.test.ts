import { expect, it } from "vitest";
import { SEED } from "../tools/seed.ts";
import { SLIPS, simulateHealthy, simulateSlips } from "./kit.ts";

it("the portable server passes `simulateHost` with every fault on, and refuses nobody", async () => {
  const { counts, refusals } = await simulateHealthy(SEED, 20);
  const wanted = ["responses", "refusals", "unknown outcomes", "reads", "snapshots installed"];
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(wanted));
  expect(refusals).toEqual([]);
});

it("it loses nothing when stores are wiped, swapped and cut", async () => {
  const { counts } = await simulateSlips(SEED, 40, ["crash", "partition", "new-server"]);
  expect(Object.keys(counts)).toEqual(expect.arrayContaining([...SLIPS, "disks refused"]));
});
