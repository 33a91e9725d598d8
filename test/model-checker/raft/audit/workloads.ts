/** Workloads whose journals hold steps of every kind. */
import type { Cluster } from "../../../shell/driver/cluster.ts";
import { busyWorkload, transitionsOf } from "./journals.ts";

const NEVER = { every: 100_000, trailing: 1, expansion: 1, maxLogChars: 1 << 26 };

/** Many proposals at a time, of which the slower follower and the disks lag behind. */
function burstyWorkload(c: Cluster, rounds: number): void {
  for (let round = 0; round < rounds; round++) {
    const leader = c.leader();
    const count = c.random() < 0.3 ? Math.floor(c.random() * 25) : 0;
    for (let i = 0; i < count && leader !== undefined; i++) {
      c.ask(leader, "write");
      if (i !== 7) continue;
      const learners = c.random() < 0.5 ? ["n4"] : [];
      const ask = { kind: "propose-configuration", voters: ["n1", "n2", "n3"], learners } as const;
      c.input(leader, { kind: "request", request: { ...ask, answer: () => {} } });
    }
    if (leader !== undefined && c.random() < 0.1) c.ask(leader, "read");
    const arriving = c.network.filter(({ message }) => {
      return c.random() < (message.to === "n3" || message.from === "n3" ? 0.2 : 0.8);
    });
    c.network = c.network.filter((it) => !arriving.includes(it));
    for (const flight of arriving) if (c.random() < 0.97) c.deliver(flight);
    for (const server of c.servers) {
      if (c.random() < 0.5) c.completeWrite(server);
      if (c.random() < 0.004) c.crash(server);
      if (server.driver === null && c.random() < 0.2) c.start(server);
    }
    c.pass(5 + Math.floor(c.random() * 20));
  }
}

/** Most messages are lost, so elections follow each other. */
function electionWorkload(c: Cluster, rounds: number): void {
  for (let round = 0; round < rounds; round++) {
    const arriving = c.network;
    c.network = [];
    for (const flight of arriving) if (c.random() < 0.6) c.deliver(flight);
    for (const server of c.servers) {
      if (c.random() < 0.6) c.completeWrite(server);
      if (c.random() < 0.02) c.crash(server);
      if (server.driver === null && c.random() < 0.5) c.start(server);
    }
    c.pass(200);
  }
}

/** The members change often, leaders hand over, and every server is asked for reads. */
function reconfiguringWorkload(c: Cluster, rounds: number): void {
  const ids = c.servers.map(({ id }) => id);
  const one = <T>(of: readonly T[]): T => of[Math.floor(c.random() * of.length)] as T;
  for (let round = 0; round < rounds; round++) {
    const leader = c.leader();
    if (leader !== undefined && c.random() < 0.2) {
      const voters = ids.filter(() => c.random() < 0.7);
      const learners = ids.filter((id) => !voters.includes(id) && c.random() < 0.5);
      const ask = { kind: "propose-configuration", voters, learners, answer: () => {} } as const;
      c.input(leader, { kind: "request", request: ask });
    }
    if (leader !== undefined && c.random() < 0.1) {
      const ask = { kind: "transfer-leadership", to: one(ids), answer: () => {} } as const;
      c.input(leader, { kind: "request", request: ask });
    }
    if (c.random() < 0.3) c.ask(one(c.servers), "read");
    busyWorkload(c, 1, 0.02);
  }
}

/** The steps of a cluster, and how to load the specification for it. */
export type Workload = Awaited<ReturnType<typeof transitionsOf>>;

/** Clusters with many changes, long logs, many terms, leases, and without CheckQuorum. */
export const WORKLOADS: Readonly<Record<string, () => Promise<Workload>>> = {
  changing: () => transitionsOf({ servers: 3, seed: 11 }, (c) => busyWorkload(c, 400, 0.03)),
  bursty: () =>
    transitionsOf({ servers: 3, joining: 1, seed: 5, snapshots: NEVER }, (c) =>
      burstyWorkload(c, 120),
    ),
  electing: () => transitionsOf({ servers: 3, seed: 2 }, (c) => electionWorkload(c, 300)),
  leasing: () =>
    transitionsOf(
      { servers: 5, joining: 1, seed: 4, kernel: { preVote: false, leaseReads: true } },
      (c) => reconfiguringWorkload(c, 160),
    ),
  unasked: () =>
    transitionsOf({ servers: 4, joining: 1, seed: 10, kernel: { checkQuorum: false } }, (c) =>
      reconfiguringWorkload(c, 160),
    ),
};
