/** The nemesis runs only at night, but its edits go stale by day. */
import { expect, it } from "vitest";
import { read } from "../../tools/all-pages.ts";
import { EDITS } from "./bundle.ts";

it("each edit of the nemesis fits its source in one place", () => {
  expect(EDITS.filter(([file, from]) => read(file)?.split(from).length !== 2)).toEqual([]);
});
