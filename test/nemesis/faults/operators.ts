/** Operators who mount disks late, mix up clusters, edit the members, and restore backups. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "../cluster.ts";
import type { Fault } from "../fault.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";

/** Another directory on the disk of a server. */
const beside = ({ disk }: Server, name: string): string => join(disk.directory, name);

/** Gives a server its own directory again, and deletes the one called `name`. */
async function remount(cluster: Cluster, server: Server, name: string): Promise<void> {
  await server.kill();
  rmSync(beside(server, name), { recursive: true, force: true });
  await cluster.start(server);
}

/** Clients with sessions, which hold their numbers from before a restore. */
async function restoreUnderClients(cluster: Cluster): Promise<string> {
  const { client: early, load } = cluster;
  const file = join(cluster.directory, "backup");
  const key = (name: string): string => `restore.${load.prefix}${name}`;
  // What the other clients have written is in the backup, so their history goes on.
  const lost = await cluster.pausedFor(async () => {
    await early.put(key("kept"), "1");
    writeFileSync(file, await early.backup());
    const { revision } = await early.put(key("fenced"), "lost");
    await cluster.restore(file);
    return revision;
  });
  await cluster.isWell();
  const late = cluster.newClient();
  for (let turn = 0; turn < 10; turn++) {
    const client = turn % 2 === 0 ? late : early;
    const { revision } = await client.put(key(turn === 0 ? "fenced" : `${turn}`), "new");
    const found = await client.get(key(turn === 0 ? "fenced" : `${turn}`));
    if (found?.revision !== revision) throw new Violation(`acknowledged put ${turn} is absent`);
    if (revision <= lost) throw new Violation(`revision ${revision} is not above ${lost}`);
  }
  if ((await late.get(key("kept"))) === null) throw new Violation("the backup lacks a key");
  await late.close();
  return `revision ${lost} was the last before it`;
}

export const operatorFaults: readonly Fault[] = [
  {
    name: "a server starts before its disk is mounted",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await server.kill();
      const mistake = { dataDir: beside(server, "empty"), joins: random.below(2) === 0 };
      const outcome = await cluster.startOutcome(server, false, mistake);
      if (outcome.kind === "well") throw new Violation(`${server.id} takes part without its disk`);
      return {
        what: `${server.id}: ${outcome.why}`,
        heal: () => remount(cluster, server, "empty"),
      };
    },
  },
  {
    name: "all servers start before their disks are mounted",
    staysAvailable: false,
    inject: async (cluster) => {
      await cluster.killAll();
      for (const server of cluster.servers) {
        await cluster.begin(server, false, { dataDir: beside(server, "empty"), joins: true });
      }
      const heal = async (): Promise<void> => {
        for (const server of cluster.servers) await remount(cluster, server, "empty");
      };
      return { what: "each gets its disk in turn", heal };
    },
  },
  {
    name: "a server gets the disk of another cluster with the same names",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const foreign = (it: Server) => ({ dataDir: beside(it, "foreign"), joins: false });
      await cluster.pausedFor(async () => {
        await cluster.killAll();
        await Promise.all(cluster.servers.map((it) => cluster.begin(it, false, foreign(it))));
        await cluster.until("all belong to the other cluster", async () => {
          const all = await Promise.all(cluster.servers.map((it) => cluster.status(it)));
          return all.every((it) => (it?.appliedIndex ?? 0) > 0) || null;
        });
        await cluster.killAll();
      });
      for (const other of cluster.servers)
        if (other !== server) await remount(cluster, other, "foreign");
      const outcome = await cluster.startOutcome(server, false, foreign(server));
      if (outcome.kind === "well")
        throw new Violation(`${server.id} takes part with a foreign disk`);
      return {
        what: `${server.id}: ${outcome.why}`,
        heal: () => remount(cluster, server, "foreign"),
      };
    },
  },
  {
    name: "the cluster is grown by editing --members",
    staysAvailable: true,
    inject: async (cluster) => {
      const added = cluster.spareHosts.map(() => cluster.falseBootstrapMember());
      const fates = await Promise.all(added.map((it) => cluster.startOutcome(it, false)));
      const reasons = fates.map((outcome) => {
        if (outcome.kind === "well")
          throw new Violation("a server that was never added takes part");
        return outcome.why;
      });
      const heal = async (): Promise<void> => {
        for (const server of added) await cluster.retire(server);
      };
      return { what: reasons.join("; "), heal };
    },
  },
  {
    name: "the cluster is restored from a backup, and its clients go on",
    staysAvailable: true,
    inject: async (cluster) => ({ what: await restoreUnderClients(cluster), heal: async () => {} }),
  },
];
