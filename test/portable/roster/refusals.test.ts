/** Ordinary slips with the stores of portable servers, and the way out that each message names. */
import { expect, it, vi } from "vitest";
import { Cluster, list, THREE } from "../cluster.ts";

type Lists = Cluster<string[], number>;

async function withCommands(commands: string, cluster: Lists = new Cluster(list)): Promise<Lists> {
  for (const id of THREE) await cluster.start(id, { create: THREE });
  cluster.at("a").campaign();
  await cluster.wait(cluster.at("a").ready());
  for (const command of commands) await cluster.wait(cluster.at("a").propose(command));
  await cluster.run(200);
  return cluster;
}

async function stop(cluster: Lists, ...ids: string[]): Promise<void> {
  for (const id of ids) await cluster.wait(cluster.at(id).stop());
}

/** Stops the server, takes its store away, and returns that. */
async function wipe(cluster: Lists, id: string): Promise<readonly string[]> {
  await stop(cluster, id);
  const texts = cluster.texts(id);
  cluster.stores.delete(id);
  return texts;
}

async function reasonOf(cluster: Lists, id: string, create: string[]): Promise<string> {
  return (await cluster.wait((await cluster.start(id, { create })).failed)).message;
}

async function stateAt(cluster: Lists, id: string): Promise<string> {
  await cluster.wait(cluster.at(id).ready());
  return cluster.at(id).stale().join("");
}

async function addLearner(cluster: Lists, id: string, voters = THREE): Promise<void> {
  await cluster.start(id, { create: [] });
  await cluster.wait((await cluster.leader()).changeMembers({ voters, learners: [id] }));
  await cluster.wait(cluster.at(id).ready());
  await cluster.run(500);
}

it("the first start waits for all founders, and says for whom, also on the console", async () => {
  const error = vi.spyOn(console, "error").mockImplementation(() => {});
  const cluster = new Cluster(list, { onAlarm: undefined });
  for (const id of ["a", "b"]) await cluster.start(id, { create: THREE });
  await cluster.run(6000);
  expect(cluster.at("a").status()).toMatchObject({ term: 0, leaderId: null });
  expect(error).toHaveBeenCalledWith("a of test: the first start needs all founders: start c");
  error.mockRestore();
  await cluster.restart("a");
  await cluster.start("c", { create: THREE });
  expect((await cluster.leader()).status().alarms).toEqual([]);
});

it("a founder may lose its store while another one has not started yet", async () => {
  const cluster = new Cluster(list);
  for (const id of ["a", "b"]) await cluster.start(id, { create: THREE });
  await cluster.run(1000);
  await wipe(cluster, "b");
  for (const id of ["b", "c"]) await cluster.start(id, { create: THREE });
  for (const id of THREE) expect(await stateAt(cluster, id)).toBe("");
});

it.each([[THREE], [[]]])("an empty store gives no vote, with create %j", async (create) => {
  const cluster = await withCommands("1");
  await stop(cluster, "c");
  for (const command of "234") await cluster.wait(cluster.at("a").propose(command));
  await stop(cluster, "a");
  const own = await wipe(cluster, "b");
  await cluster.start("c");
  expect(await reasonOf(cluster, "b", create)).toContain("Start b on its old store");
  await cluster.run(5000);
  expect(cluster.at("c").status().leaderId).toBe(null);
  cluster.stores.set("b", own);
  await cluster.start("b");
  expect(await stateAt(cluster, "c")).toBe("1234");
});

it("a server whose store is lost returns under a new name, and never under its own", async () => {
  const cluster = await withCommands("12", new Cluster(list, { snapshots: { every: 2 } }));
  await wipe(cluster, "c");
  expect(await reasonOf(cluster, "c", THREE)).toMatch(
    /new name, with `create: \[\]`, and remove c/,
  );
  expect(cluster.at("a").status().alarms.join()).toContain("c has had another store");
  await addLearner(cluster, "c.2");
  await cluster.wait(cluster.at("a").changeMembers({ voters: ["a", "b", "c.2"] }));
  await cluster.wait(cluster.at("a").transfer("c.2"));
  expect(await stateAt(cluster, "c.2")).toBe("12");
  // This leader has never met c, and has restarted since it learned of its store.
  await cluster.restart("c.2");
  await stateAt(cluster, "c.2");
  const leader = await cluster.leader();
  if (leader.id !== "c.2") await cluster.wait(leader.transfer("c.2"));
  const changed = (await cluster.leader()).changeMembers({
    voters: ["a", "b", "c.2"],
    learners: ["c"],
  });
  await cluster.wait(changed);
  expect(await reasonOf(cluster, "c", [])).toContain("c.2 knows c with another store");
  await cluster.run(10_000);
  expect(cluster.at("a").status().alarms).toEqual([]);
});

it("a removed server returns on its own store", async () => {
  const cluster = await withCommands("1");
  await cluster.wait(cluster.at("a").changeMembers({ voters: ["a", "b"] }));
  await cluster.wait(cluster.at("a").propose("2"));
  await cluster.restart("c");
  await cluster.wait(cluster.at("a").changeMembers({ voters: ["a", "b"], learners: ["c"] }));
  expect(await stateAt(cluster, "c")).toBe("12");
});

it("founders with different lists wait until `create` is corrected", async () => {
  const cluster = new Cluster(list);
  for (const id of THREE) await cluster.start(id, { create: id === "c" ? [...THREE, "d"] : THREE });
  await cluster.run(3000);
  expect(cluster.at("a").status().term).toBe(0);
  expect(cluster.at("c").status().alarms.join()).toContain("`create`. Correct it, and start again");
  await cluster.restart("c", { create: THREE });
  expect((await cluster.leader()).status().configuration.voters).toEqual(THREE);
});

it("a founder whose peer has founded a cluster without it joins that cluster", async () => {
  const cluster = new Cluster(list);
  await cluster.wait((await cluster.found(["a"])).propose("1"));
  expect(await reasonOf(cluster, "b", THREE)).toContain("start it with `create: []`, and add it");
  await addLearner(cluster, "b", ["a"]);
  expect(await stateAt(cluster, "b")).toBe("1");
});

it("a store that is lost in the midst of the first start calls for new stores", async () => {
  const cluster = new Cluster(list);
  cluster.travelMs = (_from, to) => (to === "c" ? null : 1);
  for (const id of THREE) await cluster.start(id, { create: THREE });
  await cluster.run(100);
  await wipe(cluster, "c");
  cluster.travelMs = () => 1;
  await cluster.start("c", { create: THREE });
  await cluster.run(3000);
  for (const server of cluster.servers.values())
    expect(server.status().alarms.join()).toContain("stop all founders, and start them on new");
  for (const id of THREE) await wipe(cluster, id);
  expect(await stateAt(await withCommands("1", cluster), "c")).toBe("1");
});

it("a cluster of the same name with a wrong address changes nothing, and stops nobody", async () => {
  const real = await withCommands("r");
  const test = await withCommands("t", new Cluster(list, {}, 2));
  for (const id of "babab") await test.wait((await test.leader()).transfer(id));
  await stop(test, "c");
  const own = test.at("c");
  test.servers.set("c", real.at("c"));
  await test.wait(test.at("b").propose("t"));
  await test.run(1000);
  expect(real.at("c").status()).toMatchObject({ term: 1, trouble: undefined });
  expect(real.at("c").status().alarms.join()).toContain("another cluster of this name. Correct");
  expect(await stateAt(real, "c")).toBe("r");
  test.servers.set("c", own);
  await test.start("c");
  expect(await stateAt(test, "c")).toBe("tt");
});

it("names that objects inherit are names like any other", async () => {
  const cluster = new Cluster(list);
  const voters = ["__proto__", "constructor"];
  await cluster.found(voters);
  await addLearner(cluster, "toString", voters);
  await cluster.restart("__proto__");
  expect(await stateAt(cluster, "__proto__")).toBe("");
});
