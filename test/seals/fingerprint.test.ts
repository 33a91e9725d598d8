/** What a print takes for equal, and what it costs. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { defaultRestore, defaultSnapshot } from "../../state-machine/index.ts";
import { fingerprintOf, finished, Meter } from "../../state-machine/seals/fingerprint.ts";
import { Printer } from "../../state-machine/seals/printer.ts";
import { likenessOf } from "../../state-machine/seals/seal.ts";
import { sealerOf } from "../../state-machine/seals/sealer.ts";
import { textOf } from "../../state-machine/text-of.ts";
import { SEED } from "../tools/seed.ts";
import type { Loose } from "./corpus/program.ts";

const printOf = (state: unknown, named: string[] = [], meter = new Meter()) => ({
  way: "values",
  ...finished(fingerprintOf(state, named, meter)),
});
const kindOf = (one: unknown, other: unknown) => likenessOf(printOf(one), printOf(other)).kind;

function ring(...names: string[]) {
  const nodes = names.map((name): Loose => ({ name }));
  for (const [at, node] of nodes.entries()) node.next = nodes[(at + 1) % nodes.length];
  return { nodes };
}
const shared = { tags: ["new"] };

it.each([
  ["the order of fields", { a: 1, b: 2 }, { b: 2, a: 1 }],
  ["the order of a Map", new Map().set(1, 2).set(3, 4), new Map().set(3, 4).set(1, 2)],
  ["the order of a Set", new Set([{}, []]), new Set([[], {}])],
  ["a field that is undefined", [{ a: undefined }], [{}]],
  ["the last bit of a fraction", 0.1 + 0.2, 0.3],
  ["the last bit of a whole number", 5.000000000000001, 5],
  ["the sign of zero", [-0], [0]],
  ["sharing", [shared, shared], [shared, structuredClone(shared)]],
  ["sharing, beside a cycle", [ring("a"), shared, shared], [ring("a"), shared, { ...shared }]],
])("states are equal that differ in %s", (_, one, other) => {
  expect(kindOf(one, other)).toBe("equal");
});

it.each([
  ["the order of a list", [1, 2], [2, 1]],
  ["which key has which value", { a: 1, b: 2 }, { a: 2, b: 1 }],
  ["a key and its value", new Map().set(1, 2), new Map().set(2, 1)],
  ["a row with zero", { ann: 0 }, {}],
  ["a cent of a large sum", 2 ** 52, 2 ** 52 + 1],
  ["a type", ["1"], [1]],
  ["a bigint", [1n], [1]],
  ["a kind of collection", [[]], [new Set()]],
  ["a date", new Date(1), new Date(2)],
  ["a byte", Uint8Array.of(0, 1), Uint8Array.of(1, 0)],
  ["a value in a cycle", ring("a", "b", "c"), ring("a", "b", "d")],
])("states differ by %s", (_, one, other) => {
  expect(kindOf(one, other)).toBe("differs");
});

const values = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    fc.oneof(fc.integer({ min: -2, max: 2 }), fc.string({ maxLength: 2 }), fc.constant(null)),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "b", "c"), tie("value"), { noNullPrototype: true }),
  ),
})).value;

it("prints are equal just if the states are, also after a snapshot", async () => {
  const property = fc.property(values, values, (one, other) => {
    expect(kindOf([one], [other])).toBe(textOf(one) === textOf(other) ? "equal" : "differs");
    const state = new Map([["rows", one]]);
    expect(kindOf(state, defaultRestore(defaultSnapshot(state)))).toBe("equal");
  });
  await fc.assert(property, { seed: SEED, numRuns: 500 });
});

it("a row of a long list counts like one of a short list", () => {
  const rows = () => Array.from({ length: 100 }, (_, at) => ({ at, name: `${at}`, no: undefined }));
  const withoutPrototypes = rows().map((row) => Object.assign(Object.create(null), row));
  expect(kindOf(rows(), withoutPrototypes)).toBe("equal");
  expect(kindOf(rows(), rows().with(70, { at: 70, name: "7", no: undefined }))).toBe("differs");
});

it("a field that only one `initial` has may be missing, or have been made by `apply`", () => {
  const next = printOf({ sum: 1, count: 2, notes: [] }, ["sum", "count", "notes"]);
  const kindBeside = (state: object) => likenessOf(printOf(state, ["sum"]), next).kind;
  expect([{ sum: 1 }, { sum: 1, count: 2 }].map(kindBeside)).toEqual(["equal", "equal"]);
  expect([{ sum: 2 }, { sum: 1, count: 3 }].map(kindBeside)).toEqual(["differs", "differs"]);
});

it("the work follows the objects, however deep or often shared", () => {
  let [list, tree]: Loose = [null, [0]];
  for (let count = 0; count < 50_000; count++) list = { list };
  for (let count = 0; count < 200; count++) tree = [tree, tree];
  const meter = new Meter();
  printOf(
    { list, tree, ring: ring(...Array.from({ length: 5000 }, String)) },
    ["list", "tree"],
    meter,
  );
  expect(meter.values).toBeLessThan(200_000);
});

it("a server rests a hundred times as long as a print takes, but not for one stall", () => {
  let [now, ms] = [0, 0];
  const digest = () => {
    now += ms;
    return "text";
  };
  const sealer = sealerOf({ initial: 0 } as Loose, digest);
  const printer = new Printer(sealer, { now: () => now, stopwatch: () => now });
  const restAfter = (duration: number) => {
    ms = duration;
    printer.begin({ state: 0 }, "", () => {});
    return printer.restMs;
  };
  expect([1, 900, 1, 300, 300].map(restAfter)).toEqual([1000, 1000, 1000, 1000, 30_000]);
});

it("hardly any two keys can swap their values unnoticed", () => {
  const sumOf = (key: number, value: boolean) => printOf({ [`k${key}`]: value }).sum;
  const shifts = Array.from(
    { length: 10_000 },
    (_, at) => (sumOf(at, true) - sumOf(at, false)) | 0,
  );
  // Two keys with the same shift could. By chance, one hash in a hundred has such a pair here.
  expect(new Set(shifts).size).toBeGreaterThan(shifts.length - 3);
});

it("a way keeps its sums, because servers store them and compare them across releases", () => {
  const state = {
    rows: new Map([["a", { at: new Date(0), tags: new Set([1.5, "é"]) }]]),
    ring: ring("a"),
  };
  const machine = {
    initial: {},
    apply: expect.unreachable,
    snapshot: defaultSnapshot,
    restore: defaultRestore,
  };
  const { way, sum } = finished(sealerOf(machine as never).print({ state }, new Meter(), ""));
  const { sum: ofTree } = printOf(state.rows);
  expect([way, sum, ofTree]).toEqual(["values 2", -2011152496, 34991639]);
});
