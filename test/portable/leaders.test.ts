/** How a program learns that a portable server is ready, and who leads. */
import { getEventListeners } from "node:events";
import { describe, expect, it } from "vitest";
import { Stopped } from "../../portable/index.ts";
import { Cluster, list, THREE } from "./cluster.ts";

describe("ready", () => {
  it("waits for a majority without a limit, and an alarm says so after five seconds", async () => {
    const cluster = new Cluster(list);
    await cluster.greet(["a"], THREE);
    const a = cluster.at("a");
    let isReady = false;
    const ready = a.ready().then(() => (isReady = true));
    await cluster.run(4900);
    expect(a.status().alarms).toEqual([]);
    await cluster.run(70_000);
    expect([isReady, a.status().alarms]).toEqual([false, [expect.stringContaining("a majority")]]);
    await cluster.start("b");
    await cluster.wait(ready);
    expect(a.status()).toMatchObject({ leaderId: expect.any(String), alarms: [] });
  });

  it("waits for all that was committed, although the leader is known", async () => {
    const cluster = new Cluster(list);
    const leader = await cluster.found();
    const { id } = cluster.follower();
    cluster.travelMs = (_from, to, text) => (to === id && text.includes("entries") ? null : 1);
    await cluster.load(leader, 100, 0.1);
    const late = await cluster.restart(id);
    const seen = late.ready().then(() => late.stale().length);
    await cluster.run(6000);
    expect(late.status().alarms).toEqual([
      `it is not ready: it waits to catch up with ${leader.id}`,
    ]);
    cluster.travelMs = () => 1;
    expect(await cluster.wait(seen)).toBe(10);
  });

  it("of a new server resolves once it is a learner", async () => {
    const cluster = new Cluster(list, { snapshots: { every: 3 } });
    const leader = await cluster.found();
    await cluster.load(leader, 100, 0.1);
    const d = await cluster.start("d", { create: [] });
    const seen = d.ready().then(() => d.stale().length);
    await cluster.run(1000);
    await cluster.wait(leader.changeMembers({ voters: THREE, learners: ["d"] }));
    expect(await cluster.wait(seen)).toBe(10);
  });

  it("rejects when the server stops, and afterwards, and leaves no timer", async () => {
    const cluster = new Cluster(list);
    const a = await cluster.start("a", { create: THREE });
    const waiting = a.ready().catch((error) => error);
    await cluster.run(15);
    await a.stop();
    expect(cluster.timers).toBe(0);
    expect(await waiting).toBeInstanceOf(Stopped);
    await expect(a.ready()).rejects.toBe(await a.failed);
  });

  it("rejects with the reason of a failure", async () => {
    const cluster = new Cluster(list);
    const a = await cluster.start("a", { create: ["a"] });
    cluster.writeMs = () => JSON.parse("full");
    await expect(cluster.wait(a.ready())).rejects.toThrow("a has stopped: a write failed");
  });

  it("rejects with the reason of its signal, and other calls go on", async () => {
    const cluster = new Cluster(list);
    const a = await cluster.start("a", { create: THREE });
    const [aborted, kept] = [new AbortController(), new AbortController()];
    const first = a.ready({ signal: aborted.signal }).catch((error) => error);
    const second = a.ready({ signal: kept.signal });
    await cluster.run(15);
    const { timers } = cluster;
    aborted.abort("enough");
    expect([await first, cluster.timers]).toEqual(["enough", timers - 1]);
    for (const id of ["b", "c"]) await cluster.start(id, { create: THREE });
    await cluster.wait(second);
    expect(getEventListeners(kept.signal, "abort")).toEqual([]);
    await expect(a.ready({ signal: aborted.signal })).rejects.toBe("enough");
    await expect(a.ready({ signal: aborted as never })).rejects.toThrow("expected an AbortSignal");
  });
});

describe("onLeader", () => {
  async function watchedThree() {
    const cluster = new Cluster(list);
    const heard = new Map(THREE.map((id) => [id, [] as unknown[]]));
    for (const [id, calls] of heard)
      await cluster.start(id, { create: THREE, onLeader: (...call) => calls.push(call) });
    const leader = await cluster.leader();
    return { cluster, heard, leader, term: leader.status().term };
  }

  it("hears each leader once with its term, and null when its server stops", async () => {
    const { cluster, heard, leader, term } = await watchedThree();
    await cluster.load(leader, 10, 1);
    for (const calls of heard.values()) expect(calls.splice(0)).toEqual([[leader.id, term]]);
    const next = cluster.follower();
    await cluster.wait(leader.transfer(next.id));
    await cluster.run(100);
    for (const [id, calls] of heard) {
      expect(calls.splice(0).at(-1)).toEqual([next.id, term + 1]);
      for (const _ of [1, 2]) await cluster.wait(cluster.at(id).stop());
      expect(calls).toEqual([[null, term + 1]]);
    }
  });

  it("hears null when a leader is cut off, and its successor later", async () => {
    const { cluster, heard, leader, term } = await watchedThree();
    cluster.travelMs = (from, to) => ([from, to].includes(leader.id) ? null : 1);
    await cluster.run(3000);
    const next = await cluster.leader();
    cluster.travelMs = () => 1;
    await cluster.run(1000);
    expect(heard.get(leader.id)).toEqual([
      [leader.id, term],
      [null, term],
      [next.id, next.status().term],
    ]);
  });

  it("hears null while a write hangs, and when one fails", async () => {
    const heard: unknown[] = [];
    const cluster = new Cluster(list, { onLeader: (leaderId) => heard.push(leaderId) });
    const server = await cluster.found(["a"]);
    cluster.writeMs = () => 4000;
    await cluster.wait(server.propose("slow"));
    expect(heard).toEqual(["a", null, "a"]);
    cluster.writeMs = () => JSON.parse("full");
    server.propose("lost").catch(() => {});
    await cluster.wait(server.failed);
    expect(heard).toEqual(["a", null, "a", null]);
  });

  it.each([
    ["throws", () => JSON.parse("{")],
    ["rejects", async () => JSON.parse("{")],
  ])("that %s raises an alarm, and the server goes on", async (_, onLeader) => {
    const cluster = new Cluster(list, { onLeader });
    const server = await cluster.found(["a"]);
    expect(await cluster.wait(server.propose("x"))).toBe(0);
    expect(server.status().alarms).toEqual([expect.stringMatching(/^`onLeader` threw: .*JSON/)]);
    await cluster.wait(server.stop());
  });

  it("may call its server", async () => {
    const cluster = new Cluster(list);
    const heard: unknown[] = [];
    const server = await cluster.start("a", {
      create: ["a"],
      onLeader: (leaderId) => leaderId && server.propose("x"),
    });
    await cluster.until(() => server.stale().length === 1);
    const again = await cluster.restart("a", {
      onLeader: (leaderId) => heard.push(leaderId) && again.stop(),
    });
    await cluster.wait(again.failed);
    expect([heard, cluster.timers]).toEqual([["a", null], 0]);
  });
});
