/** The nightly tier runs these edits. One that no longer fits its module should fail sooner. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { FOLDERS } from "../tools/tla-cases.ts";

const read = (name: string) => readFileSync(join(FOLDERS.raft, name), "utf8");

it.each([
  ["weakenings.json", "Raft.tla", "old"],
  ["leaseWeakenings.json", "RaftReads.tla", "find"],
])("each edit of %s names one place in %s", (list, module, key) => {
  const text = read(module);
  const edits: readonly Record<string, string>[] = JSON.parse(read(list));
  expect(edits).not.toEqual([]);
  expect(edits.filter((edit) => text.split(edit[key]!).length !== 2)).toEqual([]);
});
