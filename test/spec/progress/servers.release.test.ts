/** As `servers.ci.test.ts`, with more runs, from the seed 10 on. */
import { expect, it } from "vitest";
import { runOfFullServers, runOfPortableServers } from "./real-runs.ts";
import { expectOnTime } from "./servers.ts";

it.each([
  ["full", runOfFullServers, 20],
  ["portable", runOfPortableServers, 30],
])("the %s server is on time", async (_, runOf, runs) => {
  const seeds = Array.from({ length: runs }, (_, run) => 10 + run);
  expect(await expectOnTime(runOf, seeds)).toEqual(["blockerJoinsIn"]);
});
