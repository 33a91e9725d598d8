/** The default snapshot keeps a state exactly, or refuses it. */

import { inspect } from "node:util";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { chunksOfText } from "../../shell/base/snapshot-source.ts";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import {
  bytesMachine,
  checkDeterminism,
  defaultRestore,
  defaultSnapshot,
  SnapshotError,
  type StateMachine,
  snapshotParts,
  typedMachine,
  withSessions,
} from "../../state-machine/index.ts";
import { SnapshotCheck } from "../../state-machine/snapshot-check.ts";
import { inForm, partsInForm } from "../../state-machine/snapshot-form.ts";
import { SEED } from "../tools/seed.ts";

/** Unlike `toEqual`, this shows the order of keys and entries. */
const shown = (value: unknown) => inspect(value, { depth: null, maxArrayLength: null });
const again = (state: unknown) => defaultRestore(defaultSnapshot(state));
const apply = (state: unknown) => ({ state, response: null });
const options = { command: z.null(), initial: null as unknown, apply };

describe("random states, for a member of 0.10.0", () => {
  const NAMES = ["b", "a", "", "7", "0", "__proto__", "toJSON", "constructor", "ä😀\ud800\n"];
  const LEAVES = [
    ...[undefined, null, true, -0, 1.5, 1e21, Number.NaN, Infinity, -Infinity, 0n, -(2n ** 70n)],
    ...["NaN", "\r\t\r\t", "\nquorate-values/1 M;", "\udc00"],
  ];
  const FORMS = ["object", "list", "bare", "Map", "Set", "Date", "bytes", "Buffer"] as const;
  /** A node's parts are leaves or later nodes, so one node may be in several places. */
  const node = fc.record({
    form: fc.constantFrom(...FORMS, "object", "list", "Map"),
    isFrozen: fc.boolean(),
    parts: fc.array(fc.noBias(fc.nat(999)), { maxLength: 4 }),
  });
  const graphs = fc.array(node, { minLength: 1, maxLength: 8, size: "max" });
  type Graph = typeof graphs extends fc.Arbitrary<infer G> ? G : never;

  function build(nodes: Graph): unknown {
    const made: unknown[] = [];
    for (const { form, isFrozen, parts } of nodes.toReversed()) {
      const pick = (n: number) =>
        n % 2 ? made[(n >> 1) % made.length] : LEAVES[n % LEAVES.length];
      const fields = Object.fromEntries(parts.map((n) => [NAMES[n % NAMES.length], pick(n)]));
      const value = {
        object: fields,
        list: parts.map(pick),
        bare: Object.setPrototypeOf({ ...fields }, null),
        Map: new Map(parts.map((n) => [pick(n >> 3), pick(n)])),
        Set: new Set(parts.map(pick)),
        Date: new Date((parts[0]! - 500) * 1e13),
        bytes: Uint8Array.from(parts),
        Buffer: Buffer.from(parts),
      }[form];
      made.push(isFrozen && !ArrayBuffer.isView(value) ? Object.freeze(value) : value);
    }
    return made.at(-1);
  }

  function* placesIn(value: unknown, isKey = false): Generator<{ value: unknown; isKey: boolean }> {
    yield { value, isKey };
    if (value instanceof Map || value instanceof Set)
      for (const key of value.keys()) yield* placesIn(key, true);
    if (Object(value) !== value) return;
    for (const part of value instanceof Map ? value.values() : Object.values(value as object))
      yield* placesIn(part);
  }
  const isBuiltIn = (it: unknown) =>
    [Map, Set, Date, Uint8Array].some((type) => it instanceof type);
  const isConstant = (it: unknown) => it instanceof Date || (!isBuiltIn(it) && Object.isFrozen(it));
  const isJson = (it: unknown) =>
    Object(it) === it
      ? it instanceof Object && !isBuiltIn(it)
      : typeof it !== "bigint" && (typeof it !== "number" || Number.isFinite(it));

  it.each([false, true])(
    "come back equal, unless identity matters (immutable: %s)",
    async (isImmutable) => {
      const snapshot = (state: unknown) =>
        inForm("copies", () => defaultSnapshot.call({ isImmutable }, state));
      const machine = { snapshot };
      const seen = { plain: 0, kept: 0, constantTwice: 0, refused: 0 };
      const property = fc.property(graphs, (nodes) => {
        const state = build(nodes);
        const places = [...placesIn(state)];
        const isPlain = places.every(({ value }) => isJson(value));
        const twice = places.filter(
          (one) =>
            Object(one.value) === one.value &&
            places.some((it) => it !== one && it.value === one.value),
        );
        if (
          !isPlain &&
          twice.some(({ value, isKey }) => isKey || !(isImmutable || isConstant(value)))
        ) {
          seen.refused++;
          return void expect(() => machine.snapshot(state)).toThrow("are one object");
        }
        seen[isPlain ? "plain" : twice.length > 0 ? "constantTwice" : "kept"]++;
        const text = Buffer.from(machine.snapshot(state)).toString();
        expect(shown(defaultRestore(text))).toBe(shown(state));
        // The restored state is equal, but has nothing frozen and nothing shared.
        expect(defaultSnapshot(defaultRestore(text))).toBe(text);
        expect(machine.snapshot(build(nodes))).toBe(text);
        if (isPlain) expect(JSON.stringify(JSON.parse(text))).toBe(JSON.stringify(state));
        else expect(() => JSON.parse(text)).toThrow();
      });
      await fc.assert(property, { seed: SEED, numRuns: 2000 });
      for (const [name, count] of Object.entries(seen)) expect(count, name).toBeGreaterThan(5);
    },
  );
});

describe("version 1 of the form", () => {
  const text = '[["a",[5]],[["1"],["NaN"]],["AQ=="],["Ag=="],{}]\nquorate-values/1 -MDSINUBO;';

  it("never changes", () => {
    const collections = [new Map([["a", new Date(5)]]), new Set([1n, Number.NaN])];
    const state = [...collections, Uint8Array.of(1), Buffer.of(2), Object.create(null)];
    expect(defaultSnapshot(state)).toBe(text);
    expect(shown(defaultRestore(text))).toBe(shown(state));
  });

  it.each([
    ["/1", "/3"],
    ["O;", "O"],
    ["O;", ";"],
    ["O;", "O-;"],
    ["O;", "X;"],
    ["O;", "M;"],
    ["AQ==", "?"],
  ])("is refused with %s changed to %s", (from, to) =>
    expect(() => defaultRestore(text.replace(from, to))).toThrow(SnapshotError),
  );
});

it("keeps a state that is one value, and the built-in classes of another realm", () => {
  for (const state of [5n, Number.NaN, new Date(0)]) expect(again(state)).toEqual(state);
  const foreign = runInNewContext("new Map([[new Date(1), [new Set([Uint8Array.of(1)])]]])");
  expect(shown(again(foreign))).toBe(shown(foreign));
});

const order = { id: 1 };
const frozen = Object.freeze({ id: 1 });
const shallow = Object.freeze({ tags: [] });
const date = Object.freeze(new Date(0));
const bytes = new Uint8Array(8);
const cycle = new Map();
cycle.set(1, { cycle });

it.each<[string, unknown]>([
  [
    'state.byId.get("a") and state.queue[0] are one',
    { byId: new Map([["a", order]]), queue: [order] },
  ],
  ["once no member runs quorate 0.10.0", [1n, order, order]],
  ["state[9] and state[10] are one", [...Array.from({ length: 9 }, () => ({})), order, order, 1n]],
  ["state[1].tags and state[2].tags are one", [1n, shallow, shallow]],
  ["state[0].keys()[0] and state[1] are one", [new Map([[frozen, 1]]), frozen]],
  ["state[0] and state[1].values()[0] are one", [frozen, new Set([frozen])]],
  ["state[0] and state[1].values()[0] are one", [date, new Set([date])]],
  ["state and state.get(1).cycle are one", cycle],
])("a refusal for a member of 0.10.0 says: %s", (said, state) => {
  expect(() => inForm("copies", () => defaultSnapshot(state))).toThrow(said);
  expect(again(state)).toEqual(state);
});

it.each<[string, unknown]>([
  ["an instance of a Map that is not the built-in one", runInNewContext("new (class Map {})()")],
  ["the added field `set`", Object.freeze(Object.assign(new Map(), { set() {} }))],
  ["state[1] and state[0] share their bytes", [bytes.subarray(3), bytes.subarray(0, 4)]],
  ["state.get(1) is an instance of Job", new Map([[1, new (class Job {})()]])],
  ["is an instance of Cache", new (class Cache extends Map {})()],
  ["is an instance of Float64Array", new Float64Array(1)],
  ["subclass of Array", [new (class extends Array {})(), 1n]],
  ["the added field `limit`", Object.assign(new Map(), { limit: 1 })],
  ["the added field `head`", Object.assign([1n], { head: 1 })],
  [
    "the getter or setter `n`",
    Object.defineProperty({ a: 1n }, "n", { get: () => 1, enumerable: true }),
  ],
  ["not enumerable", Object.defineProperty({ a: 1n }, "n", { value: 1 })],
  ["the key Symbol(n)", { [Symbol("n")]: 1, a: 1n }],
  ["`toJSON`", [Object.defineProperty({}, "toJSON", { value: () => [[]] }), 1n]],
])("a refusal says: %s", (said, state) => {
  expect(() => defaultSnapshot(state)).toThrow(said);
});

it.each<[string, (size: number) => object]>([
  ["the added field `head`", (size) => Object.assign(Array(size).fill(0), { head: [] })],
  [
    "the getter or setter `sum`",
    (size) => ({
      ...Array(size).fill(0),
      get sum() {
        return 0;
      },
    }),
  ],
])("a refusal of %s does not end when the state grows", (said, make) => {
  for (const part of [make(3), make(10_001)]) {
    expect(() => defaultSnapshot([part, 1n])).toThrow(`state[0] has ${said}`);
    expect(() => defaultSnapshot([1n, part])).toThrow(`state[1] has ${said}`);
    expect(defaultSnapshot(part)).toBe(JSON.stringify(part));
    const healthy = [1n, JSON.parse(JSON.stringify(part))];
    expect(again(healthy)).toEqual(healthy);
  }
});

it("keeps a Map and a Set that immer 10 has frozen", () => {
  const guard = () => expect.unreachable();
  const guards = { delete: guard, clear: guard, add: guard, set: guard };
  const make = () => [new Map([[1, 2]]), new Set([3])];
  const state = make().map((it) => Object.freeze(Object.assign(it, guards)));
  expect(shown(again(state))).toBe(shown(make()));
});

describe("a shared object", () => {
  const checked = (machine: StateMachine<unknown, unknown>) => {
    const check = new SnapshotCheck(machine);
    const text = [...check.parts(machine.initial, snapshotParts(machine, machine.initial))].join(
      "",
    );
    expect([text, check.doubts]).toEqual([machine.snapshot(machine.initial), []]);
    return machine.restore(text);
  };
  const set = new Set([order]);
  const initial: unknown = [shallow, shallow, bytes, bytes.subarray(2), 1n];
  const named = { snapshot: defaultSnapshot, restore: defaultRestore };
  const FORMS: Record<string, (own: { initial: unknown; apply: typeof apply }) => object> = {
    text: withDefaultSnapshot,
    typed: (own) => typedMachine({ ...own, command: z.null() }),
    bytes: (own) => bytesMachine({ ...own, command: "bytes" }),
  };

  describe.each(Object.entries(FORMS))("of a machine with %s commands", (_, convert) => {
    it.each([{}, named])("may overlap only under `isImmutable`, also in sessions (%o)", (more) => {
      const machines = (isImmutable: boolean) => {
        const machine = convert({ initial, apply, ...{ isImmutable }, ...more }) as never;
        return [machine, withSessions(machine, { maxSessions: 1 })] as StateMachine<
          unknown,
          unknown
        >[];
      };
      for (const machine of machines(true)) expect(checked(machine)).toEqual(machine.initial);
      for (const machine of machines(false))
        expect(() => checked(machine)).toThrow("share their bytes");
    });
  });

  it("gets no copy as a member of a Set, however late that shows", () => {
    const rows = Array.from({ length: 5000 }, () => ({}));
    for (const state of [
      [set, set],
      [...rows, order, ...rows, set],
    ])
      expect(() =>
        inForm("copies", () => defaultSnapshot.call({ isImmutable: true }, state)),
      ).toThrow("are one object");
  });

  it("in a cycle ends the copying after a few turns", () => {
    const state = new Map<number, unknown>([[1, "x".repeat(1e6)]]);
    state.set(2, [{ state }]);
    const parts = snapshotParts(typedMachine({ ...options, isImmutable: true }), state);
    let chars = 0;
    expect(() => {
      for (const part of partsInForm("copies", () => parts)) chars += part.length;
    }).toThrow("contains itself");
    expect(chars).toBeLessThan(4e6);
  });

  it("raises no doubt if it is a Date, also in a frozen object or of another realm", () => {
    const [now, foreign] = [new Date(5), runInNewContext("new Date(6)")];
    const stamp = Object.freeze({ now });
    const state = [now, now, stamp, stamp, foreign, foreign];
    expect(shown(checked(typedMachine({ ...options, initial: state as unknown })))).toBe(
      shown(state),
    );
  });
});

it("a machine inside `withSessions` is told why it gets no default", () => {
  const named = { initial: 1n, apply, name: "shop" };
  const machine = withSessions(named, { maxSessions: 1 });
  expect(() => machine.snapshot(machine.initial)).toThrow("its member `name` may hold data");
});

it("a large state comes in short parts, and its check is spread over chunks", () => {
  const rows = Array.from({ length: 40_000 }, () => ({}));
  const blob = Buffer.alloc(50_000, "abcde");
  const parts = [...snapshotParts(typedMachine(options), { rows, blob })];
  expect(Math.max(...parts.map((it) => it.length))).toBeLessThan(20_000);
  const chunks = [...chunksOfText(parts)];
  expect(chunks.length).toBeGreaterThan(3);
  expect(Object(defaultRestore(Buffer.concat(chunks).toString())).blob.equals(blob)).toBe(true);
});

describe("beside the program's own `restore`", () => {
  const restore = (text: string) => ({ added: 0, ...JSON.parse(text) });
  const state = { seen: new Set([1]) };
  const checked = (own: object) => {
    const machine = typedMachine({ ...options, ...own });
    const check = new SnapshotCheck(machine);
    return [[...check.parts(state, snapshotParts(machine, state))].join(""), check.doubts];
  };

  it("the default writes only plain JSON, which that function can read", () => {
    for (const machine of [
      typedMachine({ ...options, restore }),
      { ...typedMachine(options), restore },
    ]) {
      expect(machine.snapshot({ a: 1 })).toBe('{"a":1}');
      expect(() => machine.snapshot(state)).toThrow("expects plain JSON");
      expect(() => [...snapshotParts(machine, state)]).toThrow("expects plain JSON");
    }
  });

  it("`defaultSnapshot` passes the check, unless `restore` is `JSON.parse`", () => {
    for (const snapshot of [defaultSnapshot, (it: unknown) => defaultSnapshot(it)]) {
      for (const restore of [defaultRestore, (text: string) => defaultRestore(text)])
        expect(checked({ snapshot, restore })).toEqual([defaultSnapshot(state), []]);
      expect(() => checked({ snapshot, restore: JSON.parse })).toThrow("only parses JSON");
    }
  });
});

it("a machine with text commands gets no default if it may have data outside its state", () => {
  class Counter {
    initial = 0;
    apply = apply;
  }
  const verdictOn = (more: object) => checkDeterminism({ initial: 1n, apply, ...more }, ["a"]);
  expect(verdictOn({})).toBeNull();
  expect(verdictOn({ index: new Map() })).toContain("its member `index` may hold data");
  expect(verdictOn({ snapshot: String })).toContain("no function `restore`");
  expect(checkDeterminism(new Counter(), [])).toContain("an instance of a class");
});
