import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Data, queue, unknown } from "../../linearizability/index.ts";
import { itemsOf, persistentQueue } from "../../linearizability/persistent-queue.ts";

const inputOf = (value: Data) =>
  value === null ? ({ kind: "dequeue" } as const) : ({ kind: "enqueue", value } as const);

it("the persistent queue acts as an array does, and equal items make equal states", async () => {
  const { initial, step, equal } = persistentQueue;
  const values = fc.array(fc.option(fc.nat(9), { freq: 3 }), { minLength: 100, maxLength: 200 });
  const property = fc.property(values, (all) => {
    let [items, state, fresh] = [queue.initial, initial, initial];
    for (const input of all.map(inputOf)) {
      state = step(state, input, items[0] ?? null)[0]!;
      items = queue.step(items, input, unknown)[0]!;
    }
    for (const item of items) fresh = step(fresh, inputOf(item), null)[0]!;
    expect(itemsOf(state)).toEqual(items);
    expect(equal?.(state, fresh)).toBe(true);
  });
  await fc.assert(property, { numRuns: 30 });
});
