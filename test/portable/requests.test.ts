/** What the calls of a portable server return, and that each of them ends. */
import { expect, it } from "vitest";
import { NotLeader, OutcomeUnknown, Stopped } from "../../portable/index.ts";
import { settingsOf } from "../../portable/settings.ts";
import { Cluster, list, THREE } from "./cluster.ts";

it("concurrent proposals share a write, and any server reads them", async () => {
  const cluster = new Cluster(list);
  const leader = await cluster.found();
  const before = cluster.texts(leader.id).length;
  const commands = ["", "é\n\t\u2028", "\ud800", "😀"];
  expect(await cluster.wait(Promise.all(commands.map(leader.propose)))).toEqual([0, 1, 2, 3]);
  expect(cluster.texts(leader.id)).toHaveLength(before + 1);
  expect(cluster.texts(leader.id).join()).not.toMatch(/[\n\t\u2028]/);
  const reads = THREE.map((id) => cluster.at(id).read());
  expect(await cluster.wait(Promise.all(reads))).toEqual([commands, commands, commands]);
  await expect(cluster.follower().propose("x")).rejects.toEqual(new NotLeader(leader.id));
  expect(list.initial).toEqual([]);
});

it("a bad call fails alone", async () => {
  const check = (text: string) => (text === "{" ? JSON.parse(text) : text === "no" ? "bad" : null);
  const cluster = new Cluster({ ...list, check });
  const leader = await cluster.found();
  const calls = [
    ...["{", "no", 7, "x".repeat(2 ** 20 + 1)].map((it) => leader.propose(it as string)),
    ...[null, { voters: "ab" }, { voters: [] }, { voters: ["a"], force: true }].map((it) =>
      leader.changeMembers(it as never),
    ),
    leader.transfer("nobody"),
    leader.read(() => JSON.parse("{")),
    leader.propose("good"),
  ].map((call) => call.catch((error) => error.reason ?? error.name));
  expect((await cluster.wait(Promise.all(calls))).join(" ")).toBe(
    "malformed malformed malformed too-large malformed malformed malformed malformed not-a-voter SyntaxError 0",
  );
});

it("only `maxRequests` wait", async () => {
  const cluster = new Cluster(list, { maxRequests: 2 });
  const leader = await cluster.found();
  const waiting = Promise.all([leader.propose("a"), leader.read()]);
  await expect(leader.propose("b")).rejects.toMatchObject({ reason: "overloaded" });
  await cluster.wait(waiting);
  expect(await cluster.wait(leader.propose("c"))).toBe(1);
});

it("a leader that is cut off ends each call, and claims nothing", async () => {
  const cluster = new Cluster(list);
  const leader = await cluster.found();
  cluster.travelMs = (_from, to) => (to === leader.id ? null : 1);
  const calls = [
    leader.propose("x"),
    leader.changeMembers({ voters: THREE, learners: ["d"] }),
    leader.read(),
  ].map((call) => call.catch((error) => error.name));
  const names = await cluster.wait(Promise.all(calls), 5200);
  expect(names).toEqual(["OutcomeUnknown", "OutcomeUnknown", "Refused"]);
  expect((await cluster.leader()).stale()).toEqual(["x"]);
});

it("a read ends although its follower hears a leader that does not answer", async () => {
  const cluster = new Cluster(list);
  await cluster.found();
  const follower = cluster.follower();
  cluster.travelMs = (from) => (from === follower.id ? null : 1);
  await expect(cluster.wait(follower.read(), 5200)).rejects.toMatchObject({ reason: "timed-out" });
  cluster.travelMs = () => 1;
  expect(await cluster.wait(follower.read())).toEqual([]);
});

it("`stop` ends all calls, waits for the write in flight, and leaves no timer", async () => {
  const cluster = new Cluster(list);
  const server = await cluster.found(["a"]);
  cluster.writeMs = () => 300;
  const proposal = server.propose("x").catch((error) => error);
  await cluster.run(1);
  const read = server.read().catch((error) => error);
  await cluster.wait(server.stop());
  expect(cluster.texts("a").at(-1)).toContain('"command":"x"');
  expect(await proposal).toBeInstanceOf(OutcomeUnknown);
  expect(await read).toBeInstanceOf(Stopped);
  await expect(server.propose("y")).rejects.toBe(await server.failed);
  expect([server.status().role, cluster.timers]).toEqual(["stopped", 0]);
});

it("a new server joins by a snapshot, votes, leads, and outlives the founders", async () => {
  const cluster = new Cluster(list, { snapshots: { every: 3 } });
  const leader = await cluster.found();
  await cluster.load(leader, 100, 0.1);
  const d = await cluster.start("d", { create: [] });
  const kinds: string[] = [];
  d.onApplied(({ kind }) => kinds.push(kind));
  const all = { voters: [...THREE, "d"] };
  await expect(leader.changeMembers(all)).rejects.toThrow("be a learner first");
  await cluster.wait(leader.changeMembers({ voters: THREE, learners: ["d"] }));
  await cluster.run(300);
  await cluster.wait(leader.changeMembers(all));
  await cluster.wait(leader.transfer("d"));
  await cluster.wait((await cluster.leader()).changeMembers({ voters: ["d"] }));
  expect(kinds[0]).toBe("gap");
  for (const id of THREE) await cluster.wait(cluster.at(id).stop());
  await cluster.restart("d");
  expect(await cluster.wait((await cluster.leader()).propose("y"))).toBe(10);
});

it("a listener hears each command in order until it leaves, and may call the server", async () => {
  const cluster = new Cluster(list);
  const leader = await cluster.found();
  const heard: unknown[] = [];
  const leave = leader.onApplied((event) => {
    if (heard.push(event) === 2) leave();
    void leader.propose(`after ${leader.status().appliedIndex}`);
  });
  void leader.propose("first");
  await cluster.run(100);
  expect(heard).toEqual([
    { kind: "applied", index: 2, command: "first", result: 0 },
    { kind: "applied", index: 3, command: "after 2", result: 1 },
  ]);
  expect(leader.stale()).toEqual(["first", "after 2", "after 3"]);
});

it.each([
  ["no snapshot", 100],
  ["a snapshot", 5],
])("after a restart from %s, `stale` and a listener give each command once", async (_, every) => {
  const cluster = new Cluster(list, { snapshots: { every } });
  const first = await cluster.found(["a"]);
  const commands = Array.from({ length: 13 }, (_, at) => `command ${at}`);
  for (const command of commands) await cluster.wait(first.propose(command));
  const server = await cluster.restart("a");
  let view = server.stale();
  expect(view.length > 0).toBe(every < commands.length);
  server.onApplied((event) => {
    view = event.kind === "gap" ? server.stale() : [...view, event.command];
  });
  await cluster.wait(server.ready());
  expect(view).toEqual(commands);
});

it.each<[object, string]>([
  [{ forwardProposals: true }, "forwardProposals: there is no such option"],
  [{ timing: { leaseDuration: 1 } }, "leaseDuration"],
  [{ timing: { electionTimeout: 0 } }, "electionTimeout"],
  [{ snapshots: { every: Number.NaN } }, "snapshots.every"],
  [{ maxTextBytes: 10 }, "maxTextBytes"],
  [{ cluster: undefined }, "cluster"],
  [{ send: undefined }, "send"],
  [{ onLeader: "a" }, "onLeader"],
  [{ onAlarm: "a" }, "onAlarm"],
  [{ store: {} }, "store"],
  [{ create: true }, "create"],
  [{ create: ["b"] }, "create"],
  [{ create: ["a", "a"] }, "create"],
  [{ machine: undefined }, "machine: expected"],
  [{ machine: { ...list, version: 1 } }, "needs quorate/shell"],
  [{ machine: { open() {} } }, "needs quorate/shell"],
  [{ machine: { ...list, command: "bytes" } }, "bytesMachine"],
])("a start with %j is refused, and writes nothing", async (options, message) => {
  const cluster = new Cluster(list, { create: ["a"] });
  await expect(cluster.start("a", options)).rejects.toThrow(message);
  expect(cluster.texts("a")).toEqual([]);
});

it("a proposal that times out ends no younger read", async () => {
  const cluster = new Cluster(list);
  const leader = await cluster.found();
  cluster.travelMs = (_from, _to, text) => (text.includes("append-entries") ? null : 150);
  const proposal = leader.propose("x").catch((error) => error.name);
  await cluster.run(4900);
  expect(await cluster.wait(Promise.all([proposal, leader.read()]))).toEqual([
    "OutcomeUnknown",
    [],
  ]);
});

it("each start with the real runtime gives its reads other names", () => {
  const store = { load: () => [], append() {}, replace() {} };
  const options = { id: "a", cluster: "test", machine: list, store, send() {} };
  expect(settingsOf(options).runtime.run).not.toBe(settingsOf(options).runtime.run);
});
