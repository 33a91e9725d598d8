/** The client's batches, with a real server behind a network that the test controls. */
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { expect, it } from "vitest";
import { inBatches } from "../../../service/client/batches.ts";
import { type Client, type ClientOptions, clientOver } from "../../../service/client/client.ts";
import { makePromiseClient } from "../../../service/client/index.ts";
import type { Attempt } from "../../../service/client/outcome.ts";
import { makeSend, type Outgoing, type Send } from "../../../service/client/send.ts";
import { hostOwn } from "../api/host.ts";

const BATCH = "/v1/batch";
const answer = (status: number, body: unknown): Attempt => ({ kind: "answer", status, body });
const problem = (status: number, code: string) => answer(status, { code, detail: "?" });

/** What becomes of the first batch, which `deliver` takes to the server. */
type Network = (deliver: Effect.Effect<Attempt>) => Effect.Effect<Attempt>;

async function withClient(
  network: Network,
  options: Partial<ClientOptions>,
  use: (client: Client, sent: Outgoing[]) => Promise<void>,
): Promise<void> {
  const { api, close } = await hostOwn();
  const run = Effect.flatMap(makeSend({}), (real) => {
    const sent: Outgoing[] = [];
    let batches = 0;
    const send: Send = (url, request) =>
      Effect.suspend(() => {
        sent.push(request);
        const isFirst = request.path === BATCH && batches++ === 0;
        return isFirst ? network(real(url, request)) : real(url, request);
      });
    const times = { deadline: 60_000, attemptTimeout: 60_000 };
    const client = clientOver(inBatches(send), { endpoints: [api.url], ...times, ...options });
    return Effect.promise(async () => {
      // Sessions open one by one, and so would their first writes begin.
      if (options.sessions !== false) {
        batches = 1;
        await together([1, 2, 3].map(() => client.delete("none")));
        [batches, sent.length] = [0, 0];
      }
      await use(client, sent);
    });
  });
  await Effect.runPromise(Effect.scoped(run)).finally(close);
}

const together = (calls: readonly Effect.Effect<unknown, unknown>[]): Promise<unknown[]> =>
  Promise.all(calls.map((it) => Effect.runPromise(it).catch((error) => error)));

const thrice = (client: Client) => together([1, 2, 3].map(() => client.increment("n")));
const counted = async (client: Client) => (await Effect.runPromise(client.get("n")))?.value;
const batchesIn = (sent: readonly Outgoing[]) => sent.filter(({ path }) => path === BATCH).length;
const intact: Network = (deliver) => deliver;
const losing: Network = (deliver) => Effect.as(deliver, { kind: "broken", detail: "reset" });

it("concurrent writes share a request and keep their outcomes, and a lone one goes alone", () =>
  withClient(intact, {}, async (client, sent) => {
    const swap = client.compareAndSet("a", "2", { expected: null });
    const [put, swapped, sum] = await together([client.put("a", "1"), swap, client.increment("a")]);
    expect(put).toEqual({ revision: 1, previous: 0 });
    expect(swapped).toMatchObject({ _tag: "Failed", code: "conflict" });
    expect(sum).toEqual({ value: 2, revision: 2, previous: 1 });
    await together([client.delete("a")]);
    expect(sent.map(({ path }) => path)).toEqual([BATCH, "/v1/kv/a"]);
  }));

it.each<[string, Network]>([
  ["is lost", losing],
  ["lacks results", (deliver) => Effect.as(deliver, answer(200, { results: [{ status: 200 }] }))],
  ["is a proxy's", (deliver) => Effect.as(deliver, answer(404, "no such page"))],
])("if the answer to a batch %s, its writes happen once, or are unknown", async (_, network) => {
  await withClient(network, {}, async (client) => {
    expect(await thrice(client)).toMatchObject([{ value: 1 }, { value: 2 }, { value: 3 }]);
    expect(await counted(client)).toBe("3");
  });
  await withClient(network, { sessions: false }, async (client) => {
    for (const outcome of await thrice(client)) expect(outcome).toMatchObject({ _tag: "Unknown" });
    expect(await counted(client)).toBe("3");
  });
});

it.each([problem(404, "not-found"), problem(413, "too-large")])(
  "a server that refuses a batch with $status gets single writes, even without retries",
  (refusal) =>
    withClient(
      () => Effect.succeed(refusal),
      { sessions: false, retry: false },
      async (client, sent) => {
        await thrice(client);
        await thrice(client);
        expect([await counted(client), batchesIn(sent)]).toEqual(["6", 1]);
      },
    ),
);

it("batches stay within a server's limits, and a bad write harms no other", () =>
  withClient(intact, { sessions: false }, async (client, sent) => {
    const escaped = "\0".repeat(60_000);
    const outcomes = await together([
      client.increment("n", 1n as never),
      client.put("a", {} as never),
      ...Array.from({ length: 4 }, () => client.put("a", escaped)),
      ...Array.from({ length: 300 }, () => client.increment("n")),
    ]);
    expect(outcomes.map((it) => it instanceof Error).lastIndexOf(true)).toBe(1);
    expect([await counted(client), batchesIn(sent)]).toEqual(["300", 6]);
    expect(sent.filter(({ path }) => path.endsWith("/n/increment"))).toHaveLength(1);
  }));

it("an interrupted write is not sent later, and the last one ends its batch's request", () => {
  const [begun, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const hanging: Network = () =>
    Effect.callback(() => {
      begun.resolve();
      return Effect.sync(() => ended.resolve());
    });
  return withClient(hanging, { sessions: false }, async (client, sent) => {
    const [first, ...rest] = ["a", "b", "c"].map((key) => Effect.runFork(client.delete(key)));
    first?.interruptUnsafe();
    await begun.promise;
    await Effect.runPromise(Fiber.interruptAll(rest));
    await ended.promise;
    expect(sent).toMatchObject([{ body: { commands: [{ key: "b" }, { key: "c" }] } }]);
  });
});

it.each([true, false])("with batches: %s, the client uses the route or not", async (batches) => {
  const { api, close } = await hostOwn();
  const options = { endpoints: [api.url], sessions: false, ...(!batches && { batches }) };
  const client = makePromiseClient(options);
  await Promise.all([client.delete("a"), client.delete("b")]);
  const metrics = await (await fetch(`${api.url}/metrics`)).text();
  expect(metrics.includes(`POST ${BATCH}`)).toBe(batches);
  await client.close();
  await close();
});
