/** Programs that propose faster than their cluster commits. */
import { setImmediate } from "node:timers/promises";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { expect, it, onTestFinished, vi } from "vitest";
import { NotLeader } from "../../../shell/base/errors.ts";
import { RETRY_MS } from "../../../shell/calls/call.ts";
import { memoryStorage, startServer } from "../../../shell/index.ts";
import { QueueFull } from "../../../shell/interfaces/link.ts";
import { stub } from "../../service/api/host.ts";
import { owned, sum } from "../api/servers.ts";
import { cluster } from "../machine/cluster.ts";
import { scriptedTransport } from "../parts.ts";
import type { ScriptedAsk } from "../scripts.ts";
import { commandsIn, forwarding } from "./forwarding-stub.ts";

it("proposals that wait behind a record are bounded as the uncommitted ones are", async () => {
  const kernel = { maxUncommittedChars: 1000, checkQuorum: false };
  const hasThrown = Promise.withResolvers<void>();
  // The record of this failure stays uncommitted.
  const apply: typeof sum.apply = (total, command, index) => {
    if (command === "bad") hasThrown.resolve(network.isolate("n1"));
    return sum.apply(total, command, index);
  };
  const { all, network } = await cluster([{ ...sum, apply }, sum, sum], { kernel });
  all.n1.propose("bad").catch(() => {});
  await hasThrown.promise;
  const burst = Array.from({ length: 50 }, () => all.n1.propose("1".padEnd(100)));
  const told = burst.map((it) =>
    it.then(
      () => "done",
      (error) => error.reason,
    ),
  );
  expect(await Promise.race(told)).toBe("overloaded");
  network.reconnect("n1");
  const done = (await Promise.all(told)).filter((it) => it === "done").length;
  expect(done).toBeGreaterThanOrEqual(10);
  expect(done).toBeLessThanOrEqual(20);
  expect(await all.n1.read()).toBe(done);
});

it("requests and hints take none of the room for the messages of peers", async () => {
  const { transport, receiver } = scriptedTransport("n1");
  const storage = memoryStorage({ voters: ["n1", "n2"], outgoingVoters: [], learners: [] });
  const options = { id: "n1", stateMachine: sum, peers: new Map(), storage, transport };
  const server = owned(await startServer({ ...options, maxArrivals: 2 }));
  const { receive, hint } = await receiver;
  const message = {
    kind: "request-vote-response",
    from: "n2",
    to: "n1",
    term: 1,
    voteGranted: false,
  } as const;
  for (let turn = 0; turn < 2; turn++) {
    const requests = Promise.allSettled(["1", "2", "3"].map((it) => server.propose(it)));
    hint("n2", false);
    expect([1, 2, 3].map(() => receive({ kind: "message", message }))).toEqual([true, true, false]);
    await requests;
  }
});

const following = Effect.map(stub({}).status, (it) => ({ ...it, leaderId: "n2" }));

function follower(ask: ScriptedAsk) {
  return forwarding(stub({ status: following }), { ask, serveCalls() {} });
}

it.each([
  { chars: 1, count: 12_000, sent: 2_000, refused: 0 },
  { chars: 199_000, count: 1_011, sent: 20, refused: 5 },
])("a follower sends $sent of $count proposals at once, and refuses $refused", async (load) => {
  const ask = vi.fn((_: string, _request: unknown) => Effect.never);
  const sent = () => ask.mock.calls.flatMap(([, request]) => commandsIn(request)).length;
  const proposed = follower(ask).propose("1".repeat(load.chars));
  const reasons: unknown[] = [];
  const noted = Effect.catchTag(proposed, "Refused", (it) =>
    Effect.sync(() => reasons.push(it.reason)),
  );
  const fibers = Array.from({ length: load.count }, () => Effect.runFork(noted));
  onTestFinished(() => Effect.runPromise(Fiber.interruptAll(fibers.toReversed())));
  await setImmediate();
  expect(sent()).toBe(load.sent);
  expect(reasons).toEqual(Array(load.refused).fill("overloaded"));
  await Effect.runPromise(Fiber.interrupt(fibers[0]!));
  await setImmediate();
  await setImmediate();
  expect(sent()).toBe(load.sent + 1);
});

it("a full connection to the leader is an overload", async () => {
  const { propose } = follower(() => Effect.fail(new QueueFull({ message: "full" })));
  expect(await Effect.runPromise(Effect.flip(propose("1")))).toMatchObject({
    reason: "overloaded",
  });
});

it("a proposal that waits for a leader looks at the route only when there is news", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const route = { ...Effect.runSync(following), leaderId: null as string | null, lastIndex: 1 };
  const look = vi.fn(() => ({ ...route }));
  const propose = () => Effect.fail(new NotLeader({ leaderId: null }));
  const server = stub({ status: Effect.sync(look), propose });
  const ask = vi.fn(() => Effect.never);
  const forwarder = forwarding(server, { ask, serveCalls() {} }, { handoverMs: 1000 });
  const cancel = Effect.runCallback(forwarder.propose("1"));
  onTestFinished(() => cancel());
  look.mockClear();
  vi.advanceTimersByTime(RETRY_MS - 1);
  expect(look).not.toHaveBeenCalled();
  route.leaderId = "n2";
  server.routeNews.tell();
  await setImmediate();
  expect(ask).toHaveBeenCalledOnce();
});
