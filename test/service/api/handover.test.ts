/** What a follower answers while leadership changes hands. */
import * as Effect from "effect/Effect";
import { expect, it, onTestFinished } from "vitest";
import { NotLeader, OutcomeUnknown, Refused, TransportError } from "../../../shell/base/errors.ts";
import { committing, host, stub } from "./host.ts";

type Answer = Effect.Effect<unknown, TransportError | OutcomeUnknown>;

const refusal = (code: string) => ({ status: 503, code, detail: code });
const written = (revision: number) => ({ status: 200, revision, previous: 0 });
const results = (...all: object[]): Answer => Effect.succeed({ value: { results: all } });
const commands = ["a", "b", "c", "d"].map((key) => ({ op: "increment", key, by: 1 }));

/** n1, which follows n2 until that has given its first answer, and then `next`. */
async function follower(answers: Answer[], next = "n3", parts: Parameters<typeof stub>[0] = {}) {
  const asked: { peer: string; body: unknown }[] = [];
  const status = Effect.map(stub({}).status, (it) => {
    const leaderId = asked.length === 0 ? "n2" : next;
    return { ...it, lastIndex: 1, leaderId, role: leaderId === it.id ? "leader" : it.role };
  });
  const withTerm = Effect.map(status, (it) => ({ ...it, term: it.leaderId === "n2" ? 1 : 2 }));
  const ask = (peer: string, request: unknown): Answer => {
    asked.push({ peer, body: Object(request).body });
    return (answers[asked.length - 1] ?? answers.at(-1)) as Answer;
  };
  const { api, close } = await host(stub({ status: withTerm, ...parts }), {
    peers: { ask, serve: () => {} },
    handoverMs: 150,
    knownAddresses: new Map([["n2", { peer: "n2:1", client: "http://n2" }]]),
  });
  onTestFinished(close);
  const call = async (method: string, path: string, body?: object) => {
    const headers = { "content-type": "application/json", connection: "close" };
    const response = await fetch(api.url + path, { method, headers, body: JSON.stringify(body) });
    return { ...Object(await response.json()), hint: response.headers.get("quorate-leader") };
  };
  const put = () => call("PUT", "/v1/kv/a", { value: "x" });
  return { asked, call, put, batch: () => call("POST", "/v1/batch", { commands }) };
}

const unsent = Effect.fail(new TransportError({ message: "refused" }));
const broken = Effect.fail(new OutcomeUnknown({ message: "reset" }));
const transferring = Effect.succeed(refusal("transferring"));

it.each([
  ["is transferring", transferring],
  ["has stepped down", Effect.succeed(refusal("not-leader"))],
  ["has gone", unsent],
])("a write goes to the next leader if the last %s", async (_, first) => {
  const { put, asked } = await follower([first, Effect.succeed({ value: written(7) })]);
  expect(await put()).toMatchObject({ revision: 7 });
  expect(asked.map(({ peer }) => peer)).toEqual(["n2", "n3"]);
});

it("a follower that takes over makes the write itself, and names no former leader", async () => {
  const { propose, read } = committing().server;
  const { put } = await follower([transferring], "n1", { propose, read });
  expect(await put()).toMatchObject({ revision: 1, hint: null });
});

it.each([
  ["may have taken effect", broken, "n3", "outcome-unknown", 1],
  ["cannot reach a leader that stays", unsent, "n2", "not-leader", 1],
  ["meets a transfer without end", transferring, "n2", "transferring", 3],
])("a write fails if it %s", async (_, answer, next, code, attempts) => {
  const { put, asked } = await follower([answer], next);
  expect(await put()).toMatchObject({ code });
  expect(asked).toHaveLength(attempts);
});

const unknown = refusal("outcome-unknown");
const partly = results(written(1), refusal("transferring"), unknown, refusal("not-leader"));

it("a batch repeats only its refused commands", async () => {
  const { batch, asked } = await follower([partly, results(written(2), written(3))]);
  expect((await batch()).results).toEqual([written(1), written(2), unknown, written(3)]);
  expect(asked[1]).toEqual({ peer: "n3", body: { commands: [commands[1], commands[3]] } });
});

it.each([
  ["overloaded", Effect.succeed(refusal("overloaded"))],
  ["outcome-unknown", broken],
])("a batch keeps its results if the rest is %s", async (code, second) => {
  const { batch } = await follower([partly, second]);
  expect((await batch()).results).toMatchObject([written(1), { code }, unknown, { code }]);
});

it.each([
  new NotLeader({ leaderId: null }),
  new Refused({ reason: "leader-lost", leaderId: null, detail: "lost" }),
])("a read is repeated after $_tag", async (error) => {
  let reads = 0;
  const read = Effect.suspend(() => (reads++ === 0 ? Effect.fail(error) : stub({}).stale));
  const { call } = await follower([], "n2", { read });
  expect(await call("GET", "/v1/kv")).toMatchObject({ items: [] });
});

it("a write is repeated if the term's leader becomes known just after its refusal", async () => {
  let leaderId: string | null = null;
  const status = Effect.map(stub({}).status, (it) => ({ ...it, lastIndex: 1, leaderId }));
  // It is the last question before a write is refused.
  const whyNot = () => {
    leaderId = "n3";
    return null;
  };
  const answers = [Effect.succeed({ value: written(7) })];
  const { put } = await follower(answers, "n3", { status, whyNot });
  expect(await put()).toMatchObject({ revision: 7 });
});
