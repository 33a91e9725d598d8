/** The first start after a restore, with members that are late or empty. */
import { expect, it } from "vitest";
import { backupDirectory } from "../../../shell/index.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../embed/servers.ts";
import { Site, THREE } from "./hosts.ts";

/** Servers of which `restored` have a backup of the sum 1. None runs yet. */
async function siteWith(restored: readonly string[], ids = THREE): Promise<Site> {
  const [old, site] = [await Site.serving(["n1"]), await Site.of(ids, { join: true })];
  await old.stop();
  await backupDirectory(old.path("backup"), { dataDir: old.path("n1"), machine: sum });
  for (const id of restored) await site.restoreOne(old.path("backup"), id);
  return site;
}

const waitsFor = (site: Site, id: string, other: string) =>
  until(() => site.server(id).status().awaits?.join() === other);

it.each([
  ["has not run yet", []],
  ["has only run without it", ["n1", "n3"]],
])("a voter that has lost its disk does not join a member that %s", async (_, earlier) => {
  const site = await siteWith(THREE);
  await site.start(earlier);
  if (earlier.length > 0) await site.serves(earlier);
  await site.stop();
  await site.start(["n1", "n2"]);
  const total = await site.server("n1").session().propose("1");
  await site.stop();
  site.erase("n2");
  await site.start(["n2", "n3"]);
  await waitsFor(site, "n2", "n1");
  await site.start(["n1"]);
  expect(await site.troubleOf("n2")).toContain("had another data directory before");
  await site.server("n1").replaceMember("n2", "n2", site.addresses["n2"]!);
  expect(await site.serves()).toBe(total);
});

it("one server is restored, and the others join once all run", async () => {
  const site = await siteWith(["n1"]);
  await site.start(["n1", "n2"]);
  await waitsFor(site, "n2", "n3");
  expect(site.log.join("\n")).toContain("all other initial members have welcomed it: n3");
  await site.start(["n3"]);
  expect(await site.serves()).toBe(1);
});

it("joiners that know only their own addresses find each other", async () => {
  const site = await siteWith(["n1"]);
  await site.start(["n1"]);
  for (const id of ["n2", "n3"]) await site.start([id], { members: { [id]: site.addresses[id]! } });
  expect(await site.serves()).toBe(1);
});

it("an empty member stops waiting for one that the majority removes", async () => {
  const site = await siteWith(THREE, [...THREE, "n4", "n5"]);
  await site.start([...THREE, "n4"]);
  await waitsFor(site, "n4", "n5");
  await site.serves(THREE);
  await site.server("n1").removeMember("n5");
  expect(await site.serves([...THREE, "n4"])).toBe(1);
});

it("a new voter joins by force, although a restored one is down", async () => {
  const site = await siteWith(THREE);
  site.addresses["n4"] = `127.0.0.1:${await freePort()}`;
  await site.start(["n1", "n2"]);
  await site.serves(["n1", "n2"]);
  await site.start(["n4"]);
  const voters = [...THREE, "n4"];
  await site.atLeader((it) => it.changeMembers({ voters, learners: [], force: true }));
  expect(await site.serves(["n1", "n2", "n4"])).toBe(1);
});
