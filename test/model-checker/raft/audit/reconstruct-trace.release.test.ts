/** Trace reconstruction: replaying the schedule reproduces each server's journal. */
import { expect, it } from "vitest";
import { audit } from "../../../../model-checker/raft/audit/audit.ts";
import { reconstructTrace } from "../../../../model-checker/raft/audit/reconstruct-trace.ts";
import type { AuditViolation } from "../../../../model-checker/raft/audit/report.ts";
import { startAfter } from "../../../../model-checker/raft/trace/prefix.ts";
import { traceOf } from "../../../../model-checker/raft/trace/trace.ts";
import { busyWorkload, inDirectory, journaledCluster } from "./journals.ts";

const everything: AuditViolation = { rule: "All Of It", what: "", place: null, event: null };

it.each([6, 7, 8])("each server reaches the state in its journal, seed %i", (seed) =>
  inDirectory(async (directory) => {
    const { cluster, seal } = journaledCluster(directory, { servers: 3, seed });
    busyWorkload(cluster, 250, 0.02);
    seal();
    const { servers, counts } = await audit({ directories: [directory], conformance: false });

    const told = reconstructTrace([directory], everything);

    if ("fault" in told) throw new Error(told.fault);
    expect(told.schedule.length).toBeLessThan(counts.steps);
    const { actions } = traceOf(told);
    const end = startAfter({ bounds: null, actions }, told.bounds);
    if ("fault" in end) throw new Error(end.fault);
    const facts = end.world.processes.map((it) => it.kind === "up" && it.state);
    expect(facts).toMatchObject(
      servers.map(({ term, commitIndex }) => ({ currentTerm: term, commitIndex })),
    );
  }),
);

it("what idle servers do is left out, however long it takes", () =>
  inDirectory(async (directory) => {
    const { cluster, seal } = journaledCluster(directory, { servers: 3, seed: 1 });
    const live = (rounds: number): void => {
      for (let round = 0; round < rounds; round++) {
        const arriving = cluster.network;
        cluster.network = [];
        for (const flight of arriving) cluster.deliver(flight);
        for (const server of cluster.servers) cluster.completeWrite(server);
        cluster.pass(50);
      }
    };
    live(1500);
    const leader = cluster.leader();
    if (leader === undefined) throw new Error("no leader");
    cluster.ask(leader, "write");
    live(20);
    seal();
    const { counts, servers } = await audit({ directories: [directory], conformance: false });
    expect(counts.steps).toBeGreaterThan(3000);

    const told = reconstructTrace([directory], everything);

    if ("fault" in told) throw new Error(told.fault);
    expect(told.schedule.length).toBeLessThan(100);
    const end = startAfter({ bounds: null, actions: traceOf(told).actions }, told.bounds);
    if ("fault" in end) throw new Error(end.fault);
    const committed = end.world.processes.map((it) => it.kind === "up" && it.state.commitIndex);
    expect(committed).toEqual(servers.map(({ commitIndex }) => commitIndex));
  }));
