/** Proposals at a follower, with the option `forwardProposals`. */

import * as Effect from "effect/Effect";
import { expect, it, onTestFinished, vi } from "vitest";
import { ended } from "../../../shell/base/task.ts";
import { askLeader, LeaderCalls } from "../../../shell/calls/forwarding.ts";
import {
  LocalCluster,
  MachineFailed,
  NotLeader,
  OutcomeUnknown,
  type PromiseServer,
  Refused,
  startServer,
} from "../../../shell/index.ts";
import type { AnswerPeer } from "../../../shell/interfaces/link.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { plainOf, stub } from "../../service/api/host.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { owned, sum } from "../api/servers.ts";
import { askOf } from "../scripts.ts";

const RESPONSES: Readonly<Record<string, unknown>> = {
  rich: new Map([[1n, new Date(0)]]),
  nothing: undefined,
  function: () => {},
};
const machine: StateMachine<number, unknown> = {
  ...sum,
  check: (command) => (command === "bad" ? "it is bad" : null),
  apply: (total, command, index) =>
    command in RESPONSES
      ? { state: total, response: RESPONSES[command] }
      : sum.apply(total, command, index),
};

/** A leader and a learner over TCP, so that the leader never changes. */
async function pair(
  atLeader: boolean,
  atFollower: boolean,
): Promise<PromiseServer<number, unknown>> {
  const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
  const common = { cluster: "c", machine, timing: { electionTimeout: 1000 } };
  const [first, second] = [newFolder(), newFolder()];
  const initial = { id: "n1", members: { n1: members.n1 }, dataDir: first, create: true };
  const leader = owned(await startServer({ ...common, ...initial, forwardProposals: atLeader }));
  const joiner = { id: "n2", members, dataDir: second, join: true };
  const other = owned(await startServer({ ...common, ...joiner, forwardProposals: atFollower }));
  await leader.ready();
  leader.setPeers(new Map(Object.entries(members)));
  await leader.changeMembers({ voters: ["n1"], learners: ["n2"] });
  await other.ready();
  return other;
}

it("a follower gives the leader's responses and failures", async () => {
  const follower = await pair(true, true);
  expect(await Promise.all(["1", "2"].map(follower.propose))).toEqual([1, 3]);
  expect(await follower.propose("rich")).toEqual(RESPONSES["rich"]);
  expect(await follower.propose("nothing")).toBeUndefined();
  await expect(follower.propose("x")).rejects.toThrow(MachineFailed);
  await expect(follower.propose("function")).rejects.toThrow(OutcomeUnknown);
  await expect(follower.propose("bad")).rejects.toThrow(/malformed: it is bad/);
  for (const bad of ["bad", "\ud800", 1n as never]) {
    await expect(follower.propose(bad)).rejects.toThrow(Refused);
  }
  expect(await follower.read()).toBe(3);
});

it("nothing happens if the follower lacks the option", async () => {
  const follower = await pair(true, false);
  const error = await follower.propose("1").catch((it: unknown) => it);
  expect(error).toBeInstanceOf(NotLeader);
  expect(error).toMatchObject({ leaderId: "n1" });
  expect(await follower.read()).toBe(0);
});

it("the leader needs no option", async () => {
  const follower = await pair(false, true);
  expect(await follower.propose("1")).toBe(1);
  expect(await follower.read()).toBe(1);
});

it("servers of one process forward too, but not while they are cut off", async () => {
  const ids = ["n1", "n2", "n3"];
  const cluster = new LocalCluster({
    ids,
    stateMachine: sum,
    timing: { electionTimeout: 1000 },
    forwardProposals: true,
  });
  onTestFinished(() => cluster.stop());
  await cluster.startAll();
  const leader = await cluster.leader();
  const follower = cluster.servers.find((it) => it !== leader) ?? leader;
  await follower.ready();
  expect(await follower.propose("2")).toBe(2);
  cluster.network.isolate(follower.id);
  await expect(follower.propose("2")).rejects.toThrow(NotLeader);
});

it("a leader answers the calls of members only", async () => {
  const handlers: AnswerPeer[] = [];
  const serveCalls = (it: AnswerPeer) => void handlers.push(it);
  const calls = new LeaderCalls(plainOf(stub({})), { ask: askOf(() => Effect.never), serveCalls });
  const taken: unknown[] = [];
  calls.define("note", (it) => ended({ value: taken.push(it) }));
  for (const peer of ["n9", "n1"])
    await new Promise((done) =>
      handlers[0]!(peer, { "quorate.call": "note", argument: peer }, done),
    );
  expect(taken).toEqual(["n1"]);
});

it.each([
  ["waits while the leader stays", "n2", 60_000, false],
  ["waits a moment for a leader that has handed over", "n3", 400, false],
  ["ends soon after another server leads", "n3", 600, true],
  ["waits while no leader is known", null, 4900, false],
  ["ends if no leader is known for long", null, 5100, true],
])("a forwarded request %s", (_, leaderId, ms, ends) => {
  const { answer, learn } = askingFrozenLeader();
  learn(leaderId);
  vi.advanceTimersByTime(ms);
  expect(answer.mock.calls).toEqual(ends ? [[{ error: expect.any(OutcomeUnknown) }]] : []);
});

it("a forwarded request waits anew if its leader is back", () => {
  const { answer, learn } = askingFrozenLeader();
  for (const leaderId of [null, "n2", null]) {
    learn(leaderId);
    vi.advanceTimersByTime(4900);
  }
  expect(answer).not.toHaveBeenCalled();
});

it("a forwarded request ends although one leader follows the other", () => {
  const { answer, learn } = askingFrozenLeader();
  for (const leaderId of ["n3", null, "n4"]) {
    learn(leaderId);
    vi.advanceTimersByTime(200);
  }
  expect(answer).toHaveBeenCalledOnce();
});

it("a forwarded request does not count the time in which the event loop was blocked", () => {
  const { answer, learn } = askingFrozenLeader();
  learn("n3");
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 3000);
  vi.advanceTimersByTime(900);
  expect(answer).not.toHaveBeenCalled();
  vi.advanceTimersByTime(200);
  expect(answer).toHaveBeenCalledOnce();
});

it("a forwarded request sets no timer while its leader stays, and leaves none behind", () => {
  const { cancel, learn } = askingFrozenLeader();
  expect(vi.getTimerCount()).toBe(0);
  learn(null);
  expect(vi.getTimerCount()).toBe(1);
  cancel?.();
  learn("n3");
  expect(vi.getTimerCount()).toBe(0);
});

function askingFrozenLeader() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const route = { ...Effect.runSync(stub({}).status), leaderId: "n2" as string | null };
  const server = plainOf(stub({ status: Effect.succeed(route) }));
  const answer = vi.fn();
  const cancel = askLeader(server, { ask: () => () => undefined }, "n2", {})(answer);
  const learn = (leaderId: string | null) => {
    route.leaderId = leaderId;
    server.routeNews.tell();
  };
  return { answer, cancel, learn };
}
