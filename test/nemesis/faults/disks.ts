/** Disks that are full, fail, hang, or lose their power. */
import type { Fault } from "../fault.ts";
import type { Fleet } from "../fleet.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";

/** Writes until a server can write no more. It must end by itself, and say why. */
async function ends(cluster: Fleet, { id, process: it }: Server): Promise<void> {
  const value = "x".repeat(200_000);
  let isOver = false;
  const writing = async (key: string): Promise<void> => {
    while (!isOver) await cluster.write(key, value);
  };
  const written = ["large.1", "large.2", "large.3"].map(writing);
  const ending = await cluster.soon(`${id} ends, because it cannot write`, it?.ended as never);
  isOver = true;
  await Promise.all(written);
  const { code } = ending as { readonly code: number | null };
  if (code !== 4) throw new Violation(`${id} ended with ${code}: ${it?.said.join("\n")}`);
}

/** As when the plug is pulled: nothing that the server does is seen after it. */
async function losesPower(server: Server): Promise<void> {
  server.pause();
  server.disk.cutPower();
  await server.kill();
}

export const diskFaults: readonly Fault<Fleet>[] = [
  {
    name: "a disk is full",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      server.disk.fill();
      await ends(cluster, server);
      const heal = async (): Promise<void> => {
        server.disk.drain();
        await cluster.start(server);
      };
      return { what: `${server.id}: ${server.process?.events.at(-1)?.message}`, heal };
    },
  },
  {
    name: "a disk fails at every read and write",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      server.disk.cutPower();
      await ends(cluster, server);
      const heal = async (): Promise<void> => {
        server.disk.repair();
        await cluster.start(server);
      };
      return { what: `${server.id}: ${server.process?.events.at(-1)?.message}`, heal };
    },
  },
  {
    name: "a disk hangs",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      server.isUnresponsive = true;
      server.disk.freeze();
      const heal = async (): Promise<void> => {
        server.disk.thaw();
        server.isUnresponsive = false;
      };
      return { what: server.id, heal };
    },
  },
  {
    name: "power failure of a server",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await losesPower(server);
      const heal = async (): Promise<void> => {
        server.disk.repair();
        await cluster.start(server);
      };
      return { what: server.id, heal };
    },
  },
  {
    name: "power failure of all servers",
    staysAvailable: false,
    inject: async (cluster) => {
      await Promise.all(cluster.servers.map(losesPower));
      const heal = async (): Promise<void> => {
        for (const { disk } of cluster.servers) disk.repair();
        await cluster.startAll();
      };
      return { what: "all", heal };
    },
  },
];
