/** Assertions, saved traces, random runs and linearizability, as a user's tests call them. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Mistakes, outbox, bounds as two } from "../../../examples/protocols/outbox.ts";
import { type Data, type RegisterInput, register } from "../../../linearizability/index.ts";
import {
  assertProtocol,
  type ClientFact,
  checkProtocol,
  type Protocol,
  replayProtocol,
  withLinearizability,
} from "../../../model-checker/index.ts";
import { protocolProperty } from "../../../model-checker/raft/random/testing/index.ts";
import { runDetailsOf } from "../../tools/run-details.ts";

const bounds = { ...two, inputs: { place: 1 } };
const traceOf = (mistakes: Mistakes): Promise<string> =>
  assertProtocol(outbox(mistakes), bounds).then(
    () => "",
    (error) => error.traceText(),
  );

test("an outbox that sends once is right only if no message is lost", async () => {
  const once = outbox({ sendsOnce: true });
  await expect(assertProtocol(once, bounds)).rejects.toThrow(/every order is charged.*lost on/s);
  await assertProtocol(once, { ...bounds, loss: false });
  await assertProtocol(outbox(), bounds);
});

test("a vacuous check fails", async () => {
  const sometimes = { never: { over: "process", holds: () => false } } as const;
  await expect(assertProtocol({ ...outbox(), sometimes }, bounds)).rejects.toThrow("unreached");
  await expect(assertProtocol(outbox(), { inputs: { place: 0 } })).rejects.toThrow("nothing ever");
});

test("a property over steps sees a delivery that changes nothing", async () => {
  const protocol: Protocol<number, string> = {
    processes: { a: 0 },
    packets: [{ from: "a", to: "a", message: "ignored" }],
    step: (_name, next) => ({ next }),
    always: { changes: { over: "step", holds: ({ before, next }) => before !== next } },
  };
  expect((await checkProtocol(protocol)).violation?.steps).toHaveLength(1);
  await expect(fc.assert(protocolProperty(protocol))).rejects.toThrow("Property failed");
});

describe("a saved trace", () => {
  test.each([{ forgetsIds: true }, { sendsOnce: true }])("fails until %j is fixed", async (bug) => {
    const trace = await traceOf(bug);
    expect(() => replayProtocol(outbox(bug), trace)).toThrow("Violated");
    replayProtocol(outbox(), trace);
  });

  test("does not pass silently once it no longer fits", async () => {
    const trace = await traceOf({ forgetsIds: true });
    const idle = { ...outbox(), inputs: () => [] };
    expect(() => replayProtocol(idle, trace)).toThrow("Step 1 of the trace cannot happen");
    replayProtocol(idle, trace, { impossibleStep: 1 });
    expect(() => replayProtocol({ ...outbox(), always: {} }, trace)).toThrow("no such property");
    expect(() => replayProtocol(outbox(), "{}")).toThrow("not the text of a saved trace");
  });
});

describe("random runs", () => {
  test("shrink a failure, which fast-check's seed and path repeat", async () => {
    const property = () => protocolProperty(outbox({ forgetsIds: true }), two);
    const { errorInstance, seed, counterexamplePath } = await runDetailsOf(property(), {
      numRuns: 5000,
    });
    expect(String(errorInstance)).toMatch(/no order is charged twice, by [78] steps/);
    const again = await runDetailsOf(property(), { seed, path: counterexamplePath ?? "" });
    expect([again.numRuns, String(again.errorInstance)]).toEqual([1, String(errorInstance)]);
  });

  test("name what they did not evaluate", async () => {
    const property = protocolProperty(outbox(), bounds, { steps: 20 });
    await fc.assert(property, { numRuns: 20 });
    expect(property.coverage()).toMatchObject({
      runs: 20,
      gaps: [],
      notEvaluated: ["every order is charged"],
    });
    expect(() => protocolProperty({ ...outbox(), always: {} })).toThrow("always is empty");
  });
});

describe("withLinearizability", () => {
  type Report = readonly [client: string, ClientFact<RegisterInput, Data>];
  const write = { call: { kind: "write", value: 1 } } as const;
  const read = { call: { kind: "read" } } as const;
  const [none, one] = [{ answer: null }, { answer: 1 }];
  const a = (fact: Report[1]): Report => ["a", fact];
  const b = (fact: Report[1]): Report => ["b", fact];

  /** A token makes the clients report in this order. */
  const scripted = (reports: readonly Report[]) =>
    withLinearizability(register, {
      processes: { a: 0, b: 0 },
      packets: [{ from: "a", to: "a", message: 0 }],
      step(_name, next, event) {
        const at = event.kind === "message" ? event.message : 0;
        const sent = reports.slice(at + 1, at + 2).map(([to]) => ({ to, message: at + 1 }));
        return { next, sent, seen: [reports[at]![1]] };
      },
      always: {},
    });

  test.each<[string, Report[], string]>([
    ["a read during a write", [a(write), b(read), a(none), b(none)], "exhausted"],
    ["a read of an open write", [a(write), b(read), b(one)], "exhausted"],
    [
      "a write that timed out",
      [a({ ...write, id: 1 }), a(read), a(none), a(read), a(one)],
      "exhausted",
    ],
    ["a stale read", [a(write), a(none), b(read), b(none)], "Violated: linearizable, by 4"],
    ["a read that goes back", [a(write), b(read), b(one), b(read), b(none)], "by 5 steps"],
    ["an answer without a call", [a(none)], "fits no open call"],
    ["an ambiguous answer", [a(write), a(read), a(none)], "give each an id"],
    ["no answer", [a(write)], '"a call is answered" is unreached'],
  ])("judges %s", async (_, reports, words) => {
    expect(await assertProtocol(scripted(reports)).then((it) => it.verdict, String)).toContain(
      words,
    );
  });
});
