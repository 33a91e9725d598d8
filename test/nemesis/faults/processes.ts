/** Servers that crash or pause. */
import type { Fault } from "../fault.ts";
import type { Fleet } from "../fleet.ts";

const wait = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

export const processFaults: readonly Fault<Fleet>[] = [
  {
    name: "kill -9 of a server",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await server.kill();
      return { what: server.id, heal: () => cluster.start(server) };
    },
  },
  {
    name: "kill -9 of a server, again and again while it starts",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      for (let times = 1 + random.below(4); times > 0; times--) {
        await server.kill();
        const begun = cluster.begin(server);
        // Its certificate is made first. A kill before that would leave the process running.
        const old = server.process;
        await cluster.until(
          `${server.id} has a process`,
          async () => server.process !== old || null,
        );
        await Promise.race([begun, wait(random.below(2_000))]);
      }
      await server.kill();
      return { what: server.id, heal: () => cluster.start(server) };
    },
  },
  {
    name: "kill -9 of all servers",
    staysAvailable: false,
    inject: async (cluster) => {
      await Promise.all(cluster.servers.map((server) => server.kill()));
      return { what: "all", heal: () => cluster.startAll() };
    },
  },
  {
    name: "a server is paused (SIGSTOP)",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      server.isUnresponsive = true;
      server.pause();
      const heal = async (): Promise<void> => {
        server.resume();
        server.isUnresponsive = false;
      };
      return { what: server.id, heal };
    },
  },
  {
    name: "servers are paused by turns",
    staysAvailable: false,
    inject: async (cluster, random) => {
      for (let turns = 4 + random.below(6); turns > 0; turns--) {
        const paused = cluster.servers.filter(() => random.below(2) === 0);
        for (const server of paused) server.pause();
        await wait(random.below(1_500));
        for (const server of paused) server.resume();
        await wait(random.below(500));
      }
      return { what: "any", heal: async () => {} };
    },
  },
];
