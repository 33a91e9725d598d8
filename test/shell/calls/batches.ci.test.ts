/** Calls that share a request, between two stubs of servers. */
import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import * as Effect from "effect/Effect";
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { holdsWithin, systemClock } from "../../../shell/base/clock.ts";
import { OutcomeUnknown, Refused, TransportError } from "../../../shell/base/errors.ts";
import { encodedAnswer } from "../../../shell/calls/answer-format.ts";
import { CALLS } from "../../../shell/calls/batch-format.ts";
import { isExactAsJson } from "../../../shell/calls/plain-response.ts";
import { CALL, QueueFull } from "../../../shell/interfaces/link.ts";
import { stub } from "../../service/api/host.ts";
import type { Asked, ScriptedAnswer } from "../scripts.ts";
import { commandsIn, forwarding } from "./forwarding-stub.ts";

const maxMessageBytes = 50_000;
const fits = (it: unknown) => Buffer.byteLength(JSON.stringify(it)) <= maxMessageBytes;

function pair(responseTo = (command: string): unknown => command, delayOf = (_: string) => 0) {
  const [taken, requests]: [string[], unknown[]] = [[], []];
  const hooks = { ask: (asked: Asked, _name: unknown): Asked => asked };
  let answer: ScriptedAnswer;
  const leader = stub({
    propose: (command) => {
      if (command === "bad")
        return Effect.fail(new Refused({ reason: "malformed", leaderId: "n2" }));
      taken.push(command);
      const response = Effect.succeed(responseTo(command) as never);
      return delayOf(command) > 0 ? Effect.delay(response, delayOf(command)) : response;
    },
  });
  const { taker } = forwarding(
    leader,
    { ask: () => Effect.never, serveCalls: (it) => (answer = it) },
    { maxMessageBytes },
  );
  const ask = (_: string, request: unknown) => {
    requests.push(request);
    const asked = Effect.map(answer("n1", request), (it) => (fits(it) ? it : null));
    return hooks.ask(asked, Object(request)[CALL]);
  };
  const status = Effect.map(leader.status, (it) => ({ ...it, leaderId: "n2" }));
  const follower = forwarding(stub({ status }), { ask, serveCalls() {} }, { maxMessageBytes });
  const call = (command: string, signal?: AbortSignal): Promise<unknown> =>
    Effect.runPromise(follower.propose(command), { signal }).catch((it) => it._tag ?? "aborted");
  const all = (...commands: string[]) => Promise.all(commands.map((it) => call(it)));
  return { taken, requests, hooks, call, all, taker };
}

it("the calls of one turn share a request, and one that fails harms no other", async () => {
  const { all, requests } = pair((it) => (it === "function" ? Number : it));
  expect(await all("a", "bad", "function", "b")).toEqual(["a", "Refused", "OutcomeUnknown", "b"]);
  expect(requests).toHaveLength(1);
});

it("each call gets its own reply, in whatever order the leader answers them", async () => {
  const { all } = pair(String, Number);
  const commands = fc.array(fc.constantFrom("0", "1", "4", "bad"), { minLength: 2 });
  const property = fc.property(commands, async (batch) => {
    expect(await all(...batch)).toEqual(batch.map((it) => (it === "bad" ? "Refused" : it)));
  });
  await fc.assert(property, { numRuns: 20 });
});

it("no request outgrows the transport, and the order is kept", async () => {
  const { all, requests, taken } = pair();
  const commands = Array.from({ length: 40 }, (_, at) => "\0".repeat(at * 20));
  expect(await all(...commands)).toEqual(commands);
  expect([taken, requests.every(fits)]).toEqual([commands, true]);
});

it("responses that fit only one by one all arrive, beside one that never fits", async () => {
  const text = (length: string) => "€".repeat(Number(length));
  const lengths = ["9000", "9001", "9002", ...Array(40).fill("900"), "1"];
  expect(await pair(text).all("90000", ...lengths)).toEqual([
    "OutcomeUnknown",
    ...lengths.map(text),
  ]);
});

it("a large response that cannot be fetched is unknown, not refused", async () => {
  const { all, hooks } = pair((it) => "x".repeat(Number(it)));
  const notSent = Effect.fail(new TransportError({ message: "no connection" }));
  hooks.ask = (asked, name) => (name === CALLS.kept ? notSent : asked);
  expect(await all("30000", "1")).toEqual(["OutcomeUnknown", "x"]);
});

it("a fetch that finds its queue full is repeated, and a leader that stops waits for it", async () => {
  const { all, hooks, taker } = pair((it) => "x".repeat(Number(it)));
  const order: string[] = [];
  let stopping: Promise<unknown> | undefined;
  hooks.ask = (asked, name) => {
    if (name !== CALLS.kept || order.push("fetch") > 1) return asked;
    stopping = holdsWithin(systemClock, 60_000, taker.hasHandedOut).then(() => order.push("stop"));
    return Effect.fail(new QueueFull({ message: "full" }));
  };
  expect(await all("30000", "1")).toEqual(["x".repeat(30000), "x"]);
  await stopping;
  expect(order).toEqual(["fetch", "fetch", "stop"]);
});

it.each([
  [10, false],
  [1000, true],
])(
  "of %i large responses that nobody fetches in time, some are dropped: %s",
  async (count, areDropped) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const { all, hooks } = pair(() => "x".repeat(30000));
    let fetches = 0;
    hooks.ask = (asked, name) =>
      name === CALLS.kept && ++fetches ? Effect.delay(asked, 3000) : asked;
    const calls = all(...Array(count).fill("a"));
    while (fetches < count) await setImmediate();
    await vi.advanceTimersByTimeAsync(3000);
    expect((await calls).includes("OutcomeUnknown")).toBe(areDropped);
  },
);

it("a request sees no caller's context", async () => {
  const { call, hooks } = pair();
  const context = new AsyncLocalStorage();
  const seen: unknown[] = [];
  hooks.ask = (asked) => Effect.tap(asked, Effect.succeed(seen.push(context.getStore())));
  await Promise.all(["a", "b"].map((it) => context.run(it, call, it)));
  expect(seen).toEqual([undefined]);
});

it.each([
  ["is lost", Effect.fail(new OutcomeUnknown({ message: "lost" }))],
  ["lacks a reply", Effect.succeed({ [CALL]: encodedAnswer({ value: ['"b"'] }) })],
  ["has other values", Effect.succeed({ [CALL]: encodedAnswer({ value: [null, "{"] }) })],
])("if the answer %s, each call is unknown, and none is sent again", async (_, answer) => {
  const { all, hooks, taken } = pair();
  hooks.ask = (asked) => Effect.andThen(asked, answer as Asked);
  expect(await all("a", "b")).toEqual(["OutcomeUnknown", "OutcomeUnknown"]);
  expect(taken).toEqual(["a", "b"]);
});

it("an abort ends only its own call, before or after the request", async () => {
  const { call, hooks, requests } = pair();
  const [early, late] = [new AbortController(), new AbortController()];
  const abort = Effect.promise(() => setImmediate().then(() => late.abort()));
  hooks.ask = (asked) => Effect.andThen(abort, asked);
  const calls = [call("a", early.signal), call("b", late.signal), call("c")];
  early.abort();
  expect(await Promise.all(calls)).toEqual(["aborted", "aborted", "c"]);
  expect(requests.map(commandsIn)).toEqual([["b", "c"]]);
});

it("a request ends with its last caller", async () => {
  const { call, hooks } = pair();
  const [ended, abort] = [vi.fn(), new AbortController()];
  hooks.ask = () => Effect.ensuring(Effect.never, Effect.sync(ended));
  const calls = [call("a", abort.signal), call("b", abort.signal)];
  await setImmediate();
  abort.abort();
  await Promise.all(calls);
  expect(ended).toHaveBeenCalledOnce();
});

it("a response goes as JSON only if that gives the same as a clone", async () => {
  const shared = {};
  const odd = [-0, NaN, [shared, shared], { a: undefined }, Object.assign(Array(1), { a: 1 })];
  expect(odd.filter((it) => isExactAsJson(it))).toEqual([]);
  expect(isExactAsJson({ a: [1, null, { b: "\ud800" }], c: true })).toBe(true);
  const kinds = { withDate: true, withMap: true, withSparseArray: true, withBoxedValues: true };
  const property = fc.property(fc.anything(kinds), (it) => {
    if (isExactAsJson(it))
      expect(JSON.parse(JSON.stringify(it))).toStrictEqual(structuredClone(it));
  });
  await fc.assert(property, { seed: 1 });
});
