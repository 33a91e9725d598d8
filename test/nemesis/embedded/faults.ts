/** The faults of embedded servers: those of any server, and the membership calls. */
import { globSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Fault, Prng } from "../fault.ts";
import { diskFaults } from "../faults/disks.ts";
import { networkFaults } from "../faults/networks.ts";
import { processFaults } from "../faults/processes.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";
import type { EmbeddedCluster } from "./cluster.ts";

/**
 * Makes the call at one of `callers`, and repeats it until it succeeds. Every other time, the
 * leader or a caller is killed and restarted meanwhile.
 */
async function change(
  cluster: EmbeddedCluster,
  random: Prng,
  callers: readonly Server[],
  ...[name, ...given]: [string, ...string[]]
): Promise<void> {
  const what = `${name}(${given.join(", ")})`;
  const victim = random.oneOf([await cluster.leader(), random.oneOf(callers), null, null]);
  const delay = random.below(300);
  const interrupt = async () => {
    if (victim === null) return;
    await sleep(delay);
    await victim.kill();
    await cluster.start(victim);
  };
  const succeeded = cluster.until(what, async () => {
    const { error, reason } = await cluster.call(random.oneOf(callers), name, ...given);
    if (error === undefined) return true;
    if (reason === "malformed") throw new Violation(`${what} was told ${error}`);
    cluster.refusals.push(`${what}: ${error}`);
    return null;
  });
  await Promise.all([succeeded, interrupt()]);
}

/** The leader has just the running servers as its voters, and no learner. */
async function hasMembers(cluster: EmbeddedCluster): Promise<void> {
  const status = await cluster.until("the leader answers", async () =>
    cluster.status(await cluster.leader()),
  );
  const { voters, outgoingVoters, learners } = status.configuration;
  const wanted = cluster.servers.map(({ id }) => id).toSorted();
  if (`${voters.toSorted()}${outgoingVoters}${learners}` === `${wanted}`) return;
  throw new Violation(`the members are ${JSON.stringify(status.configuration)}, not ${wanted}`);
}

const others = ({ servers }: EmbeddedCluster, server: Server) =>
  servers.filter((it) => it !== server);

const replacement = (name: string, isDead: boolean): Fault<EmbeddedCluster> => ({
  name,
  staysAvailable: true,
  inject: async (cluster, random) => {
    const old = await random.server(cluster);
    const callers = others(cluster, old);
    if (isDead) await cluster.retire(old);
    const next = await cluster.joining();
    await change(cluster, random, callers, "replaceMember", old.id, next.id, next.place.peer);
    if (!isDead) await cluster.retire(old);
    return { what: `${old.id} by ${next.id}`, heal: () => hasMembers(cluster) };
  },
});

const memberFaults: readonly Fault<EmbeddedCluster>[] = [
  replacement("a running member is replaced", false),
  replacement("a lost member is replaced", true),
  {
    name: "a member returns with an empty disk",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const { id, place, disk } = server;
      await server.kill();
      for (const path of globSync(`${disk.data}*`)) rmSync(path, { recursive: true });
      await cluster.start(server);
      await change(cluster, random, others(cluster, server), "replaceMember", id, id, place.peer);
      return { what: id, heal: () => hasMembers(cluster) };
    },
  },
  {
    name: "a member is added, and another removed",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const callers = cluster.servers;
      const next = await cluster.joining();
      await change(cluster, random, callers, "addMember", next.id, next.place.peer);
      await hasMembers(cluster);
      const old = await random.server(cluster);
      const heal = async () => {
        await change(cluster, random, others(cluster, old), "removeMember", old.id);
        await cluster.retire(old);
        await hasMembers(cluster);
      };
      return { what: `${next.id}, then ${old.id}`, heal };
    },
  },
  {
    name: "a member moves to another address",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await server.process?.end("SIGTERM");
      server.host = random.oneOf(cluster.spareHosts);
      const { id, peer } = server.place;
      await change(cluster, random, others(cluster, server), "moveMember", id, peer);
      return { what: `${id} to ${server.host}`, heal: () => cluster.start(server) };
    },
  },
];

export const embeddedFaults: readonly Fault<EmbeddedCluster>[] = [
  ...processFaults,
  ...networkFaults,
  ...diskFaults,
  // There are few kinds of these.
  ...memberFaults,
  ...memberFaults,
];
