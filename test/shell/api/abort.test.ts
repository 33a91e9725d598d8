/** The `signal` of a `PromiseServer`'s methods. */
import { getEventListeners } from "node:events";
import { expect, it } from "vitest";
import { LocalCluster, OutcomeUnknown, type PromiseServer } from "../../../shell/index.ts";
import { owned, readyCluster, sum } from "./servers.ts";

const reason = new Error("the client left");
const failureOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error) => error);

it("a signal that never aborts changes no answer and no order, and keeps no listener", async () => {
  const leader = await (await readyCluster(["n1"])).leader();
  const { signal } = new AbortController();
  const calls = [0, 1, 2, 3].map((at) => leader.propose("1", at % 2 === 0 ? { signal } : {}));
  expect(await Promise.all(calls)).toEqual([1, 2, 3, 4]);
  await expect(leader.propose("x", { signal })).rejects.toMatchObject({ _tag: "MachineFailed" });
  expect(await leader.read({ signal })).toBe(4);
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

it("a signal that is aborted already begins nothing", async () => {
  const leader = await (await readyCluster(["n1"])).leader();
  const call = { signal: AbortSignal.abort(reason) };
  const calls = [
    leader.ready(call),
    leader.propose("1", call),
    leader.read(call),
    leader.changeMembers({ voters: ["n1"], learners: ["n2"] }, call),
    leader.transfer("n2", call),
    leader.takeSnapshot(call),
  ];
  for (const error of await Promise.all(calls.map(failureOf))) expect(error).toBe(reason);
  expect(await leader.read()).toBe(0);
  expect(leader.status()).toMatchObject({ lastIndex: 1, snapshotIndex: 0 });
});

it("an abort after the call is unknown, because the command may still take effect", async () => {
  const leader = await (await readyCluster(["n1"])).leader();
  const controller = new AbortController();
  const [write, read] = [leader.propose("1", controller), leader.read(controller)].map(failureOf);
  controller.abort(reason);
  expect(await write).toBeInstanceOf(OutcomeUnknown);
  expect(await write).toHaveProperty("cause", reason);
  expect(await read).toBe(reason);
  expect(await leader.propose("1")).toBe(2);
});

it("an abort ends the wait of ready for a leader", async () => {
  const server = owned(
    await new LocalCluster({ ids: ["n1", "n2"], stateMachine: sum }).start("n1"),
  );
  const ready = server.ready({ signal: AbortSignal.timeout(20) });
  await expect(ready).rejects.toMatchObject({ name: "TimeoutError" });
});

it("methods still serve as callbacks, and mocks need not know the options", async () => {
  const leader = await (await readyCluster(["n1"])).leader();
  const totals: number[] = await Promise.all(["1", "2"].map(leader.propose));
  expect([totals, await leader.propose("3").then(leader.read)]).toEqual([[1, 3], 6]);
  const mock: PromiseServer<number, number> = {
    ...leader,
    propose: async (command) => command.length,
    transfer: async (to) => void to.length,
    read: async () => 7,
  };
  const given: Parameters<typeof mock.propose> = ["abc"];
  expect([await mock.propose(...given), await mock.read()]).toEqual([3, 7]);
});
