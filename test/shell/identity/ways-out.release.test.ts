/**
 * Each state of the table in `shell/participation/reasons.ts`. A test reads the message,
 * does what it says, and ends with a cluster that serves.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { describe, expect, it } from "vitest";
import { tagOfMessage, WAYS_OUT } from "../../../shell/base/codes.ts";
import { backupServer } from "../../../shell/index.ts";
import { storageError } from "../../../shell/storage/errors.ts";
import { quarantine } from "../../../shell/storage/quarantine.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../api/servers.ts";
import { listed, Site, THREE } from "./hosts.ts";

const TWO = ["n1", "n2"];
const RESTORE = "if no majority is left, back up the newest directory and restore it";

const waysOut = (message: string) => WAYS_OUT[tagOfMessage(message)!];

const failureOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => "",
    ({ message }) => listed(message),
  );

/** Leaves n2 in a state without its data, and returns its message. */
const LOSSES: Record<string, (site: Site) => Promise<string>> = {
  "had another data directory before": async (site) => {
    await site.start(["n2"], { disk: "empty" });
    return site.troubleOf("n2");
  },
  "is an old copy": async (site) => {
    site.copy("n2", site.path("old"));
    await site.write();
    await site.start(["n2"], { disk: "old" });
    return site.troubleOf("n2");
  },
  "have the data of different clusters": async (site) => {
    (await Site.serving(site.ids)).copy("n2", site.path("foreign"));
    await site.start(["n2"], { disk: "foreign" });
    return site.troubleOf("n2");
  },
};

/** The same, for directories from which no server starts. */
const DAMAGE: Record<string, (directory: string) => void> = {
  "it has no good count": (directory) => writeFileSync(join(directory, "mark"), "noise"),
  "the checksum does not match": (directory) => writeFileSync(join(directory, "peers.json"), "a b"),
  "contradicts the log": (directory) => quarantine(directory, "n1 contradicts the log"),
};

describe.each(Object.entries(LOSSES))("%s", (text, lose) => {
  it("start it with its data; if that is lost, replace it", async () => {
    const site = await Site.serving(THREE);
    expect(await lose(site)).toMatch(new RegExp(`${text}.*start.* with .*if .* is lost, replace`));
    expect(waysOut(await site.troubleOf("n2"))).toContain("own-directory");
    await site.start(["n2"]);
    const total = await site.serves();
    await site.write(0);
    await lose(site);
    await site.replace("n2");
    expect(await site.serves()).toBeGreaterThanOrEqual(total);
  });

  it("without a majority, back up and restore", async () => {
    const site = await Site.serving(TWO);
    expect(await lose(site)).toContain(RESTORE);
    const total = site.server("n1").stale();
    await site.restore(["n1"]);
    expect(await site.serves()).toBe(total);
  });
});

it.each(Object.entries(DAMAGE))("%s: replace it, or back up and restore", async (text, damage) => {
  const site = await Site.serving(THREE);
  const total = await site.serves();
  const refusalOf = async (id: string): Promise<string> => {
    await site.stop([id]);
    damage(site.path(id));
    return failureOf(site.start([id]));
  };
  expect(await refusalOf("n2")).toMatch(new RegExp(`${text}.*an empty directory`));
  await site.replace("n2");
  expect(await site.serves()).toBe(total);
  for (const id of ["n1", "n3"]) expect(await refusalOf(id)).toContain(RESTORE);
  await site.restore(["n2b"]);
  expect(await site.serves()).toBe(total);
});

it("disk snapshots of different moments: back up the newest, and restore", async () => {
  const site = await Site.serving(THREE);
  for (const id of THREE) {
    await site.write();
    site.copy(id, site.path(`${id} earlier`));
  }
  const total = await site.serves();
  await site.stop();
  for (const id of THREE) await site.start([id], { disk: `${id} earlier` });
  for (const id of TWO) expect(await site.troubleOf(id)).toContain(RESTORE);
  await site.alarmOf("n3", RESTORE);
  await site.restore(THREE.map((id) => `${id} earlier`));
  expect(await site.serves()).toBe(total);
});

it("a real server that a stray copy accuses at its start: stop that, start the real one", async () => {
  const [site, copy] = [await Site.serving(TWO), await Site.of(TWO)];
  const total = site.server("n1").stale();
  await site.stop();
  for (const id of TWO) site.copy(id, copy.path(id));
  await copy.start(TWO);
  await copy.write();
  await copy.stop();
  await copy.start(["n1"], { members: site.addresses });
  await site.start(["n2"]);
  expect(await site.troubleOf("n2")).toContain("is a stray copy, stop it and start the real n1");
  expect(waysOut(await site.troubleOf("n2"))).toContain("stop-copy");
  await copy.stop();
  await site.start(["n1"]);
  expect(await site.serves()).toBe(total);
});

it("a stored exclusion that names no accuser: start all other voters", async () => {
  const site = await Site.serving(THREE);
  const total = await site.serves();
  await site.stop();
  for (const id of ["n2", "n3"]) {
    site.edit(id, (stored) => ({ ...stored, excluded: `the data of ${id} is an old copy` }));
  }
  await site.start(["n2", "n3"]);
  expect(waysOut(await site.troubleOf("n2"))).toContain("start-others");
  expect(await site.troubleOf("n2")).toContain("if n2 has its latest data, start all other voters");
  await site.start(["n1"]);
  expect(await site.serves()).toBe(total);
  expect(site.stored("n2").excluded).toBeUndefined();
});

it("different bootstrap members: delete the directories, and give all the same", async () => {
  const site = await Site.of(THREE);
  const { n3, ...two } = site.addresses;
  await site.start(["n1"], { members: two });
  await site.start(["n2", "n3"]);
  expect(waysOut(await site.troubleOf("n2"))).toContain("same-members");
  expect(await site.troubleOf("n2")).toContain("delete their data directories, and give all");
  await site.stop();
  site.erase(...TWO);
  await site.start(THREE);
  expect(await site.serves()).toBe(0);
});

it("two founders got new directories: if the cluster never held data, start anew", async () => {
  const site = await Site.of(THREE);
  await site.start(THREE, { timing: { electionTimeout: 1e6, heartbeatInterval: 50 } });
  await until(() => THREE.every((id) => site.server(id).status().clusterId));
  await site.stop(["n2", "n3"]);
  site.erase("n2", "n3");
  await site.start(["n2", "n3"]);
  const advice = "if the cluster never held data, start all servers on new directories";
  expect(waysOut(await site.alarmOf("n2", advice))).toContain("empty-all");
  await site.stop();
  site.erase(...THREE);
  await site.start(THREE);
  expect(await site.serves()).toBe(0);
});

it("a founder that comes too late: add it; a removed server: stop it", async () => {
  const site = await Site.of(TWO);
  await site.start(["n1"], { members: { n1: site.addresses["n1"]! } });
  await site.write();
  await site.start(["n2"]);
  expect(await site.troubleOf("n2")).toContain(
    "is not a member of the cluster, say the others: add",
  );
  expect(waysOut(await site.troubleOf("n2"))).toContain("add-member");
  site.server("n1").setPeers(new Map(Object.entries(site.addresses)));
  await site.atLeader((it) => it.changeMembers({ voters: ["n1"], learners: ["n2"] }));
  expect(await site.serves()).toBe(1);
  await site.atLeader((it) => it.changeMembers({ voters: ["n1"], learners: [] }));
  await until(() =>
    site.log.some((line) => line.includes("was removed from the cluster: stop it")),
  );
  await site.stop(["n2"]);
  expect(await site.serves(["n1"])).toBe(1);
});

it("another backup: restore the wrong one from the file of the others", async () => {
  const site = await Site.serving(THREE);
  const [monday, tuesday] = [site.path("monday"), site.path("tuesday")];
  for (const file of [monday, tuesday]) {
    await site.write();
    await site.atLeader((it) => backupServer(file, it, { cluster: site.cluster, machine: sum }));
  }
  await site.stop();
  for (const id of THREE) await site.restoreOne(id === "n3" ? tuesday : monday, id);
  await site.start(THREE);
  expect(await site.troubleOf("n3")).toContain(
    "restore the one with the wrong file or members into a new directory",
  );
  expect(waysOut(await site.troubleOf("n3"))).toContain("same-backup");
  await site.stop(["n3"]);
  site.erase("n3");
  await site.restoreOne(monday, "n3");
  await site.start(["n3"]);
  expect(await site.serves()).toBe(2);
});

it("a directory of another owner, in use or with other files: give the right one", async () => {
  const site = await Site.serving(TWO);
  const total = await site.serves();
  await site.stop(["n2"]);
  expect(await failureOf(site.start(["n2"], { disk: "n1" }))).toContain("stop that one first");
  await site.stop();
  expect(await failureOf(site.start(["n2"], { disk: "n1" }))).toContain("give the right directory");
  mkdirSync(site.path("home"));
  writeFileSync(site.path("home/letter"), "");
  expect(await failureOf(site.start(["n2"], { disk: "home" }))).toContain(
    "give an empty directory",
  );
  await site.start(TWO);
  expect(await site.serves()).toBe(total);
});

it("a full disk: free some space, and start the server again", async () => {
  const site = await Site.serving(TWO);
  const error = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  await site.start(["n2"], { beforeWrite: () => Effect.fail(storageError("log.sqlite", error)) });
  void site
    .server("n1")
    .propose("0")
    .catch(() => {});
  await until(() => site.server("n2").status().role === "stopped");
  const advice = "free some space on the disk, then start the server again";
  expect(await failureOf(site.server("n2").read())).toContain(advice);
  await site.start(["n2"]);
  expect(await site.serves()).toBeGreaterThan(0);
});

it("a hanging disk: the server takes part again when the write ends", async () => {
  const site = await Site.of(["n1"], { timing: { electionTimeout: 50 } });
  const { promise, resolve } = Promise.withResolvers<void>();
  await site.start(["n1"], { beforeWrite: () => Effect.promise(() => promise) });
  expect(await site.troubleOf("n1")).toMatch(/the disk has not finished a write.*: wait/);
  expect(waysOut(await site.troubleOf("n1"))).toContain("wait");
  resolve();
  expect(await site.serves()).toBe(0);
});

it("a shorter election timeout than leases need: start all with the same", async () => {
  const site = await Site.of(TWO, { kernel: { leaseReads: true } });
  await site.start(["n1"]);
  await site.start(["n2"], { timing: { electionTimeout: 100 } });
  await until(() =>
    site.log.some((it) => it.includes("all servers with the same election timeout")),
  );
  await site.start(["n2"]);
  expect(await site.serves()).toBe(0);
});
