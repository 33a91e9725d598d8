/** Subscriptions to applied entries. */

import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import * as Schema from "effect/Schema";
import * as Stream from "effect/Stream";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  LocalNetwork,
  MachineFailed,
  makeServer,
  memoryStorage,
  Stopped,
  Storage,
  StorageError,
  startServer,
} from "../../../shell/index.ts";
import { Subscriptions } from "../../../shell/machine/subscriptions.ts";
import { newFolder } from "../../tools/folders.ts";
import { owned, readyCluster, sum } from "../api/servers.ts";
import { withStore } from "../parts.ts";

const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };
const alone = { id: "n1", stateMachine: sum, peers: new Map<string, string>() };

async function allOf<A>(events: AsyncIterable<A>): Promise<readonly A[]> {
  const all: A[] = [];
  for await (const event of events) all.push(event);
  return all;
}

it("a subscriber gets what was applied since its call, and an end at the stop", async () => {
  const server = await (await readyCluster(["n1"])).leader();
  await server.propose("1");
  const events = server.subscribe();
  const index = server.status().lastIndex;
  await Promise.allSettled(["2", "x", "3"].map((it) => server.propose(it)));
  await server.stop();
  expect(await allOf(events)).toEqual([
    { kind: "applied", index: index + 1, term: 1, command: "2", result: 3 },
    { kind: "failed", index: index + 2, term: 1, command: "x", error: expect.any(MachineFailed) },
    { kind: "applied", index: index + 3, term: 1, command: "3", result: 6 },
  ]);
  expect(await allOf(server.subscribe())).toEqual([]);
});

it("a subscriber that does not read gets a gap, and holds nobody up", async () => {
  const server = await (await readyCluster(["n1"])).leader();
  const [slow, other] = [server.subscribe({ capacity: 2 }), server.subscribe()];
  const start = server.status().appliedIndex;
  // In one batch, so that no outcome record lies between them.
  await Promise.all(Array.from({ length: 10 }, () => server.propose("1")));
  const late = server.subscribe({ after: start });
  await server.stop();
  // The first entry is the leader's opening.
  const gap = { kind: "gap", index: start + 11, state: 10 };
  expect(await allOf(slow)).toMatchObject([
    { result: 1 },
    { result: 2 },
    { ...gap, reason: "overflow", after: start + 3 },
  ]);
  expect(await allOf(other)).toHaveLength(10);
  expect(await allOf(late)).toEqual([{ ...gap, reason: "late", after: start }]);
});

it("a follower that gets a snapshot reports a gap with its state", async () => {
  const cluster = await readyCluster(["n1", "n2", "n3"]);
  const leader = await cluster.leader();
  const away = cluster.servers.find((it) => it !== leader) ?? leader;
  const events = away.subscribe();
  cluster.network.isolate(away.id);
  await cluster.propose("5");
  for (const server of cluster.servers.filter((it) => it !== away)) {
    await server.ready();
    await server.takeSnapshot();
  }
  cluster.network.reconnect(away.id);
  expect((await events.next()).value).toMatchObject({ kind: "gap", reason: "snapshot", state: 5 });
  await cluster.propose("1");
  expect((await events.next()).value).toMatchObject({ command: "1", result: 6 });
});

it("after a restart, a subscriber that names its last index gets nothing twice", async () => {
  const cluster = await readyCluster(["n1"]);
  await cluster.propose("1");
  const after = (await cluster.leader()).status().appliedIndex;
  await cluster.propose("2");
  await cluster.crash("n1");
  const events = (await cluster.start("n1")).subscribe({ after });
  expect((await events.next()).value).toMatchObject({ command: "2", result: 3 });
});

it("`return` ends a subscriber that waits, and bad options throw", async () => {
  const server = await (await readyCluster(["n1"])).leader();
  const events = server.subscribe();
  const waiting = events.next();
  await events.return();
  expect(await waiting).toEqual({ done: true, value: undefined });
  expect(() => server.subscribe({ capacity: 0 })).toThrow(/^capacity: expected/);
  expect(() => server.subscribe({ after: 1.5 })).toThrow(RangeError);
});

it("a subscriber throws if the server stops by itself", async () => {
  const write = () => Promise.reject(new StorageError({ message: "no disk" }));
  const storage = withStore(memoryStorage(bootstrap), () => ({ write }));
  const transport = new LocalNetwork().transport("n1");
  const server = owned(await startServer({ ...alone, storage, transport }));
  await expect(allOf(server.subscribe())).rejects.toThrow(Stopped);
});

it("the subscriber of a typed machine gets values", async () => {
  const command = Schema.toStandardSchemaV1(Schema.Struct({ by: Schema.Int }));
  const place = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" }, dataDir: newFolder() };
  const apply = (total: number, { by }: { by: number }) => ({ state: total + by, response: by });
  await using server = await startServer({ ...place, machine: { command, initial: 0, apply } });
  await using events = server.subscribe();
  await server.ready();
  await server.propose({ by: 2 });
  expect((await events.next()).value).toMatchObject({ command: { by: 2 }, result: 2 });
});

it("with Effect, a subscription is a stream", async () => {
  const program = Effect.gen(function* () {
    const server = yield* makeServer(alone);
    const proposed = Effect.eventually(Effect.delay(server.propose("4"), "10 millis"));
    const taken = Stream.runCollect(Stream.take(server.subscribe(), 1));
    return yield* Effect.all([taken, proposed], { concurrency: 2 });
  });
  const services = Layer.merge(
    Layer.succeed(Storage, memoryStorage(bootstrap)),
    new LocalNetwork().transport("n1"),
  );
  const [events] = await Effect.runPromise(Effect.provide(Effect.scoped(program), services));
  expect(events).toMatchObject([{ kind: "applied", command: "4", result: 4 }]);
});

it("a replica that has diverged gives no gap whose live state may change", async () => {
  const subscriptions = new Subscriptions({ index: 3, state: { count: 3 } }, "in-place");
  const subscription = subscriptions.open({ after: 0 });
  subscriptions.suspend(new Stopped({ message: "diverged" }));
  await expect(subscription.next()).rejects.toThrow("diverged");
});

it("events and gaps cover each index once, whenever the subscriber reads", async () => {
  const steps = fc.array(fc.constantFrom("apply", "install", "read"), {
    maxLength: 60,
    size: "max",
  });
  const covers = fc.property(steps, fc.integer({ min: 1, max: 4 }), async (all, capacity) => {
    const subscriptions = new Subscriptions<number, number>({ index: 0, state: 0 });
    const subscription = subscriptions.open({ capacity });
    let [index, seen] = [0, 0];
    const read = async (): Promise<void> => {
      const event = await subscription.next();
      if (event?.kind === "gap") expect([event.after, event.state]).toEqual([seen, event.index]);
      else expect(event?.index).toBe(seen + 1);
      seen = event?.index ?? Number.NaN;
    };
    for (const step of all) {
      if (step === "read") {
        if (seen < index) await read();
        continue;
      }
      const at = { index: ++index, term: 1, state: index };
      const entry = { index, term: 1, payload: { kind: "command", command: "" } } as const;
      if (step === "install") subscriptions.installed(at);
      else subscriptions.applied(entry, { failure: null, response: 0 }, at);
    }
    let waited = 0;
    for (; seen < index; waited++) await read();
    expect(waited).toBeLessThanOrEqual(capacity + 1);
  });
  await fc.assert(covers);
});
