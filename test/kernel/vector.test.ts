import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  append,
  appendAll,
  at,
  dropBefore,
  emptyVector,
  slice,
  truncate,
  type Vector,
} from "../../kernel/vector.ts";

function vectorOf(values: readonly number[]): Vector<number> {
  return values.reduce<Vector<number>>(append, emptyVector());
}

function toArray(vector: Vector<number>): readonly number[] {
  return slice(vector, 0, vector.length);
}

/** Where the shape changes: a full tail, a full level, a new level. */
const EDGES = [32, 64, 1024, 1056, 32_768, 32_800];
const LENGTHS = [0, 1, 2, ...EDGES.flatMap((edge) => [edge - 1, edge, edge + 1])];

/** `byLength[n]` is the vector 0 ... n-1, made by appending only. */
const byLength = new Map<number, Vector<number>>([[0, emptyVector<number>()]]);
const LONGEST = Math.max(...LENGTHS);
let grown = emptyVector<number>();
for (let value = 0; value < LONGEST; value++) {
  grown = append(grown, value);
  if (LENGTHS.includes(value + 1)) byLength.set(value + 1, grown);
}

function appended(length: number): Vector<number> {
  const vector = byLength.get(length);
  if (vector === undefined) throw new Error(`no vector of length ${length} was kept`);
  return vector;
}

describe("a vector holds what was appended, across every edge of its shape", () => {
  it.each(LENGTHS)("a vector of length %i holds what was appended", (length) => {
    const vector = appended(length);
    expect(vector.length).toBe(length);
    const values = Array.from({ length }, (_, value) => value);
    expect(isDeepStrictEqual(toArray(vector), values)).toBe(true);
    for (const position of [0, 31, 32, 1023, 1024, length - 1]) {
      if (position >= 0 && position < length) expect(at(vector, position)).toBe(position);
    }
  });
});

describe("the shape is a function of the length alone: equal contents are equal data", () => {
  it.each(LENGTHS)("a vector cut to %i equals one that was built to that length", (length) => {
    expect(isDeepStrictEqual(truncate(appended(LONGEST), length), appended(length))).toBe(true);
  });

  it.each(LENGTHS)(
    "a vector cut to %i, grown and cut again equals one that was built to that length",
    (length) => {
      let vector = truncate(appended(LONGEST), length);
      for (let extra = 0; extra < 70; extra++) vector = append(vector, -1);
      expect(isDeepStrictEqual(truncate(vector, length), appended(length))).toBe(true);
    },
  );

  it("an empty vector is the same whether it was cut or never filled", () => {
    expect(truncate(appended(1), 0)).toEqual(emptyVector());
  });

  it("cutting a vector to its own length returns the same vector", () => {
    expect(truncate(appended(33), 33)).toBe(appended(33));
  });
});

describe("a vector is read inside its bounds", () => {
  it.each([-1, 3, 32])("reading position %i of three elements throws", (position) => {
    expect(() => at(vectorOf([7, 8, 9]), position)).toThrow("a vector is read inside its bounds");
  });

  it.each([-1, 4])("cutting three elements to %i throws", (length) => {
    expect(() => truncate(vectorOf([7, 8, 9]), length)).toThrow(
      "a vector is cut inside its bounds",
    );
  });

  it.each([1, 4])("dropping before %i throws if the vector begins at 2 and ends at 3", (start) => {
    const vector = dropBefore(vectorOf([7, 8, 9]), 2);
    expect(() => dropBefore(vector, start)).toThrow("a vector is cut inside its bounds");
  });

  it("dropped elements cannot be read, and the vector cannot be cut to them", () => {
    const vector = dropBefore(vectorOf([7, 8, 9]), 2);
    expect(at(vector, 2)).toBe(9);
    expect(() => at(vector, 1)).toThrow("a vector is read inside its bounds");
    expect(() => slice(vector, 1, 3)).toThrow("a vector is sliced inside its bounds");
    expect(() => truncate(vector, 1)).toThrow("a vector is cut inside its bounds");
  });

  it("an empty vector has no position", () => {
    expect(() => at(emptyVector(), 0)).toThrow("a vector is read inside its bounds");
  });
});

describe("slice gives the elements from the first position up to, not including, the second", () => {
  it.each([
    [0, 0],
    [0, 1],
    [31, 33],
    [5, 40],
    [1000, 1100],
    [32_700, 32_801],
    [32_801, 32_801],
  ])(
    "slice from %i to %i gives the elements from the first position to before the second",
    (from, to) => {
      const values = Array.from({ length: to - from }, (_, offset) => from + offset);
      expect(slice(appended(LONGEST), from, to)).toEqual(values);
    },
  );
});

/** Appends `count` values, or cuts to `fraction` of the length, on the version numbered `base`. */
const change = fc.record({
  cuts: fc.boolean(),
  base: fc.nat(),
  count: fc.oneof(fc.nat(5), fc.nat(80), fc.constantFrom(31, 32, 33, 1024)),
  fraction: fc.double({ min: 0, max: 1, noNaN: true }),
});

it("slice outside the bounds throws", () => {
  expect(() => slice(vectorOf([1]), 0, 2)).toThrow("a vector is sliced inside its bounds");
  expect(() => slice(vectorOf([1]), -1, 1)).toThrow("a vector is sliced inside its bounds");
});

describe("a vector behaves like an array", () => {
  it("after any changes, every version of a vector equals its array", async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 25 }), (changes) => {
        const versions: { vector: Vector<number>; array: readonly number[] }[] = [
          { vector: emptyVector(), array: [] },
        ];
        for (const [step, { cuts, base, count, fraction }] of changes.entries()) {
          const from = versions[base % versions.length] as (typeof versions)[number];
          if (cuts) {
            const length = Math.floor(fraction * from.array.length);
            const array = from.array.slice(0, length);
            versions.push({ vector: truncate(from.vector, length), array });
          } else {
            const added = Array.from({ length: count }, (_, value) => step * 10_000 + value);
            const vector = added.reduce<Vector<number>>(append, from.vector);
            versions.push({ vector, array: [...from.array, ...added] });
          }
        }
        for (const { vector, array } of versions) {
          expect(isDeepStrictEqual(toArray(vector), array)).toBe(true);
          expect(isDeepStrictEqual(vector, vectorOf(array))).toBe(true);
        }
      }),
    );
  });

  it("a vector equals its array around 32768 elements, where the third level begins", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 32_700, max: LONGEST }),
        fc.nat(120),
        fc.integer({ min: 32_600, max: 32_700 }),
        (first, count, second) => {
          let vector = truncate(appended(LONGEST), first);
          for (let value = 0; value < count; value++) vector = append(vector, -value);
          const kept = Array.from({ length: first - second }, (_, offset) => second + offset);
          const added = Array.from({ length: count }, (_, value) => -value);
          expect(slice(vector, second, first + count)).toEqual([...kept, ...added]);
          const again = truncate(vector, second);
          expect(isDeepStrictEqual(again, truncate(appended(LONGEST), second))).toBe(true);
        },
      ),
      { numRuns: 20 },
    );
  });
});

/** The vector of the positions `start` ... `length - 1`, begun there and only appended to. */
function startingAt(start: number, values: readonly number[]): Vector<number> {
  return values.reduce<Vector<number>>(append, emptyVector(start));
}

describe("dropping a prefix: the shape is a function of start and length alone", () => {
  const edges = [0, 1, 31, 32, 33, 63, 64, 1023, 1024, 1025, 1056, 1057, 32_767, 32_768, 32_801];

  it.each(edges.flatMap((start) => edges.filter((to) => to >= start).map((to) => [start, to])))(
    "a vector from %i to %i is the same, however it was made",
    (start = 0, length = 0) => {
      const values = Array.from({ length: length - start }, (_, offset) => start + offset);
      const begun = startingAt(start, values);
      const kept = truncate(appended(LONGEST), length);
      expect(isDeepStrictEqual(dropBefore(kept, start), begun)).toBe(true);
      const dropped = dropBefore(appended(LONGEST), start);
      expect(isDeepStrictEqual(truncate(dropped, length), begun)).toBe(true);
      expect(isDeepStrictEqual(slice(begun, start, length), values)).toBe(true);
    },
  );

  it("after any changes with dropped prefixes, every version of a vector equals its array", async () => {
    await fc.assert(fc.property(fc.array(operation, { maxLength: 25 }), checkOperations));
  });

  it("a vector equals its array wherever a level begins, up to the tenth", async () => {
    const starts = fc.tuple(
      fc.integer({ min: 4, max: 10 }),
      fc.integer({ min: 1, max: 7 }),
      fc.nat(1100),
    );
    const changes = fc.array(fc.tuple(fc.nat(2), fc.nat(1200)), { maxLength: 12 });
    const property = fc.property(starts, changes, ([level, times, before], list) => {
      let start = times * 32 ** level - before;
      let [vector, array] = [emptyVector<number>(start), [] as number[]];
      for (const [kind, size] of list) {
        const cut = size % (array.length + 1);
        const added = Array.from({ length: size }, (_, offset) => array.length + offset - size);
        if (kind === 0) [vector, array] = [appendAll(vector, added), [...array, ...added]];
        if (kind === 1) [vector, array] = [truncate(vector, start + cut), array.slice(0, cut)];
        if (kind === 2)
          [vector, array, start] = [dropBefore(vector, start + cut), array.slice(cut), start + cut];
        expect(isDeepStrictEqual(slice(vector, start, vector.length), array)).toBe(true);
        if (cut < array.length) expect(at(vector, start + cut)).toBe(array[cut]);
      }
    });
    await fc.assert(property, { numRuns: 100 });
  });

  it("a vector equals its array around position 2^31 and at the last safe integer", () => {
    for (const start of [
      2 ** 30,
      2 ** 31,
      2 ** 32,
      2 ** 35,
      2 ** 40,
      Number.MAX_SAFE_INTEGER - 99,
    ]) {
      const values = Array.from({ length: 80 }, (_, offset) => offset);
      const vector = startingAt(start - 37, values);
      expect(slice(vector, start - 37, start + 43)).toEqual(values);
      expect(at(vector, start)).toBe(37);
      const cut = truncate(dropBefore(vector, start), start + 1);
      expect(cut).toEqual(startingAt(start, [37]));
      expect(isDeepStrictEqual(append(cut, 38), startingAt(start, [37, 38]))).toBe(true);
    }
  });
});

/** One change of the version numbered `base`: where to, as a fraction of its length. */
const operation = fc.record({
  kind: fc.constantFrom("append", "take", "drop"),
  base: fc.nat(),
  count: fc.oneof(fc.nat(5), fc.nat(80), fc.constantFrom(31, 32, 33, 1024)),
  fraction: fc.oneof(fc.double({ min: 0, max: 1, noNaN: true }), fc.constantFrom(0, 1)),
});

type Operation = typeof operation extends fc.Arbitrary<infer T> ? T : never;

/** A vector beside what it must hold, `array`, from position `start` on. */
interface Version {
  readonly vector: Vector<number>;
  readonly start: number;
  readonly array: readonly number[];
}

function changed({ vector, start, array }: Version, change: Operation, step: number): Version {
  const offset = Math.floor(change.fraction * array.length);
  if (change.kind === "take") {
    return { vector: truncate(vector, start + offset), start, array: array.slice(0, offset) };
  }
  if (change.kind === "drop") {
    const from = start + offset;
    return { vector: dropBefore(vector, from), start: from, array: array.slice(offset) };
  }
  const added = Array.from({ length: change.count }, (_, value) => step * 10_000 + value);
  return { vector: added.reduce(append<number>, vector), start, array: [...array, ...added] };
}

function checkOperations(changes: readonly Operation[]): void {
  const versions: Version[] = [{ vector: emptyVector(), start: 0, array: [] }];
  for (const [step, change] of changes.entries()) {
    versions.push(changed(versions[change.base % versions.length] as Version, change, step));
  }
  for (const { vector, start, array } of versions) {
    expect([vector.start, vector.length]).toEqual([start, start + array.length]);
    expect(isDeepStrictEqual(slice(vector, start, vector.length), array)).toBe(true);
    expect(isDeepStrictEqual(vector, startingAt(start, array))).toBe(true);
  }
}
