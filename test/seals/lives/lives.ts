/** The lives of a cluster. Each rejects if a server refuses to serve, or gives a wrong answer. */
import { join } from "node:path";
import { inFolder } from "../../tools/folders.ts";
import { type Build, partsOf } from "./build.ts";
import { Cluster } from "./cluster.ts";
import { onDisk, type SiteMaker } from "./sites.ts";
import { inVirtualTime } from "./virtual-time.ts";

export interface Setting {
  readonly site: SiteMaker;
  readonly size: 1 | 3;
  /** A full server's life ends with a backup, which is restored to directories. */
  readonly restores?: boolean;
}

export function inCluster<T>(
  { site, size }: Setting,
  life: (cluster: Cluster, folder: string) => Promise<T>,
): Promise<T> {
  return inFolder((folder) =>
    inVirtualTime(() => {
      const cluster = new Cluster(site(["a", "b", "c"].slice(0, size), folder));
      return cluster.live(() => life(cluster, folder));
    }),
  );
}

/** Until the restart of all, each server has its own history of snapshots, reads and replays. */
export function lifeOfProgram(build: Build, setting: Setting): Promise<void> {
  return inCluster(setting, async (cluster, folder) => {
    const [first = "", second = first, third = first] = cluster.site.founders;
    const send = (count: number) => cluster.send(build, count);
    await cluster.step("the first commands", async () => {
      await cluster.start(build);
      await send(22);
      await cluster.snapshot(first);
      await send(4);
    });
    await cluster.step("a read on one server", () => cluster.check([second]));
    await cluster.step("a restart", async () => {
      if (second !== first) await cluster.snapshot(second);
      await cluster.end("stop", [first]);
      await cluster.start(build, [first]);
      await send(5);
    });
    await cluster.step("a kill", async () => {
      await send(2);
      await cluster.end("kill", [second]);
      if (second !== first) await send(2);
      await cluster.start(build, [second]);
      await send(3);
      await cluster.check([third]);
    });
    await cluster.step("a restart of all", async () => {
      await cluster.end("stop");
      await cluster.start(build);
      await cluster.check();
      await send(3);
    });
    await cluster.step("a new member", async () => {
      for (const id of cluster.site.founders) await cluster.snapshot(id);
      await cluster.add("d", build);
      await send(3);
    });
    await cluster.step("the last reads", () => cluster.check());
    if (setting.restores) await backUpAndRestore(cluster, build, folder);
  });
}

async function backUpAndRestore(cluster: Cluster, build: Build, folder: string): Promise<void> {
  await cluster.step("a backup and a restore", async () => {
    const file = join(folder, "backup");
    const { server, machine } = cluster.members.get("a")!;
    await build.release.shell.backupServer(file, server, { cluster: cluster.site.name, machine });
    await cluster.end("stop");
    const site = onDisk(cluster.site.founders, folder, "restored");
    for (const id of site.founders) await site.restore(id, build, file);
    cluster.moveTo(site);
    await cluster.start(build);
    await cluster.send(build, 3);
  });
  await cluster.step("a kill after the restore", async () => {
    await cluster.end("kill", ["a"]);
    await cluster.start(build, ["a"]);
  });
  await cluster.check();
}

export interface Change {
  readonly before: Build;
  readonly after: Build;
  readonly isOneWay?: boolean | undefined;
}

/** One server at a time. `a` starts from a snapshot and is rolled back once; `c` replays it all. */
export function lifeOfDeploy({ before, after, isOneWay }: Change, setting: Setting): Promise<void> {
  const raisesVersion = partsOf(after).version !== partsOf(before).version;
  // On a lone server, a new version is in force at once.
  const mayRollBack = !isOneWay && !(raisesVersion && setting.size === 1);
  return inCluster(setting, async (cluster) => {
    const replace = (name: string, id: string, build: Build, how: "stop" | "kill" = "stop") =>
      cluster.step(`${name} of ${id}`, async () => {
        await cluster.end(how, [id]);
        if (setting.size > 1) await cluster.send(before, 2);
        await cluster.start(build, [id]);
        await cluster.send(before, 3);
        await cluster.check([id]);
      });
    await cluster.step("the first commands", async () => {
      await cluster.start(before);
      await cluster.send(before, 14);
      await cluster.snapshot("a");
      await cluster.send(before, 6);
    });
    await replace("the deploy", "a", after);
    if (mayRollBack) {
      await cluster.snapshot("a");
      await replace("the rollback", "a", before);
      await replace("the second deploy", "a", after);
    }
    if (setting.size > 1) {
      await replace("the deploy", "b", after, "kill");
      await replace("the deploy", "c", after);
    }
    await cluster.step("the new commands", () => cluster.send(after, 7));
    await cluster.step("a restart of all", async () => {
      await cluster.check();
      await cluster.end("stop");
      await cluster.start(after);
      await cluster.send(after, 2);
    });
    await cluster.check();
  });
}
