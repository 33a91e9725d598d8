/** The checks catch every seeded bug that is not marked as an exception. */
import { expect, it } from "vitest";
import type { Bug } from "../../../../../model-checker/raft/catalog/bugs/bug.ts";
import { bugs } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { check } from "../../../../../model-checker/raft/check/check.ts";
import { CONFORMANCE } from "../../../../../model-checker/raft/conformance/contract.ts";
import { KERNEL_INVARIANTS } from "../../../../../model-checker/raft/model/evaluate.ts";
import { optionsFor, propertyViolatedBy, propertyViolatedIn } from "./violated-property.ts";

/** Their searches are by far the longest. */
const COSTLY = /promise|learner-obeys-transfer|blocking-learner-never-campaigns/;

/** Of the rest, the first that breaks each property. They show if one has become blind. */
export const FIRST_BUGS: readonly Bug[] = bugs
  .filter(({ name }) => !COSTLY.test(name))
  .filter((bug, _, all) => bug === all.find(({ breaks }) => breaks === bug.breaks));

export const OTHER_BUGS: readonly Bug[] = bugs.filter((bug) => !FIRST_BUGS.includes(bug));

export function testBugs(chosen: readonly Bug[]): void {
  it.each(chosen.filter(({ breaks }) => breaks !== null))(
    "$name finds $breaks, and a step that tla/Raft.tla forbids unless it is open",
    async (bug) => {
      const own = await optionsFor(bug);
      // A cluster may be stuck before the step that the specification forbids.
      const progress = bug.unspecified !== undefined && (own.progress ?? false);
      const result = await check({ ...own, conform: true, fair: false, progress });
      const { conformance, trace } = result;
      // Unless conformance ended it, this was also the search that the bug names.
      const isOwnSearch =
        !own.fair && own.progress === progress && (own.conform || trace?.property !== CONFORMANCE);
      expect(propertyViolatedIn(isOwnSearch ? result : await check(own), bug)).toBe(bug.breaks);

      const isSeen = conformance !== null && conformance.conforming < conformance.transitions;
      // A kernel that stops takes no step that could be compared.
      if (!isSeen && trace?.property === KERNEL_INVARIANTS) return;
      expect(isSeen).toBe(bug.unspecified === undefined);
    },
  );

  it.each(chosen.filter(({ breaks }) => breaks === null))(
    "$name finds nothing yet; when it does, say what in `breaks`",
    async (bug) => {
      expect(await propertyViolatedBy(bug)).toBeNull();
    },
  );
}
