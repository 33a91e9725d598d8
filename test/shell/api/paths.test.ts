/** A path keeps its meaning when the working directory changes, or a link in it. */
import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { afterEach, beforeEach, expect, it } from "vitest";
import { generalOptions } from "../../../shell/api/options.ts";
import * as shell from "../../../shell/index.ts";
import { Handle } from "../../../shell/interfaces/handles.ts";
import { newFolder } from "../../tools/folders.ts";
import { FIRST_START } from "../parts.ts";
import { FAST } from "../storage/directories.ts";
import { owned, sum } from "./servers.ts";

const home = process.cwd();
let root: string;
const at = (...names: string[]) => join(root, ...names);
const filesIn = (name: string) => readdirSync(at(name), { recursive: true }).sort();

beforeEach(() => {
  root = realpathSync(newFolder(FAST));
  for (const name of ["a", "b"]) mkdirSync(at(name));
  process.chdir(at("a"));
});
afterEach(() => process.chdir(home));

const optionsOf = (dataDir: string, cluster = "shop") => ({
  ...{ id: "n1", cluster, members: { n1: "127.0.0.1:0" }, dataDir, machine: sum },
  timing: { electionTimeout: 50 },
  snapshots: { trailing: 0 },
});
/** Each flush begins a new file. */
const journalIn = (directory: string) =>
  shell.fileJournal({ directory, cluster: "shop", server: "n1", maxFileBytes: 1 });

async function ready<S extends shell.EmbeddedServer<number, number>>(starting: Promise<S>) {
  const server = owned(await starting);
  await server.ready();
  return server;
}

/** Adds 5, takes a snapshot and stops. */
async function work(server: shell.EmbeddedServer<number, number>) {
  await server.propose("5");
  await server.takeSnapshot();
  expect(server.status().alarms ?? []).toEqual([]);
  await server.stop();
}

const sumIn = async (dataDir: string, cluster?: string) =>
  (await ready(shell.startServer(optionsOf(dataDir, cluster)))).read();

/** Calls `begin` in the folder a, and enters b before it can go on. */
function whileLeaving<A>(begin: () => A): A {
  process.chdir(at("a"));
  const result = begin();
  process.chdir(at("b"));
  return result;
}

const DETOURS = {
  "a chdir": { prefix: ".", leave: () => process.chdir(at("b")) },
  "the deletion of a link": { prefix: "../current", leave: () => rmSync(at("current")) },
  "the switch of a link": {
    prefix: "../current",
    leave() {
      rmSync(at("current"));
      symlinkSync(at("b"), at("current"));
    },
  },
};

it.each(Object.entries(DETOURS))(
  "after %s, a server and its journal keep their files, and leave those of another alone",
  async (_, { prefix, leave }) => {
    await work(await ready(shell.startServer(optionsOf(at("b/data")))));
    mkdirSync(at("b/journal"));
    const others = filesIn("b");
    symlinkSync(at("a"), at("current"));
    const options = { ...optionsOf(`${prefix}/data`), journal: journalIn(`${prefix}/journal`) };
    const server = await ready(shell.startServer(options));
    await server.propose("2");
    const journals = filesIn("a/journal").length;
    leave();
    await work(server);
    expect(filesIn("a/journal").length).toBeGreaterThan(journals);
    expect(filesIn("b")).toEqual(others);
    expect([await sumIn(at("a/data")), await sumIn(at("b/data"))]).toEqual([7, 5]);
  },
);

it("after a chdir, a storage measures its own files, and misses only those that are gone", () => {
  const founding = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const layer = shell.sqliteStorage({ directory: "data", cluster: "shop", server: "n1", founding });
  const open = Effect.provide(
    shell.Storage.use((it) => Handle.sourceOf(it)!.open(FIRST_START)),
    layer,
  );
  const use = Effect.map(open, (storage) => {
    process.chdir(at("b"));
    expect(storage.lostFile()).toBeNull();
    expect(storage.diskUsage()?.log).toBeGreaterThan(0);
    expect(storage.snapshotsFolder).toBe(at("a/data/snapshots"));
    rmSync(at("a/data"), { recursive: true });
    expect(storage.lostFile()).toBe(at("a/data/log.sqlite"));
  });
  return Effect.runPromise(Effect.scoped(use));
});

it("startServer takes its paths from the working directory of the call", async () => {
  const options = { ...optionsOf("data"), journal: journalIn("journal") };
  await work(await ready(whileLeaving(() => shell.startServer(options))));
  expect([readdirSync(at("a")).sort(), filesIn("b")]).toEqual([["data", "journal"], []]);
});

it("a layer takes its path from the working directory of its first start", async () => {
  const options = whileLeaving(() => ({
    ...generalOptions(optionsOf("data")),
    journal: journalIn("journal"),
  }));
  await work(await ready(shell.startServer(options)));
  process.chdir(at("a"));
  expect(await (await ready(shell.startServer(options))).read()).toBe(5);
  expect([filesIn("a"), readdirSync(at("b")).sort()]).toEqual([[], ["data", "journal"]]);
});

it("a directory whose real name is not UTF-8 is used through its link", async () => {
  const target = Buffer.concat([Buffer.from(at("b/")), Buffer.of(0xff)]);
  mkdirSync(target);
  symlinkSync(target, at("a/link"));
  await work(await ready(shell.startServer(optionsOf("link/data"))));
  expect(await sumIn("link/data")).toBe(5);
});

it("backups and restores take their paths from the working directory of the call", async () => {
  const options = optionsOf("data");
  const server = await ready(shell.startServer(options));
  await server.propose("2");
  await whileLeaving(() => shell.backupServer("running", server, options));
  await work(server);
  await whileLeaving(() => shell.backupDirectory("stopped", options));
  await whileLeaving(() => shell.restoreDirectory("running", optionsOf("first", "next")));
  const founding = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const second = { directory: "second", cluster: "next", server: "n1", founding };
  await whileLeaving(() => shell.restoreBackup("stopped", second));
  expect(await whileLeaving(() => shell.readStored("data"))).not.toHaveProperty("warnings");
  expect(await whileLeaving(() => shell.inspectStorage("data"))).toMatchObject({ faults: [] });
  expect(filesIn("b")).toEqual([]);
  expect([await sumIn(at("a/first"), "next"), await sumIn(at("a/second"), "next")]).toEqual([2, 7]);
});

it("a SQLite machine, its export and an import stay in their folder after a chdir", async () => {
  const schema = "CREATE TABLE notes (text TEXT)";
  const machine = shell.sqliteMachine({ file: "notes.sqlite", schema, apply: () => null });
  const starting = whileLeaving(() => shell.startServer({ ...optionsOf("data"), machine }));
  const server = owned(await starting);
  await server.ready();
  await server.propose("a");
  await server.takeSnapshot();
  await whileLeaving(() => shell.exportSqlite("plain", server));
  await whileLeaving(() => shell.importSqlite("imported", { from: "plain" }));
  expect([existsSync(at("a/imported")), filesIn("b")]).toEqual([true, []]);
});
