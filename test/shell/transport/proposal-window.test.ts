/** Proposals that are queued at a follower while leadership changes. */
import * as Effect from "effect/Effect";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { NotLeader, OutcomeUnknown } from "../../../shell/index.ts";
import { stub } from "../../service/api/host.ts";
import { forwarding } from "../calls/forwarding-stub.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const HANDOVER_MS = 1000;
/** Twenty such commands fill the window. */
const CHARS = 199_000;

/** The server n1. As a leader it commits in 500 ms. Any other leader is lost after 3 s. */
function serverLedBy(leaderId: string | null) {
  const route = { role: "follower" as const, leaderId, lastIndex: 1 };
  const taken: number[] = [];
  const own = stub({
    status: Effect.map(stub({}).status, (it) => ({ ...it, ...route })),
    propose: (command) => {
      if (route.leaderId !== "n1") return Effect.fail(new NotLeader({ leaderId: null }));
      taken.push(Number(command));
      return Effect.as(Effect.sleep(500), null as never);
    },
  });
  const ask = vi.fn(() => Effect.delay(Effect.fail(new OutcomeUnknown({ message: "lost" })), 3000));
  const server = forwarding(own, { ask, serveCalls() {} }, { handoverMs: HANDOVER_MS });
  const told: string[] = [];
  let made = 0;
  const propose = (count: number) => {
    for (let nth = 0; nth < count; nth++) {
      Effect.runPromise(server.propose(String(made++).padEnd(CHARS))).then(
        () => told.push("done"),
        (error) => told.push(error._tag),
      );
    }
  };
  return { route, taken, told, ask, propose };
}

it("a new leader keeps the order of its queue, and then needs no window", async () => {
  const { route, taken, propose } = serverLedBy(null);
  propose(60);
  route.leaderId = "n1";
  await vi.advanceTimersByTimeAsync(100);
  propose(100);
  await vi.advanceTimersByTimeAsync(1600);
  expect(taken).toEqual([...Array(160).keys()]);
  propose(100);
  expect(taken).toHaveLength(260);
});

it("without a leader, each proposal waits for one handover from its call", async () => {
  const { told, propose } = serverLedBy(null);
  propose(100);
  await vi.advanceTimersByTimeAsync(900);
  expect(told).toEqual([]);
  propose(1);
  await vi.advanceTimersByTimeAsync(900);
  expect(told).toEqual(Array(100).fill("NotLeader"));
  await vi.advanceTimersByTimeAsync(200);
  expect(told).toHaveLength(101);
});

it.each([
  { leaderId: "n1", done: 160 },
  { leaderId: "n2", done: 140 },
])("a queue that has long waited for $leaderId outlasts a handover", async ({ leaderId, done }) => {
  const { route, told, propose } = serverLedBy(null);
  propose(160);
  route.leaderId = leaderId;
  await vi.advanceTimersByTimeAsync(2900);
  route.leaderId = null;
  await vi.advanceTimersByTimeAsync(900);
  route.leaderId = "n1";
  await vi.advanceTimersByTimeAsync(5000);
  expect(told.filter((it) => it === "done")).toHaveLength(done);
});

it("what a leader has queued keeps to the window when another server leads", async () => {
  const { route, ask, propose } = serverLedBy("n2");
  propose(40);
  route.leaderId = "n1";
  propose(100);
  route.leaderId = "n2";
  await vi.advanceTimersByTimeAsync(3 * 3000 - 100);
  expect(ask).toHaveBeenCalledTimes(3 * 20);
});
