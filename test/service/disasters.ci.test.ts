/** Disaster recovery: servers that have moved, lag behind, or are lost permanently. */
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { afterEach, expect, test } from "vitest";
import { backupOfStored } from "../../cli/client/backup.ts";
import { snapshotOfBackup } from "../../service/backup.ts";
import { OutcomeUnknown } from "../../shell/base/errors.ts";
import { readStored, restoreBackup, saveBackup } from "../../shell/index.ts";
import { host, stub } from "./api/host.ts";
import { cleanUp, clientOf, freeAddress, newFolder, runStoppable } from "./in-process.ts";

afterEach(cleanUp);

async function freeAddresses() {
  return { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
}

test("servers that all come back at other addresses find each other", async () => {
  const folder = newFolder();
  const start = (members: Awaited<ReturnType<typeof freeAddresses>>) =>
    Promise.all(
      ["n1", "n2", "n3"].map((id) => runStoppable(id, members, { dataDir: join(folder, id) })),
    );
  const before = await start(await freeAddresses());
  const first = clientOf(
    before.map(({ service }) => service),
    60_000,
  );
  await first.put("a", "1");
  // The address book has all of them by then.
  while ((await first.members.list()).addresses.length < 3);
  await Promise.all(before.map(({ stop }) => stop()));

  const moved = await freeAddresses();
  const after = await start(moved);
  const second = clientOf(
    after.map(({ service }) => service),
    60_000,
  );
  expect(await second.get("a")).toMatchObject({ value: "1" });
  const listed = async () => JSON.stringify((await second.members.list()).addresses);
  const expected = JSON.stringify(Object.entries(moved).map(([id, it]) => ({ id, ...it })));
  while ((await listed()) !== expected);
});

test("a server that moves tells the others, which still run", async () => {
  const folder = newFolder();
  const before = await freeAddresses();
  const start = (id: string, members: Awaited<ReturnType<typeof freeAddresses>>) =>
    runStoppable(id, members, { dataDir: join(folder, id), timing: { electionTimeout: 1500 } });
  const [one, two, three] = await Promise.all([
    start("n1", before),
    start("n2", before),
    start("n3", before),
  ]);
  const client = clientOf([one.service, two.service], 60_000);
  const expectAt = async (expected: object): Promise<void> => {
    const isThere = async () => {
      const { addresses } = await client.members.list();
      const found = addresses.find(({ id }) => id === "n3");
      return JSON.stringify(found) === JSON.stringify({ id: "n3", ...expected });
    };
    while (!(await isThere()));
  };
  await client.put("a", "1");
  await expectAt(before.n3);
  await three.stop();
  // The others are not told: they still run.
  const n3 = await freeAddress();
  const again = await start("n3", { ...before, n3 });
  await expectAt(n3);
  while (!(await fetch(`${again.service.api.url}/ready`)).ok);
  expect(await clientOf([again.service], 60_000).get("a")).toMatchObject({ value: "1" });
});

test("a server that moves while another one is down is found again", async () => {
  const folder = newFolder();
  const before = await freeAddresses();
  const start = (id: string, members: Awaited<ReturnType<typeof freeAddresses>>) =>
    runStoppable(id, members, { dataDir: join(folder, id), timing: { electionTimeout: 1000 } });
  const [one, two, three] = await Promise.all([
    start("n1", before),
    start("n2", before),
    start("n3", before),
  ]);
  const client = clientOf([two.service], 60_000);
  await client.put("a", "1");
  while ((await client.members.list()).addresses.length < 3);
  await Promise.all([one.stop(), three.stop()]);
  // n2 is not told. Without n1 it cannot elect the leader that would tell it.
  await start("n1", { ...before, n1: await freeAddress() });
  await client.put("a", "2");
});

test("a server with --join continues with its data, and bootstraps no cluster if that is lost", async () => {
  const [n1, dataDir] = [await freeAddress(), newFolder()];
  const told: string[] = [];
  const tell = (text: string): void => void told.push(text);
  const logger = { info: tell, warn: tell, error: tell };
  const first = await runStoppable("n1", { n1 }, { dataDir, logger });
  await clientOf([first.service], 60_000).put("a", "1");
  expect(told.join("\n")).toContain("n1 bootstraps a new, empty cluster");
  await first.stop();

  told.length = 0;
  const second = await runStoppable("n1", { n1 }, { dataDir, logger, join: true });
  expect(await clientOf([second.service], 60_000).get("a")).toMatchObject({ value: "1" });
  expect(told.join("\n")).not.toContain("bootstraps");
  await second.stop();

  const { service } = await runStoppable("n1", { n1 }, { join: true });
  const ready = await fetch(`${service.api.url}/ready`);
  expect(await ready.json()).toMatchObject({
    detail: expect.stringMatching(/n1 has not joined yet: .*mount its disk/),
  });
  // Without voters nobody is elected.
  const { configuration } = await Effect.runPromise(service.server.status);
  expect(configuration.voters).toEqual([]);
});

test("a backup from the directory of a stopped server starts a new cluster", async () => {
  const folder = newFolder();
  const members = { n1: await freeAddress() };
  const old = await runStoppable("n1", members, { dataDir: join(folder, "n1") });
  const client = clientOf([old.service], 60_000);
  await client.put("a", "1");
  await client.snapshot();
  await client.put("b", "2");
  await expect(readStored(join(folder, "n1"))).rejects.toThrow("another process has it open");
  expect(snapshotOfBackup(await client.backup()).cluster).toBe("test");
  await old.stop();

  const stored = await readStored(join(folder, "n1"));
  const { cluster, snapshot, data } = snapshotOfBackup(backupOfStored(stored));
  expect(cluster).toBe("test");
  const file = join(folder, "backup");
  await saveBackup(file, cluster, snapshot, data);
  const bootstrap = { voters: ["m1"], outgoingVoters: [], learners: [] };
  const place1 = {
    directory: join(folder, "m1"),
    cluster: "new",
    server: "m1",
    founding: bootstrap,
  };
  await restoreBackup(file, place1);
  const options = { dataDir: place1.directory, cluster: "new" };
  const again = await runStoppable("m1", { m1: await freeAddress() }, options);
  const restored = clientOf([again.service], 60_000);
  expect([await restored.get("a"), await restored.get("b")]).toMatchObject([
    { value: "1" },
    { value: "2" },
  ]);
});

test("a server that lags behind its leader is not ready", async () => {
  const status = Effect.map(stub({}).status, (it) => ({ ...it, leaderId: "n2" }));
  const failing = Effect.fail(new OutcomeUnknown({ message: "the leader was lost" }));
  for (const [read, detail] of [
    [stub({}).read, "it has applied entry 0, and lacks later ones"],
    [failing, "the leader was lost"],
  ] as const) {
    const hosted = await host(stub({ status, read }));
    const response = await fetch(`${hosted.api.url}/ready`);
    expect([response.status, await response.json()]).toMatchObject([
      503,
      { detail: expect.stringContaining(detail) },
    ]);
    await hosted.close();
  }
});

test("a server that came back alone does not call keys absent that it has not loaded", async () => {
  const status = Effect.map(stub({}).status, (it) => ({ ...it, lastIndex: 7 }));
  const hosted = await host(stub({ status, counters: Effect.succeed({}) }));
  const response = await fetch(`${hosted.api.url}/v1/kv/a?consistency=stale`);
  expect([response.status, await response.json()]).toMatchObject([503, { code: "not-ready" }]);
  await hosted.close();
});
