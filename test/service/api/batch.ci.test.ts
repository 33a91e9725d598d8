/** `POST /v1/batch` on a real server, and through a follower. */
import * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import { afterEach, expect, it } from "vitest";
import { operations } from "../../../service/api/operations.ts";
import { NotLeader, OutcomeUnknown } from "../../../shell/base/errors.ts";
import type { ScriptedAnswer } from "../../shell/scripts.ts";
import { committing, type Hosted, host, hostOwn, stub } from "./host.ts";

const running: Hosted[] = [];
afterEach(() => Promise.all(running.splice(0).map((it) => it.close())));

async function started(starting: Promise<Hosted>): Promise<Hosted> {
  running.push(await starting);
  return starting;
}

async function post({ api }: Hosted, path: string, body: unknown, headers = {}) {
  const init = { method: "POST", headers: { "content-type": "application/json", ...headers } };
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const response = await fetch(`${api.url}${path}`, { ...init, body: text });
  return (await response.json()) as { code?: string; client?: number };
}

async function results(hosted: Hosted, commands: readonly object[]) {
  const answer = await post(hosted, "/v1/batch", { commands });
  return Schema.decodeUnknownSync(operations.keys.batch.answer)(answer).results;
}

const codes = async (hosted: Hosted, commands: readonly object[]) =>
  (await results(hosted, commands)).map((it) => ("code" in it ? it.code : "done"));

const count = { op: "increment", key: "n", by: 1 };
const counts = (length: number) => Array.from({ length }, () => count);

it("each command of a batch succeeds or fails alone", async () => {
  const own = await started(hostOwn());
  const all = await results(own, [
    { op: "put", key: "a", value: "1" },
    { op: "put", key: "a", value: "2", expected: null },
    { op: "get", key: "a" },
    { op: "put", key: "a", value: 3 },
    { op: "delete", key: "a", other: 1 },
    { ...count, idempotencyKey: 1.1 },
    { ...count, idempotencyKey: "99.1" },
    { op: "put", key: "a", value: "4", expectedRevision: 1 },
    { op: "increment", key: "a", by: 2 },
    { op: "delete", key: "a" },
  ]);
  expect(all).toMatchObject([
    { status: 200, revision: 1, previous: 0 },
    { status: 409, code: "conflict" },
    ...Array.from({ length: 4 }, () => ({ status: 400, code: "malformed" })),
    { status: 404, code: "unknown-session" },
    { status: 200, revision: 2, previous: 1 },
    { status: 200, value: 6 },
    { status: 200, revision: 0, previous: 3 },
  ]);
});

it("a batch that is sent twice takes effect once in each session", async () => {
  const own = await started(hostOwn());
  const sessions = await Promise.all([1, 2].map(() => post(own, "/v1/sessions", {})));
  const commands = sessions.map(({ client }) => ({ ...count, idempotencyKey: `${client}.1` }));
  const first = await results(own, commands);
  expect(await results(own, [...commands, count])).toMatchObject([...first, { value: 3 }]);
});

it("a batch with the header Idempotency-Key is refused, and has no effect", async () => {
  const own = await started(hostOwn());
  const headers = { "idempotency-key": `${(await post(own, "/v1/sessions", {})).client}.1` };
  expect((await post(own, "/v1/batch", { commands: [count] }, headers)).code).toBe("malformed");
  expect(await results(own, [count])).toMatchObject([{ value: 1 }]);
});

it("a body that is no list of flat commands is refused whole", async () => {
  const own = await started(hostOwn());
  const deep = `{"commands":[{"op":${"[".repeat(100_000)}${"]".repeat(100_000)}}]}`;
  const lists = [undefined, [], "a", count, [count, null], [count, [count]]];
  for (const body of [deep, ...lists.map((commands) => ({ commands }))]) {
    expect((await post(own, "/v1/batch", body)).code).toBe("malformed");
  }
  expect((await post(own, "/v1/batch", { commands: counts(257) })).code).toBe("too-large");
  expect((await results(own, counts(256))).at(-1)).toMatchObject({ value: 256 });
});

it("each command counts for the rate limit", async () => {
  const own = await started(hostOwn({ limits: { rate: { perSecond: 1e-6, burst: 2 } } }));
  expect(await codes(own, counts(4))).toEqual(["done", "done", "rate-limited", "rate-limited"]);
});

it("each command counts as a waiting request, until the batch is answered", async () => {
  const own = await started(hostOwn({ limits: { maxConcurrent: 4 } }));
  expect(await codes(own, counts(3))).toEqual(["done", "done", "overloaded"]);
  expect(await results(own, counts(2))).toMatchObject([{ value: 3 }, { value: 4 }]);
});

it("a command of unknown outcome is told from one that was refused", async () => {
  const errors = [new OutcomeUnknown({ message: "?" }), new NotLeader({ leaderId: null })];
  const propose = () => Effect.fail(errors.shift() as NotLeader);
  expect(await results(await started(host(stub({ propose }))), counts(2))).toMatchObject([
    { code: "outcome-unknown" },
    { code: "not-leader", leader: null },
  ]);
});

it("a follower forwards a batch once, and the leader's limit counts its commands", async () => {
  let [answer, asked]: [ScriptedAnswer | null, number] = [null, 0];
  const ask = (_: string, request: unknown) => {
    asked++;
    return (answer as ScriptedAnswer)("n2", JSON.parse(JSON.stringify(request)));
  };
  const peers = (serve: (it: ScriptedAnswer) => void) => ({ ask, serve });
  const serve = (it: ScriptedAnswer): void => {
    answer = it;
  };
  await started(host(committing().server, { peers: peers(serve), limits: { maxConcurrent: 2 } }));
  const status = Effect.map(stub({}).status, (it) => ({ ...it, id: "n2", leaderId: "n1" }));
  const follower = await started(host(stub({ status }), { peers: peers(() => {}) }));
  for (const round of [1, 2]) {
    expect(await codes(follower, counts(3))).toEqual(["done", "done", "overloaded"]);
    expect(asked).toBe(round);
  }
});
