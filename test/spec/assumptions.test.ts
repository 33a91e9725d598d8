import { expect, it } from "vitest";
import { defaultTiming } from "../../host/index.ts";
import {
  ALL_ASSUMPTIONS,
  ASSUMPTIONS_WITH_HOST,
  NOT_PROVED_OF_CODE,
} from "../../spec/statement/assumptions.ts";
import { LONGEST_TIMEOUT, SHORTEST_TIMEOUT } from "../../spec/statement/progress/rounds.ts";

const assumed = Object.entries(ALL_ASSUMPTIONS).filter(([name]) => !(name in NOT_PROVED_OF_CODE));

it.each(assumed)("the assumption %s says what would break it", (_, text) => {
  expect(text).toMatch(/\bbreaks? /);
});

it("a program on host/ must apply in order, which host/ cannot enforce", () => {
  expect(ASSUMPTIONS_WITH_HOST.actions).toMatch(/each `apply`.* once and in order/);
});

it("the assumption on timers quotes the rounds of the statement", () => {
  const rounds = `at least ${SHORTEST_TIMEOUT} rounds, and at most ${LONGEST_TIMEOUT} `;
  expect(ALL_ASSUMPTIONS.timeouts).toContain(rounds);
});

it("the assumptions quote the real default times", () => {
  const { electionTimeout, leaseDuration } = defaultTiming;
  expect(ALL_ASSUMPTIONS.drift).toContain(`are ${electionTimeout} ms and ${leaseDuration} ms`);
  expect(ALL_ASSUMPTIONS.timeouts).toContain(`default timeout of ${electionTimeout} ms`);
});
