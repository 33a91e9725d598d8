/** Incrementally computed keys and permuted images, against those of the renamed values. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { namePermutations, renamed } from "../../../model-checker/protocol/symmetry.ts";
import { encode, keyOf } from "../../../model-checker/search/canonical.ts";
import { InternTable } from "../../../model-checker/search/intern-table.ts";

const group = namePermutations([[..."abc"], [..."xy"]]).map((names) => ({ names }));
const someNames = fc.array(fc.constantFrom(..."abcxyz"), { maxLength: 4 });

test("an image of an image is the value renamed twice, and has its keys", async () => {
  await fc.assert(
    fc.property(someNames, fc.array(fc.constantFrom(...group.entries())), (first, way) => {
      const components = new InternTable<readonly string[]>("list", group, renamed, () => {});
      let [id, value] = [components.intern(first), first];
      for (const [r, { names }] of way) {
        [id, value] = [components.image(id, r), renamed(value, names)];
        expect(components.valueOf(id)).toEqual(value);
      }
      const keys = components.values.flatMap((it) =>
        group.flatMap(({ names }) => keyOf(`list ${encode(renamed(it, names))}`)),
      );
      expect([...components.keys.toArray()]).toEqual(keys);
    }),
  );
});
