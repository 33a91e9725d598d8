/** The page stores each seeded bug as a diff against the kernel's bundle. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { spliced, spliceOf } from "../../explorer/model/splice.ts";

test("a splice turns the old text into the new one", async () => {
  const passage = fc.record({
    kept: fc.string({ minLength: 75 }),
    old: fc.string(),
    now: fc.string(),
  });
  await fc.assert(
    fc.property(fc.array(passage), (passages) => {
      const before = passages.map(({ kept, old }) => kept + old).join("");
      const after = passages.map(({ kept, now }) => kept + now).join("");
      expect(spliced(before, spliceOf("a.ts", before, after))).toBe(after);
    }),
  );
});
