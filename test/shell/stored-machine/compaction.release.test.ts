/** The life of a snapshot on real directories, for machines in memory and on disk. */
import { cpSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { LocalNetwork, memoryStorage, sqliteMachine, startServer } from "../../../shell/index.ts";
import { listSnapshots, snapshotPath } from "../../../shell/storage/snapshot-file.ts";
import { until } from "../../tools/until.ts";
import { owned, sum } from "../api/servers.ts";
import { scriptedTransport, storeOf } from "../parts.ts";
import { hosts } from "./hosts.ts";

const storedSum = (file: string) =>
  sqliteMachine({
    file,
    schema: "CREATE TABLE t (n); INSERT INTO t VALUES (0)",
    apply: (db, n) =>
      Number(db.prepare("UPDATE t SET n = n + ? RETURNING n").get(Number(n))?.["n"]),
  });

const ONE = "1".padEnd(1_000);
/** A write that takes five timeouts counts as a hanging disk, and fails its command. */
const timing = { electionTimeout: 300 };

describe.each([
  { kind: "in memory", options: { timing, machine: sum } },
  { kind: "on disk", options: { timing } },
])("a machine $kind", ({ options }) => {
  it.each([
    { limit: "entries", end: "stop", snapshots: { every: 5, trailing: 15 } },
    { limit: "characters", end: "crash", snapshots: { maxLogChars: 20_000 } },
  ] as const)(
    "keeps the limit of $limit with a $end every few commands",
    async ({ end, snapshots }) => {
      const shop = await hosts(storedSum);
      for (let run = 1; run <= 12; run++) {
        let saved = 0;
        const info = (text: string): void => {
          if (text.includes("stored a snapshot")) saved++;
        };
        const server = await shop.found({
          ...options,
          snapshots,
          logger: { info, warn() {}, error() {} },
        });
        for (let i = 0; i < 4; i++) await server.propose(ONE);
        await until(() => saved === (server.counters()["snapshots_taken"] ?? 0));
        expect(await server.propose("0")).toBe(4 * run);
        const { lastIndex, snapshotIndex } = server.status();
        expect(lastIndex - snapshotIndex).toBeLessThan(55);
        await server[end]();
        expect(listSnapshots(shop.optionsOf("n1").dataDir).length).toBeLessThanOrEqual(2);
      }
    },
  );

  it.each(["stop", "crash"] as const)(
    "begins at the snapshot taken just before a %s, and deletes any other",
    async (end) => {
      const shop = await hosts(storedSum);
      const { dataDir } = shop.optionsOf("n1");
      const server = await shop.found(options);
      await server.propose(ONE);
      const taken = await server.takeSnapshot();
      await server[end]();
      cpSync(snapshotPath(dataDir, taken), snapshotPath(dataDir, { ...taken, lastIndex: 99 }));
      const next = await shop.found(options);
      expect(next.status().snapshotIndex).toBe(taken.lastIndex);
      expect(await next.propose(ONE)).toBe(2);
      expect(listSnapshots(dataDir).map((it) => it.lastIndex)).toEqual([taken.lastIndex]);
    },
  );
});

const alone = { voters: ["n1"], outgoingVoters: [], learners: ["n2"] };
const inMemory = { id: "n1", peers: new Map<string, string>(), stateMachine: sum, timing };

it("a failed snapshot is soon tried again", async () => {
  let isBroken = true;
  const snapshot = (total: number): string => {
    if (isBroken && total > 0) throw new Error("not now");
    return String(total);
  };
  const storage = memoryStorage(alone);
  const server = owned(
    await startServer({
      ...inMemory,
      stateMachine: { ...sum, snapshot },
      storage,
      transport: new LocalNetwork().transport("n1"),
      snapshots: { every: 10, trailing: 2 },
      logger: { info() {}, warn() {}, error() {} },
    }),
  );
  await server.ready();
  while (!server.counters()["snapshots_failed"]) await server.propose("1");
  isBroken = false;
  for (let i = 0; i < 40; i++) await server.propose("1");
  expect(server.status().snapshotIndex).toBeGreaterThan(0);
});

it("a received snapshot that the kernel does not install is deleted", async () => {
  const storage = memoryStorage(alone);
  const { transport, receiver } = scriptedTransport("n2");
  const server = owned(await startServer({ ...inMemory, id: "n2", storage, transport }));
  const { receiveSnapshot } = await receiver;
  const receive = (term: number, lastIndex: number) => {
    const snapshot = { lastIndex, lastTerm: 1, configuration: alone };
    const message = {
      kind: "install-snapshot-request",
      from: "n1",
      to: "n2",
      term,
      snapshot,
    } as const;
    return receiveSnapshot(message, Buffer.from(`${lastIndex}`));
  };
  await Promise.all([receive(2, 5), receive(1, 9), receive(1, 3)]);
  await until(() => server.stale() === 5 && storeOf(storage).snapshotFiles.list().length === 1);
  expect(storeOf(storage).snapshotFiles.list()).toEqual([5]);
});

it("a restarted leader gives an image to the follower without which it commits nothing", async () => {
  const shop = await hosts(storedSum);
  const { all } = shop;
  const patient = { timing: { electionTimeout: 600_000, heartbeatInterval: 30 } };
  await shop.found({ kernel: { checkQuorum: false } });
  for (const id of ["n2", "n3"]) await shop.start(id, patient);
  await all.n1.changeMembers({ voters: ["n1", "n2", "n3"], learners: [], force: true });
  await all.n3.ready();
  await all.n3.crash();
  await all.n1.propose("1");
  await all.n1.takeSnapshot();
  await all.n1.propose("2");
  await all.n2.crash();
  await all.n1.crash();
  await shop.start("n3", patient);
  await (await shop.start("n1", { kernel: { checkQuorum: false } })).ready();
  expect(await all.n1.propose("4")).toBe(7);
  await shop.crashWithItsLog("n1");
  await shop.start("n3", patient);
  await shop.start("n1", { kernel: { checkQuorum: false } });
  for (const id of ["n1", "n3"] as const) {
    await all[id].ready();
    expect(all[id].stale().prepare("SELECT n FROM t").get()).toEqual({ n: 7 });
  }
  expect(shop.errors).toEqual([]);
});

it("a machine that has restarted ahead of its kernel takes no snapshot without a leader", async () => {
  const shop = await hosts(storedSum);
  const { all } = shop;
  const patient = { timing: { electionTimeout: 600_000, heartbeatInterval: 30 } };
  await shop.found({ kernel: { checkQuorum: false } });
  await shop.start("n2", patient);
  await all.n1.changeMembers({ voters: ["n1", "n2"], learners: [], force: true });
  await all.n1.propose("1");
  await all.n2.crash();
  await all.n1.crash();
  const alone = await shop.start("n1", { timing, snapshots: { every: 1, trailing: 0 } });
  await until(() => alone.counters()["kernel_steps"]! > 3);
  expect(alone.status().appliedIndex).toBeGreaterThan(alone.status().commitIndex);
  expect(alone.counters()["snapshots_taken"] ?? 0).toBe(0);
});
