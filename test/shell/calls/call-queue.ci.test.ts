/** The limits of sessions and forwarded proposals, and how they end at a stop or a removal. */
import { once } from "node:events";
import * as Effect from "effect/Effect";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { effectOf } from "../../../shell/api/effect-server.ts";
import type { RequestError } from "../../../shell/base/errors.ts";
import { DONE } from "../../../shell/base/task.ts";
import { Call } from "../../../shell/calls/call.ts";
import type { QueueHost } from "../../../shell/calls/call-queue.ts";
import { CallQueue, MAX_OPEN } from "../../../shell/calls/call-queue.ts";
import { RequestBatcher } from "../../../shell/driver/request-batcher.ts";
import {
  type EmbeddedServer,
  LocalNetwork,
  memoryStorage,
  startServer,
} from "../../../shell/index.ts";
import { plainOf, stub } from "../../service/api/host.ts";
import { until } from "../../tools/until.ts";
import { owned, sum } from "../api/servers.ts";
import { taskOf } from "../scripts.ts";

type Server = EmbeddedServer<number, number>;

/** A leader and a learner, so that the leader never changes. */
async function pair(limits: { readonly maxRequests?: number } = {}) {
  const network = new LocalNetwork();
  const start = (id: string, voters: readonly string[]): Promise<Server> =>
    startServer({
      id,
      stateMachine: sum,
      peers: new Map([["n1", "here"]]),
      storage: memoryStorage({ voters, outgoingVoters: [], learners: [] }),
      transport: network.transport(id),
      timing: { electionTimeout: 200 },
      forwardProposals: true,
      ...limits,
    }).then(owned);
  const [leader, follower] = [await start("n1", ["n1"]), await start("n2", [])];
  await leader.addMember("n2", "here", { learner: true });
  await follower.ready();
  return { network, leader, follower };
}

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "done",
    (error) => error.reason ?? error._tag,
  );

/** Every other call goes through a session of its own. */
const burst = (server: Server, length: number): Promise<string>[] =>
  Array.from({ length }, (_, at) => outcomeOf((at % 2 ? server : server.session()).propose("1")));

const times = (count: number, outcome: string): string[] => Array(count).fill(outcome);

describe.each(["leader", "follower"] as const)("at a %s", (role) => {
  it("sessions and proposals share maxRequests, and a refused call has no effect", async () => {
    const server = (await pair({ maxRequests: 10 }))[role];
    expect(await Promise.all(burst(server, 10))).toEqual(times(10, "done"));
    const calls = burst(server, 30);
    expect(server.metrics()).toContain("quorate_requests_pending 10\n");
    const outcomes = await Promise.all(calls);
    expect(outcomes.toSorted()).toEqual([...times(10, "done"), ...times(20, "overloaded")]);
    expect(await server.read()).toBe(20);
    expect(server.counters()["requests_pending"]).toBe(0);
  });

  it.each(["overloaded", "Stopped"])("%s leaves the event loop a turn", async (refusal) => {
    const server = (await pair({ maxRequests: 1 }))[role];
    const turn = vi.fn();
    setImmediate(turn);
    const busy = refusal === "Stopped" ? server.stop() : server.session().propose("1");
    // A leader's plain proposal passes no queue, and may join a batch that is due before `turn`.
    const door = role === "leader" ? server.session() : server;
    expect(await outcomeOf(door.propose("1"))).toBe(refusal);
    expect(turn).toHaveBeenCalled();
    await busy;
  });

  it("stop lets the open calls end, and refuses new ones", async () => {
    const server = (await pair())[role];
    const open = burst(server, 50);
    const stopped = server.stop();
    const late = [...burst(server, 2), outcomeOf(server.removeMember("n2"))];
    expect(await Promise.all(late)).toEqual(times(3, "Stopped"));
    expect(await Promise.all(open)).toEqual(times(50, "done"));
    await stopped;
  });
});

it("without maxRequests, the queue takes a burst of more than 10,000 calls", async () => {
  const { leader } = await pair();
  await Promise.all(Array.from({ length: 10_500 }, () => leader.session().propose("1")));
  expect(await leader.read()).toBe(10_500);
});

it("without maxRequests, a full queue leaves room for reads and for followers", async () => {
  const { leader, follower } = await pair();
  const take = vi.spyOn(RequestBatcher.prototype, "take");
  await leader.read();
  const requests = take.mock.contexts.at(-1) as RequestBatcher<number, number>;
  take.mockRestore();
  requests.queued = MAX_OPEN;
  expect(await outcomeOf(leader.session().propose("1"))).toBe("overloaded");
  expect(await follower.propose("1")).toBe(1);
  expect(await leader.read()).toBe(1);
  requests.queued = 0;
});

it("work that a stop aborts can still propose, and cannot hold up the stop", async () => {
  const { leader } = await pair();
  const last = await new Promise<Promise<string>[]>((resolve) => {
    leader.whileLeader(async (signal) => {
      const aborted = once(signal, "abort");
      const stopped = leader.stop();
      await aborted;
      resolve(burst(leader, 2));
      await stopped;
    });
  });
  expect(await Promise.all(last)).toEqual(times(2, "done"));
  await leader.stop();
});

it("stop ends without a leader, and a call that was never sent is not in doubt", async () => {
  const { network, leader, follower } = await pair();
  network.isolate("n2");
  const call = outcomeOf(follower.session().propose("1"));
  await follower.stop();
  expect(await call).toBe("Stopped");
  expect(await leader.read()).toBe(0);
});

it("a removed server says so after one attempt", async () => {
  const { leader, follower } = await pair();
  await leader.promoteMember("n2");
  await leader.removeMember("n2");
  await vi.waitUntil(() => follower.status().removedAt !== null, 300_000);
  const before = follower.counters()["rejected_not-leader"] ?? 0;
  for (const door of [follower.session(), follower]) {
    await expect(door.propose("1")).rejects.toMatchObject({
      _tag: "NotLeader",
      code: "removed",
      message: expect.stringContaining("n2 was removed"),
    });
  }
  expect(follower.counters()["rejected_not-leader"]).toBe(before + 2);
});

const server = plainOf(stub({}));

const queueWith = (room: QueueHost["room"]) =>
  new CallQueue({ ...server, room, electionTimeout: 100, problem: () => null });

describe("behind calls that take the whole window", () => {
  function slowCalls(length: number, each: Effect.Effect<void>) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const queue = queueWith({ queued: 0, isFull: false });
    const send = vi.fn(() => each);
    const call = effectOf<void, RequestError>((answer) => {
      const made = new Call<void>(
        server,
        (it) => it.await(taskOf(send()), (end) => it.end(end)),
        answer,
      );
      return void queue.enter("session", "x".repeat(2e6), made);
    });
    return { queue, send, calls: Array.from({ length }, () => outcomeOf(Effect.runPromise(call))) };
  }

  it("a call is refused unsent after a minute, although others are answered", async () => {
    const { send, calls } = slowCalls(10, Effect.sleep(11_000));
    await vi.advanceTimersByTimeAsync(67_000);
    expect(send).toHaveBeenCalledTimes(6);
    expect(await Promise.all(calls)).toEqual([...times(6, "done"), ...times(4, "timed-out")]);
  });

  it("a stop waits four seconds at most", async () => {
    const drained = vi.fn();
    void slowCalls(2, Effect.never).queue.drain().then(drained);
    await vi.advanceTimersByTimeAsync(3900);
    expect(drained).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(200);
    expect(drained).toHaveBeenCalled();
  });
});

it.each(["succeeds", "fails", "is cancelled"])(
  "a call that %s gives back all its room in the queue",
  async (ending) => {
    const room = { queued: 0, isFull: false };
    const queue = queueWith(room);
    // One such command fills the window, and two fill the queue.
    const command = "x".repeat(1e8);
    for (let count = 0; count < 4; count++) {
      const send = vi.fn();
      const call = new Call<void>(server, send, () => {});
      queue.enter("session", command, call);
      expect(send).toHaveBeenCalled();
      if (ending === "is cancelled") call.cancel();
      else if (ending === "fails") queue.refuse(call);
      else call.end(DONE);
      await until(() => !call.isOpen);
      expect(room.queued).toBe(0);
    }
  },
);
