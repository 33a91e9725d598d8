/** A follower forwards writes to its leader. */
import { createServer, request as httpRequest } from "node:http";
import type { AddressInfo } from "node:net";
import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import { afterAll, beforeAll, expect, test } from "vitest";
import { makePromiseClient } from "../../service/client/index.ts";
import type { Service } from "../../service/service.ts";
import type { ScriptedAnswer } from "../shell/scripts.ts";
import { committing, type Hosted, host, stub } from "./api/host.ts";
import { cleanUp, cluster, freeAddress, inOrder, onCleanUp, tokens } from "./in-process.ts";

let services: readonly Service[];
beforeAll(async () => {
  services = await cluster();
});
afterAll(cleanUp);

const ask = async (
  url: string,
  token: string,
  method: string,
  path: string,
  given: object = {},
) => {
  const { headers = {}, body } = given as { headers?: object; body?: object };
  const response = await fetch(`${url}${path}`, {
    method,
    headers: {
      authorization: `Bearer ${token}`,
      ...(body === undefined ? {} : { "content-type": "application/json" }),
      ...headers,
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const answer = (await response.json()) as Record<string, unknown>;
  return { status: response.status, body: answer, headers: response.headers };
};

/** A load balancer: it gives each request to the next server, and notes those that were forwarded. */
async function balancer(services: readonly Service[]) {
  const forwarded: string[] = [];
  let turn = 0;
  const proxy = createServer((request, response) => {
    const { url } = (services[turn++ % services.length] as Service).api;
    const { method, headers } = request;
    const onward = httpRequest(`${url}${request.url}`, { method, headers }, (answer) => {
      if ("quorate-leader" in answer.headers) forwarded.push(`${method} ${request.url}`);
      response.writeHead(answer.statusCode as number, answer.headers);
      answer.pipe(response);
    });
    request.pipe(onward);
  });
  onCleanUp(() => void proxy.close());
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  return { url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, forwarded };
}

test("behind a load balancer every write works, whichever server it reaches", async () => {
  const { url, forwarded } = await balancer(services);
  const client = makePromiseClient({ endpoints: [url], token: "admin", deadline: 60_000 });
  onCleanUp(() => client.close());
  // Three of each, so that each server gets one.
  for (const key of ["a", "b", "c"]) await client.put(key, "1");
  for (const key of ["a", "b", "c"]) await client.compareAndSet(key, "2", { expected: "1" });
  for (const key of ["a", "b", "c"]) await client.increment(key);
  expect((await client.list()).items.map(({ value }) => value)).toEqual(["3", "3", "3"]);
  for (const key of ["a", "b", "c"]) await client.delete(key);
  const n4 = { id: "n4", ...(await freeAddress()) };
  await client.members.add(n4);
  await client.members.add({ ...n4, id: "n5" });
  await client.members.remove("n4");
  await client.members.remove("n5");
  expect(await client.members.list()).toMatchObject({ learners: [] });
  expect(forwarded.length).toBeGreaterThan(8);
});

test("a follower forwards a leadership transfer", async () => {
  const [leader, follower] = await inOrder(services);
  const { status, body } = await ask(follower.api.url, "admin", "POST", "/v1/transfer", {
    body: {},
  });
  expect(status).toBe(200);
  expect(body["leader"]).not.toBe(leader.server.id);
});

test("a write that is sent to one server after another takes effect once", async () => {
  const ordered = await inOrder(services);
  const [leader, follower, other] = ordered.map(({ api }) => api.url) as [string, string, string];
  const { body } = await ask(follower, "admin", "POST", "/v1/sessions");
  const again = { headers: { "idempotency-key": `${body["client"]}.1` }, body: { by: 5 } };
  const answers = [];
  for (const url of [follower, other, leader, follower]) {
    answers.push((await ask(url, "admin", "POST", "/v1/kv/n/increment", again)).body);
  }
  expect(answers).toEqual(Array(4).fill({ value: 5, revision: expect.any(Number), previous: 0 }));
});

test("a follower names the leader to which it forwarded a write", async () => {
  const [leader, follower] = await inOrder(services);
  const put = { body: { value: "1" } };
  const { status, headers } = await ask(follower.api.url, "admin", "PUT", "/v1/kv/a", put);
  expect([status, headers.get("quorate-leader")]).toEqual([200, leader.api.url]);
});

// The leader is a stub: a real one also gets the requests in which servers announce their address.
test("a follower refuses a wrong token itself, and forwards a write with a good one once", async () => {
  const asked: unknown[] = [];
  const leader = (_: string, request: unknown) => {
    asked.push(request);
    return Effect.succeed({ value: { revision: 1, previous: 0 } });
  };
  const status = Effect.map(stub({}).status, (it) => ({ ...it, leaderId: "n2" }));
  const hosted = await host(stub({ status }), { tokens, peers: { ask: leader, serve: () => {} } });
  onCleanUp(hosted.close);
  const put = async (token: string) =>
    (await ask(hosted.api.url, token, "PUT", "/v1/kv/a", { body: { value: "1" } })).status;
  expect([await put("wrong"), await put("read")]).toEqual([401, 403]);
  expect(asked).toEqual([]);
  expect(await put("admin")).toBe(200);
  expect(asked).toMatchObject([{ name: "keys.put" }]);
});

/** A follower that takes `leaderId` for the leader, and asks it by `peers`. */
async function follower(
  id: string,
  leaderId: string,
  ask: (request: unknown) => Effect.Effect<unknown>,
  serve: (answer: ScriptedAnswer) => void = () => {},
): Promise<Hosted> {
  const configuration = { voters: ["n1", "n2"], outgoingVoters: [], learners: [] };
  const status = Effect.map(stub({}).status, (it) => ({ ...it, id, leaderId, configuration }));
  const peers = { ask: (_: string, request: unknown) => ask(request), serve };
  const hosted = await host(stub({ id, status }), { peers });
  onCleanUp(hosted.close);
  return hosted;
}

test("a request is forwarded once, even if two servers take each other for the leader", async () => {
  const answers = new Map<string, ScriptedAnswer>();
  let asked = 0;
  const between = (from: string, to: string) =>
    follower(
      from,
      to,
      (request) => {
        asked++;
        return (answers.get(to) as ScriptedAnswer)(from, request);
      },
      (answer) => void answers.set(from, answer),
    );
  const [n1] = await Promise.all([between("n1", "n2"), between("n2", "n1")]);
  const { status, body } = await ask(n1.api.url, "", "PUT", "/v1/kv/a", { body: { value: "1" } });
  expect([status, body["code"], asked]).toEqual([503, "not-leader", 1]);
});

test("the client's deadline goes with the request, and is kept if the leader is silent", async () => {
  const sent = Deferred.makeUnsafe<unknown>();
  const silent = await follower("n1", "n2", (request) => {
    Deferred.doneUnsafe(sent, Effect.succeed(request));
    return Effect.never;
  });
  const { status, body } = await ask(silent.api.url, "", "PUT", "/v1/kv/a", {
    headers: { prefer: "wait=0" },
    body: { value: "1" },
  });
  expect([status, body["code"]]).toEqual([504, "outcome-unknown"]);
  const asked = await Effect.runPromise(Deferred.await(sent));
  expect(asked).toMatchObject({ name: "keys.put", patience: 0, timeout: 1000 });
});

test("a write at a frozen leader is answered once the follower knows the next one", async () => {
  let leaderId = "n2";
  const status = Effect.map(stub({}).status, (it) => ({ ...it, leaderId }));
  const frozen = Effect.suspend(() => {
    leaderId = "n3";
    server.routeNews.tell();
    return Effect.never;
  });
  const server = stub({ status });
  const hosted = await host(server, { peers: { ask: () => frozen, serve: () => {} } });
  onCleanUp(hosted.close);
  const { body } = await ask(hosted.api.url, "", "PUT", "/v1/kv/a", { body: { value: "1" } });
  expect(body["code"]).toBe("outcome-unknown");
  expect(body["detail"]).toContain("the leader n2 was lost before it answered");
});

test("a leader does for other servers what members may ask, and nothing else", async () => {
  const served: ScriptedAnswer[] = [];
  const { server } = committing();
  const peers = { ask: () => Effect.never, serve: (it: ScriptedAnswer) => void served.push(it) };
  const hosted = await host(server, { peers });
  onCleanUp(hosted.close);
  const asked = {
    ...{ name: "keys.put", params: { key: "a" }, query: "", body: { value: "1" } },
    ...{ patience: 1000, timeout: 60_000 },
  };
  const [answer] = served as [ScriptedAnswer];
  const from = (peer: string, request: unknown) => Effect.runPromise(answer(peer, request));
  expect(await from("n2", asked)).toEqual({ value: { revision: 1, previous: 0 } });
  expect(await from("n2", { ...asked, name: "keys.list", body: {} })).toMatchObject({
    value: { next: null },
  });
  for (const name of ["keys.put", "keys.get", "keys.list", "cluster.status"]) {
    const stale = { ...asked, name, query: "consistency=stale" };
    expect(await from("n9", stale), name).toMatchObject({ code: "not-leader" });
  }
  expect(await from("n2", { ...asked, name: "cluster.backup" })).toMatchObject({
    code: "not-found",
  });
  expect(await from("n2", { ...asked, params: { key: 5 } })).toMatchObject({ code: "malformed" });
  expect(await from("n2", { ...asked, body: {} })).toMatchObject({ code: "malformed" });
  expect(await from("n2", null)).toMatchObject({ code: "malformed" });
});
