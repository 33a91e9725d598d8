/** A server without data starts only with `create` or `join`. */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "vitest";
import { generalOptions } from "../../../shell/api/options.ts";
import { fileJournal, sqliteMachine, startServer } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { imageOf } from "../storage/images.ts";
import { owned, sum } from "./servers.ts";

const THREE = ["n1", "n2", "n3"];
const CREATE = { create: true };
const JOIN = { join: true };
const NO_DATA = {
  code: "wrong-directory",
  message: expect.stringMatching(/no data; at the first start .*`create`.* mount its disk.*`join`/),
};

/** Servers whose initial members are `founders`. */
async function site(founders: readonly string[]) {
  const folder = newFolder();
  const at: Record<string, string> = {};
  for (const id of THREE) at[id] = `127.0.0.1:${await freePort()}`;
  const warnings: unknown[] = [];
  const optionsOf = (id: string) => ({
    ...{ id, cluster: "shop", dataDir: join(folder, "disk", id), machine: sum },
    members: Object.fromEntries([...founders, id].map((it) => [it, at[it]!])),
    timing: { electionTimeout: 150 },
    logger: {
      info() {},
      warn: (_: string, { event }: { event: string }) => void warnings.push(event),
      error() {},
    },
  });
  const start = async (id: string, more: object = {}) =>
    owned(await startServer({ ...optionsOf(id), ...more }));
  const startAll = (more: object = {}) => Promise.all(founders.map((id) => start(id, more)));
  return { folder, at, warnings, optionsOf, start, startAll };
}

it("servers whose disks are all missing found no cluster, and serve once they are back", async () => {
  const { folder, start, startAll, warnings } = await site(THREE);
  const first = await startAll(CREATE);
  await first[0]!.session().propose("5");
  for (const server of first) await server.ready();
  for (const server of first) await server.crash();
  renameSync(join(folder, "disk"), join(folder, "away"));
  for (const id of THREE) await expect(start(id)).rejects.toMatchObject(NO_DATA);
  expect(readdirSync(folder)).toEqual(["away"]);
  renameSync(join(folder, "away"), join(folder, "disk"));
  const [n1] = await startAll();
  expect(await n1!.session().propose("1")).toBe(6);
  expect(warnings).not.toContain("needless-create");
});

it("the first server of a grown cluster loses its disk, is refused, and joins", async () => {
  const { at, optionsOf, start } = await site(["n1"]);
  const [n1, n2] = [await start("n1", CREATE), await start("n2", JOIN), await start("n3", JOIN)];
  for (const id of ["n2", "n3"]) await n1.addMember(id, at[id]!);
  await n2.session().propose("5");
  await n1.crash();
  rmSync(optionsOf("n1").dataDir, { recursive: true });
  await expect(start("n1")).rejects.toMatchObject(NO_DATA);
  // With both options, it joins.
  const again = await start("n1", { ...CREATE, ...JOIN });
  await n2.session().propose("1");
  await n2.replaceMember("n1", "n1", at["n1"]!);
  await again.ready();
  expect(await again.read()).toBe(6);
});

describe("a directory without data", () => {
  type Prepare = (dataDir: string, run: (more: object) => Promise<void>) => unknown;
  const keepsOnlyItsDatabase: Prepare = async (dataDir, run) => {
    await run(CREATE);
    for (const name of readdirSync(dataDir).filter((it) => it !== "log.sqlite"))
      rmSync(join(dataDir, name), { recursive: true });
  };
  const WITHOUT_DATA: Record<string, Prepare> = {
    "is empty": () => {},
    "is a new volume": (dataDir) => mkdirSync(join(dataDir, "lost+found")),
    "has an empty database file": (dataDir) => writeFileSync(join(dataDir, "log.sqlite"), ""),
    "has a database without tables": (dataDir) => {
      using database = new DatabaseSync(join(dataDir, "log.sqlite"));
      database.exec("PRAGMA journal_mode = WAL");
    },
    "has lost all but its database": keepsOnlyItsDatabase,
    "has waited to be added": (_, run) => run(JOIN),
  };

  async function prepared(prepare: Prepare) {
    const it = await site(["n1"]);
    const { dataDir } = it.optionsOf("n1");
    mkdirSync(dataDir, { recursive: true });
    await prepare(dataDir, async (more) => (await it.start("n1", more)).stop());
    return { ...it, dataDir };
  }

  it.each(Object.entries(WITHOUT_DATA))("that %s stays as it is until `create`", async (_, how) => {
    const { folder, dataDir, start, warnings } = await prepared(how);
    const contents = () => [readdirSync(folder, { recursive: true }), imageOf(dataDir)];
    const before = contents();
    const directory = join(folder, "journal");
    const journal = fileJournal({ directory, cluster: "shop", server: "n1" });
    await expect(start("n1", { journal })).rejects.toMatchObject(NO_DATA);
    expect(contents()).toEqual(before);
    expect(await (await start("n1", CREATE)).session().propose("5")).toBe(5);
    expect(warnings).not.toContain("needless-create");
  });

  it("that was made with `create` founds nothing with `join`", async () => {
    const { start } = await prepared(keepsOnlyItsDatabase);
    const server = await start("n1", JOIN);
    expect(server.status().clusterId).toBeUndefined();
    expect(server.status().configuration.voters).toEqual([]);
  });
});

it("a first start that has crashed goes on with `create`, and only with that", async () => {
  const { start, startAll, warnings } = await site(THREE);
  await (await start("n1", CREATE)).crash();
  await expect(start("n1")).rejects.toMatchObject(NO_DATA);
  const [n1] = await startAll(CREATE);
  expect(await n1!.session().propose("5")).toBe(5);
  expect(warnings).not.toContain("needless-create");
});

it("a server that has data starts with `create`, and warns", async () => {
  const { start, warnings } = await site(["n1"]);
  const first = await start("n1", CREATE);
  await first.session().propose("5");
  await first.stop();
  expect(await (await start("n1", CREATE)).session().propose("1")).toBe(6);
  expect(warnings).toContain("needless-create");
});

it("a database that outlives its log is left alone, even if `create` was left on", async () => {
  const { folder, optionsOf, start } = await site(["n1"]);
  const machine = () =>
    sqliteMachine({
      file: join(folder, "rows.sqlite"),
      schema: "CREATE TABLE rows (text TEXT)",
      apply: (db, text) => Number(db.prepare("INSERT INTO rows VALUES (?)").run(text).changes),
    });
  const first = await start("n1", { ...CREATE, machine: machine() });
  await first.session().propose("a");
  await first.stop();
  rmSync(optionsOf("n1").dataDir, { recursive: true });
  await expect(start("n1", { machine: machine() })).rejects.toMatchObject(NO_DATA);
  await expect(start("n1", { ...CREATE, machine: machine() })).rejects.toThrow("belongs to");
  // That attempt has made a directory, which must not pass for data.
  await expect(start("n1")).rejects.toMatchObject(NO_DATA);
});

it("`sqliteStorage` with `tcpTransport` needs `create` too", async () => {
  const { optionsOf } = await site(["n1"]);
  const general = generalOptions(optionsOf("n1"));
  await expect(startServer(general)).rejects.toMatchObject(NO_DATA);
  expect(existsSync(optionsOf("n1").dataDir)).toBe(false);
  const server = owned(await startServer({ ...general, ...CREATE }));
  expect(await server.session().propose("5")).toBe(5);
});

it("only a lone server on port 0 needs neither option, and a text is no `create`", async () => {
  const { at, start } = await site(["n1"]);
  const n1 = "127.0.0.1:0";
  await expect(start("n1", { members: { ...at, n1 } })).rejects.toMatchObject(NO_DATA);
  await expect(start("n1", { create: "false" })).rejects.toMatchObject(NO_DATA);
  expect(await (await start("n1", { members: { n1 } })).session().propose("5")).toBe(5);
});
