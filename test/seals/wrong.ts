/** Programs with a mistake, and what the tests of refusals ask of a cluster. */
import { expect } from "vitest";
import { type Loose, type Machine, ok } from "./corpus/program.ts";
import { type Build, buildOf } from "./lives/build.ts";
import type { Cluster } from "./lives/cluster.ts";
import { inMemory, portable } from "./lives/sites.ts";
import { sleep } from "./lives/virtual-time.ts";

export const KINDS = [
  { kind: "full", site: inMemory },
  { kind: "portable", site: portable },
];

export function building(machine: () => Machine, options = {}, command = "100"): Build {
  const program = { machine, command: () => command, view: (state: Loose) => state };
  // Only the test takes snapshots.
  return { ...buildOf(program as Loose), options: { snapshots: undefined, ...options } };
}

/** It responds with null, so only its state shows the fee. */
export const till = (fee: number, options = {}) =>
  building(
    () => ({
      initial: { total: 0 },
      apply: (state, cents) => ok({ total: state.total + Number(cents) - fee }),
    }),
    options,
  );

export const serverOf = (cluster: Cluster, id: string): Loose => cluster.members.get(id)!.server;

export async function leaderOf(cluster: Cluster): Promise<string> {
  return (await cluster.leader()).server.status().id;
}

export async function followersOf(cluster: Cluster): Promise<string[]> {
  const leader = await leaderOf(cluster);
  return [...cluster.members.keys()].filter((id) => id !== leader);
}

export async function restart(cluster: Cluster, build: Build, ids = [...cluster.members.keys()]) {
  await cluster.end("stop", ids);
  for (const id of ids) await cluster.launch(id, build);
}

/** Lets the servers compare their seals, and returns those that then refuse. */
export async function refusing(cluster: Cluster): Promise<string[]> {
  await sleep(12_000);
  return [...cluster.members.keys()].filter((id) => cluster.troubleOf(id)).sort();
}

export const alarmsOf = (cluster: Cluster, id: string): string =>
  (serverOf(cluster, id).status().alarms ?? []).join("\n");

export async function expectNoRead(cluster: Cluster, id: string, why: RegExp) {
  await expect(serverOf(cluster, id).read()).rejects.toThrow(why);
}

/** The option that the refusal of `id` names. */
export function accepted(cluster: Cluster, id: string) {
  return { rewriteHistory: Number(/`rewriteHistory: (\d+)`/.exec(cluster.troubleOf(id)!)![1]) };
}

/** Puts an empty server with the name `id` in the place of `old`. */
export async function replace(cluster: Cluster, old: string, id: string, build: Build) {
  await cluster.end("stop", [old]);
  const { server } = await cluster.leader();
  await cluster.launch(id, build);
  if (!cluster.site.isPortable) return server.replaceMember(old, id, id);
  const { voters } = server.status().configuration;
  await server.changeMembers({ voters, learners: [id] });
  await serverOf(cluster, id).ready();
  await server.changeMembers({ voters: voters.map((it: string) => (it === old ? id : it)) });
}
