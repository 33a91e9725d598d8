/** The runs of `quorate simulate` find the harmful edits of the shell. */
import { expect, it } from "vitest";
import { shellBugs } from "../../../bench/shell-bugs/bugs.ts";
import { searchFor } from "../../../bench/shell-bugs/run.ts";

/** test/README.md names these too. */
const MAY_BE_MISSED = ["request-after-stop-hangs"];

it("each edit that may be missed exists", () => {
  expect(shellBugs.map(({ name }) => name)).toEqual(expect.arrayContaining(MAY_BE_MISSED));
});

// Otherwise one false alarm would count as a find of every edit.
it("the same runs find nothing without an edit", async () => {
  expect(await searchFor({ edits: [] })).toMatchObject({ found: null });
});

it.each(shellBugs.filter(({ name }) => !MAY_BE_MISSED.includes(name)))(
  "$name is found",
  async (bug) => expect(await searchFor(bug)).toMatchObject({ found: expect.any(String) }),
);
