/** The client leaves a frozen server, and bears with a slow one. All times are virtual. */
import * as Clock from "effect/Clock";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import * as TestClock from "effect/testing/TestClock";
import { describe, expect, it } from "vitest";
import { type Client, type ClientOptions, clientOver } from "../../../service/client/client.ts";
import type { Attempt } from "../../../service/client/outcome.ts";
import type { Outgoing, Send } from "../../../service/client/send.ts";

const URLS = [1, 2, 3, 4, 5].map((at) => `http://n${at}`);
const LEADER = "http://n1";
const body = { key: "a", value: "x", revision: 1, previous: 0 };
const ok = Effect.succeed<Attempt>({ kind: "answer", status: 200, body });
const refuse = (code: string) =>
  Effect.succeed<Attempt>({ kind: "answer", status: 503, body: { code, detail: code } });

type Script = (sent: { isLeader: boolean; isProbe: boolean; now: number }) => ReturnType<Send>;

/** Runs `use` with a client that knows its leader. `sent` has its requests apart from sessions. */
async function play(
  script: Script,
  use: (client: Client) => Effect.Effect<unknown, unknown>,
  options: Partial<ClientOptions> = {},
) {
  const sent: (Outgoing & { url: string; now: number })[] = [];
  let sessions = 0;
  let hasLeader = false;
  const send: Send = (url, request) =>
    Effect.flatMap(Clock.currentTimeMillis, (now) => {
      if (!hasLeader || request.path === "/v1/sessions") {
        const opened = { ...body, client: request.path === "/v1/sessions" ? ++sessions : 0 };
        return Effect.succeed({ kind: "answer", status: 200, body: opened, leader: LEADER });
      }
      sent.push({ ...request, url, now });
      return script({ isLeader: url === LEADER, isProbe: request.path === "/ready", now });
    });
  const client = clientOver(send, { endpoints: URLS.slice(0, 3), ...options });
  const run = Effect.gen(function* () {
    yield* client.put("first", "x");
    hasLeader = true;
    const ended = Effect.zip(Effect.catch(use(client), Effect.succeed), Clock.currentTimeMillis);
    const fiber = yield* Effect.forkChild(ended);
    yield* TestClock.adjust("60 seconds");
    return yield* Fiber.join(fiber);
  });
  const [end, endedAt] = await Effect.runPromise(Effect.provide(run, TestClock.layer()));
  expect(
    sent.filter(({ now }) => now > endedAt),
    "requests after the call",
  ).toEqual([]);
  const calls = sent.filter(({ path }) => path !== "/ready");
  return { end, endedAt, calls, probes: sent.length - calls.length };
}

const put = (client: Client) => client.put("a", "x");
const get = (client: Client) => client.get("a");
const puts = (client: Client) => Effect.replicateEffect(put(client), 20, { concurrency: 20 });

const ELECTED_AT = 1230;
const frozen: Script = ({ isLeader, now }) => {
  if (isLeader) return Effect.never;
  return now < ELECTED_AT ? refuse("not-ready") : ok;
};

describe.each([3, 5])("a frozen leader of %i", (voters) => {
  const endpoints = URLS.slice(0, voters);

  it.each([
    ["writes", put, 1],
    ["concurrent writes", puts, 20],
    ["reads", get, 1],
  ])("delays %s only until the next is elected", async (_, call, count) => {
    const use = (client: Client) =>
      Effect.replicateEffect<unknown, unknown, never>(call(client), 6);
    const { end, endedAt, calls, probes } = await play(frozen, use, { endpoints });
    expect(end).toHaveLength(6);
    expect(endedAt).toBe(1250);
    expect(calls).toHaveLength(7 * count);
    // However many calls wait.
    expect(probes).toBeLessThan(23 * voters);
  });
});

it("is no more patient with a frozen leader after a follower has held a read", async () => {
  const holding: Script = ({ isLeader, isProbe, now }) => {
    if (now === 0 && isLeader) return refuse("not-leader");
    if (isLeader) return Effect.never;
    if (now >= ELECTED_AT) return ok;
    return isProbe ? refuse("not-ready") : Effect.delay(ok, ELECTED_AT - now);
  };
  const { calls, endedAt } = await play(holding, (it) => Effect.replicateEffect(get(it), 3));
  expect(calls.some(({ url, now }) => url === LEADER && now >= ELECTED_AT)).toBe(true);
  expect(endedAt).toBe(ELECTED_AT + 200);
});

it("leaves a leader that answers, but has lost its quorum", async () => {
  const cutOff: Script = (it) => (it.isLeader && it.isProbe ? refuse("not-ready") : frozen(it));
  expect(await play(cutOff, put)).toMatchObject({ end: { revision: 1 }, endedAt: 1250 });
});

it("sends both copies of a write under one number of one session", async () => {
  const { calls } = await play(frozen, put);
  expect(calls.map((it) => it.idempotencyKey)).toEqual(["1.2", "1.2"]);
});

it.each<[string, Parameters<typeof play>[1], Partial<ClientOptions>]>([
  ["a write without a session", put, { sessions: false }],
  ["a call without retries", put, { retry: false }],
])("sends no second copy of %s", async (_, use, options) => {
  const { calls, probes } = await play(frozen, use, options);
  expect([calls.length, probes]).toEqual([1, 0]);
});

it.each<[string, Parameters<typeof play>[1], Partial<ClientOptions>]>([
  ["a write without a session", (client) => Effect.delay(put(client), 100), { sessions: false }],
  ["a change of the members", (client) => client.members.remove("n3"), {}],
  ["a backup", (client) => client.backup(), {}],
])("sends %s once, past a frozen leader", async (_, use, options) => {
  const { calls, endedAt } = await play(frozen, use, options);
  expect(calls.map(({ url }) => url === LEADER)).toEqual([false]);
  expect(endedAt).toBe(1250);
});

it("calls a server unavailable that does not answer the only attempt of a call", async () => {
  const { end } = await play(frozen, get, { retry: false });
  expect(end).toMatchObject({ _tag: "Failed", code: "unavailable" });
});

it("sends a slow call once if its server is ready, and gets used to the pace", async () => {
  const slow: Script = ({ isProbe }) => (isProbe ? ok : Effect.delay(ok, 1400));
  const one = await play(slow, put);
  const five = await play(slow, (client) => Effect.replicateEffect(put(client), 5));
  expect([five.endedAt, five.calls.length, five.probes]).toEqual([7000, 5, one.probes]);
});

it.each([
  ["does not answer", Effect.never],
  ["is overloaded", refuse("overloaded")],
  ["has a smaller limit", refuse("too-large")],
])("takes the late answer of a suspected server whose substitute %s", async (_, second) => {
  const script: Script = ({ isLeader, isProbe }) => {
    if (isLeader) return Effect.delay(ok, 2900);
    return isProbe ? ok : second;
  };
  expect(await play(script, put)).toMatchObject({ end: { revision: 1 }, endedAt: 2900 });
});

it("awaits both copies of a write at the data limit, so that its failure is certain", async () => {
  const script: Script = ({ isLeader, isProbe }) => {
    if (isLeader) return Effect.delay(refuse("data-limit"), 6000);
    return isProbe ? ok : refuse("data-limit");
  };
  const end = { _tag: "Failed", code: "data-limit" };
  expect(await play(script, put)).toMatchObject({ end, endedAt: 6000 });
});

it("does not renumber a refused write whose second copy may have taken effect", async () => {
  const script: Script = ({ isLeader, isProbe }) => {
    if (isLeader) return Effect.delay(refuse("session-expired"), 1000);
    return isProbe ? ok : Effect.never;
  };
  const { end, calls } = await play(script, put);
  expect(end).toMatchObject({ _tag: "Unknown" });
  expect(calls.map((it) => it.idempotencyKey)).toEqual(["1.2", "1.2"]);
});
