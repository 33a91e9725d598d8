/** Portable servers change between the latest release and this tree, in virtual time. */
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { WRONG_STORE } from "../../portable/errors.ts";
import { startServer } from "../../portable/index.ts";
import { Cluster, list, THREE } from "../portable/cluster.ts";
import { suiteFolder } from "../tools/folders.ts";
import { SEED } from "../tools/seed.ts";
import { exportRelease } from "./clone.ts";
import { LATEST_RELEASE } from "./releases.ts";

const root = suiteFolder();
let startOld: typeof startServer;
beforeAll(async () => {
  await exportRelease(LATEST_RELEASE, root);
  startOld = (await import(join(root, "portable/index.ts"))).startServer;
});

function mixedCluster(seed = 1) {
  const refusals: string[] = [];
  const onAlarm = (it: string) =>
    (it.startsWith(WRONG_STORE) || /refused/.test(it)) && refusals.push(it);
  const cluster = new Cluster(list, { snapshots: { every: 8 }, onAlarm }, seed);
  async function start(id: string, isOld: boolean, create?: string[]) {
    if (cluster.servers.has(id)) await cluster.wait(cluster.at(id).stop());
    cluster.startServer = isOld ? startOld : startServer;
    return cluster.start(id, { create });
  }
  return { cluster, start, refusals };
}

it.each(Array.from({ length: 6 }, (_, at) => SEED + at))(
  "no server is refused while releases and members change, with seed %d",
  async (seed) => {
    const { cluster, start, refusals } = mixedCluster(seed);
    const { random } = cluster;
    const acknowledged: string[] = [];
    let voters = THREE;
    for (const id of THREE) await start(id, true, THREE);
    cluster.travelMs = () => (random() < 0.05 ? null : 1 + random() * 30);
    for (let round = 0; round < 24; round++) {
      const ids = [...cluster.servers.keys()];
      await start(ids[Math.floor(random() * ids.length)] as string, random() < 0.35);
      if (round % 8 === 3) await start(`new${round}`, random() < 0.35, []);
      const learners = [...cluster.servers.keys()].filter((id) => !voters.includes(id));
      const leader = await cluster.leader();
      const command = String(round);
      await cluster.wait(
        leader.propose(command).then(
          () => acknowledged.push(command),
          () => {},
        ),
      );
      const { configuration } = leader.status();
      const promoted = [...new Set([...configuration.voters, ...configuration.learners])];
      const wanted = {
        voters: promoted,
        learners: learners.filter((id) => !promoted.includes(id)),
      };
      await cluster.wait(
        leader.changeMembers(wanted).then(
          () => (voters = promoted),
          () => {},
        ),
      );
    }
    for (const id of cluster.servers.keys()) await start(id, false);
    for (const id of voters) {
      await cluster.wait(cluster.at(id).ready());
      expect(cluster.at(id).stale()).toEqual(expect.arrayContaining(acknowledged));
    }
    expect([refusals, voters.length > 3, acknowledged.length > 12]).toEqual([[], true, true]);
  },
);

it.each([[THREE], [[]]])(
  "an upgraded cluster refuses an empty store with create %j",
  async (create) => {
    const { cluster, start } = mixedCluster();
    for (const id of THREE) await start(id, true, THREE);
    await cluster.wait((await cluster.leader()).propose("1"));
    await cluster.wait(cluster.at("c").stop());
    cluster.stores.delete("c");
    for (const id of ["a", "b"]) await start(id, false);
    await cluster.run(3000);
    const { failed } = await start("c", false, create);
    expect((await cluster.wait(failed)).message).toContain("Start c on its old store");
  },
);

it("the latest release refuses the stores and the letters of a cluster that this tree founds", async () => {
  const { cluster, start, refusals } = mixedCluster();
  await cluster.found();
  await expect(start("c", true)).rejects.toThrow("unknown format 2");
  cluster.stores.delete("c");
  const old = await start("c", true, []);
  await cluster.run(3000);
  expect([old.status().term, refusals]).toEqual([0, [expect.stringContaining("unknown format 2")]]);
});
