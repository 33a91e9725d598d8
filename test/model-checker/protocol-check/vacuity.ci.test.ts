/** A check that passes has checked something. Each slip stands beside sound programs like it. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { register } from "../../../linearizability/index.ts";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import {
  assertProtocol,
  checkProtocol,
  checkProtocolUnbounded,
  explore,
  type Model,
  type ProtocolBounds,
  toAll,
  verifyProtocolCertificate,
  withLinearizability,
} from "../../../model-checker/index.ts";
import { protocolProperty } from "../../../model-checker/raft/random/testing/index.ts";
import { runDetailsOf } from "../../tools/run-details.ts";

// biome-ignore lint/suspicious/noExplicitAny: these programs are written as in JavaScript
type Loose = any;

/** Two participants prepare, and the manager notes that in a record, a list and a Set. */
function commit(more: Loose = {}, votes: unknown = {}): AnyProtocol {
  const working = { state: "working", disk: { term: 0, log: [] } };
  return {
    processes: { manager: { ...working, votes }, a: working, b: working },
    inputs: (name, { state }: Loose) => (name !== "manager" && state === "working" ? ["go"] : []),
    step(_name, process: Loose, event) {
      if (event.kind === "input") {
        const disk = { term: 1, log: [{ term: 1, value: "x" }] };
        return { next: { state: "prepared", disk }, sent: toAll(["manager"], { kind: "vote" }) };
      }
      const { votes } = process;
      const now = votes instanceof Set ? votes.add(event.from) : { ...votes, [event.from]: true };
      return { next: { ...process, votes: now } };
    },
    always: { small: { over: "process", holds: ({ disk }: Loose) => disk.term <= 1 } },
    ...more,
  };
}

const claiming = (over: string, holds: (one: Loose, other: Loose) => boolean, view?: unknown) => ({
  always: { claim: { over, holds } },
  ...(view !== undefined && { view }),
});
const onlyState = (_name: string, { state }: Loose) => ({ state });
const onlyTerms = (_name: string, { disk }: Loose) => ({
  log: disk.log.map(({ term }: Loose) => ({ term })),
});
const HIDDEN = claiming("all", (all) => !all.manager.votes?.a, onlyState);
const HISTORY = { initial: [], after: (facts: unknown[], fact: unknown) => [...facts, fact] };

const SOUND: Record<string, AnyProtocol> = {
  "a view that drops an unread field": commit(claiming("pair", (it) => !!it.state, onlyState)),
  "a view that shows a field only at times": commit(
    claiming(
      "pair",
      (one) => one.term !== 0,
      (_: string, { state, disk }: Loose) => (state === "prepared" ? { term: disk.term } : {}),
    ),
  ),
  "a view that is a text": commit(
    claiming(
      "pair",
      (one) => one.length > 3,
      (_: string, { state }: Loose) => state,
    ),
  ),
  "a field that only one process has": commit(claiming("process", (it) => it.votes?.c !== 1)),
  "a flag that must never be set": commit(claiming("process", (it) => !it.error)),
  "a flag that must never be true": commit(claiming("pair", (it) => it.failed !== true)),
  "a list that must stay absent": commit(claiming("process", (it) => !it.errors?.length)),
  "an assertion that a field is absent": commit(
    claiming("process", (it) => {
      assert.equal(it.error, undefined);
      return true;
    }),
  ),
  "a field that only a restart sets": commit({
    ...claiming("process", (it) => it.hasCrashed === true || it.disk.term <= 1),
    restart: (_name: string, process: object) => ({ ...process, hasCrashed: true }),
  }),
  "a read beyond the end of a list": commit(claiming("process", (it) => it.disk.log[3] !== 1)),
  "the fields that only some steps have": commit(
    claiming("step", (it) => it.isCrash || it.seen !== null || it.event.from !== "c"),
  ),
  "libraries that probe each value": commit(
    claiming("pair", (one, other) => {
      expect({ ...one, disk: one.disk }).toEqual(one);
      return JSON.stringify(one) !== `${JSON.stringify(other)}?`;
    }),
  ),
  "the size of any collection": commit(
    claiming("all", ({ manager: { votes } }) => (votes.length ?? votes.size) < 3),
    new Set(),
  ),
  "a walk through fields and items": commit(
    claiming("all", ({ manager: { votes } }) => [...Object.values(votes), ...votes].length < 3),
    new Set(),
  ),
  "a Set": commit(
    claiming("all", ({ manager }) => manager.votes.size < 3 && !manager.votes.has("c")),
    new Set(),
  ),
};

const SLIPS: Record<string, readonly [AnyProtocol, string, ProtocolBounds?]> = {
  "a field that the view drops": [commit(HIDDEN), "votes, which the view always drops"],
  "the same with a Set": [commit(HIDDEN, new Set()), "votes, which the view always drops"],
  "a nested field that the view drops": [
    commit(claiming("pair", (it) => it.log[0]?.value !== "x", onlyTerms)),
    "one.log[…].value, which the view always drops",
  ],
  "a view that returns nothing": [
    commit(
      claiming(
        "pair",
        (one, other) => one === other,
        () => {},
      ),
    ),
    "`view` always returns undefined",
  ],
  "a field of a view that is a text": [
    commit(
      claiming(
        "pair",
        (one) => one.state !== "prepared",
        (_: string, { state }: Loose) => state,
      ),
    ),
    "one is a string",
  ],
  "a misspelt field": [commit(claiming("process", (it) => !it.vots)), "write votes, or"],
  "a field that lies deeper": [
    commit(claiming("process", (it) => !it.term)),
    "in a part of process",
  ],
  "the fields of a Set": [
    commit(
      claiming("all", ({ manager }) => Object.keys(manager.votes).length < 2),
      new Set(),
    ),
    "but a Set has none",
  ],
  "`in` for an item of a Set": [
    commit(
      claiming("all", ({ manager }) => !("a" in manager.votes)),
      new Set(),
    ),
    "no Set has such a field",
  ],
  "all processes as a list": [
    commit(claiming("all", (all) => Array.from(all).length < 2)),
    "processes.length, which is always undefined",
  ],
  "only the names of all processes": [
    commit(claiming("all", (all) => !Object.keys(all).some((it: Loose) => it.state))),
    "never looks into its argument",
  ],
  "a renamed field": [
    commit(claiming("pair", (one, other) => one.phase === other.phase)),
    "one.phase, which is always undefined",
  ],
  "a premise on a field that is never set": [
    commit(claiming("pair", (one, other) => !(one.leads && other.leads))),
    "one.leads, which is always undefined",
  ],
  "a field at the wrong depth": [
    commit(claiming("process", (it) => !(it.term < 0))),
    "process.term, which is always undefined",
  ],
  "a wrong field of a message": [
    commit(claiming("step", ({ event }) => event.message?.type !== "vote")),
    "step.event.message.type",
  ],
  "the length of a Set": [
    commit(
      claiming("all", ({ manager }) => !(manager.votes.length > 1)),
      new Set(),
    ),
    "no Set has such a field",
  ],
  "swapped parameters": [
    commit(claiming("process", (_name, process) => process.state !== "prepared")),
    "name is a string",
  ],
  "a premise on a misspelt name": [
    commit(claiming("process", (it, name) => name !== "manger" || it.disk.term > 1)),
    "never looks into its argument",
  ],
  "a history without a fact": [
    commit({ ...claiming("history", (facts) => facts.length < 2), history: HISTORY }),
    "the history never gets a fact",
  ],
  "a message that is never handled": [
    commit({ step: (...it: [string, Loose, Loose]) => (it[2].from ? null : commit().step(...it)) }),
    "step always returns null for vote",
  ],
  "a step that forgets its new state": [
    commit({ step: (_name: string, next: unknown) => ({ next }) }),
    "no step changes a process",
  ],
  "lies without a liar": [commit({ byzantineMessages: () => [] }), "nobody lies"],
  "a liar without a message": [
    commit({ byzantineMessages: () => [] }),
    "nobody can lie",
    { byzantine: ["b"] },
  ],
};

describe.each(Object.entries(SOUND))("%s", (_, protocol) => {
  test("is verified", async () => {
    expect(await checkProtocol(protocol)).toMatchObject({ gaps: [], strength: "verified" });
  });

  test("passes the unbounded check and random runs", async () => {
    expect(await checkProtocolUnbounded(protocol)).toMatchObject({ strength: "verified" });
    await fc.assert(protocolProperty(protocol), { numRuns: 1, seed: 1 });
  });
});

test.each(Object.entries(SLIPS))("%s is incomplete", async (_, [protocol, gap, bounds]) => {
  await expect(assertProtocol(protocol, bounds)).rejects.toThrow(gap);
  const { gaps, strength } = await checkProtocolUnbounded(protocol, bounds);
  expect([gaps.join(), strength]).toEqual([expect.stringContaining(gap), null]);
});

describe("a field that the view drops", () => {
  const gaps = [expect.stringContaining("which the view always drops")];

  test("is noticed with threads", async () => {
    const result = await checkProtocol(commit(HIDDEN), {}, { threads: 2, threadsFrom: 1 });
    expect(result.gaps).toEqual(gaps);
  });

  test("is noticed by the verifier of a certificate", async () => {
    const { certificate } = await checkProtocolUnbounded(commit(HIDDEN));
    const result = await verifyProtocolCertificate(commit(HIDDEN), {}, certificate!);
    expect(result).toMatchObject({ gaps, strength: null });
  });

  test("is noticed if only the last of many states reads it", async () => {
    const counting: Loose = {
      processes: { a: { count: 0, secret: 1 } },
      inputs: (_name: string, { count }: Loose) => (count < 1200 ? ["add"] : []),
      step: (_name: string, it: Loose) => ({ next: { ...it, count: it.count + 1 } }),
      ...claiming(
        "all",
        ({ a }) => a.count < 1200 || !a.secret,
        (_: string, { count }: Loose) => ({ count }),
      ),
    };
    expect((await checkProtocol(counting)).gaps).toEqual(gaps);
  });
});

describe("protocolProperty", () => {
  const runOnce = async (protocol: AnyProtocol, bounds: ProtocolBounds = {}): Promise<string> => {
    const details = await runDetailsOf(protocolProperty(protocol, bounds), { numRuns: 1, seed: 1 });
    return String(details.errorInstance);
  };

  test("fails if no step has room, or a view drops a field", async () => {
    expect(await runOnce(commit(), { messages: 0 })).toContain("a step cannot happen that sends 1");
    expect(await runOnce(commit(HIDDEN))).toContain("which the view always drops");
  });

  test("fails if no run reaches a witness", async () => {
    const sometimes = { done: { over: "process", holds: (it: Loose) => it.state === "done" } };
    expect(await runOnce(commit({ sometimes }))).toContain('the witness "done" is unreached');
  });
});

test("a linearizable protocol whose clients only write is incomplete", async () => {
  const calling = (calls: readonly Loose[]) =>
    withLinearizability(register, {
      processes: { client: 0 },
      inputs: (_name, done) => (done < calls.length ? ["call"] : []),
      step: (_name, done) => ({ next: done + 1, seen: [{ call: calls[done] }, { answer: 1 }] }),
      always: {},
    });
  const write = { kind: "write", value: 1 };
  await assertProtocol(calling([write, { kind: "read" }]));
  await expect(assertProtocol(calling([write]))).rejects.toThrow("the model checks an answer");
});

describe("explore", () => {
  const counter: Model<Loose> = {
    initial: [{ count: 0 }],
    steps: ({ count }) => [["add", { count: (count + 1) % 3 }]],
    violation: ({ count, error }) => (count > 2 || error ? "too many" : null),
  };

  test("passes a sound model", () => {
    expect(explore(counter).verdict).toBe("exhausted");
  });

  test.each<readonly [Loose, string]>([
    [{ initial: [] }, "there is no initial state"],
    [{ steps: () => [] }, "nothing ever happens"],
    [{ encode: String }, "no step leads to a new state"],
    [{ violation: () => {} }, "violation returns nothing"],
    [{ violation: ({ cuont }: Loose) => (cuont === 2 ? "two" : null) }, "write count, or"],
    [{ sometime: {} }, "there is no sometime"],
    [{ sometimes: { late: async () => false } }, "late must return a boolean"],
  ])("refuses the slip %#", (slip, error) => {
    expect(() => explore({ ...counter, ...slip })).toThrow(error);
  });
});
