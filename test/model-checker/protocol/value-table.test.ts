import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ValueTable } from "../../../model-checker/protocol/values/value-table.ts";
import { encode } from "../../../model-checker/search/canonical.ts";

/** Small values, in which later objects hold earlier ones, some of them twice. */
const graphs = fc
  .array(
    fc.tuple(
      fc.boolean(),
      fc.shuffledSubarray(["a", "b", "__proto__"]),
      fc.array(fc.nat(), { minLength: 3, maxLength: 3 }),
    ),
    { maxLength: 4 },
  )
  .map((nodes) => {
    const made: unknown[] = [0, -0];
    for (const [isList, keys, picks] of nodes) {
      const entries = keys.map((key, at) => [key, made[picks[at]! % made.length]]);
      made.push(isList ? entries.map(([, it]) => it) : Object.fromEntries(entries));
    }
    return made.at(-1);
  });

/** A text that shows orders, and which objects are the same. */
function exactText(value: unknown, met: unknown[] = []): string {
  if (typeof value !== "object") return encode(value);
  if (met.includes(value)) return `#${met.indexOf(value)}`;
  met.push(value);
  const fields = Object.entries(value!).map(([key, it]) => `${key}:${exactText(it, met)}`);
  return `${Array.isArray(value)}(${fields})`;
}

test("a variant keeps orders and sharing, and a normal form keeps only the data", async () => {
  const table = new ValueTable();
  const normalForms = new Map<string, number>();
  await fc.assert(
    fc.property(graphs, (value) => {
      const variant = table.variantOf(value);
      const normal = table.normalFormOf(variant);
      expect(exactText(table.copyOf(variant))).toBe(exactText(value));
      expect(encode(table.copyOf(normal))).toBe(encode(value));
      expect(normalForms.get(encode(value)) ?? normal).toBe(normal);
      normalForms.set(encode(value), normal);
    }),
    { numRuns: 2000 },
  );
});

test("a copy has the locks of its original", () => {
  const table = new ValueTable();
  const copy = table.copyOf(table.variantOf([Object.freeze({ a: 1 }), { a: 1 }])) as object[];
  expect(copy.map(Object.isFrozen)).toEqual([true, false]);
});

test("whatever is no plain data is refused", () => {
  const circular: unknown[] = [];
  circular.push(circular);
  for (const value of [
    new Set(),
    undefined,
    Number.NaN,
    { [Symbol()]: 1 },
    new Array(1),
    circular,
  ]) {
    expect(() => new ValueTable().variantOf({ value })).toThrow("a value ");
  }
});
