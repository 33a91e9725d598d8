/** When two runs under one name raise an alarm. */
import { expect, it } from "vitest";
import { Encounters } from "../../../shell/identity/encounters.ts";

const identity = { isMember: true, isVoter: true };
const first = { directory: "d", run: "first", found: 1, writes: 2, earlier: [] };
const second = { ...first, run: "second", found: 2, earlier: [{ run: "first", found: 1 }] };

/** At each time, the first run is heard with `writes`, and then the second is refused. */
function timeOfAlarm(times: readonly number[], writes: number): number | undefined {
  let now = 0;
  const encounters = new Encounters(() => now);
  encounters.connected("n2", first.run);
  return times.find((time) => {
    now = time;
    encounters.admit("n2", { identity, data: { ...first, writes } });
    return encounters.refuse("n2", { identity, data: second }, { reason: "twin", isFinal: false });
  });
}

it.each([
  { cause: "lost packets", times: [0, 12, 28, 700, 1500] },
  { cause: "partitions", times: [0, 6000, 6010, 9000] },
])("a restart raises none if $cause delay the last bytes before it", ({ times }) => {
  expect(timeOfAlarm(times, 2)).toBeUndefined();
});

const STEADY = [0, 500, 1000, 1500, 2000, 2500];

it("a copy that lacks a write raises one at its second dial", () => {
  expect(timeOfAlarm(STEADY, 3)).toBe(500);
});

it("a copy of an idle server raises one after two seconds", () => {
  expect(timeOfAlarm(STEADY, 2)).toBe(2000);
});
