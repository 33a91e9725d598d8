/** `LocalCluster` runs the production server, on real timers and on fake ones. */
import { join } from "node:path";
import { mock } from "node:test";
import { describe, expect, expectTypeOf, test, vi } from "vitest";
import { z } from "zod";
import {
  type EmbeddedServer,
  LocalCluster,
  OutcomeUnknown,
  sqliteMachine,
} from "../../../shell/index.ts";
import type { ServerOf } from "../../../shell/testing/local-cluster.ts";
import type { CommandForm } from "../../../state-machine/command-forms.ts";
import { newFolder } from "../../tools/folders.ts";
import { sum } from "../api/servers.ts";

const ids = ["a", "b", "c"];
const quiet = { info() {}, warn() {}, error() {} };
const sleep = (ms: number) => new Promise((done) => setTimeout(done, ms));

const fakes = {
  Vitest: {
    enable: () => vi.useFakeTimers(),
    tick: (ms: number) => vi.advanceTimersByTime(ms),
    reset: () => vi.useRealTimers(),
  },
  "node:test": {
    enable: () => mock.timers.enable(),
    tick: (ms: number) => mock.timers.tick(ms),
    reset: () => mock.timers.reset(),
  },
};

/** No real timer can fire meanwhile, because only promises run between the ticks. */
async function inFakeTime<A>(work: () => Promise<A>, fake = fakes.Vitest as Fake): Promise<A> {
  fake.enable();
  try {
    let hasEnded = false;
    const result = work().finally(() => (hasEnded = true));
    result.catch(() => {});
    for (let ms = 0; !hasEnded; ms += 5) {
      if (ms > 60_000) throw new Error("it has not ended after a minute of fake time");
      await new Promise((done) => process.nextTick(done));
      fake.tick(5);
    }
    return await result;
  } finally {
    fake.reset();
  }
}
type Fake = { enable(): unknown; tick(ms: number): unknown; reset(): unknown };

async function withCluster<S, R, K extends CommandForm>(
  cluster: LocalCluster<S, R, K>,
  work: (leader: ServerOf<S, R, K>, follower: ServerOf<S, R, K>) => unknown,
  fake?: Fake,
) {
  await inFakeTime(async () => {
    await cluster.startAll();
    try {
      await Promise.all(cluster.servers.map((it) => it.ready()));
      const leader = await cluster.leader();
      await work(leader, cluster.servers.find((it) => it !== leader) as typeof leader);
    } finally {
      await cluster.stop();
    }
  }, fake);
}

describe.each(Object.entries(fakes))("under the fake timers of %s", (_, fake) => {
  const run = (work: (cluster: LocalCluster<number, number>) => Promise<void>) => {
    const cluster = new LocalCluster({ ids, stateMachine: sum, logger: quiet });
    return withCluster(cluster, () => work(cluster), fake);
  };

  test("a cluster fails over, and a session finds the new leader", () =>
    run(async (cluster) => {
      await cluster.propose("5");
      await cluster.crash((await cluster.leader()).id);
      expect(await cluster.servers[0]?.session().propose("2")).toBe(7);
      expect(await cluster.read()).toBe(7);
    }));

  test("the work of a leader is called again after it has thrown", () =>
    run(async (cluster) => {
      const times: number[] = [];
      (await cluster.leader()).whileLeader(() => {
        if (times.push(Date.now()) === 1) throw new Error("once");
      });
      await sleep(1000);
      expect(times).toHaveLength(2);
      expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(400);
    }));

  test("a session without a quorum gives up after its 15 seconds", () =>
    run(async (cluster) => {
      cluster.network.route = () => "drop";
      const began = Date.now();
      await expect(cluster.servers[0]?.session().propose("1")).rejects.toThrow();
      expect(Date.now() - began).toBeGreaterThan(14_000);
      expect(Date.now() - began).toBeLessThan(25_000);
    }));
});

describe("the servers are those of startServer", () => {
  const orders = () => ({
    command: z.object({ item: z.string(), count: z.number().default(1) }),
    initial: new Map<string, number>(),
    apply: (all: Map<string, number>, { item, count }: { item: string; count: number }) => {
      return { state: all.set(item, (all.get(item) ?? 0) + count), response: all.size };
    },
  });

  test("they take typed commands, and a machine that works in place", async () => {
    const cluster = new LocalCluster({ ids, stateMachine: orders() });
    await withCluster(cluster, async (leader, follower) => {
      type Order = { item: string; count: number };
      type Proposed = { item: string; count?: number | undefined };
      expectTypeOf(leader).toExtend<EmbeddedServer<Map<string, number>, number, Proposed, Order>>();
      const events = follower.subscribe();
      expect(await follower.session().propose({ item: "tea" })).toBe(1);
      expect((await events.next()).value).toMatchObject({ command: { item: "tea", count: 1 } });
      // @ts-expect-error: the schema has no such field
      await expect(leader.propose({ itme: "tea" })).rejects.toMatchObject({ reason: "malformed" });
      await cluster.crash(follower.id);
      await cluster.start(follower.id);
      await sleep(1000);
      for (const server of cluster.servers) expect([...server.stale()]).toEqual([["tea", 1]]);
    });
  });

  test("they take bytes, and a function that makes the machine", async () => {
    const made: string[] = [];
    const apply = (size: number, bytes: Uint8Array) => ({
      state: size + bytes.length,
      response: 0,
    });
    const stateMachine = (id: string) => {
      made.push(id);
      return { command: "bytes" as const, initial: 0, apply };
    };
    const cluster = new LocalCluster({ ids, stateMachine });
    await withCluster(cluster, async (leader) => {
      expectTypeOf(leader).toEqualTypeOf<EmbeddedServer<number, number, Uint8Array, Uint8Array>>();
      await leader.propose(new Uint8Array(3));
      expect(await leader.read()).toBe(3);
    });
    expect(made).toEqual(ids);
  });

  test("they take a machine on disk, if each server gets its own", async () => {
    const directory = newFolder();
    const stateMachine = (id: string) =>
      sqliteMachine({
        command: z.object({ name: z.string() }),
        file: join(directory, `${id}.db`),
        schema: "CREATE TABLE guests (name TEXT)",
        apply: (db, { name }) => db.prepare("INSERT INTO guests VALUES (?)").run(name).changes,
      });
    const cluster = new LocalCluster({ ids, stateMachine });
    try {
      await cluster.startAll();
      expect(await cluster.propose({ name: "ann" })).toBe(1);
      const db = await cluster.read();
      expect(db.prepare("SELECT name FROM guests").all()).toEqual([{ name: "ann" }]);
    } finally {
      await cluster.stop();
    }
  });

  test("a server joins, catches up by a snapshot, and is still a member after a restart", async () => {
    const snapshots = { every: 3, trailing: 0, expansion: 0 };
    const cluster = new LocalCluster({ ids, stateMachine: sum, snapshots });
    await withCluster(cluster, async (_, follower) => {
      const kinds = new Set<string>();
      cluster.network.route = ({ to, kind }) => (to === "d" && kinds.add(kind) ? 1 : 0);
      for (let count = 0; count < 10; count++) await cluster.propose("1");
      await expect(cluster.start("d")).rejects.toThrow("d is not a server of this cluster");
      await cluster.start("d", { join: true });
      await follower.addMember("d", "anywhere");
      expect(kinds).toContain("install-snapshot-request");
      await cluster.crash("d");
      const joined = await cluster.start("d");
      await joined.ready();
      expect(await joined.session().propose("1")).toBe(11);
      expect(joined.status().configuration.voters).toEqual([...ids, "d"]);
    });
  });
});

describe("route", () => {
  const make = () => new LocalCluster({ ids, stateMachine: sum, forwardProposals: true });

  test("delays messages by their kind", async () => {
    const cluster = make();
    await withCluster(cluster, async (leader) => {
      cluster.network.route = ({ kind }) => (kind === "append-entries-accepted" ? 150 : 0);
      const began = Date.now();
      await leader.propose("1");
      expect(Date.now() - began).toBeGreaterThanOrEqual(150);
    });
  });

  test("drops messages in one direction only", async () => {
    const cluster = make();
    await withCluster(cluster, async (leader, follower) => {
      cluster.network.route = ({ from }) => (from === follower.id ? "drop" : 0);
      await leader.propose("4");
      await sleep(200);
      expect(follower.stale()).toBe(4);
      await expect(follower.propose("1")).rejects.toMatchObject({ _tag: "NotLeader" });
    });
  });

  test("a dropped answer leaves the outcome of a forwarded proposal unknown", async () => {
    const cluster = make();
    await withCluster(cluster, async (leader, follower) => {
      cluster.network.route = ({ kind }) => (kind === "answer" ? "drop" : 0);
      await expect(follower.propose("1")).rejects.toBeInstanceOf(OutcomeUnknown);
      expect(await leader.read()).toBe(1);
    });
  });
});
