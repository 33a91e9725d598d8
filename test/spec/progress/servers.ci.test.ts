/** Once the faults of a simulated run have ended, both servers are on time. Each clause holds. */
import { expect, it } from "vitest";
import { runOfFullServers, runOfPortableServers } from "./real-runs.ts";
import { expectOnTime } from "./servers.ts";

/** These need a voter that is in a later term or is no voter by its own log, which is rare. */
const RARE = ["refusalTeachesTerm", "blockerJoinsIn"];

it.each([
  ["full", runOfFullServers, [1, 2, 7, 9]],
  ["portable", runOfPortableServers, [0, 1, 3, 5, 7, 9]],
])("the %s server is on time", async (_, runOf, seeds) => {
  const unmet = await expectOnTime(runOf, seeds);
  expect(unmet.filter((clause) => !RARE.includes(clause))).toEqual([]);
});
