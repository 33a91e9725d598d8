import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { edited, ROOT, shellBugs } from "../../../bench/shell-bugs/bugs.ts";

it.each(shellBugs)("the edit $name still fits the shell", ({ edits }) => {
  for (const edit of edits) {
    const text = readFileSync(join(ROOT, edit.file), "utf8");
    expect(edited(text, edit)).not.toBe(text);
  }
});
