/** The first start after a restore, with members that are late, empty or restored twice. */
import { rmSync } from "node:fs";
import { expect, it } from "vitest";
import { backupDirectory, backupServer } from "../../../shell/index.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../api/servers.ts";
import { Site, THREE } from "./hosts.ts";

const TWO = ["n1", "n2"];

/** Servers of which `restored` have a backup of the sum 1. None runs yet. */
async function siteWith(restored: readonly string[]) {
  const [old, site] = [await Site.serving(["n1"]), await Site.of(THREE, { join: true })];
  await old.stop();
  await backupDirectory(old.path("backup"), { dataDir: old.path("n1"), machine: sum });
  const restore = async (ids: readonly string[]): Promise<void> => {
    for (const id of ids) await site.restoreOne(old.path("backup"), id);
  };
  await restore(restored);
  return { site, restore };
}

const waitsFor = (site: Site, id: string, other: string) =>
  until(() => site.server(id).status().awaits?.join() === other);

it("a restored majority waits for the last member, and says so", async () => {
  const { site } = await siteWith(THREE);
  await site.start(TWO);
  for (const id of TWO) await waitsFor(site, id, "n3");
  expect(site.log.join("\n")).toContain("first start needs all members: start n3, restored from");
  await site.start(["n3"]);
  expect(await site.serves()).toBe(1);
  await site.stop();
  await site.start(TWO);
  expect(await site.serves(TWO)).toBe(1);
});

it("a member's host is lost: restore with the hosts that exist, and add another", async () => {
  const { site, restore } = await siteWith(TWO);
  await site.start(TWO);
  await waitsFor(site, "n1", "n3");
  expect(site.log.join("\n")).toContain("restore into new directories, with only the hosts that");
  await site.stop();
  site.erase(...TWO);
  const address = site.addresses["n3"]!;
  delete site.addresses["n3"];
  await restore(TWO);
  await site.start(TWO);
  expect(await site.serves(TWO)).toBe(1);
  await site.start(["n3"], { members: { n3: address } });
  await site.server("n1").addMember("n3", address);
  expect(await site.serves()).toBe(1);
});

it.each([true, false])("a member starts empty, with join: %s: restore it too", async (join) => {
  const { site, restore } = await siteWith(TWO);
  await site.start(THREE, { join });
  for (const id of join ? TWO : THREE)
    expect(await site.troubleOf(id)).toMatch(/the same backup: restore n3 into a new directory/);
  await site.stop(["n3"]);
  site.erase("n3");
  await restore(["n3"]);
  await site.start(["n3"]);
  expect(await site.serves()).toBe(1);
});

it.each([
  ["is restored again", ["n2"]],
  ["starts empty", []],
])("a member that loses its disk and %s stays out until it is replaced", async (_, again) => {
  const { site, restore } = await siteWith(THREE);
  await site.start(THREE);
  await site.serves();
  await site.stop(["n3"]);
  await site.serves(TWO);
  const total = await site.server("n1").session().propose("1");
  await site.stop();
  site.erase("n2");
  await restore(again);
  await site.start(["n2", "n3"]);
  expect(await site.troubleOf("n2")).toMatch(/had another data directory before.*replaceMember/);
  await site.start(["n1"]);
  await site.server("n1").replaceMember("n2", "n2", site.addresses["n2"]!);
  expect(await site.serves()).toBe(total);
});

it("a new voter joins a restored cluster by force", async () => {
  const { site } = await siteWith(THREE);
  site.addresses["n4"] = `127.0.0.1:${await freePort()}`;
  await site.start(THREE);
  await site.serves();
  await site.stop(["n3"]);
  await site.serves(TWO);
  await site.start(["n4"]);
  const voters = [...THREE, "n4"];
  await site.atLeader((it) => it.changeMembers({ voters, learners: [], force: true }));
  expect(await site.serves([...TWO, "n4"])).toBe(1);
});

/** Backups of the sums 1 and 2. */
async function twoBackups(): Promise<readonly [string, string]> {
  const old = await Site.serving(["n1"]);
  const files = [old.path("monday"), old.path("tuesday")] as const;
  for (const file of files) {
    await backupServer(file, old.server("n1"), { cluster: old.cluster, machine: sum });
    await old.write();
  }
  await old.stop();
  return files;
}

/** Restores `ids` as the only initial members, and starts them. */
async function restoreAs(site: Site, file: string, ids: readonly string[]): Promise<void> {
  const members = Object.fromEntries(ids.map((id) => [id, site.addresses[id]!]));
  for (const id of ids) await site.restoreOne(file, id, members);
  await site.start(ids, { members });
}

/** A cluster that was restored with `first`, and has grown to three. Its sum is 2. */
async function grownFrom(file: string, first: readonly string[]): Promise<Site> {
  const site = await Site.of(THREE, { join: true });
  await restoreAs(site, file, first);
  await site.serves(first);
  for (const id of THREE.filter((it) => !first.includes(it))) {
    await site.start([id]);
    await site.server("n1").addMember(id, site.addresses[id]!);
  }
  await site.write();
  await site.stop(first);
  site.erase(...first);
  return site;
}

it("a lone server's second restore stops for good, also after its name has returned", async () => {
  const [file] = await twoBackups();
  const site = await grownFrom(file, ["n1"]);
  for (const _ of ["first directory", "second directory"]) {
    await site.stop(["n1"]);
    rmSync(site.path("n1"), { recursive: true, force: true });
    await restoreAs(site, file, ["n1"]);
    const trouble = await site.troubleOf("n1");
    expect(trouble).toMatch(/restored twice.*keep this directory.*empty directory.*replaceMember/);
    await expect(site.server("n1").propose("10")).rejects.toThrow("restored twice");
    await site.start(["n1"], { members: { n1: `127.0.0.1:${await freePort()}` } });
    expect(site.server("n1").status().trouble).toBe(trouble);
    await site.stop(["n1"]);
    site.erase("n1");
    await site.start(["n1"]);
    await site.server("n2").replaceMember("n1", "n1", site.addresses["n1"]!);
    expect(await site.serves()).toBe(2);
  }
});

it("the cluster of the first restore was given up: restore the second under a new name", async () => {
  const [file] = await twoBackups();
  const site = await grownFrom(file, ["n1"]);
  await site.stop();
  await restoreAs(site, file, ["n1"]);
  await site.atLeader((it) => it.propose("10"));
  await site.start(["n2"]);
  expect(await site.troubleOf("n1")).toContain("back up n1 and restore it under a new name");
  site.ids = ["n1"];
  await site.restore(["n1"], "third");
  expect(await site.serves(["n1"])).toBe(11);
});

it.each([
  ["a lone server of another backup", ["n1"], 1],
  ["a cluster of the same backup", TWO, 0],
] as const)("a forgotten member of an earlier restore does not stop %s", async (_, ids, day) => {
  const files = await twoBackups();
  const site = await grownFrom(files[0], ids);
  await site.stop();
  await restoreAs(site, files[day], ids);
  await site.serves(ids);
  await site.start(["n3"]);
  await site.alarmOf("n1", "keep both directories");
  expect(await site.serves(ids)).toBe(day + 1);
});

it("a forgotten member of a cluster with the same names does not stop a lone founder", async () => {
  const site = await Site.serving(TWO);
  await site.stop(["n1"]);
  await site.start(["n1"], { disk: "real", members: { n1: site.addresses["n1"]! } });
  await site.alarmOf("n1", "keep both directories");
  expect(await site.serves(["n1"])).toBe(0);
});

it("a majority is restored again from another file: keep the directory that has served", async () => {
  const [monday, tuesday] = await twoBackups();
  const site = await Site.of(THREE);
  await restoreAs(site, monday, THREE);
  await site.write(5);
  await site.stop(TWO);
  site.erase(...TWO);
  for (const id of TWO) await site.restoreOne(tuesday, id);
  await site.start(TWO);
  for (const id of THREE) {
    const trouble = await site.troubleOf(id);
    expect(trouble).toContain("keep the directory of n3, which may have acknowledged writes");
    expect(trouble).toContain("if no majority is left, back up the newest directory");
  }
  await site.stop();
  await site.restore(THREE, "third");
  expect(await site.serves()).toBe(6);
});
