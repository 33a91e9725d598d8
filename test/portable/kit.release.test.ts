import { expect, it } from "vitest";
import { hostFaultKinds } from "../../simulator/index.ts";
import { importWith } from "../host/sources.ts";
import { SEED } from "../tools/seed.ts";
import * as kit from "./kit.ts";

it("the portable server passes 2,000 runs of `simulateHost` with every fault on", async () => {
  const { counts, refusals } = await kit.simulateHealthy(SEED, 2000);
  const wanted = ["changes of members", "leadership transfers", "stops", "slow transfers"];
  expect(Object.keys(counts)).toEqual(
    expect.arrayContaining([...Object.keys(hostFaultKinds), ...wanted]),
  );
  expect(refusals).toEqual([]);
});

it("a majority stops a server with another state, and no other, and nothing is lost", async () => {
  expect(await kit.simulateDivergence(SEED, 200, "n2")).toEqual(["n2"]);
});

it("it loses nothing in 1,000 runs that also wipe, swap and cut its stores", async () => {
  const { counts } = await kit.simulateSlips(SEED, 1000);
  expect(Object.keys(counts)).toEqual(expect.arrayContaining([...kit.SLIPS, "disks refused"]));
});

it.each([
  ["portable/roster.ts", "one !== other;", "false;", "One Disk Votes"],
  ["portable/node/mark.ts", "texts.length >= Number(count)", "true", "Restart Recovers"],
  ["portable/stored-log.ts", "head.id !== id ||", "", /One Disk Votes|Restart Recovers/],
  [
    "portable/roster.ts",
    "  const isForeign =",
    "  return null; const isForeign =",
    "One Disk Votes",
  ],
])("those runs fail without the guard of %s", async (file, find, replace, rule) => {
  const sources = "{portable/*,portable/node/mark,test/portable/kit}.ts";
  const edited = await importWith<typeof kit>(sources, "test/portable/kit.ts", {
    file,
    find,
    replace,
  });
  await expect(edited.simulateSlips(1, 300)).rejects.toThrow(rule);
});
