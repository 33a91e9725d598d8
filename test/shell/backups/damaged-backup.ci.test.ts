/** A damaged directory gives up what is whole, and its backup says what may be missing. */

import fs, { rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  backupDirectory,
  readBackup,
  readStored,
  restoreDirectory,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import { splitPreamble } from "../../../shell/snapshots/snapshot-contents.ts";
import { newFolder } from "../../tools/folders.ts";
import { FAST } from "../storage/directories.ts";
import { flipped, imageOf } from "../storage/images.ts";
import { giveFormat } from "../storage/old-formats.ts";

const common = {
  timing: { electionTimeout: 50 },
  id: "n1",
  cluster: "c",
  members: { n1: "127.0.0.1:0" },
};
const machine = {
  initial: "",
  apply: (all: string, command: string) => ({ state: all + command.at(-1), response: null }),
  snapshot: String,
  restore: String,
};
const newPath = () => join(newFolder(FAST), "it");

/** Six commands, and a snapshot after the third. */
async function written(own: object = machine): Promise<string> {
  const dataDir = newPath();
  const server = await startServer({
    ...common,
    dataDir,
    machine: own as typeof machine,
    snapshots: { trailing: 0 },
  });
  await server.ready();
  for (const n of [1, 2, 3, 4, 5, 6]) {
    await server.propose(`command ${n}`);
    if (n === 3) await server.takeSnapshot();
  }
  await server.stop();
  return dataDir;
}

type Harm = (directory: string) => void;
const flip =
  (text: string): Harm =>
  (directory) => {
    for (const [name, bytes] of Object.entries(imageOf(directory))) {
      if (bytes.includes(text))
        writeFileSync(join(directory, name), flipped(bytes, bytes.indexOf(text), 0));
    }
  };
const lose =
  (...names: string[]): Harm =>
  (directory) => {
    for (const name of names) rmSync(join(directory, name), { recursive: true });
  };

it.each<[string, string, ...Harm[]]>([
  ["a bad record after the snapshot", "1234", flip("command 5")],
  ["a bad record before the snapshot", "123456", flip("command 2")],
  ["a bad row of an earlier format", "1234", (it) => giveFormat(it, 1), flip("command 5")],
  ["no segments", "123", lose("segments")],
  ["no segments and no mark", "123", lose("segments", "mark")],
  ["only a snapshot", "123", lose("segments", "mark", "log.sqlite", "peers.json")],
  ["no mark", "123456", lose("mark")],
  ["no database", "123456", lose("log.sqlite")],
  ["an empty database", "123456", (it) => writeFileSync(join(it, "log.sqlite"), "")],
  ["a bad header of the database", "123456", flip("SQLite format")],
  ["a bad meta record", "123456", flip("salt")],
  ["a bad snapshot", "123456", flip("quorate-snapshot")],
  ["only segments", "123456", lose("snapshots", "mark", "log.sqlite")],
])("a directory with %s gives the commands %s", async (_, state, ...harms) => {
  const [dataDir, file] = [await written(), newPath()];
  for (const harm of harms) harm(dataDir);
  await expect(backupDirectory(file, { dataDir, machine })).rejects.toThrow("force: true");
  const { warnings, lastIndex } = await backupDirectory(file, { dataDir, machine, force: true });
  expect(warnings?.[1]).toMatch(new RegExp(`entry ${lastIndex}: .* missing, .* uncommitted`));
  const { data } = await readBackup(file);
  expect(Buffer.from(data.subarray(splitPreamble(data).start)).toString()).toBe(state);
});

it("a directory in which nothing is whole gives no backup", async () => {
  const dataDir = await written();
  lose("segments", "snapshots")(dataDir);
  await expect(backupDirectory(newPath(), { dataDir, machine, force: true })).rejects.toThrow(
    "were made durable",
  );
});

it("a log without its segments and its mark passes neither for new nor for just restored", async () => {
  const [dataDir, file] = [await written(), newPath()];
  await backupDirectory(file, { dataDir, machine });
  const next = { ...common, cluster: "next", dataDir: newPath(), machine };
  await restoreDirectory(file, next);
  expect((await readStored(next.dataDir)).loss).toBeUndefined();
  lose("segments", "mark")(next.dataDir);
  expect((await readStored(next.dataDir)).loss).toMatch("may be missing");
  lose("segments", "mark", "snapshots")(dataDir);
  await expect(readStored(dataDir)).rejects.toThrow("[damaged-data]");
});

it("segments that this user may not read are not left out", async () => {
  const dataDir = await written();
  for (const name of ["readFileSync", "accessSync"] as const) {
    vi.spyOn(fs, name).mockImplementation(() => {
      throw Object.assign(new Error("EACCES"), { code: "EACCES" });
    });
  }
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  await expect(backupDirectory(newPath(), { dataDir, machine, force: true })).rejects.toThrow(
    "EACCES",
  );
});

const onDisk = (file = newPath()) =>
  sqliteMachine({
    file,
    schema: "CREATE TABLE t (c)",
    apply: (db, command) => db.prepare("INSERT INTO t VALUES (?)").run(command).changes,
  });

it.each<[string, Harm]>([
  ["a bad record", flip("command 5")],
  ["neither log nor snapshot", lose("segments", "snapshots", "log.sqlite")],
  ["a bad byte in the body of the snapshot", flip("lastCommand")],
  ["no identity", lose("peers.json")],
])("a machine on disk gives all its commands beside %s", async (_, harm) => {
  const [own, file] = [newPath(), newPath()];
  const dataDir = await written(onDisk(own));
  harm(dataDir);
  const { warnings } = await backupDirectory(file, {
    dataDir,
    machine: onDisk(own),
    scratch: onDisk(),
    force: true,
  });
  expect(warnings?.join()).toContain("missing");
  const next = { ...common, cluster: "next", dataDir: newPath(), machine: onDisk() };
  await restoreDirectory(file, next);
  await using server = await startServer(next);
  await server.ready();
  expect((await server.read()).prepare("SELECT * FROM t").all()).toHaveLength(6);
});

it("a damaged machine on disk is rebuilt from an image and the log, but never without one", async () => {
  const [old, own, first, file] = [newPath(), newPath(), newPath(), newPath()];
  const backUp = (to: string, dataDir: string, database: string, force: boolean) =>
    backupDirectory(to, { dataDir, machine: onDisk(database), scratch: onDisk(), force });
  const restore = async (from: string, cluster: string, database?: string) => {
    const options = { ...common, cluster, dataDir: newPath(), machine: onDisk(database) };
    await restoreDirectory(from, options);
    await using server = await startServer(options);
    await server.ready();
    await server.propose("one more");
    return { ...options, rows: (await server.read()).prepare("SELECT * FROM t").all() };
  };
  const withoutImage = await written(onDisk(old));
  await backUp(first, withoutImage, old, false);
  const { dataDir } = await restore(first, "second", own);
  for (const it of [old, own]) fs.truncateSync(it, 5000);
  await expect(backUp(file, withoutImage, old, true)).rejects.toThrow("[damaged-data]");
  await expect(backUp(file, dataDir, own, false)).rejects.toThrow("force: true");
  expect((await backUp(file, dataDir, own, true)).warnings?.join()).toContain(own);
  expect((await restore(file, "third")).rows).toHaveLength(8);
});
