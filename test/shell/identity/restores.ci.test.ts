/** The first start after a restore, with members that are late, empty or restored twice. */
import { expect, it } from "vitest";
import { backupDirectory } from "../../../shell/index.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../embed/servers.ts";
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
  expect(await site.troubleOf("n1")).toMatch(/n3 and n1 were not restored from the same backup/);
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
