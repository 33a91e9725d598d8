/** As `servers.ci.test.ts`, with more runs, from the seed 10 on. */
import { expect, it } from "vitest";
import { runOfFullServers, runOfPortableServers } from "./real-runs.ts";
import { expectOnTime } from "./servers.ts";

const seeds = (runs: number): number[] => Array.from({ length: runs }, (_, run) => 10 + run);
/** About one run in a hundred has a voter in a later term. These have. */
const WITH_LATER_TERM = { full: [172], portable: [174, 215] };

it.each([
  ["full", runOfFullServers, [...seeds(20), ...WITH_LATER_TERM.full]],
  ["portable", runOfPortableServers, [...seeds(30), ...WITH_LATER_TERM.portable]],
])("the %s server is on time", async (_, runOf, all) => {
  expect(await expectOnTime(runOf, all)).toEqual(["blockerJoinsIn"]);
});
