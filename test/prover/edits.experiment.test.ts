/** No harmful edit of `bench/proof-edits/` is proved. */
import { expect, it } from "vitest";
import { decide, proofEdits } from "../../bench/proof-edits/run.ts";

it.each(proofEdits)("$name is not proved", (edit) => {
  const { verdict, summary } = decide(edit);
  expect(verdict, summary).toBeOneOf(["refuted", edit.verdict]);
});
