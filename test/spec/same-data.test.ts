/** The properties judge values: a kernel that copies its state gets the same verdicts. */
import { expect, it } from "vitest";
import type { Event } from "../../kernel/index.ts";
import { always, type KernelStep, sometimes } from "../../spec/index.ts";
import { sameData } from "../../spec/statement/same-data.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  candidateOf,
  electionTimeout,
  leaderOf,
  oneOfEach,
  server,
} from "../kernel/build.ts";
import { stepOf } from "./build.ts";

/** With the fields in another order. */
function copy<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copy) as T;
  const fields = Object.entries(value).map(([name, field]) => [name, copy(field)]);
  return Object.fromEntries(fields.reverse());
}

it("data is the same only if every part is", () => {
  const value = { a: [1, { b: null }], c: "" };
  expect(sameData(value, copy(value))).toBe(true);
  const others = [null, { a: value.a }, { ...value, d: 0 }, { ...value, a: [1, { b: 0 }] }];
  for (const other of others) expect(sameData(value, other) || sameData(other, value)).toBe(false);
});

it("no property of a step tells a state from its copy", () => {
  const options = { leaseReads: true, maxPendingReads: 1 };
  const read: Event = { kind: "read", read: "r0" };
  const states = [
    leaderOf(3, { log: [1, 2] }),
    after(acknowledgedBy(leaderOf(3), ["n2", "n3"]), [read], options),
    after(server({ leaderId: "n2", leaderContact: true, currentTerm: 2 }), [read]),
    after(server(), [electionTimeout]),
    candidateOf(3),
  ];
  const events = states.map(({ currentTerm }): readonly Event[] => [
    electionTimeout,
    { kind: "campaign" },
    { kind: "read", read: "r1" },
    { kind: "propose-batch", commands: ["a", "b"] },
    { kind: "snapshot-sent", peer: "n2", term: 1, lastIndex: 1 },
    ...oneOfEach.flatMap((it) => [arrival(it), arrival({ ...it, term: currentTerm })]),
  ]);
  const verdicts = (step: KernelStep): readonly string[] =>
    [
      ...always.filter((it) => it.over === "step" && !it.holds(step)),
      ...sometimes.filter((it) => it.over === "step" && it.reached(step)),
    ].map(({ name }) => name);
  for (const [at, state] of states.entries()) {
    for (const step of events[at]!.map((event) => stepOf(state, event, options))) {
      expect(verdicts({ ...step, after: copy(step.after) })).toEqual(verdicts(step));
    }
  }
});
