/** A portable server refuses a state beyond its limit, and nothing else. */
import { expect, it } from "vitest";
import { openSession, sessionCommand, withSessions } from "../../state-machine/index.ts";
import { Cluster, THREE } from "../portable/cluster.ts";
import { documents, FULL, LIMIT, put, room, sizeOf, times } from "./documents.ts";

it("a state just below the limit takes a flood of commands, also beside a dead follower", async () => {
  const cluster = new Cluster(documents, room);
  const leader = await cluster.found();
  await cluster.wait(cluster.follower().stop());
  await cluster.wait(Promise.all(times(600, (at) => leader.propose(put(at % 48)))));
  expect([leader.stale(sizeOf), leader.status().alarms]).toEqual([48, []]);
});

it("a flood stops near the limit, also after a restart, until the state has shrunk", async () => {
  const cluster = new Cluster(documents, room);
  let leader = await cluster.found();
  const ends = await cluster.wait(Promise.allSettled(times(500, (at) => leader.propose(put(at)))));
  const refusals = ends.flatMap((it) => (it.status === "rejected" ? it.reason : []));
  const stored = ends.length - refusals.length;
  expect(stored * 1000).toSatisfy((it: number) => it > 0.95 * LIMIT && it < 1.3 * LIMIT);
  for (const it of refusals)
    expect(it).toMatchObject({ reason: "too-large", message: expect.stringMatching(FULL) });
  expect(leader.status().alarms).toEqual([expect.stringMatching(FULL)]);

  for (const id of THREE) await cluster.restart(id);
  leader = await cluster.leader();
  await cluster.run(6000);
  expect(await cluster.wait(leader.read(sizeOf))).toBe(stored);
  await expect(cluster.wait(leader.propose(put("more")))).rejects.toThrow(FULL);
  await cluster.wait(Promise.all(times(30, (at) => leader.propose(`delete ${at}`))));
  await cluster.until(() => leader.status().alarms.length === 0, 6000);
  await cluster.wait(leader.propose(put("more")));
});

it("short commands that make a large state stop near the limit, also after a restart", async () => {
  const maxStateBytes = 2e6;
  const cluster = new Cluster(documents, { maxStateBytes });
  let leader = await cluster.found(["a"]);
  for (let at = 0; at < 30; at++) await cluster.wait(leader.propose(`blank first-${at}`));
  await cluster.restart("a");
  leader = await cluster.leader();
  await cluster.wait(Promise.allSettled(times(1000, (at) => leader.propose(`blank ${at}`))));
  const share = (leader.stale(sizeOf) * 20_000) / maxStateBytes;
  // The average after a restart includes the entries without a command, so it is a little low.
  expect(share).toSatisfy((it: number) => it > 0.95 && it < 1.4);
});

it("commands as large as what they add cause no early snapshot", async () => {
  const cluster = new Cluster(documents, { maxStateBytes: 2e6 });
  const leader = await cluster.found(["a"]);
  for (let at = 0; at < 400; at++) await cluster.wait(leader.propose(put(at)));
  expect(leader.status().snapshotIndex).toBe(0);
});

it("a new client of `withSessions` can shrink a full state", async () => {
  const cluster = new Cluster(withSessions(documents, { maxSessions: 9 }), room);
  const leader = await cluster.found(["a"]);
  const open = async () => Object(await cluster.wait(leader.propose(openSession))).client;
  const first = await open();
  const puts = times(100, (at) => leader.propose(sessionCommand(first, at + 1, put(at))));
  await expect(cluster.wait(Promise.all(puts))).rejects.toThrow(FULL);
  const deleting = leader.propose(sessionCommand(await open(), 1, "delete 0"));
  expect(await cluster.wait(deleting)).toMatchObject({ response: null });
});

it.each([
  ["threw: ", (text: string) => JSON.parse(text).isDelete],
  ["must return true or false", (text: string) => text.match(/^delete/)],
  ["must return true or false", async (text: string) => JSON.parse(text).isDelete],
])("a refusal says that `acceptWhenFull` %s", async (error, acceptWhenFull) => {
  const cluster = new Cluster(documents, { ...room, acceptWhenFull });
  const leader = await cluster.found(["a"]);
  await cluster.wait(Promise.allSettled(times(100, (at) => leader.propose(put(at)))));
  const deleting = cluster.wait(leader.propose("delete 0"));
  await expect(deleting).rejects.toThrow(FULL);
  await expect(deleting).rejects.toThrow(`\`acceptWhenFull\` ${error}`);
});

it("a larger limit takes commands at once", async () => {
  const cluster = new Cluster(documents, room);
  const full = await cluster.found(["a"]);
  await cluster.wait(Promise.allSettled(times(100, (at) => full.propose(put(at)))));
  await cluster.restart("a", { maxStateBytes: 2 * LIMIT });
  await expect(cluster.wait((await cluster.leader()).propose(put("more")))).resolves.toBe(null);
});

it("a log that failing snapshots keep is bounded, and goes with their cause", async () => {
  const cluster = new Cluster(documents, room);
  const leader = await cluster.found();
  await cluster.wait(leader.propose("spoil bad"));
  const ends = await cluster.wait(Promise.allSettled(times(200, () => leader.propose(put(0)))));
  expect(Object(ends.at(-1)).reason.message).toContain("is full: its snapshots fail");
  expect(leader.status().lastIndex).toBeLessThan(70);
  await cluster.wait(leader.propose("delete bad"));
  await cluster.until(() => leader.status().alarms.length === 0, 6000);
  await cluster.wait(leader.propose(put(0)));
});

it.each([{ maxStateBytes: 0 }, { maxStateBytes: "9" }, { acceptWhenFull: true }])(
  "%o is refused",
  async (options) => {
    const starting = new Cluster(documents, options as never).start("a", { create: ["a"] });
    await expect(starting).rejects.toThrow(`${Object.keys(options)}: expected`);
  },
);
