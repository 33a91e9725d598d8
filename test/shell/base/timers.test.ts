import { expect, it } from "vitest";
import { defaultTiming, timingOf } from "../../../shell/base/timers.ts";

it("a time that is undefined gets its default", () => {
  const given: object = { electionTimeout: undefined, leaseDuration: undefined };
  expect(timingOf(given)).toEqual(defaultTiming);
});
