/** The service honours a condition or refuses its request, at a leader and at a follower alike. */
import { request as httpRequest, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import * as Effect from "effect/Effect";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { makePromiseClient } from "../../service/client/index.ts";
import type { Service } from "../../service/service.ts";
import type { ScriptedAnswer } from "../shell/scripts.ts";
import { committing, host } from "./api/host.ts";
import { cleanUp, cluster, inOrder, onCleanUp } from "./in-process.ts";

let services: readonly Service[];
beforeAll(async () => {
  services = await inOrder(await cluster());
});
afterAll(cleanUp);

type Asked = readonly [line: string, body?: string | undefined, headers?: Record<string, string>];

/** Sends the body as it is written. `line` is `METHOD PATH`. */
async function ask(at: number, ...[line, body, more]: Asked) {
  const [method, path] = line.split(" ");
  const ofBody = body && { "content-type": "application/json", "content-length": body.length };
  const headers = { authorization: "Bearer admin", ...ofBody, ...more };
  const answer = await new Promise<IncomingMessage>((resolve, reject) =>
    httpRequest(services[at]!.api.url + path, { method, headers }, resolve)
      .on("error", reject)
      .end(body),
  );
  return {
    status: answer.statusCode,
    headers: answer.headers,
    body: JSON.parse(await text(answer)),
  };
}

const LOCK = "/v1/kv/lock";
const CARL = '{"value":"carl"}';
const DATE = "Sat, 01 Jan 2000 00:00:00 GMT";
const batchOf = (...commands: string[]): string => `{"commands":[${commands.join()}]}`;
const DELETE = '{"op":"delete","key":"lock"}';

describe.each([
  ["the leader", 0],
  ["a follower", 1],
])("%s", (_, at) => {
  it.each<[line: string, body: string | undefined, headers: object, says: string]>([
    [`DELETE ${LOCK}`, '{"expected":"ann"}', {}, 'body: "expected": no such field; the only cond'],
    [`DELETE ${LOCK}`, '"ann"', {}, "body: expected an object"],
    [`DELETE ${LOCK}?expectedRevision=1`, undefined, {}, 'query: "expectedRevision"'],
    [`DELETE ${LOCK}`, undefined, { "if-match": '"ann"' }, "if-match: no write takes"],
    [`PUT ${LOCK}?expected=ann`, CARL, {}, 'query: "expected"'],
    [`PUT ${LOCK}?prevValue=ann`, CARL, {}, 'query: "prevValue"'],
    [`PUT ${LOCK}`, CARL, { "if-none-match": "*" }, "if-none-match"],
    [`PUT ${LOCK}`, CARL, { "if-unmodified-since": DATE }, "if-unmodified-since"],
    [`PUT ${LOCK}`, CARL, { if: '(["ann"])' }, "if: no write"],
    [`PUT ${LOCK}`, CARL, { "content-range": "bytes 0-3/9" }, "content-range"],
    [`PUT ${LOCK}`, '{"expected":"ann","value":"x","\\u0065xpected":"bob"}', {}, "comes twice"],
    ["POST /v1/kv/n/increment?expected=7", '{"by":1}', {}, 'query: "expected"'],
    ["POST /v1/batch", batchOf(DELETE), { "if-match": '"ann"' }, "if-match"],
    ["POST /v1/batch?atomic=true", batchOf(DELETE), {}, 'query: "atomic"'],
    ["POST /v1/batch", batchOf('{"op":"delete","key":"a","key":"lock"}'), {}, "comes twice"],
    ["POST /v1/sessions", '{"ttl":5}', {}, 'body: "ttl"'],
    ["DELETE /v1/members/n3", '{"force":false}', {}, 'body: "force"'],
    ["DELETE /v1/members/n3?force=true&force=false", undefined, {}, "force comes twice"],
    ["DELETE /v1/members/n3", undefined, { "if-match": '"1"' }, "if-match"],
    ["DELETE /v1/members/n3", undefined, { "idempotency-key": "1.1" }, "Idempotency-Key"],
    ["POST /v1/transfer?to=n3", "{}", {}, 'query: "to"'],
    [`GET ${LOCK}?consistency=stale&consistency=linearizable`, undefined, {}, "comes twice"],
    ["GET /v1/kv?prefx=a", undefined, {}, 'query: "prefx"'],
  ])("refuses %s with %s and %j, and changes nothing", async (line, body, headers, says) => {
    const { revision } = (await ask(at, `PUT ${LOCK}`, '{"value":"bob"}')).body;
    const refusal = await ask(at, line, body, { ...headers });
    expect(refusal.body).toMatchObject({ status: 400, title: "Bad Request", code: "malformed" });
    expect(refusal.body.detail).toContain(says);
    expect((await ask(at, `GET ${LOCK}`)).body).toEqual({ key: "lock", value: "bob", revision });
    expect((await ask(0, "GET /v1/members")).body.voters).toHaveLength(3);
  });

  it("takes the way out that such a refusal names", async () => {
    await ask(at, `PUT ${LOCK}`, '{"value":"bob"}');
    expect((await ask(at, `PUT ${LOCK}`, '{"value":"","expected":"ann"}')).status).toBe(409);
    expect((await ask(at, `PUT ${LOCK}`, '{"value":"","expected":"bob"}')).status).toBe(200);
  });

  it.each<[line: string, body: string | undefined, headers: Record<string, string>]>([
    [`PUT ${LOCK}?`, JSON.stringify({ value: '\\":{"a":1,"a":2}\\' }), {}],
    [`GET ${LOCK}`, undefined, { "if-none-match": '"x"', "if-modified-since": DATE }],
    [`GET ${LOCK}`, undefined, { "if-range": DATE, "idempotency-key": "1.1" }],
    ["GET /ready?probe=1", undefined, {}],
    [`DELETE ${LOCK}`, "{}", {}],
  ])("serves %s with %s and %j", async (line, body, headers) => {
    expect((await ask(at, line, body, headers)).status).toBe(200);
  });

  it("answers a retry, and refuses another write under the same Idempotency-Key", async () => {
    const { client } = (await ask(at, "POST /v1/sessions")).body;
    const [key, path] = [{ "idempotency-key": `${client}.1` }, `/v1/kv/once${at}`];
    const first = await ask(at, `PUT ${path}`, '{"value":"1","expected":null}', key);
    for (const other of [
      [`PUT ${path}b`, '{"value":"1","expected":null}'],
      [`PUT ${path}`, '{"value":"2","expected":null}'],
      [`PUT ${path}`, '{"value":"1","expectedRevision":0}'],
      [`PUT ${path}`, '{"value":"1"}'],
      [`POST ${path}/increment`, '{"by":1}'],
      [`DELETE ${path}`, undefined],
    ] as const) {
      const { status, body } = await ask(at, other[0], other[1], key);
      expect([status, body.code]).toEqual([422, "idempotency-key-reused"]);
    }
    const retry = await ask(2, `PUT ${path}`, '{ "expected": null, "value": "\\u0031" }', key);
    expect([retry.status, retry.body]).toEqual([200, first.body]);
    const same = { expected: null, value: "1", key: `once${at}`, idempotencyKey: `${client}.1` };
    const commands = ["1", "2"].map((value) => JSON.stringify({ ...same, value, op: "put" }));
    expect((await ask(at, "POST /v1/batch", batchOf(...commands))).body.results).toMatchObject([
      { status: 200, ...first.body },
      { status: 422, code: "idempotency-key-reused" },
    ]);
    const raised = await ask(at, `DELETE ${path}`, undefined, { "idempotency-key": `${client}.2` });
    expect(raised.body).toEqual({ revision: 0, previous: first.body.revision });
  });
});

it("an answer with the status 405 lists the methods", async () => {
  const { status, headers, body } = await ask(0, `POST ${LOCK}`, CARL);
  expect([status, headers.allow]).toEqual([405, "GET, HEAD, PUT, DELETE"]);
  expect(body).toMatchObject({ type: "about:blank", title: "Method Not Allowed" });
});

it("a leader refuses a condition that a follower has let through", async () => {
  const served: ScriptedAnswer[] = [];
  const peers = { ask: () => Effect.never, serve: (it: ScriptedAnswer) => void served.push(it) };
  onCleanUp((await host(committing().server, { peers })).close);
  const put = { name: "keys.put", params: { key: "a" }, body: { value: "1" } };
  const forward = (query: string) =>
    Effect.runPromise(served[0]!("n2", { ...put, query, patience: 9000, timeout: 9000 }));
  expect(await forward("expected=ann")).toMatchObject({ code: "malformed" });
  expect(await forward("")).toEqual({ value: { revision: 1, previous: 0 } });
});

it("the client drops no condition of a caller without types", async () => {
  const client = makePromiseClient({ endpoints: [services[1]!.api.url], token: "admin" });
  onCleanUp(() => client.close());
  const { revision } = await client.put("lock", "5");
  const untyped = client as unknown as Record<string, (...given: unknown[]) => Promise<unknown>>;
  for (const [name, ...given] of [
    ["compareAndSet", "carl", { expectedRevision: undefined }],
    ["compareAndSet", "carl", "ann"],
    ["compareAndSet", "carl"],
    ["put", "carl", { expected: "ann" }],
    ["increment", 1, { expected: "4" }],
    ["delete", { expectedRevision: 1 }],
    ["delete", { revision: 1 }],
    ["delete", "ann"],
    ["put", "carl", 1],
    ["compareAndSet", "carl", { expected: () => "ann" }],
  ] as const) {
    await expect(untyped[name]!("lock", ...given)).rejects.toMatchObject({ code: "malformed" });
  }
  await client.compareAndSet("lock", "6", { expectedRevision: revision });
  // `map` passes further arguments, which are no conditions.
  expect(await Promise.all(["lock"].map(client.delete))).toMatchObject([{ revision: 0 }]);
});

it("a lock from compare-and-set has one holder, and each holder has a greater revision", async () => {
  const path = "/v1/kv/recipe";
  const put = (at: number, value: string, expectedRevision: number) =>
    ask(at, `PUT ${path}`, JSON.stringify({ value, expectedRevision }));
  const rivals = await Promise.all([0, 1, 2].map((at) => put(at, `client ${at}`, 0)));
  expect(rivals.map(({ status }) => status).sort()).toEqual([200, 409, 409]);
  const taken = rivals.find(({ status }) => status === 200)!.body.revision;
  const renewed = (await put(0, "first", taken)).body.revision;
  expect((await put(1, "too early", taken)).status).toBe(409);
  const takenOver = (await put(1, "second", (await ask(1, `GET ${path}`)).body.revision)).body;
  expect((await put(0, "", renewed)).status).toBe(409);
  const released = (await put(1, "", takenOver.revision)).body.revision;
  const revisions = [taken, renewed, takenOver.revision, released];
  revisions.push((await put(2, "third", released)).body.revision);
  for (const [at, it] of revisions.entries()) expect(it).toBeGreaterThan(revisions[at - 1] ?? 0);
});
