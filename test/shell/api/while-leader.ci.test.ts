/** `whileLeader` of an embedded server. */

import { once } from "node:events";
import { expect, it, vi } from "vitest";
import {
  type EmbeddedServer,
  LocalCluster,
  LocalNetwork,
  memoryStorage,
  startServer,
} from "../../../shell/index.ts";
import { until } from "../../tools/until.ts";
import { cluster as patientCluster } from "../machine/cluster.ts";
import { storeOf, withStore } from "../parts.ts";
import { owned, sum } from "./servers.ts";

/** A server that is alone, and whose disk can be made to hang. */
async function alone(
  storage = memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] }),
) {
  const errors: string[] = [];
  const disk = { gate: Promise.resolve() };
  const server = await startServer({
    ...{ id: "n1", stateMachine: sum, peers: new Map(), timing: { electionTimeout: 50 } },
    logger: { info() {}, warn() {}, error: (text) => void errors.push(text) },
    storage: withStore(storage, (real) => ({
      write: (it) => disk.gate.then(() => real.write(it)),
    })),
    transport: new LocalNetwork().transport("n1"),
  });
  const hang = (): (() => void) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    disk.gate = promise;
    server.propose("0").catch(() => {});
    return resolve;
  };
  return { server: owned(server), storage, errors, hang };
}

it("work moves with leadership, and each run has a higher term", async () => {
  const ids = ["n1", "n2", "n3"];
  const cluster = new LocalCluster({ ids, stateMachine: sum });
  const servers = await Promise.all(ids.map((id) => cluster.start(id).then(owned)));
  await cluster.propose("5");
  const runs: { id: string; term: number; state: number; signal: AbortSignal }[] = [];
  for (const { id, whileLeader, stale } of servers) {
    whileLeader((signal, term) => runs.push({ id, term, state: stale(), signal }));
  }
  await until(() => runs.length > 0);
  const old = await cluster.leader();
  const to = old.id === "n1" ? "n2" : "n1";
  await old.transfer(to).catch(() => {});
  await until(() => runs.length > 1);
  await until(() => runs[0]?.signal.aborted === true);
  expect(runs[1]?.term).toBeGreaterThan(runs[0]?.term ?? Number.NaN);
  expect(runs.map(({ state }) => state)).toEqual(runs.map(() => 5));
});

it("work does not run on a learner that leads", async () => {
  // Only n1 has the entry that makes it a learner, so only n1 can be elected.
  const network = new LocalNetwork();
  const ids = ["n1", "n2"];
  const both = { voters: ids, outgoingVoters: [], learners: [] };
  const configurations = [
    { voters: ["n2"], outgoingVoters: ids, learners: [] },
    { voters: ["n2"], outgoingVoters: [], learners: [] },
  ];
  const entries = configurations.map((configuration, at) => {
    return { index: at + 1, term: 1, payload: { kind: "configuration", configuration } as const };
  });
  const led: string[] = [];
  const worked: string[] = [];
  for (const id of ids) {
    const storage = memoryStorage(both);
    const own = id === "n1" ? entries : entries.slice(0, 1);
    const hard = { kind: "persist", currentTerm: 1, votedFor: null, snapshot: null } as const;
    const log = { replaceFrom: 1, entries: own, lastIndex: own.length, lastTerm: 1 };
    await storeOf(storage).write({ ...hard, ...log });
    const server = await startServer({
      ...{ id, storage, stateMachine: sum, transport: network.transport(id) },
      peers: new Map(ids.map((it) => [it, it])),
      onLeader: (leaderId) => void (leaderId === id && led.push(id)),
    });
    owned(server).whileLeader(() => worked.push(id));
  }
  await until(() => worked.length > 0);
  expect([led[0], worked]).toEqual(["n1", ["n2"]]);
});

it("work ends when its leader has become a learner, before it hands over", async () => {
  const n1 = (await patientCluster([sum, sum])).all.n1 as EmbeddedServer<number, number>;
  const roles: string[] = [];
  const begun = Promise.withResolvers<void>();
  n1.whileLeader((signal) => {
    signal.addEventListener("abort", () => roles.push(n1.status().role));
    begun.resolve();
  });
  await begun.promise;
  await n1.changeMembers({ voters: ["n2"], learners: ["n1"], force: true });
  await until(() => roles.length > 0);
  expect(roles).toEqual(["leader"]);
});

it("work begins only when the entries of earlier terms are applied", async () => {
  const first = await alone();
  await first.server.ready();
  await first.server.propose("7");
  await first.server.crash();
  const { server } = await alone(first.storage);
  expect(server.stale()).toBe(0);
  expect(await new Promise((resolve) => server.whileLeader(() => resolve(server.stale())))).toBe(7);
});

it.each(["stop", "crash"] as const)("%s aborts the work at once, and none begins", async (how) => {
  const { server } = await alone();
  const signal = await new Promise<AbortSignal>((resolve) => server.whileLeader(resolve));
  const stopped = server[how]();
  expect(signal.aborted).toBe(true);
  const late = vi.fn();
  const cancel = server.whileLeader(late);
  await stopped;
  await cancel();
  expect(late).not.toHaveBeenCalled();
});

it("a hanging disk aborts the work, whose next run waits for the last and says so", async () => {
  const { server, errors, hang } = await alone();
  const stubborn = Promise.withResolvers<void>();
  const signals: AbortSignal[] = [];
  server.whileLeader((signal) => signals.push(signal) === 1 && stubborn.promise);
  await until(() => signals.length > 0);
  const resume = hang();
  await once(signals[0] as AbortSignal, "abort");
  expect(server.status().trouble).toMatch(/disk/);
  resume();
  await until(() => errors.some((it) => it.includes("ignores its signal")));
  expect(signals).toHaveLength(1);
  stubborn.resolve();
  await until(() => signals.length > 1);
  expect(signals[1]?.aborted).toBe(false);
});

it("work that throws is logged and runs again, until it is cancelled", async () => {
  const { server, errors } = await alone();
  const signals: AbortSignal[] = [];
  const cancel = server.whileLeader(async (signal) => {
    if (signals.push(signal) === 1) throw new Error("no tea");
    await once(signal, "abort");
    signal.throwIfAborted();
  });
  await until(() => signals.length > 1);
  expect(signals.map((it) => it.aborted)).toEqual([true, false]);
  await cancel();
  expect(signals[1]?.aborted).toBe(true);
  expect(errors).toEqual([expect.stringContaining("whileLeader, which threw: no tea")]);
  expect(await server.propose("1")).toBe(1);
  expect(() => server.whileLeader(null as never)).toThrow(TypeError);
});
