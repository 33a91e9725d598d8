/** Ordinary mistakes with disks, members and backups, on real servers. */

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { afterEach, expect, test } from "vitest";
import { restoreServiceBackup } from "../../cli/server/restore.ts";
import { makePromiseClient } from "../../service/client/index.ts";
import type { Address } from "../../service/machines/cluster.ts";
import type { ServiceOptions } from "../../service/service.ts";
import { inspectStorage } from "../../shell/index.ts";
import { quorate } from "../cli/run.ts";
import { until } from "../tools/until.ts";
import { cleanUp, freeAddress, newFolder, onCleanUp, runStoppable } from "./in-process.ts";

afterEach(cleanUp);

const THREE = ["n1", "n2", "n3"];
const logger = { info() {}, warn() {}, error() {} };

/** Four places, on which servers are started and stopped by name. */
async function hosts() {
  const folder = newFolder();
  const addresses: Record<string, Address> = {};
  for (const id of [...THREE, "n4"]) addresses[id] = await freeAddress();
  const running = new Map<string, Awaited<ReturnType<typeof runStoppable>>>();
  const stop = async (...ids: string[]): Promise<void> => {
    await Promise.all(ids.map((id) => running.get(id)?.stop()));
  };
  /** `disk` names the set of directories. */
  const start = async (
    ids: string[],
    members: string[],
    disk = "own",
    more: Partial<ServiceOptions> = {},
  ) => {
    await stop(...ids);
    const told = Object.fromEntries(members.map((id) => [id, addresses[id]!]));
    for (const id of ids) {
      const options = {
        dataDir: join(folder, disk, id),
        logger,
        timing: { electionTimeout: 1000 },
      };
      running.set(id, await runStoppable(id, told, { ...options, ...more }));
    }
  };
  const status = (id: string) => Effect.runPromise(running.get(id)!.service.server.status);
  const client = (...ids: string[]) => {
    const made = makePromiseClient({
      endpoints: ids.map((id) => addresses[id]!.client),
      deadline: 120_000,
    });
    onCleanUp(() => made.close());
    return made;
  };
  const unavailableReasonOf = async (id: string): Promise<string> => {
    await until(async () => (await status(id)).trouble);
    return (await status(id)).trouble!;
  };
  const restore = (backup: string, id: string, voters: string[], cluster: string) => {
    const bootstrap = { voters, outgoingVoters: [], learners: [] };
    const directory = join(folder, cluster, id);
    return restoreServiceBackup(join(folder, backup), {
      directory,
      cluster,
      server: id,
      founding: bootstrap,
    });
  };
  const statusCommand = (...ids: string[]) =>
    quorate(["status", "--endpoints", ids.map((id) => addresses[id]!.client).join()]);
  return {
    folder,
    addresses,
    start,
    stop,
    status,
    client,
    unavailableReasonOf,
    restore,
    statusCommand,
  };
}

test("bootstrap members agree on an id, and bind each newcomer in the log", async () => {
  const it = await hosts();
  await it.start(THREE, THREE);
  await it.client("n1").put("k", "v");
  await it.start(["n4"], [...THREE, "n4"], "own", { join: true });
  expect((await it.status("n4")).clusterId).toBeUndefined();
  await it.client("n1").members.replace("n3", { id: "n4", ...it.addresses["n4"]! });
  const { clusterId } = await it.status("n1");
  expect(clusterId).toMatch(/^[0-9a-f-]{36}$/);
  expect(await it.status("n4")).toMatchObject({ clusterId });
  await it.stop("n3");
  await it.start(["n4"], [...THREE, "n4"], "empty", { join: true });
  expect(await it.unavailableReasonOf("n4")).toContain("n4 had another data directory before");
  await it.stop("n1");
  expect(await inspectStorage(join(it.folder, "own", "n1"))).toMatchObject({
    clusterId,
    faults: [],
  });
});

test("servers that are added by editing the members bootstrap no second cluster", async () => {
  const it = await hosts();
  await it.start(["n1"], ["n1"]);
  await it.client("n1").put("k", "precious");
  await it.start(THREE, THREE);
  for (const id of ["n2", "n3"]) {
    expect(await it.unavailableReasonOf(id)).toContain(
      `${id} is not a member of the cluster, say the others`,
    );
  }
  expect(await it.client("n1").get("k")).toMatchObject({ value: "precious" });
  expect((await it.statusCommand(...THREE)).code).toBe(1);
  for (const id of ["n2", "n3"]) {
    await it.client("n1").members.add({ id, ...it.addresses[id]! });
    expect(await it.client(id).get("k")).toMatchObject({ value: "precious" });
  }
});

test("a directory that was refused as a bootstrap member does not use up its name", async () => {
  const it = await hosts();
  await it.start(["n1"], ["n1"]);
  await it.start(["n2"], ["n1", "n2"], "mistaken");
  await it.unavailableReasonOf("n2");
  await it.stop("n2");
  await it.client("n1").members.add({ id: "n2", ...it.addresses["n2"]! });
  await it.client("n1").put("k", "v");
  await it.start(["n2"], ["n1", "n2"], "own", { join: true });
  expect(await it.client("n2").get("k")).toMatchObject({ value: "v" });
});

test("bootstrap members with different members say so", async () => {
  const it = await hosts();
  await it.start(["n1"], ["n1", "n2"]);
  await it.start(["n2", "n3"], THREE);
  expect(await it.unavailableReasonOf("n2")).toContain(
    "n1 and n2 were started with different bootstrap members",
  );
});

test("status fails if two clusters have one name", async () => {
  const it = await hosts();
  for (const id of ["n1", "n2"]) {
    await it.start([id], [id]);
    await it.client(id).put("k", id);
    expect((await it.statusCommand(id)).code).toBe(0);
  }
  const { code, stdout } = await it.statusCommand("n1", "n2");
  expect([code, stdout]).toEqual([1, expect.stringContaining("belong to different clusters")]);
});

test.each([
  ["empty", { join: true }],
  ["empty", {}],
  ["foreign", {}],
])("a majority on %s disks, with %o, expels nobody", async (disk, more) => {
  const it = await hosts();
  for (const value of ["foreign", "own"]) {
    await it.stop(...THREE);
    await it.start(THREE, THREE, value);
    await it.client("n1").put("k", value);
    await it.client("n3").get("k");
  }
  await it.stop(...THREE);
  await it.start(["n1", "n2"], THREE, disk, more);
  await it.start(["n3"], THREE);
  const why = await it.unavailableReasonOf(disk === "empty" ? "n1" : "n3");
  expect(why).toMatch(disk === "empty" ? /another data directory/ : /data of different clusters/);
  await it.start(["n1"], THREE);
  expect(await it.client("n3").get("k")).toMatchObject({ value: "own" });
  expect((await it.status("n3")).trouble).toBeUndefined();
});

test("a newcomer that has met a member's empty disk admits its own disk", async () => {
  const it = await hosts();
  const four = [...THREE, "n4"];
  await it.start(THREE, THREE);
  await it.client("n3").put("k", "v");
  await it.start(["n3"], four, "empty", { join: true });
  await it.start(["n4"], four, "own", { join: true });
  await it.client("n1").members.add({ id: "n4", ...it.addresses["n4"]! });
  await it.client("n4").get("k");
  await it.start(["n3"], four);
  expect(await it.client("n3").get("k")).toMatchObject({ value: "v" });
});

test("a follower alone knows that another follower was rolled back within its run", async () => {
  const it = await hosts();
  await it.start(THREE, THREE);
  await it.client(...THREE).put("k", "old");
  const leader = (await it.client(...THREE).status()).leader!.id;
  const [copied, other] = THREE.filter((id) => id !== leader) as [string, string];
  await it.stop(copied);
  cpSync(join(it.folder, "own", copied), join(it.folder, "copy", copied), { recursive: true });
  const { writes } = await inspectStorage(join(it.folder, "own", copied));
  await it.start([copied], THREE);
  await it.client(copied).put("k", "new");
  // The connection is not made again, so only what was said on it can raise the mark.
  await until(() => {
    const text = readFileSync(join(it.folder, "own", other, "peers.json"), "utf8");
    return JSON.parse(text.slice(text.indexOf("{"))).peers[copied]?.writes > writes;
  });
  await it.stop(...THREE);
  await it.start([other], THREE);
  await it.start([copied], THREE, "copy");
  expect(await it.unavailableReasonOf(copied)).toContain(`the data of ${copied} is an old copy`);
  // It still knows when nobody is there to tell it.
  await it.stop(other);
  await it.start([copied], THREE, "copy");
  expect(await it.unavailableReasonOf(copied)).toContain("is an old copy");
});

test("a server that was restored from another backup is refused until it is restored again", async () => {
  const it = await hosts();
  await it.start(["n1"], ["n1"]);
  for (const day of ["monday", "tuesday"]) {
    await it.client("n1").put("k", day);
    writeFileSync(join(it.folder, day), await it.client("n1").backup());
  }
  for (const id of THREE) await it.restore(id === "n3" ? "tuesday" : "monday", id, THREE, "second");
  await it.start(THREE, THREE, "second", { cluster: "second" });
  expect(await it.unavailableReasonOf("n3")).toContain("were not restored from the same backup");
  await it.stop("n3");
  rmSync(join(it.folder, "second", "n3"), { recursive: true });
  await it.restore("monday", "n3", THREE, "second");
  await it.start(["n3"], THREE, "second", { cluster: "second" });
  expect(await it.client("n2").get("k")).toMatchObject({ value: "monday" });
});

test("no session and no revision is issued again, however often a backup is restored", async () => {
  const it = await hosts();
  await it.start(["n1"], ["n1"]);
  const clients = [it.client("n1")];
  const kept = await clients[0]!.put("kept", "1");
  writeFileSync(join(it.folder, "first"), await clients[0]!.backup());
  let last = (await clients[0]!.put("lock", "lost")).revision;
  for (const [backup, cluster] of [
    ["first", "second"],
    ["first", "third"],
    ["second.backup", "fourth"],
  ] as const) {
    await it.restore(backup, "n1", ["n1"], cluster);
    await it.start(["n1"], ["n1"], cluster, { cluster });
    clients.unshift(it.client("n1"));
    for (const [at, client] of [...clients, ...clients].entries()) {
      const { revision } = await client.put("lock", `${cluster} ${at}`);
      expect(revision).toBeGreaterThan(last);
      expect(await client.get("lock")).toMatchObject({ value: `${cluster} ${at}`, revision });
      last = revision;
    }
    expect(await clients[0]!.get("kept")).toMatchObject({ revision: kept.revision });
    writeFileSync(join(it.folder, `${cluster}.backup`), await clients[0]!.backup());
    // The numbers stay the same when the log is applied again, and when a snapshot is.
    for (const isCompacted of [false, true]) {
      if (isCompacted) await clients[0]!.snapshot();
      await it.start(["n1"], ["n1"], cluster, { cluster });
      expect(await clients[0]!.get("lock")).toMatchObject({ revision: last });
    }
  }
});
