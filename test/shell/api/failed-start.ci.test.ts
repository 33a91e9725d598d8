/** A start that fails changes no file, so it harms neither a running server nor a rollback. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { expect, it, onTestFinished, vi } from "vitest";
import { runService, type ServiceOptions } from "../../../service/service.ts";
import { fileJournal, inspectStorage, sqliteMachine, startServer } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { inMemory } from "../storage/directories.ts";
import { imageOf } from "../storage/images.ts";
import { giveFormat } from "../storage/old-formats.ts";

const host = "127.0.0.1";
const machine = {
  initial: 0,
  apply: (count: number) => ({ state: count + 1, response: count + 1 }),
  snapshot: String,
  restore: Number,
};
const start = (dataDir: string, more: object = {}) =>
  startServer({ id: "n1", cluster: "c", members: { n1: `${host}:0` }, dataDir, machine, ...more });

async function busyPort(): Promise<number> {
  const server = createServer().listen(0, host);
  onTestFinished(() => void server.close());
  await new Promise((resolve) => server.once("listening", resolve));
  return (server.address() as AddressInfo).port;
}

async function directoryIn(format: 1 | 2 | 3): Promise<string> {
  const { directory } = inMemory();
  const server = await start(directory);
  await server.ready();
  await server.propose("count");
  await server.takeSnapshot();
  await server.propose("count".padEnd(200_000));
  await server.stop();
  giveFormat(directory, format);
  return directory;
}

function serve(dataDir: string, api: Partial<ServiceOptions["api"]>) {
  const listen = { host, port: 0 };
  const members = new Map([["n1", { peer: `${host}:0`, client: `http://${host}` }]]);
  const service = runService({
    id: "n1",
    cluster: "c",
    dataDir,
    members,
    join: false,
    peerListen: listen,
    peerTls: null,
    insecure: "loopback",
    leaseReads: false,
    journalDir: null,
    api: { listen, ...api },
  });
  return Effect.runPromise(Effect.scoped(service));
}

type Mistake = [name: string, error: RegExp, start: (directory: string) => Promise<unknown>];
const tls = { ca: "no", cert: "no", key: "no" };
const journal = fileJournal({ directory: import.meta.filename, cluster: "c", server: "n1" });
const OF_OPTIONS: Mistake[] = [
  ["a busy port", /EADDRINUSE/, async (it) => start(it, { listen: `${host}:${await busyPort()}` })],
  ["a bad certificate", /tls/, (it) => start(it, { tls })],
  ["a file as the journal", /the journal in/, (it) => start(it, { journal })],
  ["a bad timing", /electionTimeout/, (it) => start(it, { timing: { electionTimeout: -1 } })],
  ["a bad kernel setting", /maxInFlight/, (it) => start(it, { kernel: { maxInFlight: -1 } })],
  [
    "a busy HTTP port",
    /EADDRINUSE/,
    async (it) => serve(it, { listen: { host, port: await busyPort() } }),
  ],
  ["a bad certificate for clients", /tls/, (it) => serve(it, { tls })],
];
const onDisk = () => sqliteMachine({ file: join(newFolder(), "state"), apply: () => null });
const OF_DATA: Mistake[] = [
  ["another machine", /the state machine that made it/, (it) => serve(it, {})],
  ["a machine on disk", /not a stored one/, (it) => start(it, { machine: onDisk() })],
];

it.each([2, 3] as const)("no mistake changes a directory of format %i", async (format) => {
  const directory = await directoryIn(format);
  const digest = () =>
    Object.entries(imageOf(directory)).map(([name, it]) => `${name} ${it.toString("base64")}`);
  const before = digest();
  for (const [name, error, attempt] of [...OF_OPTIONS, ...OF_DATA]) {
    await expect(attempt(directory), name).rejects.toThrow(error);
    expect(digest(), name).toEqual(before);
  }
});

it("only a start that succeeds converts the directory", async () => {
  const directory = await directoryIn(2);
  const restore = () => expect.fail("not mine");
  await expect(start(directory, { machine: { ...machine, restore } })).rejects.toThrow("not mine");
  expect(await inspectStorage(directory)).toMatchObject({ format: 2 });
  await (await start(directory)).stop();
  expect(await inspectStorage(directory)).toMatchObject({ format: 3 });
});

it("a directory that has lost its identity gets no new one from a start that fails", async () => {
  const directory = await directoryIn(2);
  fs.rmSync(join(directory, "peers.json"));
  const before = Object.keys(imageOf(directory));
  await expect(start(directory, { machine: onDisk() })).rejects.toThrow("not a stored one");
  expect(Object.keys(imageOf(directory))).toEqual(before);
  await (await start(directory)).stop();
  expect(fs.readdirSync(directory)).toContain("peers.json");
});

it.each(OF_OPTIONS)("a first start with %s makes no directory", async (_, error, attempt) => {
  const { directory } = inMemory();
  await expect(attempt(directory)).rejects.toThrow(error);
  expect(fs.existsSync(directory)).toBe(false);
});

it("a second start names the lock before the port", async () => {
  const { directory } = inMemory();
  const server = await start(directory);
  onTestFinished(() => server.stop());
  await expect(start(directory, { listen: `${host}:${await busyPort()}` })).rejects.toThrow(
    "another process has it open",
  );
});

it("a conversion needs room before it begins, and a start logs it once", async () => {
  const directory = await directoryIn(1);
  const statfs = vi.spyOn(fs, "statfsSync");
  const leave = (bavail: number) =>
    statfs.mockReturnValue({ blocks: 1e9, bavail, bsize: 1 } as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    statfs.mockRestore();
    syncBuiltinESMExports();
  });
  leave(200_000);
  await expect(start(directory)).rejects.toThrow("to format 3: 1 MB are missing");
  leave(300_000);
  const logger = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  for (const _ of [1, 2]) await (await start(directory, { logger })).stop();
  const events = logger.info.mock.calls.map(([, fields]) => fields);
  expect(events.filter((it) => it.event === "converted")).toMatchObject([{ from: 1, to: 3 }]);
});
