/** What a program needs in order to create groups, to balance their leaders and to move them. */
import { expect, it } from "vitest";
import { Cluster, list, THREE } from "./cluster.ts";

/** A cluster that `a` leads. */
async function founded(options = {}) {
  const cluster = new Cluster(list, options);
  for (const id of THREE) await cluster.start(id, { create: THREE });
  const a = cluster.at("a");
  a.campaign();
  await cluster.wait(a.ready());
  const change = async (voters: string[], learners: string[] = []) => {
    await cluster.wait(a.changeMembers({ voters, learners }));
    await cluster.run(3000);
  };
  const having = (holds: (status: ReturnType<typeof a.status>) => unknown) =>
    [...cluster.servers.keys()].filter((id) => holds(cluster.at(id).status()));
  return { cluster, a, change, having, removed: () => having((it) => it.isRemoved) };
}

it("`campaign` gives a new group its leader at once, and does not disturb a healthy one", async () => {
  const { cluster, a } = await founded({ timing: { electionTimeout: 5000 } });
  expect(cluster.now).toBeLessThan(100);
  await cluster.start("d", { create: [] });
  for (let round = 0; round < 10; round++) {
    await cluster.run(700);
    for (const server of cluster.servers.values()) server.campaign();
  }
  expect(a.status()).toMatchObject({ role: "leader", term: 1 });
  expect(cluster.at("d").status()).toMatchObject({ role: "follower", isRemoved: false });
  await cluster.wait(a.stop());
  expect(a.campaign).not.toThrow();
});

it("only a running leader shows followers, with their progress and their silence", async () => {
  const { cluster, a } = await founded();
  await cluster.run(100);
  await cluster.wait(cluster.at("c").stop());
  await cluster.wait(a.propose("x"));
  await cluster.run(2000);
  expect(a.status().followers).toEqual([
    { id: "b", matchIndex: 2, isSilent: false },
    { id: "c", matchIndex: 1, isSilent: true },
  ]);
  await cluster.wait(a.stop());
  for (const id of THREE) expect(cluster.at(id).status().followers).toEqual([]);
});

it.each(["c", "a"])("%s knows of its removal, also after a restart", async (id) => {
  const { cluster, change, removed } = await founded();
  expect(removed()).toEqual([]);
  await change(THREE.filter((it) => it !== id));
  expect(removed()).toEqual([id]);
  await cluster.restart(id);
  await cluster.run(3000);
  expect(removed()).toEqual([id]);
});

it("a server that is added again with its store no longer counts as removed", async () => {
  const { change, removed } = await founded();
  await change(["a", "b"]);
  await change(["a", "b"], ["c"]);
  expect(removed()).toEqual([]);
});

it("a new server is not removed by the configurations from before it was added", async () => {
  const { cluster, a, change, removed } = await founded({ snapshots: { every: 5 } });
  await change(["a", "b"], ["c"]);
  for (let count = 0; count < 8; count++) await cluster.wait(a.propose("x".repeat(40_000)));
  const d = await cluster.start("d", { create: [] });
  const added = a.changeMembers({ voters: ["a", "b"], learners: ["c", "d"] });
  await cluster.until(() => {
    expect(removed()).toEqual([]);
    return d.status().configuration.learners.includes("d");
  });
  await cluster.wait(added);
});

it("a new server is not removed by an earlier addition that was taken back", async () => {
  const { cluster, a, change, removed } = await founded();
  await change(THREE, ["d"]);
  await change(THREE);
  for (let count = 0; count < 8; count++) await cluster.wait(a.propose("x".repeat(40_000)));
  await change(THREE, ["d"]);
  const d = await cluster.start("d", { create: [] });
  const learners = new Set<string>();
  await cluster.until(() => {
    expect(removed()).toEqual([]);
    const { appliedIndex, configuration } = d.status();
    if (appliedIndex > 0) learners.add(configuration.learners.join());
    return appliedIndex === a.status().appliedIndex;
  });
  expect([...learners], "it passes a configuration without its name").toEqual(["", "d"]);
});

it("a leader that steps down as a member is not removed", async () => {
  const { cluster, a, change, removed } = await founded();
  await change(["b", "c"], ["a"]);
  expect([a.status().role, removed()]).toEqual(["follower", []]);
  const leader = await cluster.leader();
  cluster.travelMs = () => null;
  const voters = ["b", "c"].filter((it) => it !== leader.id);
  await expect(cluster.wait(leader.changeMembers({ voters }))).rejects.toThrow();
  await cluster.until(() => leader.status().role !== "leader");
  expect(removed()).toEqual([]);
});

it("a removed name that returns empty gives no second leader", async () => {
  const leadersWith = async (name: string) => {
    const { cluster, change, having } = await founded();
    await cluster.wait(cluster.at("b").stop());
    for (const id of ["d", "e"]) await cluster.start(id, { create: [] });
    await change(THREE, ["d", "e"]);
    await change(["a", "d", "e"]);
    await cluster.wait(cluster.at("c").stop());
    cluster.stores.delete("c");
    await cluster.start(name, { create: [] });
    await cluster.start("b");
    cluster.travelMs = (from, to) => (from === "b" && to === "a" ? null : 1);
    await cluster.run(5000);
    return having((it) => it.role === "leader");
  };
  expect(await leadersWith("c.2")).toEqual(["a"]);
  expect(await leadersWith("c")).toEqual(["a"]);
});
