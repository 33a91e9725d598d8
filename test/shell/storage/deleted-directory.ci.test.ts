/** A server whose files are deleted says so while a backup from its memory is still possible. */
import { cpSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { backup, DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import {
  backupServer,
  restoreDirectory,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { owned, sum } from "../api/servers.ts";

async function running() {
  const [folder, errors, logged] = [newFolder(), [] as string[], [] as string[]];
  const optionsOf = (cluster: string) => ({
    ...{ id: "n1", cluster, members: { n1: "127.0.0.1:0" }, dataDir: join(folder, cluster) },
    machine: sum,
    snapshots: { every: 100, expansion: 0, trailing: 50 },
    logger: {
      info: (text: string) => void logged.push(text),
      warn() {},
      error: (text: string) => void errors.push(text),
    },
  });
  const server = owned(await startServer(optionsOf("old")));
  await server.session().propose("1");
  await server.takeSnapshot();
  expect(server.status().alarms).toBeUndefined();
  return {
    server,
    errors,
    logged,
    optionsOf,
    data: join(folder, "old"),
    other: join(folder, "other"),
  };
}

const recursive = { recursive: true };

it.each<[string, (data: string) => void]>([
  ["is deleted", (data) => rmSync(data, recursive)],
  ["loses its snapshots", (data) => rmSync(join(data, "snapshots"), recursive)],
  [
    "is replaced by a copy",
    (data) => {
      renameSync(data, `${data}.moved`);
      cpSync(`${data}.moved`, data, recursive);
    },
  ],
])("if its directory %s, an idle server asks for a backup, which saves all", async (_, harm) => {
  const { server, errors, optionsOf, data, other } = await running();
  harm(data);
  await until(() => server.status().alarms);
  const said = [expect.stringMatching(/take a backup now.*\[wrong-directory\]$/)];
  expect(server.status().alarms).toEqual(said);
  expect(await server.propose("2")).toBe(3);
  await backupServer(other, server, optionsOf("old"));
  await restoreDirectory(other, optionsOf("new"));
  expect(
    await owned(await startServer(optionsOf("new")))
      .session()
      .propose("4"),
  ).toBe(7);
  expect(errors).toEqual(said);
});

it.each([0, 170])("a server that loses its directory after %i writes serves on", async (count) => {
  const { server, logged, optionsOf, data, other } = await running();
  const write = (length: number) => Promise.all(Array.from({ length }, () => server.propose("1")));
  await write(count);
  // The second snapshot is stored, and waits for more entries before it replaces the log.
  const stored = () => logged.filter((it) => it.includes("stored a snapshot")).length;
  if (count > 0) await until(() => stored() === 2);
  rmSync(data, recursive);
  for (let round = 0; round < 20; round++) await write(100);
  await expect(server.takeSnapshot()).rejects.toThrow("take a backup now");
  await backupServer(other, server, optionsOf("old"));
  expect(await server.propose("0")).toBe(2001 + count);
});

it("if the file of `sqliteMachine` is gone, an alarm asks for a backup, which says how to save its rows", async () => {
  const [folder, copy] = [newFolder(), join(newFolder(), "copy")];
  const options = {
    ...{ id: "n1", cluster: "notes", members: { n1: "127.0.0.1:0" }, dataDir: join(folder, "log") },
    logger: { info() {}, warn() {}, error() {} },
    machine: sqliteMachine({
      file: join(folder, "notes.sqlite"),
      schema: "CREATE TABLE notes (text TEXT)",
      apply: (db, text) => db.prepare("INSERT INTO notes VALUES (?)").run(text).changes,
    }),
  };
  const server = owned(await startServer(options));
  await server.session().propose("tea");
  expect(server.status().alarms).toBeUndefined();
  rmSync(join(folder, "notes.sqlite"));
  await until(() => server.status().alarms);
  expect(server.status().alarms).toEqual([expect.stringMatching(/notes\.sqlite.*a backup now/)]);
  rmSync(folder, recursive);
  await server.propose("rum");
  await expect(backupServer(copy, server, options)).rejects.toThrow("backup(await server.read()");
  await backup(await server.read(), copy);
  using saved = new DatabaseSync(copy);
  expect(saved.prepare("SELECT text FROM notes").all()).toEqual([{ text: "tea" }, { text: "rum" }]);
});

it("the alarm ends when a directory is moved back", async () => {
  const { server, data, other } = await running();
  renameSync(data, other);
  await until(() => server.status().alarms);
  // The alert QuorateDirectoryGone looks for this.
  expect(server.metrics()).toContain('quorate_storage_bytes{part="log"} 0\n');
  renameSync(other, data);
  await until(() => server.status().alarms === undefined);
  expect(await server.propose("2")).toBe(3);
  await server.takeSnapshot();
});
