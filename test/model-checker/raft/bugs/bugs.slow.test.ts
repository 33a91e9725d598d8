/** The checks catch every seeded bug that is not marked as an exception. */
import { describe, expect, it } from "vitest";
import { bugs } from "../../../../model-checker/raft/bugs/index.ts";
import { check } from "../../../../model-checker/raft/check/check.ts";
import { KERNEL_INVARIANTS } from "../../../../model-checker/raft/model/evaluate.ts";
import { optionsFor, propertyViolatedBy } from "./violated-property.ts";

const caught = bugs.filter(({ breaks }) => breaks !== null);

describe("the check of a bug", () => {
  it.each(caught)("$name finds: $breaks", async (bug) => {
    expect(await propertyViolatedBy(bug)).toBe(bug.breaks);
  });

  it.each(bugs.filter(({ breaks }) => breaks === null))(
    "$name finds nothing yet; when it does, say what in `breaks`",
    async (bug) => {
      expect(await propertyViolatedBy(bug)).toBeNull();
    },
  );

  it.each(caught)(
    "$name finds a step that tla/Raft.tla forbids, unless it is open",
    async (bug) => {
      const { conformance, trace } = await check({
        ...(await optionsFor(bug)),
        conform: true,
        fair: false,
        // A cluster may be stuck before the step that the specification forbids.
        ...(bug.unspecified === undefined && { progress: false }),
      });
      const isSeen = conformance !== null && conformance.conforming < conformance.transitions;
      // A kernel that stops takes no step that could be compared.
      if (!isSeen && trace?.property === KERNEL_INVARIANTS) return;
      expect(isSeen).toBe(bug.unspecified === undefined);
    },
  );
});
