/** Only experiments run these edits. One that no longer fits its file must show at once. */
import { expect, it } from "vitest";
import { edited } from "../../bench/planted-edit.ts";
import { proofEdits } from "../../bench/proof-edits/run.ts";
import { ROOT, shellBugs } from "../../bench/shell-bugs/bugs.ts";

const all = [...shellBugs, ...proofEdits.map((it) => ({ name: it.name, edits: [it] }))];

it.each(all)("the edit $name still fits the sources", ({ edits }) => {
  for (const edit of edits) {
    expect(edited(ROOT, edit)).not.toBe(edited(ROOT, { ...edit, to: edit.from }));
  }
});
