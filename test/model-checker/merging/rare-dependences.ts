/**
 * Random protocols in which a hub collects votes. One function has a rare dependence on an order,
 * on the names of the "interchangeable" voters, or on both.
 */
import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { checkProtocol, checkProtocolUnbounded, toAll } from "../../../model-checker/index.ts";
import { shortestViolation } from "./plain-search.ts";

type Votes = Record<string, number> | Map<string, number> | Set<string>;
type Entries = [string, number][];
interface State {
  votes: Votes;
  /** Of the hub: the voter that it has chosen. */
  chosen: string | null;
  isBad: boolean;
}

const COLLECTIONS: Record<string, (entries: Entries) => Votes> = {
  record: Object.fromEntries,
  "reversed record": (entries) => Object.fromEntries(entries.toReversed()),
  "sorted record": (entries) => Object.fromEntries(entries.toSorted()),
  Map: (entries) => new Map(entries),
  Set: (entries) => new Set(entries.map(([name]) => name)),
};

function entriesOf(votes: Votes): Entries {
  if (votes instanceof Set) return [...votes].map((name) => [name, 1]);
  return votes instanceof Map ? [...votes] : Object.entries(votes);
}
const keysOf = ({ votes }: State) => entriesOf(votes).map(([name]) => name);

/** What a function sees of a state. */
const SIGHTS: Record<string, (state: State) => unknown> = {
  "order and names": (it) => [keysOf(it), it.chosen],
  order: (it) => [keysOf(it).length, keysOf(it).indexOf(it.chosen!)],
  names: (it) => [keysOf(it).sort(), it.chosen],
  neither: (it) => [keysOf(it).length, it.chosen === null],
};
const PROPERTIES = ["process", "pair", "all", "processes", "quorum", "process-history", "step"];
const FUNCTIONS = ["choice", "inputs", "restart", "view", "receiver", "history", "sends"];

const recipe = fc.noBias(
  fc.record({
    voters: fc.constantFrom("ab", "abc", "abc", "abcd"),
    collection: fc.constantFrom(...Object.keys(COLLECTIONS)),
    sight: fc.constantFrom(...Object.keys(SIGHTS)),
    place: fc.constantFrom(...PROPERTIES, ...FUNCTIONS),
    salt: fc.nat(),
    rarity: fc.constantFrom(5, 13, 37),
    /** Whether the dependence leads to a violation, or only to another state. */
    isHarmful: fc.constantFrom(true, true, true, false),
    network: fc.constantFrom("unordered-duplicating", "unordered-non-duplicating", "fifo"),
    symmetry: fc.constantFrom(true, true, false),
    reduce: fc.constantFrom(false, true, "at once" as const),
  }),
);
type Recipe = typeof recipe extends fc.Arbitrary<infer It> ? It : never;
type IsUnlucky = (place: string, ...states: State[]) => boolean;

function propertyOver(over: string, isUnlucky: IsUnlucky, count: number) {
  const isFine = (...states: State[]) => !isUnlucky(over, ...states);
  const holds = {
    pair: isFine,
    all: (all: Record<string, State>) => isFine(...Object.values(all)),
    processes: (all: Record<string, State>) => isFine(...Object.values(all)),
    step: ({ before, next }: Record<string, State>) => isFine(before!, next!),
  }[over];
  const enough = over === "quorum" && { enough: (names: string[]) => names.length === count };
  return { over, holds: holds ?? ((it: State) => isFine(it)), ...enough };
}

function protocolOf({ voters, collection, sight, place, salt, rarity, isHarmful }: Recipe) {
  const collect = COLLECTIONS[collection]!;
  const isUnlucky: IsUnlucky = (where, ...states) =>
    where === place &&
    states.some((it) => keysOf(it).length > 1) &&
    crc32(JSON.stringify([states.map(SIGHTS[sight]!), salt])) % rarity === 0;
  const struck = (where: string, it: State) => ({ ...it, isBad: it.isBad || isUnlucky(where, it) });
  const fresh = (): State => ({ votes: collect([]), chosen: null, isBad: false });
  const choose = (state: State, chosen: string) => {
    const next = struck("choice", { ...state, chosen });
    const messages = isUnlucky("sends", next) ? ["end", state.votes] : [state.votes, "end"];
    const sent = messages.slice(0, place === "sends" ? 2 : 1).flatMap((it) => toAll([chosen], it));
    return { next, sent, seen: [next] };
  };
  return {
    processes: Object.fromEntries(["hub", ...voters].map((name) => [name, fresh()])),
    packets: [...voters].map((from) => ({ from, to: "hub", message: 1 })),
    inputs(name: string, state: State) {
      const mayChoose = name === "hub" && state.chosen === null && keysOf(state).length > 1;
      const choices = mayChoose ? keysOf(state).map((voter) => ({ voter })) : [];
      return isUnlucky("inputs", state) ? [...choices, "strike"] : choices;
    },
    step(name: string, state: State, event: object) {
      const { input, message, from } = Object(event);
      if (input === "strike") return { next: { ...state, isBad: true } };
      if (input !== undefined) return choose(state, input.voter);
      if (message === "end") return { next: { ...state, isBad: keysOf(state).length === 0 } };
      if (name !== "hub")
        return { next: struck("receiver", { ...state, votes: message, chosen: name }) };
      if (state.chosen !== null || keysOf(state).includes(from)) return { next: state };
      return { next: { ...state, votes: collect([...entriesOf(state.votes), [from, message]]) } };
    },
    restart: (_name: string, state: State) => struck("restart", state),
    view: (_name: string, state: State) => struck("view", state),
    history: {
      initial: false,
      after: (was: boolean, it: State) => was || isUnlucky("history", it),
    },
    always: {
      "nothing is bad": {
        over: "process-history",
        holds: (it: State, wasBad: boolean) => !(it.isBad || wasBad) || !isHarmful,
      },
      ...(PROPERTIES.includes(place) && {
        lucky: propertyOver(place, isUnlucky, voters.length + 1),
      }),
    },
    symmetry: [[...voters]],
  } as unknown as AnyProtocol;
}

export async function agreesWithPlainSearch(numRuns: number) {
  const seen = { violated: 0, merged: 0, "Each order": 0, "Symmetry is off": 0 };
  await fc.assert(
    fc.property(recipe, async (it) => {
      const { symmetry, reduce } = it;
      const network = it.place === "sends" ? "fifo" : it.network;
      const bounds = { network, crashes: it.place === "restart" ? 1 : 0 };
      const length = shortestViolation(protocolOf(it), bounds);
      const strength = length === null ? "verified" : null;
      const found = await checkProtocol(protocolOf(it), bounds, { symmetry, reduce });
      expect([found.strength, found.violation?.steps.length ?? null]).toEqual([strength, length]);
      if (network === "unordered-duplicating" && bounds.crashes === 0) {
        const lifted = await checkProtocolUnbounded(protocolOf(it), bounds, { symmetry });
        expect([lifted.strength, lifted.violation === null]).toEqual([strength, length === null]);
      }
      if (length !== null) seen.violated++;
      else if (found.notes.length === 0) seen.merged++;
      for (const start of ["Each order", "Symmetry is off"] as const) {
        if (found.notes.some((note) => note.startsWith(start))) seen[start]++;
      }
    }),
    { numRuns },
  );
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(numRuns / 20);
}
