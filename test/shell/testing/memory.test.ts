/** The cost of a write to the storage in memory. `conformance.ci.test.ts` checks what it stores. */
import { expect, it } from "vitest";
import type { Entry } from "../../../kernel/index.ts";
import { MemoryStore } from "../../../shell/testing/memory-storage.ts";
import { conformanceConfiguration } from "../storage/conformance.ts";

it("a write looks at a constant number of stored entries, and changes no earlier load", async () => {
  const storage = new MemoryStore(conformanceConfiguration);
  const before = storage.load();
  let looks = 0;
  for (let index = 1; index <= 1000; index++) {
    const entry: Entry = {
      get index() {
        looks++;
        return index;
      },
      term: 1,
      payload: { kind: "command", command: "x" },
    };
    const hard = { currentTerm: 1, votedFor: null, snapshot: null };
    const log = { replaceFrom: index, entries: [entry], lastIndex: index, lastTerm: 1 };
    await storage.write({ kind: "persist", ...hard, ...log });
  }
  expect(looks).toBeLessThan(5000);
  expect(storage.load().entries).toHaveLength(1000);
  expect(before.entries).toEqual([]);
});
