import { expect, it } from "vitest";
import { BlindReads } from "../../lib/reads/blind-reads.ts";

function gapsBehind(field: string): readonly string[] {
  const call = (state: unknown) => String(Object(state).items[field].children) !== "";
  const reads = new BlindReads({ title: "it", parameters: ["state"], call });
  reads.offer([{ items: { [field]: { kind: "leaf" } } }]);
  return reads.gaps;
}

it("a library in the same bundle may ask its private data for a field that it lacks", () => {
  expect(gapsBehind("_root")).toEqual([]);
  expect(gapsBehind("root")).toEqual([expect.stringContaining("state.items.root.children")]);
});
