/** Which snapshots the check refuses or doubts, and above all which it leaves alone. */
import { EventEmitter } from "node:events";
import { runInNewContext } from "node:vm";
import * as devalue from "devalue";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import {
  bytesMachine,
  type StateMachine,
  snapshotParts,
  typedMachine,
  withSessions,
} from "../../state-machine/index.ts";
import { SnapshotCheck } from "../../state-machine/snapshot-check.ts";

type Codec = { snapshot?(state: never): string; restore?(text: string): unknown };

const json = { snapshot: JSON.stringify, restore: (text: string) => JSON.parse(text) };
const rich = { snapshot: devalue.stringify, restore: devalue.parse };
/** JSON, after which `restore` sets some fields. */
const mending = (fields: (parsed: ReturnType<typeof JSON.parse>) => object): Codec => ({
  ...json,
  restore: (text) => {
    const parsed = JSON.parse(text);
    return { ...parsed, ...fields(parsed) };
  },
});

function machineOf(initial: unknown, codec: object) {
  const apply = (state: unknown) => ({ state, response: null });
  return typedMachine({ command: z.string(), initial, apply, ...codec });
}

const job = { id: "a" };
const locks = new Map([["a", job]]);
const table = (size: number) => Array.from({ length: size }, (_, id) => ({ id }));
class Account {
  #cents = 5;
  cents() {
    return this.#cents;
  }
}

type Machine = StateMachine<unknown, unknown>;

/** What a check says when the snapshot of the initial state is about to be stored. */
function verdictOn(machine: Machine, mode: true | "round-trip" = true) {
  const check = new SnapshotCheck(machine, mode);
  const { initial } = machine;
  try {
    const text = [...check.parts(initial, snapshotParts(machine, initial))].join("");
    return { text, doubts: check.doubts.map((it) => it.text) };
  } catch (error) {
    return { refusal: (error as Error).message };
  }
}

const now = new Date(0);
const mapsAsObjects = (state: unknown) =>
  JSON.stringify(state, (_, it) => (it instanceof Map ? Object.fromEntries(it) : it));
/** The check cannot know what this returns. */
const opaque = (text: string) => ({ ...JSON.parse(text) });

describe.each(["bare", "withSessions"])("a machine that is %s", (form) => {
  function wrapped(state: unknown, codec: object): Machine {
    const inner = machineOf(state, codec);
    return form === "bare" ? inner : withSessions(inner, { maxSessions: 1 });
  }

  let clock = 0;
  const constant = Object.freeze([]);
  it.each<[string, unknown, object]>([
    ["plain data", { a: [1, { b: null }], c: undefined, d: -0 }, {}],
    ["objects of another realm", runInNewContext("({ a: [{}] })"), json],
    ["a dictionary", { names: Object.create(null) }, json],
    [
      "all kinds of value in devalue",
      { locks, job, now, n: [1n, Infinity], s: new Set([now]) },
      rich,
    ],
    ["a cache that is left out", { n: 1, locks }, { snapshot: () => '{"n":1}' }],
    [
      "a cache that is left out, and an empty object of the same name",
      { locks, limits: { locks: {} } },
      { snapshot: () => '{"limits":{"locks":{}}}' },
    ],
    [
      "listeners that are left out",
      { n: 1, events: new EventEmitter() },
      { snapshot: () => '{"n":1}' },
    ],
    [
      "Maps that are written as objects, of which one is empty",
      { carts: [{ items: new Map() }, { items: new Map([["tea", 1]]) }] },
      {
        snapshot: mapsAsObjects,
        restore: (text: string) =>
          JSON.parse(text, (key, it) => (key === "items" ? new Map(Object.entries(it)) : it)),
      },
    ],
    ["texts that look like a loss", { a: "[object Object]", b: '"a":{}' }, json],
    ["a revived Date", { a: now, b: now }, mending(() => ({ a: new Date(0), b: new Date(0) }))],
    ["a snapshot with the time", { n: 1 }, { snapshot: () => `{"n":1,"at":${clock++}}` }],
    [
      "a snapshot with other spaces",
      { n: 1 },
      { snapshot: (it: object) => JSON.stringify(it, null, 2) },
    ],
    [
      "a list that the snapshot sorts",
      [
        { id: 2, due: now },
        { id: 1, due: "never" },
      ],
      { ...rich, snapshot: (it: []) => devalue.stringify(it.toReversed()) },
    ],
    ["a frozen constant in two places", { a: constant, b: constant }, {}],
    ["sharing in an immutable state", { a: job, b: job }, { ...json, isImmutable: true }],
    ["sharing under the default", { a: job, b: job }, {}],
  ])("passes both checks in silence with %s", (_, initial, codec) => {
    for (const mode of [true, "round-trip"] as const)
      expect(verdictOn(wrapped(initial, codec), mode)).toMatchObject({ doubts: [] });
  });

  it.each<[string, unknown, Codec]>([
    ["a rebuilt index", { job, locks }, mending((it) => ({ locks: new Map([["a", it.job]]) }))],
    ["a cache that begins empty again", { locks }, mending(() => ({ locks: new Map() }))],
  ])(
    "is refused with %s, which looks like a loss, and is told to leave it out",
    (_, initial, codec) => {
      for (const mode of [true, "round-trip"] as const)
        expect(verdictOn(wrapped(initial, codec), mode).refusal).toMatch(
          /at .locks as {}.*leave it out/,
        );
    },
  );

  const tree = { children: new Map([["a", { children: new Map() }]]) };
  it.each<[string, unknown, Codec]>([
    ["writes a Map at .locks as {}", { locks }, json],
    ["writes a Map at .locks as {}", { locks, count: { locks: 1 } }, { snapshot: JSON.stringify }],
    ["writes a Map at .children as {}", tree, json],
    ["writes a Set as {}", new Set([1]), { snapshot: JSON.stringify, restore: JSON.parse }],
    ["writes a Set at [1].ids as {}", [{ ids: new Set() }, { ids: new Set([1]) }], json],
    ["writes the state as [object Object]", { n: 1 }, { snapshot: String, restore: Number }],
    ["`restore` only parses JSON", { n: 1 }, { snapshot: devalue.stringify }],
    ["`restore` only parses JSON", 5, { snapshot: devalue.stringify }],
    ["`restore` only parses JSON", { n: 1 }, { snapshot: (json) => JSON.stringify({ json }) }],
    ["`restore` only parses JSON", { n: 1 }, { snapshot: () => "n=1", restore: JSON.parse }],
  ])("is refused by both checks: %s", (message, initial, codec) => {
    for (const mode of [true, "round-trip"] as const)
      expect(verdictOn(wrapped(initial, codec), mode).refusal).toContain(message);
  });

  const fromObject = mending((it) => ({ locks: new Map(Object.entries(it.locks)) }));
  const asList = { ...json, snapshot: () => JSON.stringify({ locks: [...locks] }) };
  const users = new Map([["ann", { id: "ann", tags: new Set(["a"]) }]]);
  const usersBy = (write: () => unknown, read: (parsed: never) => unknown): Codec => ({
    snapshot: () => JSON.stringify(write()),
    restore: (text) => read(JSON.parse(text) as never),
  });
  it.each<[string, unknown, Codec]>([
    ["a Map at .locks", { locks }, fromObject],
    [
      "a Set at .ids",
      { ids: new Set([1]) },
      mending((it) => ({ ids: new Set(Array.from(it.ids)) })),
    ],
    [
      'a Set at .get("ann").tags',
      users,
      usersBy(
        () => [...users],
        (it) => new Map(it),
      ),
    ],
    [
      'a Set at .get("ann").tags',
      users,
      usersBy(
        () => [...users.values()],
        ([ann]: unknown[]) => new Map([["ann", ann]]),
      ),
    ],
    [
      "a Map at .locks",
      { locks },
      usersBy(
        () => ({ version: 2, data: { locks } }),
        ({ data }) => data,
      ),
    ],
  ])("is refused whatever `restore` does, for a {} in the place of %s", (place, initial, codec) => {
    for (const mode of [true, "round-trip"] as const)
      expect(verdictOn(wrapped(initial, codec), mode).refusal).toContain(`${place} as {}`);
  });

  it("is refused for a Map that is written as {} in a very long text", () => {
    const machine = wrapped({ locks, notes: "x".repeat(5e6) }, fromObject);
    expect(verdictOn(machine).refusal).toContain("a Map at .locks as {}");
  });

  it.each<[string, unknown, Codec]>([
    ["a Map at .locks", { locks }, asList],
    ["a Set is a plain object now", new Set(), json],
    ["a Date at .jobs[0].due is a string now", { jobs: [{ due: now }] }, json],
    ["Infinity at .best is null now", { best: Infinity }, json],
    ["Account at .ann is a plain object now", { ann: new Account() }, json],
    ["a Uint8Array at .key", { key: new Uint8Array(1) }, json],
  ])("is doubted by default, and refused after a round trip: %s", (place, initial, codec) => {
    const machine = wrapped(initial, codec);
    expect(verdictOn(machine).doubts).toEqual([expect.stringContaining(place)]);
    expect(verdictOn(machine, "round-trip").refusal).toContain(place);
  });

  it.each<[string, unknown, Codec]>([
    ["a Map is empty now", locks, { snapshot: () => "[]", restore: () => new Map() }],
    [
      "keyed by strings",
      new Map([[1, 1]]),
      { snapshot: mapsAsObjects, restore: () => new Map([["1", 1]]) },
    ],
    ["a Buffer at .key is a Uint8Array", { key: Buffer.of(1) }, rich],
    ["a Date at .due is a string now", { due: now }, { ...json, restore: opaque }],
    ["it gives a number for an object", { n: 1 }, { ...json, restore: Number }],
    ["`restore` cannot read", { n: 1 }, { restore: devalue.parse }],
    ["`restore` only parses JSON", [1], { snapshot: devalue.stringify }],
  ])("is refused only after a round trip: %s", (message, initial, codec) => {
    const machine = wrapped(initial, codec);
    expect(verdictOn(machine).doubts).toEqual([]);
    expect(verdictOn(machine, "round-trip").refusal).toContain(message);
  });

  it("passes with an object in two places that JSON parts, and names both", () => {
    const { doubts } = verdictOn(wrapped({ byId: { a: job }, pending: [job] }, json));
    const paths = "state.byId.a and state.pending[0] are one object";
    expect(doubts).toEqual([expect.stringContaining(paths)]);
  });

  it.each([
    [true, 0],
    ["round-trip", 1],
  ] as const)("with checkSnapshots %s, gets %i calls of restore for a snapshot", (mode, calls) => {
    const restore = vi.fn(devalue.parse);
    const machine = wrapped({ locks, now }, { ...rich, restore });
    new SnapshotCheck(machine, mode).tryOut(machine.initial, (it) => snapshotParts(machine, it));
    expect(verdictOn(machine, mode).text).toBe(machine.snapshot(machine.initial));
    expect(restore).toHaveBeenCalledTimes(calls);
  });
});

it("knows a restore that only parses in each form of machine and of function", () => {
  const own = {
    initial: { locks },
    apply: (state: unknown) => ({ state, response: null }),
    snapshot: JSON.stringify,
    restore(text: string) {
      return JSON.parse(text);
    },
  };
  for (const machine of [
    own,
    machineOf({ locks }, own),
    bytesMachine({ ...own, command: "bytes" }),
  ])
    expect(verdictOn(machine as Machine).refusal).toContain("a Map at .locks as {}");
});

it("refuses a dropped Map in a state of any size, and names a Date at the end of it", () => {
  const jobs = table(400_000);
  expect(verdictOn(machineOf({ jobs, locks }, json)).refusal).toContain("a Map at .locks");
  expect(verdictOn(machineOf([...jobs, { due: now }], json)).doubts).toEqual([
    expect.stringContaining("a Date at [400000].due"),
  ]);
});

it("sees a Set that is deep inside every row, also of a second large table", () => {
  const users = table(30_000).map((it) => ({ ...it, a: 1, access: { roles: new Set([1]) } }));
  const { refusal } = verdictOn(machineOf({ jobs: table(30_000), users }, json));
  expect(refusal).toMatch(/a Set at .users\[\d+\].access.roles as/);
});

it("does not forget a certain loss when the state grows around it", () => {
  const check = new SnapshotCheck(machineOf([], json));
  const store = (state: object[]) => [...check.parts(state, [JSON.stringify(state)])];
  expect(() => check.tryOut([{ locks }], (it) => [JSON.stringify(it)])).toThrow("[0].locks");
  const grown: object[] = table(40_000);
  expect(() => store(grown.with(20_000, { locks }))).toThrow("[20000].locks");
  expect(store(grown)).toHaveLength(1);
});

it("only doubts a restore whose JSON may be a library of that name", () => {
  const restore = new Function("JSON", "return (text) => JSON.parse(text)")(devalue);
  const { doubts } = verdictOn(machineOf({ locks }, { ...rich, restore }));
  expect(doubts).toEqual([expect.stringContaining("may be unable to restart")]);
});

it("reports a doubt once, however many snapshots show it", () => {
  const onDoubt = vi.fn();
  const check = new SnapshotCheck(machineOf([], json), true, onDoubt);
  for (const state of [[now], [now, NaN]]) check.tryOut(state, (it) => [JSON.stringify(it)]);
  expect(onDoubt).toHaveBeenCalledOnce();
});

it("calls no getter of the state, and no method of its own Map", () => {
  const touch = vi.fn();
  class Recent extends Map<string, object> {
    override get = touch;
    override forEach = touch;
    override keys = touch;
  }
  const state = {
    recent: new Recent([["a", {}]]),
    reactive: new Proxy(new Set([1]), { get: (set, name) => Object(set)[name].bind?.(set) ?? 1 }),
    get nextId() {
      return touch();
    },
  };
  expect(verdictOn(machineOf(state, { snapshot: () => "{}", restore: opaque })).doubts).toEqual([]);
  expect(touch).not.toHaveBeenCalled();
});

it("a round trip sees the loss of a restore that loads into the state in use", () => {
  const store = { due: now };
  const restore = (text: string) => Object.assign(store, JSON.parse(text));
  const { refusal } = verdictOn(machineOf(store, { ...json, restore }), "round-trip");
  expect(refusal).toContain("a Date at .due is a string now");
});
