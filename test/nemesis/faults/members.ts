/** Changes that operators make while clients are served. */
import type { Fault } from "../fault.ts";

export const memberFaults: readonly Fault[] = [
  {
    name: "a server is replaced by a new one",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const old = await random.server(cluster);
      const { id } = await cluster.replace(old);
      return { what: `${old.id} by ${id}`, heal: async () => {} };
    },
  },
  {
    name: "a server is added step by step, and another removed",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const old = await random.server(cluster);
      const next = await cluster.joining();
      const { members } = cluster.client;
      await cluster.changes(`${next.id} is added`, (voters, learners) => {
        if (voters.includes(next.id)) return null;
        return learners.includes(next.id) ? members.promote(next.id) : members.add(next.place);
      });
      const heal = async (): Promise<void> => {
        await cluster.changes(`${old.id} is removed`, (voters) =>
          voters.includes(old.id) ? members.remove(old.id) : null,
        );
        await cluster.retire(old);
      };
      return { what: `${next.id}, then ${old.id}`, heal };
    },
  },
  {
    name: "a server moves to another address",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const host = random.oneOf(cluster.spareHosts);
      const from = server.host;
      await server.process?.end("SIGTERM");
      server.host = host;
      await cluster.until(`${server.id} is listed at its new address`, async () => {
        return await cluster.client.members.add(server.place).then(
          () => true,
          () => null,
        );
      });
      await cluster.start(server);
      return { what: `${server.id} from ${from} to ${host}`, heal: async () => {} };
    },
  },
  {
    name: "all servers come back at other addresses",
    staysAvailable: false,
    inject: async (cluster, random) => {
      await Promise.all(cluster.servers.map((server) => server.kill()));
      // Some of them where another was.
      const { spareHosts, servers } = cluster;
      const hosts = [...spareHosts, ...servers.map(({ host }) => host)];
      // Not where they are, which begins after the spare hosts.
      const first = (spareHosts.length + 1 + random.below(hosts.length - 1)) % hosts.length;
      const isMoved = cluster.servers.map((server, at) => {
        const host = hosts[(first + at) % hosts.length] as string;
        const moved = `${server.id} from ${server.host} to ${host}`;
        return { server, host, moved };
      });
      for (const { server, host } of isMoved) server.host = host;
      return { what: isMoved.map((it) => it.moved).join(", "), heal: () => cluster.startAll() };
    },
  },
  {
    name: "repeated leadership transfer",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const times = 2 + random.below(6);
      let done = 0;
      for (let turn = 0; turn < times; turn++) {
        const { id } = random.oneOf(cluster.servers);
        // It is refused if that one leads already, or does not keep up.
        await cluster.client.transfer(id).then(
          () => done++,
          () => {},
        );
      }
      return { what: `${done} times`, heal: async () => {} };
    },
  },
];
