/** What a portable server does with the program's state machine, and with its mistakes. */
import { parse, stringify } from "devalue";
import { describe, expect, it } from "vitest";
import { OutcomeUnknown } from "../../portable/index.ts";
import {
  openSession,
  type StateMachine,
  sessionCommand,
  withSessions,
} from "../../state-machine/index.ts";
import { Cluster, list } from "./cluster.ts";

const often = { snapshots: { every: 2 } };

type Fields = { count: number; value?: unknown; cache?: Map<string, number> };

/** It counts commands, and puts a `value` into its state at each. */
function keeping(
  value: () => unknown,
  own: Partial<StateMachine<Fields, number>> = {},
): StateMachine<Fields, number> {
  return {
    initial: { count: 0 },
    apply(state, command) {
      state.value = value();
      state.cache?.set(command, 1);
      return { state, response: ++state.count };
    },
    snapshot: JSON.stringify,
    restore: JSON.parse,
    ...own,
  };
}

const aMap = () => new Map([["a", 1]]);
const whole = { snapshot: stringify, restore: parse };

function withOuterIndex(): StateMachine<Fields, number> {
  let index: Fields;
  return keeping(() => 0, {
    apply(state, command) {
      state.cache?.set(command, 1);
      return { state, response: ++index.count };
    },
    snapshot: ({ count }) => JSON.stringify({ count }),
    restore(text) {
      index = { ...JSON.parse(text), cache: new Map() };
      return index;
    },
  });
}

describe("snapshots", () => {
  const withCache = (text: string) => ({ ...JSON.parse(text), cache: new Map() });
  const withoutMaps = (state: Fields) =>
    JSON.stringify(state, (_, it) => (it instanceof Map ? undefined : it));
  const validating = (text: string) => {
    expect(JSON.parse(text).value ?? {}).toEqual({});
    return withCache(text);
  };
  let time = "";
  const withTime = (state: Fields) => {
    time += "1";
    return JSON.stringify({ ...state, time });
  };
  it.each([
    [
      "a cache, and a `restore` that validates",
      keeping(() => ({}), { snapshot: withoutMaps, restore: validating }),
    ],
    [
      "a cache beside the text {}",
      keeping(() => [{ name: "{}", cache: aMap() }], {
        snapshot: withoutMaps,
        restore: withCache,
      }),
    ],
    [
      "a cache that they leave out by its type",
      keeping(() => 0, {
        snapshot: withoutMaps,
        restore: (text) => ({ cache: new Map(), ...JSON.parse(text) }),
      }),
    ],
    ["a time whose length varies", keeping(() => 0, { snapshot: withTime })],
    ["a Map that they keep", keeping(aMap, whole)],
    [
      "a cache that they leave out",
      keeping(() => 0, { snapshot: ({ count }) => JSON.stringify({ count }), restore: withCache }),
    ],
    [
      "caches in a list",
      keeping(() => [aMap()], {
        snapshot: withoutMaps,
        restore: (text) => ({ ...JSON.parse(text), value: [new Map()] }),
      }),
    ],
    ["a method named `command`", keeping(() => 0, { command() {} } as object)],
    ["a `restore` that sets an outer variable", withOuterIndex()],
    ["a Date that is only shown", keeping(() => new Date(5))],
  ])("work with %s", async (what, machine) => {
    const isPure = !/outer variable|only shown/.test(what);
    for (const checkSnapshots of isPure ? ([true, "round-trip"] as const) : [true]) {
      const cluster = new Cluster(machine, { ...often, checkSnapshots });
      await cluster.load(await cluster.found(["a"]), 100, 0.1);
      expect((await cluster.restart("a")).status().snapshotIndex).toBeGreaterThan(8);
      expect(await cluster.wait((await cluster.leader()).propose("x"))).toBe(11);
    }
  });

  it("leave the running state and its listeners in place", async () => {
    const cluster = new Cluster({ ...keeping(aMap, whole), isImmutable: false }, often);
    const server = await cluster.found(["a"]);
    const states = new Set<Fields>();
    server.onApplied(() => server.stale((it) => void states.add(it)));
    await cluster.load(server, 100, 0.1);
    expect([states.size, server.status().snapshotIndex > 8]).toEqual([1, true]);
  });

  it.each([
    ["must keep its whole log: `snapshot` writes a Map at .value as {}", aMap, {}],
    ["keep its whole log: `snapshot` writes a Map at .cache as {}", aMap, { restore: withCache }],
    ["a Date at .value is a string now", () => new Date(5), {}],
    ["NaN at .value is null now", () => NaN, {}],
  ])("raise an alarm at the first command that shows it: %s", async (why, value, own) => {
    const cluster = new Cluster(keeping(value, own));
    const server = await cluster.found(["a"]);
    expect(server.status().alarms).toEqual([]);
    await cluster.wait(server.propose("x"));
    expect(server.status()).toMatchObject({
      role: "leader",
      alarms: [expect.stringContaining(why)],
    });
  });

  const rebuilt = (text: string) => {
    const state = JSON.parse(text);
    return { ...state, value: new Map(Object.entries(state.value ?? {})) };
  };
  it.each([
    [
      "at .value is empty now",
      aMap,
      {
        snapshot: ({ count, value }: Fields) => JSON.stringify([count, value]),
        restore: (text: string) => ({
          count: JSON.parse(text)[0],
          value: new Map(Object.entries(JSON.parse(text)[1] ?? {})),
        }),
      },
    ],
    ["a Date at .value[0] is a string now", () => [new Date(5)], {}],
  ])("with a round trip, are refused at %s", (why, value, own) =>
    keepsItsLog(why, value, own, "round-trip"),
  );

  it.each([
    ["`snapshot` writes a Map at .value as {}", aMap],
    ["BigInt", () => 1n],
  ])("are refused at a certain loss: %s", (why, value) => keepsItsLog(why, value, {}, true));

  it.each([
    ["a Map", aMap, {}],
    ["a frozen Map", () => Object.freeze(aMap()), {}],
    ["a cloned Map", aMap, { snapshot: (it: Fields) => JSON.stringify(structuredClone(it)) }],
  ])("are refused if %s is written as {}, whatever `restore` does", (_, value, own) =>
    keepsItsLog("a Map at .value as {}", value, { ...own, restore: rebuilt }, true),
  );

  it("raise only an alarm at the start, if `restore` fills a Map of `initial` again", async () => {
    const restore = (text: string) => ({ ...JSON.parse(text), cache: aMap() });
    const machine = keeping(() => 0, { initial: { count: 0, cache: aMap() }, restore });
    const server = await new Cluster(machine).found(["a"]);
    expect(server.status().alarms).toEqual([expect.stringContaining("leave it out")]);
  });

  async function keepsItsLog(
    why: string,
    value: () => unknown,
    own: object,
    checkSnapshots: true | "round-trip",
  ) {
    const cluster = new Cluster(keeping(value, own), { ...often, checkSnapshots });
    const server = await cluster.found(["a"]);
    await cluster.wait(server.propose("x"));
    await cluster.run(200);
    const { role, alarms, snapshotIndex, appliedIndex } = server.status();
    expect([role, alarms]).toEqual(["leader", [expect.stringContaining(why)]]);
    expect(snapshotIndex).toBeLessThan(appliedIndex);
    await cluster.restart("a", { machine: keeping(value, whole) });
    expect((await cluster.leader()).stale()).toEqual({ count: 1, value: value() });
  }

  it.each<[string, object]>([
    ["writes the state as [object Object]", { snapshot: String, restore: Number }],
    ["does not undo this `snapshot`", { snapshot: (json: unknown) => JSON.stringify({ json }) }],
  ])("that `restore` does not fit refuse the start: %s", async (why, own) => {
    await expect(new Cluster(keeping(() => 0, own)).found(["a"])).rejects.toThrow(why);
  });

  it("are tested at the start, also inside sessions, unless that is turned off", async () => {
    const inner = keeping(aMap, { initial: { count: 0, value: new Set([1]) } });
    const cluster = new Cluster(withSessions(inner, { maxSessions: 2 }), { create: ["a"] });
    await expect(cluster.start("a")).rejects.toThrow("writes a Set at .value as {}");
    const misspelt = { checkSnapshots: "roundtrip" as never };
    await expect(cluster.start("a", misspelt)).rejects.toThrow('true, false or "round-trip"');
    await cluster.start("a", { checkSnapshots: false });
  });

  it("are named as the likely cause if `apply` fails on a restored `initial`", async () => {
    const cluster = new Cluster(keeping(() => 0, { initial: { count: 0, cache: new Map() } }));
    const server = await cluster.found(["a"]);
    await cluster.wait(server.propose("x")).catch(() => {});
    const { message } = await cluster.wait(server.failed);
    expect(message).toMatch(/a Map at .cache is a plain object now.*set is not a function/);
  });

  it("raise an alarm if they make two objects of one", async () => {
    const cluster = new Cluster(
      keeping(() => Array(2).fill({})),
      often,
    );
    const server = await cluster.found(["a"]);
    await cluster.load(server, 100, 0.05);
    expect(server.status().alarms).toEqual([
      expect.stringContaining("state.value[0] and state.value[1] are one object"),
    ]);
    await cluster.until(() => server.status().snapshotIndex === server.status().appliedIndex);
    expect(new Set(server.stale().value as object[]).size).toBe(1);
  });

  it("raise that alarm for `initial` too", async () => {
    const initial = { count: 0, value: Array(2).fill({}) };
    const server = await new Cluster(keeping(() => 0, { initial })).found(["a"]);
    expect(server.status().alarms).toHaveLength(1);
  });
});

it("responses, events and reads show no later command", async () => {
  class Price {}
  const stateAt = (count: number) => ({
    lists: new Map([["a", [count]]]),
    set: new Set([{ count }]),
    date: new Date(count),
    bytes: Uint8Array.of(count),
  });
  const price = new Price();
  const cluster = new Cluster({
    ...whole,
    initial: stateAt(0),
    apply(state: ReturnType<typeof stateAt>, command) {
      const count = Number(command);
      state.lists.get("a")?.fill(count);
      for (const it of state.set) it.count = count;
      state.date.setTime(count);
      state.bytes.fill(count);
      return { state, response: { state, price } };
    },
  });
  const server = await cluster.found(["a"]);
  const heard: unknown[] = [];
  server.onApplied((event) => event.kind === "applied" && heard.push(event.result));
  const read = await cluster.wait(server.read());
  const responses = await cluster.wait(Promise.all(["1", "2"].map(server.propose)));
  expect(responses).toStrictEqual([1, 2].map((it) => ({ state: stateAt(it), price })));
  expect([read, heard]).toStrictEqual([stateAt(0), responses]);
});

it.each<[string, () => unknown]>([
  ["not valid JSON", () => JSON.parse("x")],
  ["it must return { state, response }", () => undefined],
  ["it must return { state, response }", async () => ({ state: [], response: 0 })],
])("an `apply` that fails on one server stops it: %s", async (why, apply) => {
  const cluster = new Cluster(list);
  const leader = await cluster.found();
  const { id } = cluster.follower();
  const broken = await cluster.restart(id, { machine: { ...list, apply: apply as never } });
  await cluster.wait(leader.propose("x"));
  const { message } = await cluster.wait(broken.failed);
  expect(message).toContain(`${id} has stopped: \`apply\` failed at entry 2: `);
  expect(message).toContain(why);
  await expect(broken.read()).rejects.toThrow(message);
  await cluster.start(id);
  await cluster.run(200);
  expect(await cluster.wait(cluster.at(id).read())).toEqual(["x"]);
});

it("a listener that throws stops the server, and its command counts as unknown", async () => {
  const cluster = new Cluster(list);
  const server = await cluster.found(["a"]);
  server.onApplied(() => {
    throw Object.create(null);
  });
  await expect(cluster.wait(server.propose("x"))).rejects.toBeInstanceOf(OutcomeUnknown);
  expect(server.status().role).toBe("stopped");
});

it("with sessions, a retry counts once across a snapshot, and they cannot be dropped", async () => {
  const cluster = new Cluster(withSessions(list, { maxSessions: 2 }), often);
  const server = await cluster.found(["a"]);
  const command = sessionCommand(1, 1, "x");
  for (const it of [openSession, command, command, command]) await cluster.wait(server.propose(it));
  await expect(cluster.restart("a", { machine: list as never })).rejects.toThrow("with sessions");
  await cluster.start("a");
  const again = await cluster.leader();
  expect(await cluster.wait(again.propose(command))).toEqual({ kind: "answered", response: 0 });
  expect(again.stale().machine).toEqual(["x"]);
});

it("a response shares no bytes with a Buffer", async () => {
  const bytes = Buffer.alloc(1);
  const apply = (state: string[], command: string) => ({ state, response: bytes.fill(command) });
  const cluster = new Cluster({ initial: [], snapshot: stringify, restore: parse, apply });
  const server = await cluster.found(["a"]);
  expect((await cluster.wait(Promise.all(["1", "2"].map(server.propose)))).join()).toBe("1,2");
});
