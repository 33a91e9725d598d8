/** Which snapshots the check refuses, and above all which it leaves alone. */
import { runInNewContext } from "node:vm";
import * as devalue from "devalue";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { snapshotCheckOf } from "../../shell/outcomes/state-copies.ts";
import { type StateMachine, typedMachine, withSessions } from "../../state-machine/index.ts";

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

describe.each(["bare", "withSessions"])("a machine that is %s", (form) => {
  function checked(state: unknown, codec: object) {
    const inner = machineOf(state, codec);
    const machine: StateMachine<unknown, unknown> =
      form === "bare" ? inner : withSessions(inner, { maxSessions: 1 });
    const check = snapshotCheckOf(machine);
    return { check, tryOut: () => check.tryOut(machine.initial, true), state: machine.initial };
  }

  let clock = 0;
  const constant = Object.freeze([]);
  const now = new Date(0);
  it.each<[string, unknown, object]>([
    ["plain data", { a: [1, { b: null }], c: undefined, d: -0 }, {}],
    ["objects of another realm", runInNewContext("({ a: [{}] })"), json],
    ["a dictionary", { names: Object.create(null) }, json],
    [
      "all kinds of value in devalue",
      { locks, job, now, n: [1n, Infinity], s: new Set([now]) },
      rich,
    ],
    ["a rebuilt index", { job, locks }, mending((it) => ({ locks: new Map([["a", it.job]]) }))],
    ["a cache that begins empty again", { locks }, mending(() => ({ locks: new Map() }))],
    ["a cache that is left out", { n: 1, locks }, { snapshot: () => '{"n":1}' }],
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
    ["sharing in an immutable state", { a: job, b: job }, { isImmutable: true }],
  ])("passes with %s", (_, initial, codec) => {
    const { check, tryOut, state } = checked(initial, codec);
    tryOut();
    check.approve(state);
    expect(check.split).toBeUndefined();
  });

  const fromObject = mending((it) => ({ locks: new Map(Object.entries(it.locks)) }));
  const asList = { ...json, snapshot: () => JSON.stringify({ locks: [...locks] }) };
  it.each<[string, unknown, Codec]>([
    ["a Map at .locks is a plain object now", { locks }, json],
    ["a Map at .locks is empty now", { locks }, fromObject],
    ["a Map at .locks is a list now", { locks }, asList],
    [
      "a Set at .ids is empty now",
      { ids: new Set([1]) },
      mending((it) => ({ ids: new Set(Array.from(it.ids)) })),
    ],
    ["a Map is empty now", locks, { snapshot: () => "[]", restore: () => new Map() }],
    ["keyed by strings", new Map([[1, 1]]), { ...json, restore: () => new Map([["1", 1]]) }],
    ["a Buffer at .key is a Uint8Array", { key: Buffer.of(1) }, rich],
    ["it gives a number for an object", { n: 1 }, { snapshot: String, restore: Number }],
    ["`restore` cannot read", { n: 1 }, { restore: devalue.parse }],
    ["a Set is a plain object now", new Set(), json],
    ["a Date at .jobs[0].due is a string now", { jobs: [{ due: now }] }, json],
    ["Infinity at .best is null now", { best: Infinity }, json],
    ["Account at .ann is a plain object now", { ann: new Account() }, json],
    ["a Uint8Array at .key", { key: new Uint8Array(1) }, json],
    ["`restore` only parses JSON", { n: 1 }, { snapshot: devalue.stringify }],
    ["`restore` cannot read", { n: 1 }, { snapshot: String }],
  ])("fails where %s", (message, initial, codec) => {
    const { check, tryOut, state } = checked(initial, codec);
    expect(tryOut).toThrow(message);
    expect(() => check.approve(state)).toThrow(message);
  });

  it.each([{}, json])("passes with an object in two places, and names both", (codec) => {
    const { check, tryOut } = checked({ byId: { a: job }, pending: [job] }, codec);
    tryOut();
    expect(check.split).toBe("state.byId.a and state.pending[0] are one object");
  });
});

it("finds a first Date in the middle of a large state, and passes once that is gone", () => {
  const check = snapshotCheckOf(machineOf([], json));
  const jobs: object[] = table(40_000);
  check.tryOut(jobs, false);
  expect(check.isSmall).toBe(false);
  expect(() => check.approve(jobs.with(20_000, { due: new Date(0) }))).toThrow("at [20000].due");
  check.approve(jobs);
});

it("calls restore only for a new kind of value", () => {
  const restore = vi.fn(devalue.parse);
  const check = snapshotCheckOf(machineOf([], { ...rich, restore }));
  check.tryOut(table(3), false);
  expect(restore).toHaveBeenCalledTimes(0);
  for (const size of [1, 2, 99])
    check.approve(table(size).map(({ id }) => ({ due: new Date(id) })));
  expect(restore).toHaveBeenCalledTimes(1);
});

it("leaves a machine's own index pointing at the state in use", () => {
  const initial = [{ due: new Date(0) }];
  const machine = {
    initial,
    first: initial[0],
    apply: (state: typeof initial) => ({ state, response: null }),
    snapshot: devalue.stringify,
    restore(text: string) {
      const state = devalue.parse(text);
      this.first = state[0];
      return state;
    },
  };
  snapshotCheckOf(machine).approve(initial);
  expect(machine.first).toBe(initial[0]);
});

it("sees the loss of a restore that loads into the state in use, and undoes it", () => {
  const store = { locks, log: [1] };
  const restore = (text: string) => {
    store.log.push(...JSON.parse(text).log);
    return Object.assign(store, JSON.parse(text));
  };
  const check = snapshotCheckOf(machineOf(store, { ...json, restore }));
  expect(() => check.approve(store)).toThrow("a Map at .locks is a plain object now");
  expect(store).toEqual({ locks, log: [1] });
});
