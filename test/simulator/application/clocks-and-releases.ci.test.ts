/** The clocks of an application's processes differ, and a test can deploy a new release. */

import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { sum } from "../../shell/api/servers.ts";
import { calling, failure, idle, passes, type Server, type Test, testOf } from "./small-runs.ts";

describe("clocks", () => {
  /** The stamps of all servers and clients at one moment, less the test's. */
  const offsets = async (options: object) => {
    const seen = new Set<number>();
    await passes(
      async (cluster) => {
        const stamps = [] as (() => number)[];
        const note = () => void stamps.push(AsyncResource.bind(() => Date.now()));
        await testOf(note, note)(cluster);
        for (const stamp of stamps) seen.add(stamp() - Date.now());
      },
      options,
      3,
    );
    return [Math.min(...seen), Math.max(...seen)];
  };

  test("differ by the stated amount at most, and agree again after a jump", async () => {
    expect(await offsets({})).toEqual([-250, 250]);
    expect(await offsets({ clockSkew: 4000 })).toEqual([-2000, 2000]);
    expect(await offsets({ clockSkew: 0 })).toEqual([0, 0]);
  });

  test("never differ by more than the skew and one jump", async () => {
    let most = 0;
    const run: Test = async (cluster) => {
      const stamps: (() => number)[] = [];
      await cluster.start(() => void stamps.push(AsyncResource.bind(() => Date.now())));
      setInterval(() => {
        const times = stamps.map((stamp) => stamp());
        most = Math.max(most, Math.max(...times) - Math.min(...times));
      }, 20).unref();
      await cluster.runClients();
    };
    await passes(run, { faults: ["clock-skew", "clock-jump"], duration: 2000 }, 30);
    expect(most).toBe(1500);
  });

  const comparesStamps: Test = (cluster) => {
    let last = 0;
    return calling((server) => {
      assert(Date.now() >= last, "a later call has an earlier stamp");
      last = Date.now();
      return server.stale();
    })(cluster);
  };

  test("a report says that it needs skew, and its advice works", async () => {
    const { report, replay } = await failure(comparesStamps, {});
    expect(report).toMatch(/the clocks are off: n1 [+-]\d+ ms, n2 .* c3/);
    expect(report).toContain("This run passes if all clocks agree");
    const advice = { clockSkew: 0, clockJump: 0 };
    expect(report).toContain("{ clockSkew: 0, clockJump: 0 }");
    expect((await passes(comparesStamps, advice, 5)).reached).not.toContain("clock-skew");
    await passes(comparesStamps, { ...advice, replay });
  });

  test("the report of another failure is silent about clocks", async () => {
    const { report } = await failure(
      testOf(idle, () => assert.fail("always")),
      {},
    );
    expect(report).not.toMatch(/clocks (are|agree)/);
  });

  const measuresWith = (clock: () => number) =>
    testOf(async () => {
      for (const began = clock(); clock() - began < 2000;) {
        const before = clock();
        await sleep(50);
        assert.equal(clock() - before, 50);
      }
    });

  test("a jump moves the date, and not performance.now", async () => {
    const options = { faults: ["clock-jump"] } as const;
    const { counts } = await passes(
      measuresWith(() => performance.now()),
      options,
      6,
    );
    expect(counts["clock-jump"]).toBeGreaterThan(0);
    const { report } = await failure(
      measuresWith(() => Date.now()),
      options,
    );
    expect(report).toMatch(/the clock of n\d jumps (ahead|back) by \d+ ms/);
    expect(report).toContain("This run passes if all clocks agree");
  });
});

describe("a deployment", () => {
  const ROOMY = { length: 20, duration: 1500, timeToRecover: 20_000 };
  const add = (server: Server) => server.session().propose("10");
  /** Charges a fee from the version `from` on. */
  const withFee = (from: number) => ({
    ...sum,
    version: from,
    apply: (old: number, command: string, index: number, version = 0) =>
      sum.apply(version >= from ? old - 1 : old, command, index),
  });

  test("gives one server after the other the new machine, under load", async () => {
    const versions = new Set<unknown>();
    const run = calling((server) => {
      versions.add(server.status().machineVersion);
      return add(server);
    });
    const { counts } = await passes(run, { ...ROOMY, machine: withFee(1), upgradeFrom: sum }, 10);
    expect(versions).toEqual(new Set([undefined, 1]));
    expect(counts["rollback"]).toBeGreaterThan(0);
    expect(counts["upgrade"]).toBe(30 + (counts["rollback"] ?? 0));
  });

  test.for([3, 1])("finds a forgotten version on %i servers", async (servers) => {
    const options = { ...ROOMY, servers, machine: withFee(0), upgradeFrom: sum };
    const { report, replay } = await failure(calling(add), options);
    expect(report).toMatch(/^Your Upgrade: without a new version/);
    expect(report).toContain("gets the new release");
    expect((await failure(calling(add), { ...options, replay })).rule).toBe("Your Upgrade");
  });

  /** Both releases keep a note on a disk that they share. */
  const notes =
    (readOld: (note: string) => number): Test =>
    async (cluster) => {
      let note = "0";
      const release = (write: () => string, read: typeof readOld) => (server: Server) => ({
        add() {
          assert.equal(read(note), 0, "the note is misread");
          note = write();
          return add(server);
        },
      });
      const readAny = (text: string) => Number.parseInt(text, 10);
      const next = (server: Server) => ({ ...release(() => "0 cents", readAny)(server), idle });
      const connect = await cluster.start(next, { upgradeFrom: release(() => "0", readOld) });
      await cluster.runClients(() => Promise.allSettled([connect().add(), connect().idle()]));
      for (const id of cluster.ids) await connect(id).idle();
    };

  test("of a program alone passes, although old servers lack a handler", async () => {
    const { counts } = await passes(
      notes((text) => Number.parseInt(text, 10)),
      ROOMY,
      4,
    );
    expect(counts["upgrade"]).toBeGreaterThanOrEqual(12);
  });

  test("finds a bug that needs both programs at once", async () => {
    expect((await failure(notes(Number), ROOMY)).report).toMatch(/^Your Assertion: the note is/);
  });

  test("goes back only with the fault rollback", async () => {
    const options = { ...ROOMY, faults: [], upgradeFrom: sum };
    expect((await passes(calling(add), options, 5)).counts["upgrade"]).toBe(15);
  });

  test("with a misspelt option is refused", async () => {
    const run: Test = (cluster) => cluster.start(idle, { upgradeform: idle } as object);
    expect((await failure(run)).report).toContain("start: there is no upgradeform");
  });
});
