/** The checks that catch the seeded bugs pass the real kernel. */
import { describe, expect, it } from "vitest";
import { smallBounds } from "../../../../../model-checker/raft/catalog/bugs/small-bounds.ts";
import { check } from "../../../../../model-checker/raft/check/check.ts";

/** The state limit for the real kernel: a violation would show in far fewer states. */
const MAX_STATES = 1_000_000;

describe("the check of the real kernel", () => {
  it.each(Object.entries(smallBounds))("finds nothing within: %s", async (_, bounds) => {
    const { trace } = await check({ bounds, maxStates: MAX_STATES });
    expect(trace).toBeNull();
  });
});
