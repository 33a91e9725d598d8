/** A cluster that ran on its own `Storage` or `Transport` moves to data directories and TCP. */
import { execFile } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import * as shell from "quorate/shell";
import * as machines from "quorate/state-machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { notesOf, sessionOptions, THROWS } from "./embedded-machines.ts";
import { unpack } from "./fixtures.ts";
import {
  ACKNOWLEDGED,
  IDS,
  type Id,
  machineOf,
  type NotesServer,
  SET_UPS,
  type SetUp,
} from "./own-parts-fixtures.ts";
import { archiveOf } from "./releases.ts";

/** The program that the changelog shows. */
const importProgram = (id: Id): string => `
import { importStorage } from "quorate/shell";
import { openOwnStorage } from "./own-storage.ts";

await importStorage(openOwnStorage("own.db"), { dataDir: "data", cluster: "notes", id: "${id}" });
`;

/** Imports a member's store as a user does, with the manual's recipe in a file of her program. */
async function runImport(recipe: string, place: string, id: Id): Promise<void> {
  const withoutChecks = recipe
    .replace("conformanceConfiguration, ", "")
    .replace(", storageChecks", "");
  writeFileSync(join(place, "own-storage.ts"), withoutChecks);
  writeFileSync(join(place, "import.ts"), importProgram(id));
  const args = ["--conditions=quorate-source", "import.ts"];
  await promisify(execFile)(process.execPath, args, { cwd: place });
}

/** The fixture `name`, with a data directory for each member. */
async function movedCluster(name: string, setUp: SetUp) {
  const root = newFolder(IN_PACKAGE);
  unpack(archiveOf("5a7e926", "own-parts"), root);
  const folder = join(root, name);
  const recipe = readFileSync(join(root, "own-storage.ts"), "utf8");
  if (setUp.own === "storage") for (const id of IDS) await runImport(recipe, join(folder, id), id);
  // The bug is mended, unless the log lacks the failures, so that only a throw can repeat them.
  const code = { throwsAt: setUp.own === "transport without report" ? THROWS : null };
  const members = await freeMembers();
  const servers = new Map<Id, NotesServer>();
  const options = (id: Id) => ({
    id,
    cluster: "notes",
    members,
    dataDir: join(folder, id, "data"),
    machine: machineOf(shell, machines, setUp, join(folder, id), code),
    logger: { info() {}, warn() {}, error() {} },
  });
  const start = async (...ids: Id[]): Promise<void> => {
    for (const id of ids) servers.set(id, await shell.startServer(options(id)));
  };
  const stop = async (...ids: Id[]): Promise<void> => {
    for (const id of ids) {
      await servers.get(id)?.stop();
      servers.delete(id);
    }
  };
  onTestFinished(() => stop(...IDS));
  const expectNotes = async (notes: readonly string[]): Promise<void> => {
    for (const server of servers.values()) {
      await server.ready();
      const state = await server.read();
      expect(setUp.machine === "sqlite" ? notesOf(state) : Object(state).machine).toEqual(notes);
    }
  };
  return { folder, servers, options, start, stop, expectNotes };
}

describe.each(Object.entries<SetUp>(SET_UPS))("a cluster that ran on its own %s", (name, setUp) => {
  it("keeps its commands and sessions, and gains every protection", async () => {
    const { folder, options, servers, start, stop, expectNotes } = await movedCluster(name, setUp);
    const stored = await Promise.all(IDS.map((id) => shell.readStored(join(folder, id, "data"))));
    const logs = stored.map((it) => it.durable);
    expect(logs.map((it) => it.snapshot.lastIndex > 0)).toEqual([true, true, !setUp.hasJoiner]);
    expect(logs[2]!.snapshot.configuration.voters).toHaveLength(setUp.hasJoiner ? 0 : 3);
    expect(logs[2]!.entries.at(-1)!.index).toBeLessThan(logs[1]!.entries.at(-1)!.index);
    const statuses = () => [...servers.values()].map((it) => it.status());
    const retryAll = async (): Promise<void> => {
      const retries = JSON.parse(readFileSync(join(folder, "retries.json"), "utf8"));
      for (const { command, response } of retries)
        expect(await servers.get("n3")!.session().propose(command)).toEqual(response);
    };

    // Of these two, only n2 has the last command.
    await start("n2", "n3");
    await expectNotes(ACKNOWLEDGED);
    await retryAll();
    for (const { clusterId, protectionsOff } of statuses()) {
      expect(clusterId).toBeUndefined();
      expect(JSON.stringify(protectionsOff)).toContain("identity");
    }

    await start("n1");
    await until(() => statuses().every((it) => it.clusterId && it.protectionsOff === undefined));
    const { clusterId } = statuses()[0]!;
    await expectNotes(ACKNOWLEDGED);

    // The replay meets the records from before the cluster's id.
    await stop(...IDS);
    await start(...IDS);
    await retryAll();
    await expectNotes(ACKNOWLEDGED);
    await until(() => statuses().every((it) => it.protectionsOff === undefined));
    expect(statuses().map((it) => [it.clusterId, it.alarms])).toEqual(
      IDS.map(() => [clusterId, undefined]),
    );

    await stop(...IDS);
    rmSync(join(folder, "n2"), { recursive: true });
    await expect(start("n2")).rejects.toThrow("it has no data");
    servers.set("n2", await shell.startServer({ ...options("n2"), join: true }));
    await start("n3");
    await until(() => servers.get("n2")!.status().trouble?.includes("[wrong-directory]"));
    await start("n1");
    await servers.get("n3")!.ready();
    expect(servers.get("n2")!.status()).toMatchObject({ term: 0, lastIndex: 0 });
    await stop("n2");
    await expectNotes(ACKNOWLEDGED);
  });
});

describe("the file of a sqliteMachine that ran on an own storage", () => {
  const name = "storage-with-sqlite-machine";

  it("is refused by another member, and by a directory that was not imported", async () => {
    const { folder, options } = await movedCluster(name, SET_UPS[name]);
    const refusal = 'the stored machine belongs to server "n1", not to';
    const swapped = { ...options("n2"), machine: options("n1").machine };
    await expect(shell.startServer(swapped)).rejects.toThrow(refusal);
    const empty = { ...options("n1"), dataDir: join(folder, "empty"), create: true };
    await expect(shell.startServer(empty)).rejects.toThrow(refusal);
  });

  it("is backed up together with the imported directory", async () => {
    const { folder, options } = await movedCluster(name, SET_UPS[name]);
    const machineIn = (place: string) => sessionOptions(shell, join(folder, place)).machine;
    const backup = join(folder, "backup");
    const stopped = { ...options("n1"), machine: machineIn("n1"), scratch: machineIn("scratch") };
    await shell.backupDirectory(backup, stopped);
    const place = { dataDir: join(folder, "next/data"), machine: machineIn("next") };
    const next = { id: "n1", cluster: "next", members: { n1: "127.0.0.1:0" }, ...place };
    await shell.restoreDirectory(backup, next);
    await using server = await shell.startServer(next);
    await server.ready();
    expect(notesOf(await server.read())).toEqual(ACKNOWLEDGED);
  });
});
