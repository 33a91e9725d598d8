/** A reader changes the live state. */
import { describe, expect, it } from "vitest";
import { type Loose, ok } from "./corpus/program.ts";
import type { Cluster } from "./lives/cluster.ts";
import { inCluster } from "./lives/lives.ts";
import { sleep } from "./lives/virtual-time.ts";
import { alarmsOf, building, KINDS, leaderOf, refusing, restart, serverOf } from "./wrong.ts";

const JOBS = ["wash", "dry", "fold"];

const queue = (jobOf = (job: string) => job, options = {}) =>
  building(
    () => ({
      initial: { jobs: [] },
      apply: (state, job) => ok(state, state.jobs.push(jobOf(job))),
    }),
    options,
  );

/** Fills the queue, and sorts it in a read. Returns the server of that read. */
async function sortInARead(cluster: Cluster, build = queue()) {
  await cluster.start(build);
  const id = await leaderOf(cluster);
  const server = serverOf(cluster, id);
  for (const job of JOBS) await server.propose(job);
  await sleep(50);
  await server.read((state: Loose) => state.jobs.sort());
  return id;
}

describe.each(KINDS)("on $kind servers", ({ site }) => {
  it.each([1, 3] as const)("the state of one of %i is rebuilt, with an alarm", (size) =>
    inCluster({ site, size }, async (cluster) => {
      const id = await sortInARead(cluster);
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read(id)).toEqual({ jobs: JOBS });
      expect(alarmsOf(cluster, id)).toMatch(/`state.jobs` has changed outside `apply`.*rebuilt/);
    }),
  );

  it("neither the next command nor a snapshot builds on the change", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      const build = queue(undefined, site === KINDS[1]!.site && { snapshots: { every: 5 } });
      await sortInARead(cluster, build);
      const server = serverOf(cluster, "a");
      await server.takeSnapshot?.();
      await server.propose("iron");
      await restart(cluster, build);
      expect(await refusing(cluster)).toEqual([]);
      expect(serverOf(cluster, "a").status().snapshotIndex).toBeGreaterThan(0);
      expect(await cluster.read("a")).toEqual({ jobs: [...JOBS, "iron"] });
    }));

  it("a function that would look at the state after an `await` is refused", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      await cluster.start(queue());
      const late = async (state: Loose) => state.jobs;
      await expect(serverOf(cluster, "a").read(late)).rejects.toThrow("at once, and no promise");
      expect(await cluster.read("a")).toEqual({ jobs: [] });
    }));

  it("a rebuild that gives other results does not replace the acknowledged ones", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      let count = 0;
      await sortInARead(
        cluster,
        queue((job) => `${job} ${count++}`),
      );
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read("a")).toEqual({ jobs: ["dry 1", "fold 2", "wash 0"] });
      expect(alarmsOf(cluster, "a")).toContain("so it keeps this one");
    }));
});
