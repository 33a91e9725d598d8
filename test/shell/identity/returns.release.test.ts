/** A name returns with an empty directory, and a membership call succeeds only if the server serves. */
import { readFileSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Message } from "../../../kernel/index.ts";
import { nextId } from "../../../shell/base/names.ts";
import { successorsOf } from "../../../shell/driver/successors.ts";
import { inspectStorage, LocalCluster } from "../../../shell/index.ts";
import { whyNotBack } from "../../../shell/participation/messages.ts";
import { quorate } from "../../cli/run.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../api/servers.ts";
import { Site, THREE } from "./hosts.ts";

const at = (site: Site, id: string) => site.addresses[id] as string;
const bringBack = (site: Site, id: string, by = "n1") =>
  site.server(by).replaceMember(id, id, at(site, id));

const lead = (site: Site, id: string) =>
  site.atLeader(async (it) => it.id === id || it.transfer(id));

async function membersOf(site: Site) {
  await site.server("n1").ready();
  const { voters, learners } = site.server("n1").status().configuration;
  return [voters.toSorted(), learners];
}

it.each([true, false])(
  "each name returns twice, and programs see names (join: %s)",
  async (join) => {
    const site = await Site.serving(THREE, { isJournaled: true });
    let total = await site.serves();
    for (const id of [...THREE, ...THREE]) {
      await site.stop([id]);
      site.erase(id);
      await site.start([id], { join });
      const ready = site.server(id).ready();
      expect(await site.troubleOf(id)).toContain(`replaceMember("${id}", "${id}", address)`);
      await bringBack(site, id, id === "n1" ? "n2" : "n1");
      await ready;
      expect(await site.server(id).session().propose("1")).toBe(++total);
    }
    await site.start(THREE);
    expect(await site.serves()).toBe(total);
    expect(await membersOf(site)).toEqual([THREE, []]);
    const works = new Promise((done) => site.server("n2").whileLeader(done));
    await lead(site, "n2");
    await works;
    await site.server("n1").ready();
    expect(site.server("n2").status()).toMatchObject({ id: "n2", leaderId: "n2" });
    await expect(site.server("n1").propose("1")).rejects.toMatchObject({ leaderId: "n2" });
    await site.atLeader((it) => it.changeMembers({ voters: ["n1", "n2"], learners: ["n3"] }));
    const shown = THREE.map((id) => [site.server(id).status(), site.server(id).metrics()]);
    expect(JSON.stringify([shown, site.log])).not.toContain("~directory");
    await site.stop();
    expect(readFileSync(site.path("n1/peers.json"), "utf8")).toContain('"format":3');
    expect(await inspectStorage(site.path("n2"))).toMatchObject({ votedFor: "n2" });
    expect(await quorate(["audit", site.path("journals")])).toMatchObject({ code: 0 });
  },
);

it("a cluster shrinks, and grows again with the same name", async () => {
  const site = await Site.serving(THREE);
  for (const disk of ["second", "third"]) {
    await site.server("n1").removeMember("n3");
    await site.start(["n3"], { disk, join: true });
    await site.server("n1").addMember("n3", at(site, "n3"));
    expect(await site.serves()).toBeGreaterThan(0);
    expect(await membersOf(site)).toEqual([THREE, []]);
  }
});

it("a voter that is only down keeps its directory, and no call succeeds for it", async () => {
  const site = await Site.serving(THREE);
  await site.stop(["n3"]);
  await site.serves(["n1", "n2"]);
  const [n1, soon] = [site.server("n1"), { waitMs: 700 }];
  const silent = { _tag: "Refused", reason: "silent" };
  await expect(n1.addMember("n3", at(site, "n3"), soon)).rejects.toMatchObject(silent);
  await expect(n1.promoteMember("n3", soon)).rejects.toMatchObject(silent);
  await expect(n1.replaceMember("n3", "n3", at(site, "n3"), soon)).rejects.toMatchObject(silent);
  await site.start(["n3"]);
  await bringBack(site, "n3");
  expect(Object.keys(site.stored("n3").cluster!.incarnations).sort()).toEqual(THREE);
});

it.each(["n3", "third"])("half way back, the server gets the disk %s", async (disk) => {
  const site = await Site.serving(THREE);
  await site.start(["n3"], { disk: "second" });
  await until(async () => {
    await site.server("n1").addMember("n3", at(site, "n3"), { learner: true });
    return Object.keys(site.stored("n1").cluster!.incarnations).length === 4;
  });
  await site.start(["n3"], { disk });
  await bringBack(site, "n3");
  expect(await site.serves()).toBeGreaterThan(0);
  expect(await membersOf(site)).toEqual([THREE, []]);
});

it("a learner returns as a learner, and only once it serves", async () => {
  const machine = { ...sum, version: 1 };
  const site = await Site.serving(THREE, { machine });
  const n1 = site.server("n1");
  await until(() => n1.status().machineVersion === 1);
  await site.atLeader((it) => it.changeMembers({ voters: ["n1", "n2"], learners: ["n3"] }));
  const replace = () => bringBack(site, "n3");
  await site.start(["n3"], { disk: "second", machine: sum });
  const unfinished = {
    _tag: "OutcomeUnknown",
    message: expect.stringContaining("the state machine of n3 has stopped"),
  };
  await expect(replace()).rejects.toMatchObject(unfinished);
  // A second call takes up the same return, so it also waits as long as the learner gets further.
  await expect(replace()).rejects.toMatchObject(unfinished);
  await site.start(["n3"], { disk: "third", machine });
  await replace();
  expect(site.server("n3").stale()).toBeGreaterThan(0);
  expect(await membersOf(site)).toEqual([["n1", "n2"], ["n3"]]);
});

it.each(["learner", "voter"])("a %s is not judged by its earlier directory", async (role) => {
  const machine = { ...sum, version: 1 };
  const site = await Site.serving(THREE, { machine });
  await until(() => site.server("n1").status().machineVersion === 1);
  if (role === "learner")
    await site.atLeader((it) => it.changeMembers({ voters: ["n1", "n2"], learners: ["n3"] }));
  await site.start(["n3"], { disk: "second", machine: sum });
  await expect(bringBack(site, "n3")).rejects.toThrow("the state machine of n3 has stopped");

  // The leader reads its clock only now and then, so the report may still look recent when the
  // call has waited in vain for a new one. Here that clock stands still for a second.
  const clock = vi.spyOn(process.hrtime, "bigint").mockReturnValue(process.hrtime.bigint());
  onTestFinished(() => clock.mockRestore());
  await site.start(["n3"], { disk: "third", machine });
  setTimeout(() => clock.mockRestore(), 1000);
  await bringBack(site, "n3");
  expect(site.server("n3").stale()).toBeGreaterThan(0);
});

it("a return does not undo a removal", async () => {
  const site = await Site.serving(THREE);
  await site.stop(["n3"]);
  const refused = expect(bringBack(site, "n3")).rejects.toThrow("n3 is not a member: add it");
  await site.server("n2").removeMember("n3");
  await site.start(["n3"], { disk: "second" });
  await refused;
  expect(await membersOf(site)).toEqual([["n1", "n2"], []]);
});

it("a replaced directory stays out", async () => {
  const site = await Site.serving(THREE);
  await site.start(["n3"], { disk: "second" });
  await bringBack(site, "n3");
  await site.start(["n3"]);
  await until(() => site.server("n3").status().removedAt);
  await until(() => site.log.some((it) => it.includes("a data directory that was replaced")));
  await site.start(["n3"], { disk: "second" });
  expect(await site.serves()).toBeGreaterThan(0);
});

it("a second process takes a name only once the first is silent", async () => {
  const [site, other] = [await Site.serving(THREE), await Site.of(["n3"])];
  await other.start(["n3"], { join: true });
  const replace = (options = {}) =>
    site.server("n1").replaceMember("n3", "n3", at(other, "n3"), options);
  await expect(replace({ waitMs: 0 })).rejects.toThrow("it needs no replacement");
  await site.stop(["n3"]);
  await replace();
  expect(await other.server("n3").session().propose("0")).toBeGreaterThan(0);
});

it("a newcomer with an old machine is not promoted, and can be removed", async () => {
  const site = await Site.serving(THREE, { machine: { ...sum, version: 1 } });
  const n1 = site.server("n1");
  await until(() => n1.status().machineVersion === 1);
  site.addresses["n4"] = `127.0.0.1:${await freePort()}`;
  await site.start(["n4"], { join: true, machine: sum });
  const why = "the state machine of n4 has stopped";
  await expect(n1.replaceMember("n3", "n4", at(site, "n4"))).rejects.toThrow(why);
  await expect(n1.promoteMember("n4")).rejects.toThrow(why);
  const all = { voters: [...THREE, "n4"], learners: [] };
  await site.atLeader((it) => expect(it.changeMembers(all)).rejects.toThrow(why));
  await n1.removeMember("n4");
  expect(await membersOf(site)).toEqual([THREE, []]);
});

it("each server moves in turn, and tells the others by itself", async () => {
  const site = await Site.serving(THREE);
  const settings = new Map<string, { members: Record<string, string> }>();
  for (const id of THREE) {
    const address = `127.0.0.1:${await freePort()}`;
    settings.set(id, { members: { ...site.addresses, [id]: address } });
    await site.start([id], settings.get(id));
    await until(() =>
      THREE.every((it) => site.stored(it).addresses?.some((known) => known.address === address)),
    );
  }
  await site.stop();
  for (const id of THREE) await site.start([id], settings.get(id));
  expect(await site.serves()).toBeGreaterThan(0);
  // Its program may still call `setPeers` only after a change.
  await site.atLeader((it) => it.changeMembers({ voters: THREE, learners: ["n4"] }));
});

it("a member that has skipped a removal with a snapshot does not use that id again", async () => {
  const site = await Site.serving(THREE);
  await site.stop(["n1"]);
  site.addresses["n4"] = `127.0.0.1:${await freePort()}`;
  await site.server("n2").addMember("n4", at(site, "n4"), { learner: true });
  await site.server("n2").removeMember("n4");
  await site.serves(["n2", "n3"]);
  for (const id of ["n2", "n3"]) await site.server(id).takeSnapshot();
  await site.start(THREE);
  await site.serves();
  await lead(site, "n1");
  const added = site.server("n1").changeMembers({ voters: THREE, learners: ["n4"] });
  await expect(added).rejects.toThrow("n4 was removed");
});

it.each(["force", "learner"])("with %s too, a voter returns, and serves", async (option) => {
  const site = await Site.serving(THREE);
  await lead(site, "n1");
  await site.start(["n3"], { disk: "second" });
  await site.server("n1").replaceMember("n3", "n3", at(site, "n3"), { [option]: true });
  expect(site.server("n3").stale()).toBeGreaterThan(0);
  expect(await membersOf(site)).toEqual([THREE, []]);
});

it("half way back, it is not ready, an alarm says why, and changeMembers promotes it", async () => {
  const site = await Site.serving(THREE);
  const n1 = site.server("n1");
  await site.start(["n3"], { disk: "second" });
  await until(async () => {
    await n1.addMember("n3", at(site, "n3"), { learner: true });
    return site.server("n3").stale() > 0;
  });
  const ready = site.server("n3").ready();
  await lead(site, "n1");
  await until(() => site.log.some((it) => /is not ready: .* n3 does not vote yet/.test(it)));
  await site.serves();
  expect(successorsOf(n1.status()).map(({ id }) => id)).toEqual(["n2"]);
  await site.alarmOf("n1", "does not vote yet");
  await site.atLeader((it) => it.changeMembers({ voters: THREE, learners: [] }));
  await ready;
  await site.stop(["n2"]);
  expect(await site.serves(["n1", "n3"])).toBeGreaterThan(0);
  expect(String(n1.status().alarms)).not.toContain("does not vote yet");
});

it("a returned server is ready only when the cluster can lose another voter", async () => {
  const id = nextId("n3", THREE);
  const joint = { voters: ["n1", "n2", id], outgoingVoters: THREE, learners: [] };
  expect(whyNotBack("n1", joint)).toBeNull();
  expect(whyNotBack(id, joint)).toContain("does not vote yet");
  const site = await Site.serving(THREE);
  await site.start(["n3"], { disk: "second" });
  const back = bringBack(site, "n3");
  await site.server("n3").ready();
  await site.stop(["n2"]);
  expect(await site.serves(["n1", "n3"])).toBeGreaterThan(0);
  await back;
});

it("a storage and transport with which no name can return say so", async () => {
  const cluster = new LocalCluster({ ids: THREE, stateMachine: sum });
  onTestFinished(() => cluster.stop());
  const [n1] = [await cluster.start("n1"), await cluster.start("n2")];
  await n1.ready();
  const replaced = n1.replaceMember("n3", "n3", "here", { waitMs: 2000 });
  await expect(replaced).rejects.toThrow("use another name");
});

it.each([
  ["foreign", ["n2"]],
  ["foreign", THREE],
  ["n1", THREE],
])("a server on the disk %s says that it is wrong, once %j have returned", async (disk, ids) => {
  const site = await Site.serving(THREE);
  const foreign = await Site.serving(THREE);
  await foreign.stop();
  foreign.copy("n1", site.path("foreign"));
  for (const id of ids) {
    await site.start([id], { disk: `second-${id}` });
    await bringBack(site, id, id === "n1" ? "n2" : "n1");
  }
  await site.serves();
  await site.start(["n1"], { disk });
  expect(await site.troubleOf("n1")).toContain("[wrong-directory]");
  await site.serves(["n2", "n3"]);
  await site.start(["n1"], { disk: ids === THREE ? "second-n1" : "n1" });
  expect(await site.serves()).toBeGreaterThan(0);
});

it("a foreign disk whose names have returned casts no doubt on the healthy servers", async () => {
  const [site, foreign] = [await Site.serving(THREE), await Site.serving(THREE)];
  await bringBackAll(foreign);
  await foreign.serves();
  await foreign.stop();
  foreign.copy("second-n2", site.path("foreign"));
  // Its addresses are this site's, as those of a pod would be.
  site.edit("foreign", ({ addresses, ...rest }) => rest);
  await site.start(["n2"], { disk: "foreign" });
  expect(await site.troubleOf("n2")).toContain("different clusters");
  expect(await site.alarmOf("n1", "runs as n2")).toContain("different clusters");
  expect(await site.serves(["n1", "n3"])).toBeGreaterThan(0);
});

async function bringBackAll(site: Site): Promise<void> {
  for (const id of THREE) {
    await site.start([id], { disk: `second-${id}` });
    await bringBack(site, id, id === "n1" ? "n2" : "n1");
  }
}

it("once all names have returned, copies of their earlier disks stay out", async () => {
  const site = await Site.serving(THREE);
  for (const id of THREE) site.copy(id, site.path(`old-${id}`));
  await bringBackAll(site);
  const total = await site.server("n1").session().propose("1");
  await site.serves();
  await site.stop();
  // Alone, it cannot learn again what is committed.
  await site.start(["n3"], { disk: "second-n3" });
  await site.start(["n1"], { disk: "old-n1" });
  await until(() => site.stored("old-n1").excluded);
  await site.stop();
  for (const id of ["n1", "n2"]) await site.start([id], { disk: `old-${id}` });
  await site.alarmOf("n2", "n1 takes no part");
  await expect(site.server("n1").read()).rejects.toMatchObject({ code: "wrong-directory" });
  for (const id of THREE) await site.start([id], { disk: `second-${id}` });
  expect(await site.serves()).toBe(total);
});

it("a stray copy whose names have returned keeps a real server out only until all start", async () => {
  const [site, copy] = [await Site.serving(THREE), await Site.of(THREE)];
  for (const id of THREE) site.copy(id, copy.path(id));
  await copy.start(THREE);
  await copy.serves();
  await bringBackAll(copy);
  await copy.stop();
  await site.stop(["n2", "n3"]);
  const members = { ...site.addresses, n3: copy.addresses["n3"]! };
  await copy.start(["n3"], { disk: "second-n3", members });
  await until(() => site.log.some((it) => it.includes("a data directory that was replaced")));
  expect(site.stored("n1").excluded).toBeUndefined();
  await site.start(["n1"]);
  await until(() => site.stored("n1").excluded);
  expect(await site.troubleOf("n1")).toContain(
    "is a stray copy, stop it and start all real voters",
  );
  await copy.stop();
  await site.start(["n2", "n3"]);
  expect(await site.serves()).toBeGreaterThan(0);
});

it("an earlier disk is not excluded while the promotion of its successor is not committed", async () => {
  const loses = (it: Message) =>
    it.kind === "append-entries-request" &&
    it.entries.some(
      ({ payload }) =>
        payload.kind === "configuration" && payload.configuration.outgoingVoters.length > 0,
    );
  const site = await Site.serving(THREE, { loses });
  await site.start(["n3"], { disk: "second" });
  void bringBack(site, "n3").catch(() => {});
  const isJoint = (id: string) => site.server(id).status().configuration.outgoingVoters.length > 0;
  await until(() => THREE.some(isJoint));
  await site.stop(["n3"]);
  site.log.length = 0;
  await site.start(["n3"]);
  await until(() => site.log.some((it) => it.includes("a data directory that was replaced")));
  expect(site.stored("n3").excluded).toBeUndefined();
});
