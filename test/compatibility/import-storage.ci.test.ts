/** `importStorage` copies a whole store, or leaves nothing from which a server starts. */
import fs, { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { type Durable, type Entry, initialDurable, noConfiguration } from "quorate/kernel";
import { type ImportSource, importStorage, readStored, startServer } from "quorate/shell";
import { expect, it, onTestFinished, vi } from "vitest";
import { owned } from "../shell/api/servers.ts";
import { newFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { storeAt } from "./fixtures.ts";
import { today } from "./today.ts";

const ALONE = { ...noConfiguration, voters: ["n1"] };
const THREE = { ...noConfiguration, voters: ["n1", "n2", "n3"] };
const SNAPSHOT = Buffer.from("100");

/** Entries of term 2, each of which adds 1. */
function ones(from: number, count: number): Entry[] {
  const payload = { kind: "command", command: "1" } as const;
  return Array.from({ length: count }, (_, at) => ({ index: from + at, term: 2, payload }));
}

const STORED: Durable = {
  currentTerm: 3,
  votedFor: "n1",
  leasePromise: 150,
  snapshot: { lastIndex: 7, lastTerm: 2, configuration: ALONE },
  entries: ones(8, 3),
};

function sourceOf(durable: Durable): ImportSource {
  return { load: Effect.succeed(durable), readSnapshot: () => Effect.succeed(SNAPSHOT) };
}

async function durableIn(dataDir: string): Promise<Durable> {
  using store = await storeAt(today, dataDir, "sum");
  return store.load();
}

function optionsIn(dataDir = join(newFolder(), "data")) {
  const machine = {
    initial: 0,
    apply: (sum: number, add: string) => ({ state: sum + Number(add), response: null }),
    snapshot: String,
    restore: Number,
  };
  const logger = { info() {}, warn() {}, error() {} };
  return { id: "n1", cluster: "sum", members: { n1: "127.0.0.1:0" }, dataDir, machine, logger };
}

it.each<[string, Durable]>([
  ["a vote, a lease promise, a snapshot and a log", STORED],
  ["a snapshot and no log", { ...STORED, entries: [] }],
  ["a log that needs many writes", { ...STORED, entries: ones(8, 20_000) }],
  ["only a vote", { ...initialDurable(THREE), currentTerm: 1, votedFor: "n2" }],
  ["no voters", { ...initialDurable(noConfiguration), currentTerm: 2, entries: ones(1, 2) }],
])("a store with %s is copied, and counts as a member with data", async (_, durable) => {
  const options = optionsIn();
  await importStorage(sourceOf(durable), options);
  expect(await durableIn(options.dataDir)).toEqual(durable);
  const { data } = await readStored(options.dataDir);
  expect(data && Buffer.from(data)).toEqual(durable.snapshot.lastIndex > 0 ? SNAPSHOT : null);
  const server = owned(await startServer({ ...options, members: await freeMembers() }));
  // A blank or a restored directory would get its id in another way.
  const { clusterId, protectionsOff } = server.status();
  if (durable.snapshot.configuration === ALONE) expect(clusterId).toBeDefined();
  else expect(JSON.stringify(protectionsOff)).toContain("once all members have run together");
});

it("an Effect that opens the storage is closed again", async () => {
  const close = vi.fn(() => Effect.void);
  const options = optionsIn();
  await importStorage(Effect.acquireRelease(Effect.succeed(sourceOf(STORED)), close), options);
  expect(close).toHaveBeenCalledOnce();
  await using server = await startServer(options);
  await server.ready();
  expect(await server.read()).toBe(103);
});

const failing = Effect.fail(new Error("the disk is gone"));
const withIdentity = { ...sourceOf(STORED), peerRegistry: { identity: {} } };

it.each<[string, Parameters<typeof importStorage>[0], string]>([
  ["cannot be opened", failing, "the disk is gone"],
  ["cannot be loaded", { ...sourceOf(STORED), load: failing }, "the disk is gone"],
  ["has a gap in its log", sourceOf({ ...STORED, entries: ones(9, 1) }), "index is not 8"],
  ["has lost its term", sourceOf({ ...STORED, currentTerm: 1 }), "a term after currentTerm"],
  ["fails at its snapshot", { ...sourceOf(STORED), readSnapshot: () => failing }, "disk is gone"],
  [
    "gives no snapshot",
    { ...sourceOf(STORED), readSnapshot: () => Effect.succeed(undefined as never) },
    "it lacks the snapshot at 7",
  ],
  ["has never written", sourceOf(initialDurable(THREE)), "it is empty: check its path"],
  ["has an identity", withIdentity, "give that directory to `startServer`"],
  ["is a layer", Layer.empty as never, "not a layer"],
])("a storage that %s is refused, and no directory is made", async (_, old, reason) => {
  const options = optionsIn();
  await expect(importStorage(old, options)).rejects.toMatchObject({
    _tag: "StorageError",
    message: expect.stringContaining(reason),
  });
  expect(existsSync(options.dataDir)).toBe(false);
});

it("a missing option is refused", async () => {
  const options = { ...optionsIn(), cluster: undefined as never };
  await expect(importStorage(sourceOf(STORED), options)).rejects.toThrow("cluster: expected");
});

it("a directory with a file, or with an earlier import, is refused and left as it is", async () => {
  const [used, imported] = [optionsIn(), optionsIn()];
  mkdirSync(used.dataDir);
  writeFileSync(join(used.dataDir, "notes.txt"), "");
  await importStorage(sourceOf(STORED), imported);
  for (const options of [used, imported]) {
    const before = readdirSync(options.dataDir);
    const other = sourceOf({ ...STORED, entries: [] });
    await expect(importStorage(other, options)).rejects.toThrow("it is not empty");
    expect(readdirSync(options.dataDir)).toEqual(before);
  }
  expect(await durableIn(imported.dataDir)).toEqual(STORED);
});

it.each([false, true])("a voter that was not imported stays out (join: %s)", async (join) => {
  const members = await freeMembers();
  const optionsOf = (id: string) => ({ ...optionsIn(), id, members, join });
  const [ahead, forgotten, behind] = [optionsOf("n1"), optionsOf("n2"), optionsOf("n3")];
  // Only n1 and the lost store of n2 have the last entry.
  const durable = { ...STORED, snapshot: { ...STORED.snapshot, configuration: THREE } };
  await importStorage(sourceOf(durable), ahead);
  await importStorage(sourceOf({ ...durable, entries: ones(8, 2) }), behind);
  const [n2, n3] = [
    owned(await startServer({ ...forgotten, create: true })),
    owned(await startServer(behind)),
  ];
  await until(() => n2.status().trouble?.includes("[wrong-directory]") || n2.status().term > 0);
  expect(n2.status().trouble).toContain("remove n2, and add a server with another name");
  const n1 = owned(await startServer(ahead));
  await n3.ready();
  expect(await n3.read()).toBe(103);

  await n2.stop();
  await n1.ready();
  await n1.removeMember("n2");
  const successor = { ...optionsOf("n4"), members: { n4: members.n2 }, join: true };
  const n4 = owned(await startServer(successor));
  await n1.addMember("n4", members.n2);
  await until(() => [n1, n3, n4].every((it) => it.status().clusterId !== undefined));
  await n4.ready();
  expect(await n4.read()).toBe(103);
});

/** Copies `directory` before each rename and each synchronous fsync, as a kill would leave it. */
function copiesOnTheWay(directory: string): string[] {
  const [folder, copies] = [newFolder(), [] as string[]];
  for (const name of ["renameSync", "fsyncSync", "rmdirSync"] as const) {
    const real = fs[name] as (...args: unknown[]) => void;
    vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      copies.push(join(folder, String(copies.length)));
      cpSync(directory, copies.at(-1)!, { recursive: true });
      real(...args);
    });
  }
  syncBuiltinESMExports();
  onTestFinished(stopCopying);
  return copies;
}

function stopCopying(): void {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
}

it("after a crash at any step, a server refuses the directory, or has everything", async () => {
  const options = optionsIn();
  const copies = copiesOnTheWay(dirname(options.dataDir));
  await importStorage(sourceOf(STORED), options);
  stopCopying();
  const hasFile = (copy: string): boolean =>
    readdirSync(copy, { recursive: true, withFileTypes: true }).some((it) => it.isFile());
  const outcomes = new Set<unknown>();
  // Before its first file, in the directory or beside it, the import has not begun.
  for (const copy of copies.filter(hasFile)) {
    const server = await startServer(optionsIn(join(copy, "data"))).then(owned, ({ code }) => {
      outcomes.add(code);
    });
    await server?.ready();
    if (server) outcomes.add(await server.read());
  }
  expect([...outcomes]).toEqual(["wrong-directory", 103]);
});
