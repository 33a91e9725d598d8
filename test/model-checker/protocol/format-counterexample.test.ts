import { expect, it } from "vitest";
import { formatCounterexample } from "../../../model-checker/protocol/format-counterexample.ts";

const set = (...members: unknown[]) => new Set(members);
const map = (entries: object) => new Map(Object.entries(entries));

it.each([
  ["acks: Set {add c}", { acks: set("a", "b"), n: 1 }, { acks: set("a", "b", "c"), n: 1 }],
  ["Set {delete -1, add {n: 1}}", set(-1, 2), set(2, { n: 1 })],
  ["Map {delete a, set c => 4, set d => 5}", map({ a: 1, b: 2, c: 3 }), map({ b: 2, c: 4, d: 5 })],
  ["Map {at x (Set {add b})}", map({ x: set("a"), y: 1 }), map({ x: set("a", "b"), y: 1 })],
  [
    "slots[1].acks: Set {add b}, slots[1].n: 2",
    { slots: [0, { acks: set("a"), n: 1, same: 0 }] },
    { slots: [0, { acks: set("a", "b"), n: 2, same: 0 }] },
  ],
  // Edits cannot show another order, another kind of value, or one of two members that look alike.
  ["Set {b, a, c}", set("a", "b"), set("b", "a", "c")],
  ["acks: Set {a}", { acks: null }, { acks: set("a") }],
  ["Set {{}, {}}", set({}), set({}, {})],
  ["votes: {a: 1, b: 1}", { votes: { a: 1 } }, { votes: { a: 1, b: 1 } }],
  ["[1, 3]", [1, 2], [1, 3]],
  ["counts: {constructor: 1}", { counts: {} }, { counts: { constructor: 1 } }],
])("a step shows its change as %s", (text, before: unknown, next: unknown) => {
  const protocol = { processes: { x: before }, step: () => ({ next }), always: {} };
  const state = { processes: { x: next }, packets: [], history: null, spent: {} };
  const action = { kind: "input", name: "x", input: "go" } as const;
  expect(formatCounterexample(protocol, [{ action, state }])).toEqual([`1. x: go  -> ${text}`]);
});
