/**
 * Random protocols with Sets and Maps, against the reference search, which keeps every order. Many
 * of them depend on an order in one rare way.
 */
import * as fc from "fast-check";
import { expect } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { checkProtocol, explore, referenceModel } from "../../../model-checker/index.ts";

interface State {
  heard: Set<string>;
  terms: Map<string, number>;
  isStruck: boolean;
}

const NAMES = ["a", "b", "c"];
const MAX_STATES = 150;

/** What a process does with the name in an input or a message. */
const CHANGES: Record<string, (state: State, name: string) => unknown> = {
  add: ({ heard }, name) => heard.add(name),
  spread: (state, name) => Object.assign(state, { heard: new Set([name, ...state.heard]) }),
  toggle: ({ heard }, name) => heard.delete(name) || heard.add(name),
  touch: ({ heard }, name) => [heard.delete(name), heard.add(name)],
  clone: (state, name) => Object.assign(state, structuredClone(state)).heard.add(name),
  note: ({ terms }, name) => terms.set(name, 1),
  count: ({ terms, heard }, name) => terms.set(name, Math.min(1, heard.size)),
  evict: ({ heard }, name) => heard.add(name).size > 2 && heard.delete([...heard][0]!),
};

/** Ways to see a state. The last ones are the same in every order. */
const SIGHTS: Record<string, (state: State) => string> = {
  list: ({ heard }) => [...heard].join(""),
  keys: ({ terms }) => [...terms.keys()].join(""),
  record: ({ terms }) => Object.keys(Object.fromEntries(terms)).join(""),
  cloned: (state) => [...structuredClone(state).heard].join(""),
  both: ({ heard, terms }) =>
    heard.values().next().value === "b" ? [...terms.keys()].join("") : "",
  sorted: ({ heard }) => [...heard].sort().join(""),
  sizes: ({ heard, terms }) => `${heard.size}${terms.size}`,
};

const oneOf = (table: object) => fc.constantFrom(...Object.keys(table));
const recipe = fc.record({
  onInput: oneOf(CHANGES),
  onMessage: oneOf(CHANGES),
  sight: oneOf(SIGHTS),
  unlucky: fc.constantFrom("ba", "ca", "bc", "bca", "cab", "acb", "cba", "abc", "32", "never"),
  seenBy: fc.constantFrom("property", "step", "inputs", "restart", "message", "history"),
  sends: fc.constantFrom("nothing", "name", "set"),
  network: fc.constantFrom("unordered-duplicating", "unordered-non-duplicating", "fifo"),
  budget: fc.integer({ min: 2, max: 4 }),
  reduce: fc.constantFrom(false, true, "at once" as const),
});
type Recipe = typeof recipe extends fc.Arbitrary<infer It> ? It : never;

function protocolOf({ onInput, onMessage, sight, unlucky, seenBy, sends }: Recipe): AnyProtocol {
  const fresh = (): State => ({ heard: new Set(), terms: new Map(), isStruck: false });
  const strikes = (place: string, state: State) =>
    place === seenBy && SIGHTS[sight]!(state) === unlucky;
  return {
    processes: { p: fresh(), q: fresh() },
    inputs: (name, state: State) => [
      ...(name === "p" ? NAMES.map((it) => ({ kind: "put", name: it })) : []),
      ...(strikes("inputs", state) ? [{ kind: "strike" }] : []),
    ],
    step(_name, state: State, event) {
      if (event.kind === "message") {
        const { message } = event;
        if (typeof message === "string") CHANGES[onMessage]!(state, message);
        else state.heard = message as Set<string>;
        state.isStruck ||= strikes("message", state);
        return { next: state };
      }
      const { kind, name } = event.input as { kind: string; name: string };
      state.isStruck ||= kind === "strike" || strikes("step", state);
      if (kind === "strike") return { next: state };
      CHANGES[onInput]!(state, name);
      const message = sends === "name" ? name : state.heard;
      const isSent = sends === "name" ? name !== "c" : sends === "set" && state.heard.size === 2;
      const seen = seenBy === "history" ? [state] : [];
      return { next: state, sent: isSent ? [{ to: "q", message }] : [], seen };
    },
    restart: (_name, state: State) => ({ ...state, isStruck: strikes("restart", state) }),
    history: { initial: false, after: (was, state: State) => was || strikes("history", state) },
    always: {
      unstruck: { over: "process", holds: (it: State) => !it.isStruck && !strikes("property", it) },
      "never struck": { over: "history", holds: (was) => !was },
    },
  };
}

export async function agreesWithReferenceSearch(numRuns: number) {
  const seen = { violated: 0, merged: 0, kept: 0 };
  await fc.assert(
    fc.property(recipe, async (it) => {
      const crashes = it.seenBy === "restart" ? 1 : 0;
      const bounds = { network: it.network, inputs: { put: it.budget }, crashes };
      const oracle = explore(referenceModel(protocolOf(it), bounds), MAX_STATES);
      fc.pre(oracle.verdict !== "limit");
      const result = await checkProtocol(protocolOf(it), bounds, { reduce: it.reduce });
      expect([result.verdict, result.violation?.steps.length]).toEqual([
        oracle.verdict,
        oracle.violation?.steps.length,
      ]);
      if (result.verdict === "violated") seen.violated++;
      else if (result.notes.some((note) => note.startsWith("Each order"))) seen.kept++;
      else if (it.reduce === false && result.distinct < oracle.distinct) seen.merged++;
    }),
    { numRuns },
  );
  expect(Math.min(seen.violated, seen.merged, seen.kept)).toBeGreaterThan(numRuns / 40);
}
