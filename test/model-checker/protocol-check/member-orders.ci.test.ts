/** The order of a Set or a Map makes no new state, unless the protocol depends on it. */

import { inspect } from "node:util";
import { deserialize, serialize } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { NETWORK, twoPhaseCommit } from "../../../bench/two-phase-commit.ts";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { checkProtocol, replayProtocol, toAll } from "../../../model-checker/index.ts";
import { renamed } from "../../../model-checker/protocol/symmetry.ts";
import { formatProtocolTrace } from "../../../model-checker/protocol-check/trace-file.ts";
import { ofAnyState } from "./any-state.ts";

type Votes = Set<string>;
const KEEPS_ORDERS = "Each order of a Set or Map is a state";

/** One process that collects `names` in any order. */
function collecting(names: string, holds: (votes: Votes) => boolean, more = {}): AnyProtocol {
  return {
    processes: { p: new Set() },
    inputs: (_name, votes: Votes) => [...names].filter((it) => !votes.has(it)),
    step: (_name, votes: Votes, event) => ({ next: votes.add(Object(event).input) }),
    always: { fine: { over: "process", holds } },
    ...more,
  };
}

describe("a protocol that does not depend on an order", () => {
  it("has as many states with a Set as with a record", async () => {
    const count = async (votes: "record" | "Set", symmetry: boolean) => {
      const result = await checkProtocol(twoPhaseCommit(4, votes), NETWORK, { symmetry });
      expect(result).toMatchObject({ strength: "verified", notes: [] });
      return result.distinct;
    };
    expect([await count("Set", false), await count("Set", true)]).toEqual([
      await count("record", false),
      await count("record", true),
    ]);
  });

  it.each<[string, (votes: Votes, name: string) => Votes]>([
    ["spreads", (votes, name) => new Set([...votes, name])],
    ["clones", (votes, name) => structuredClone({ votes }).votes.add(name)],
    ["sorts", (votes, name) => new Set([...votes, name].sort().reverse())],
    ["joins", (votes, name) => Object(votes).union(new Set([name]))],
  ])("has one state for each set of members if it %s", async (_, plus) => {
    const step = (_name: string, votes: Votes, event: { input: string }) => ({
      next: plus(votes, event.input),
    });
    const result = await checkProtocol(collecting("abcd", () => true, { step }));
    expect(result).toMatchObject({ verdict: "exhausted", distinct: 2 ** 4, notes: [] });
  });

  it("merges nested Maps of numbers, and a clone of any size", async () => {
    type Ballots = Map<number, Votes>;
    const result = await checkProtocol({
      processes: { p: new Map() },
      inputs: () => [..."abcdefg", "z"],
      step(_name, before: Ballots, event) {
        const [ballots, name] = [structuredClone(before), Object(event).input];
        const ballot = name === "z" ? 2 : 1;
        return { next: ballots.set(ballot, (ballots.get(ballot) ?? new Set()).add(name)) };
      },
      always: { fine: { over: "process", holds: (it: Ballots) => it.size < 3 } },
    } as AnyProtocol);
    expect(result).toMatchObject({ verdict: "exhausted", distinct: 2 ** 8, notes: [] });
  });

  it("is verified if a large Set has few of its orders", async () => {
    const processes = { p: new Set("abcdefg") };
    const step = (_name: string, votes: Votes, event: { input: string }) => ({
      next: new Set([...votes, event.input]),
    });
    const peers = { processes, step, symmetry: [] };
    const result = await checkProtocol(collecting("xy", ofAnyState, peers));
    expect(result).toMatchObject({ strength: "verified", distinct: 4, notes: [] });
  });

  it("runs on the real methods of Set", async () => {
    const { values } = Set.prototype;
    const protocol = collecting("abc", (it) => ofAnyState(it) && Set.prototype.values === values);
    expect(await checkProtocol(protocol)).toMatchObject({ strength: "verified", distinct: 8 });
  });
});

describe("a bug in one order is found", () => {
  const savedClone = structuredClone;
  const savedValues = Set.prototype.values;
  const foreignList = runInNewContext("(set) => [...Set.prototype.values.call(set)]");
  const visited = (visit: (note: (it: string) => boolean) => void) => {
    const all: string[] = [];
    visit((it) => all.push(it) > 0);
    return all;
  };
  const readers: Record<string, (votes: Votes) => Iterable<unknown>> = {
    spread: (votes) => votes,
    forEach: (votes) => visited((note) => votes.forEach(note)),
    entries: (votes) => Array.from(votes.entries(), ([it]) => it),
    "a copy": (votes) => new Set(votes),
    "Array.from": (votes) => Array.from(votes),
    "the argument of union": (votes) => Object(new Set()).union(votes),
    "a callback of isSubsetOf": (votes) =>
      visited((has) => Object(votes).isSubsetOf({ size: 9, has, keys: () => [].values() })),
    structuredClone: (votes) => structuredClone(new Map([[1, [{ votes }]]])).get(1)![0]!.votes,
    "a structuredClone that was saved earlier": (votes) => savedClone({ votes }).votes,
    "the cause of a cloned error": (cause) => structuredClone(new Error("", { cause })).cause as [],
    "util.inspect": (votes) => inspect(votes).match(/(?<=')\w/g) ?? [],
    "v8.serialize": (votes) => deserialize(serialize(votes)),
    "a saved method": (votes) => savedValues.call(votes),
    "a method of another realm": foreignList,
  };
  const finds = async (names: string, order: string, read: (typeof readers)[string]) => {
    const protocol = collecting(names, (votes) => [...read(votes)].join("") !== order);
    const { violation } = await checkProtocol(protocol);
    expect(violation?.steps.map(({ action }) => Object(action).input).join("")).toBe(order);
  };

  it.each(Object.entries(readers))("through %s", (_, read) => finds("abcde", "cadeb", read));

  it("through the keys of an object that a step has made of a Set", async () => {
    type State = { votes: Votes; record?: object };
    const { violation } = await checkProtocol({
      processes: { p: { votes: new Set() } },
      inputs: () => ["a", "b", "c"],
      step(_name, { votes }: State, event) {
        if (votes.size < 3) return { next: { votes: votes.add(Object(event).input) } };
        return { next: { votes, record: Object.fromEntries(votes.entries()) } };
      },
      always: {
        fine: {
          over: "process",
          holds: ({ record = {} }: State) => Object.keys(record).join("") !== "bca",
        },
      },
    } as AnyProtocol);
    expect(violation?.steps).toHaveLength(4);
  });

  it.each(["abc", "acb", "bac", "bca", "cab", "cba"])(
    "through the keys of a record in the order %s, alone or beside a Set",
    async (order) => {
      type State = { votes?: Votes; record: object };
      for (const more of [{}, { votes: new Set() }]) {
        const { violation } = await checkProtocol({
          processes: { p: { record: {}, ...more } },
          inputs: () => ["a", "b", "c"],
          step(_name, state: State, event) {
            const { input } = Object(event);
            state.votes?.add(input);
            return { next: { ...state, record: { ...state.record, [input]: true } } };
          },
          always: {
            fine: {
              over: "process",
              holds: (it: State) => Object.keys(it.record).join("") !== order,
            },
          },
        } as AnyProtocol);
        expect(violation?.steps).toHaveLength(3);
      }
    },
  );

  it("through the order of the messages that a property over steps sees", async () => {
    const { violation } = await checkProtocol({
      ...collecting("abc", () => true),
      step(_name, votes: Votes, event) {
        if (event.kind === "message") return null;
        const sent = votes.size === 2 ? [...votes].flatMap((it) => toAll(["p"], it)) : [];
        return { next: votes.add(event.input as string), sent };
      },
      always: {
        fine: {
          over: "step",
          holds: ({ sent = [] }) => sent.map((it) => it.message).join("") !== "cb",
        },
      },
    });
    expect(violation?.steps).toHaveLength(3);
  });

  it("in a step that throws", async () => {
    const step = (_name: string, votes: Votes, event: { input: string }) => {
      if ([...votes].join("") === "cab") throw new Error("unlucky");
      return { next: votes.add(event.input) };
    };
    const { violation } = await checkProtocol(collecting("abcd", () => true, { step }));
    expect([violation?.property, violation?.steps.length]).toEqual([
      expect.stringContaining("unlucky"),
      4,
    ]);
  });

  it("if two messages in flight differ only in an order, and equal ones count as one", async () => {
    const protocol: AnyProtocol = {
      processes: { p: 0, q: 0 },
      inputs: (name, count) => (name === "p" && count === 0 ? ["send"] : []),
      step: (name, count: number) => ({
        next: count + 1,
        sent: name === "p" ? ["ab", "ba"].flatMap((it) => toAll(["q"], new Set(it))) : [],
      }),
      always: { once: { over: "process", holds: (count: number) => count < 2 } },
    };
    for (const mergeEqual of [false, true]) {
      const { violation } = await checkProtocol(protocol, { mergeEqual });
      const trace = formatProtocolTrace({ mergeEqual }, violation!);
      expect(() => replayProtocol(protocol, trace)).toThrow("Violated: once, by 3 steps");
    }
  });
});

it("a protocol that depends on an order keeps every order, and a note names the call", async () => {
  const view = (_name: string, votes: Votes) => [...votes];
  const always = { fine: { over: "all", holds: () => true } };
  const result = await checkProtocol(collecting("abc", () => true, { view, always }));
  expect(result).toMatchObject({ verdict: "exhausted", distinct: 16 });
  expect(result.notes).toEqual([expect.stringContaining(`${KEEPS_ORDERS}: view of p, called`)]);
});

it("a lasso replays although its cycle changes an order", async () => {
  const protocol: AnyProtocol = {
    processes: { p: { ring: new Set("ab"), turn: "a" } },
    inputs: () => ["touch"],
    step(_name, { ring, turn }: { ring: Votes; turn: string }) {
      ring.delete(turn);
      return { next: { ring: ring.add(turn), turn: turn === "a" ? "b" : "a" } };
    },
    always: {},
    eventually: { never: { over: "process", holds: () => false } },
  };
  const { violation } = await checkProtocol(protocol);
  const trace = formatProtocolTrace({}, violation!);
  expect(() => replayProtocol(protocol, trace)).toThrow("Violated: never (liveness)");
});

describe("symmetry", () => {
  const names = ["a", "b", "c"];
  const election = (peersOf: (others: string[]) => Iterable<string>): AnyProtocol => ({
    processes: Object.fromEntries(
      names.map((me) => [me, { peers: peersOf(names.filter((it) => it !== me)), asked: 0 }]),
    ),
    inputs: (_name, { asked }: { asked: number }) => (asked === 0 ? ["campaign"] : []),
    step: (_name, { peers }: { peers: string[] }, event) =>
      event.kind === "input"
        ? { next: { peers, asked: 1 }, sent: toAll([...peers], "ask") }
        : { next: { peers, asked: 2 } },
    always: { fine: { over: "process", holds: () => true } },
    symmetry: [names],
  });
  const both = (protocol: AnyProtocol) =>
    Promise.all([true, false].map((symmetry) => checkProtocol(protocol, {}, { symmetry })));

  it("saves states if each process keeps its peers in a Set", async () => {
    const [using, without] = await both(election((others) => new Set(others)));
    expect([using!.notes, using!.distinct < without!.distinct]).toEqual([[], true]);
  });

  it("says that it is off if they are in an array, and what to write", async () => {
    const [using, without] = await both(election((others) => others));
    expect([using!.distinct, without!.notes]).toEqual([without!.distinct, []]);
    expect(using!.notes).toEqual([expect.stringMatching(/^Symmetry is off.*names in a Set/)]);
  });

  it("of eight processes is searched in three sets, under 96 permutations", async () => {
    const eight = [..."abcdefgh"];
    const result = await checkProtocol({
      processes: Object.fromEntries(eight.map((name) => [name, 0])),
      inputs: () => ["set"],
      step: () => ({ next: 1 }),
      always: { fine: { over: "process", holds: () => true } },
      symmetry: [eight],
    });
    // Only the number of ones counts in each set: of two, two and four processes.
    expect(result).toMatchObject({ verdict: "exhausted", distinct: 3 * 3 * 5 });
  });
});

describe("a record whose keys come in any order", () => {
  const recording = (names: string) =>
    checkProtocol({
      processes: { p: {} },
      inputs: () => [...names],
      step: (_name, record, event) => ({
        next: { ...Object(record), [Object(event).input]: true },
      }),
      always: { fine: { over: "process", holds: ofAnyState } },
    } as AnyProtocol);

  it("is verified in one state for each set of keys", async () => {
    expect(await recording("abcde")).toMatchObject({
      strength: "verified",
      distinct: 2 ** 5,
      notes: [],
    });
  });

  // All voters are alike while they vote, so a search with symmetry sees one order of the votes.
  class Ballots {}
  const withTexts = (value: unknown, names: ReadonlyMap<string, string>) => {
    const texts = [...names].map(([from, to]) => [`of ${from}`, `of ${to}`] as const);
    return renamed(value, new Map([...names, ...texts]));
  };
  it.each([
    ["three names", 3, {}],
    ["four names", 4, {}],
    ["five names", 5, {}],
    ["three fields of a class", 3, { empty: () => new Ballots() }],
    ["three texts that `rename` knows", 3, { prefix: "of ", rename: withTexts }],
  ])("shows a dependence on the middle one of %s with symmetry", async (_, size, variant) => {
    const { empty = () => ({}), prefix = "", ...more } = Object(variant);
    const names = [..."abcde"].slice(0, size);
    type Manager = { votes: object; first: string | null };
    const protocol = {
      processes: {
        manager: { votes: empty(), first: null },
        ...Object.fromEntries(names.map((name) => [name, "vote"])),
      },
      inputs: (_name, state) => (state === "vote" || state === "answer" ? [state] : []),
      step(name, state: Manager, event) {
        if (event.kind === "input") return { next: "idle", sent: toAll(["manager"], event.input) };
        if (name !== "manager") return { next: "answer" };
        if (event.message === "answer")
          return { next: { ...state, first: state.first ?? event.from } };
        const votes = Object.assign(empty(), state.votes, { [prefix + event.from]: true });
        const asked = Object.keys(votes).length === size ? names : [];
        return { next: { ...state, votes }, sent: toAll(asked, "ask") };
      },
      always: {
        "the middle voter does not answer first": {
          over: "process",
          holds: ({ votes = {}, first }: Manager) =>
            !first || Object.keys(votes)[size >> 1] !== prefix + first,
        },
      },
      symmetry: [names],
      ...more,
    } as AnyProtocol;
    const { violation } = await checkProtocol(protocol);
    expect(violation?.steps).toHaveLength(2 * size + 3);
  });

  it("shows a dependence on whether another record has the same order", async () => {
    type Pair = Record<"x" | "y", object>;
    const { violation } = await checkProtocol({
      processes: { p: { x: {}, y: {} } },
      inputs: () => ["xa", "xb", "ya", "yb"],
      step(_name, pair: Pair, event) {
        const [record, key]: ["x" | "y", string] = Object(event).input;
        return { next: { ...pair, [record]: { ...pair[record], [key]: true } } };
      },
      always: {
        "in one order": {
          over: "process",
          holds: ({ x, y }: Pair) => [...Object.keys(x), ...Object.keys(y)].join("") !== "abba",
        },
      },
    } as AnyProtocol);
    expect(violation?.steps).toHaveLength(4);
  });

  it("shows a dependence on its order in a Byzantine message", async () => {
    const forged = [
      { a: 1, b: 1 },
      { b: 1, a: 1 },
    ];
    const { violation } = await checkProtocol(
      {
        processes: { liar: "", p: "" },
        byzantineMessages: () => forged.map((message) => ({ to: "p", message })),
        step: (_name, _state, event) => ({ next: Object.keys(Object(event).message)[0] }),
        always: { "b is not first": { over: "process", holds: (first) => first !== "b" } },
      } as AnyProtocol,
      { byzantine: ["liar"] },
    );
    expect(violation?.property).toBe("b is not first");
  });

  it("has a state for each order if a step depends on that, and a note says so", async () => {
    const { verdict, distinct, notes } = await checkProtocol({
      processes: { p: { record: {} } },
      inputs: (_name, state) => [..."abcd"].filter((it) => !(it in Object(state).record)),
      step(_name, state, event) {
        const record = { ...Object(state).record, [Object(event).input]: true };
        return { next: { record, last: Object.keys(Object(state).record).at(-1) ?? null } };
      },
      always: { fine: { over: "process", holds: () => true } },
    } as AnyProtocol);
    expect([verdict, distinct, notes]).toEqual([
      "exhausted",
      1 + 4 + 12 + 24 + 24,
      [expect.stringMatching(/^Each order of an object's keys is a state: step of p/)],
    ]);
  });
});
