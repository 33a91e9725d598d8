import { expect, it } from "vitest";
import { ALL_ASSUMPTIONS, NOT_PROVED_OF_CODE } from "../../spec/assumptions.ts";

const assumed = Object.entries(ALL_ASSUMPTIONS).filter(([name]) => !(name in NOT_PROVED_OF_CODE));

it.each(assumed)("the assumption %s says what would break it", (_, text) => {
  expect(text).toMatch(/\bbreaks? /);
});
