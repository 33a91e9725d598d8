/**
 * Every set-up has every protection, also while a member is down. Each protection is tried.
 * `QUORATE_REWRITE=1` renews the table of the manual.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, it, vi } from "vitest";
import { RISKS } from "../../../shell/driver/protections.ts";
import * as shell from "../../../shell/index.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";
import { ROOT } from "../../tools/all-pages.ts";
import { inFolder, newFolder } from "../../tools/folders.ts";
import { withTable } from "../../tools/pages.ts";
import { readyCluster, sum } from "./servers.ts";
import { IDS, PAGE, type Parts, type Server, type Site, siteOf } from "./set-ups.ts";

const SCHEMA = "CREATE TABLE notes (text TEXT)";
const until = (isTrue: () => unknown) => vi.waitUntil(isTrue, { timeout: 600_000, interval: 10 });

function hasStackMargin(): boolean {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 50;
  const { stack } = new Error("a probe");
  Error.stackTraceLimit = stackTraceLimit;
  return stack!.includes("stack-margin.ts");
}

/** Each command is a mistake against which one protection guards. */
const machineOf = (id: string, folder: string) =>
  shell.sqliteMachine({
    file: join(folder, "machine.sqlite"),
    schema: SCHEMA,
    version: 1,
    sessions: { maxSessions: 100 },
    apply(db, command) {
      const [kind, argument] = command.split(" ");
      if (kind === "throws-on" && argument === id) throw new Error("a bug");
      if (kind === "clock") db.prepare("SELECT datetime('now')").get();
      if (kind === "date") return new Date(0) as unknown as boolean;
      if (kind === "mend") db.exec("DELETE FROM notes");
      else db.prepare("INSERT INTO notes VALUES (?)").run(kind === "differs" ? id : command);
      return hasStackMargin();
    },
  });

const offOn = (server: Server) => server.status().protectionsOff?.map((it) => it.protection) ?? [];

/** Tries the protections that concern commands, and expects each to hold. */
async function probe(leader: Server, follower: Server) {
  const { client } = (await leader.propose(openSession)) as { client: number };
  let sequence = 0;
  const send = (command: string) =>
    leader.propose(sessionCommand(client, ++sequence, command)).catch((error) => {
      if (error._tag !== "MachineFailed") throw error;
      return "failed";
    });
  const notes = async () =>
    ((await follower.read()) as DatabaseSync).prepare("SELECT * FROM notes").all();

  await send("mend");
  expect(await send(`throws-on ${leader.id}`)).toBe("failed");
  expect(await notes(), "a failure is recorded").toEqual([]);
  expect(await send("clock"), "SQL is strict").toBe("failed");
  expect(await send("date"), "a session takes any response").not.toBe("failed");
  expect(await send("note"), "the stack has a margin").toMatchObject({ response: true });
  await send("differs");
  await until(() => leader.status().alarms?.some((it) => it.includes("states-differ")));
  await until(() => follower.status().trouble?.includes("no majority agrees"));
  await send("mend");
}

/** Restarts the servers `ids`, and returns the protections that are off on them. */
async function measure(site: Site, ids: readonly string[]) {
  await site.crash();
  site.logged.length = 0;
  const leader = await site.restart(ids);
  const servers = [...site.running.values()];
  await probe(leader, servers.find((it) => it !== leader)!);
  await until(() => servers.every((it) => !it.status().trouble && !it.status().alarms));
  const off = offOn(leader);
  if (ids.length === IDS.length) await until(() => leader.status().machineVersion === 1);
  for (const server of servers) {
    const warnings = () =>
      site.logged.filter((it) => it.server === server.id && it.event === "protection-off");
    await until(() => warnings().length >= off.length);
    expect(offOn(server)).toEqual(off);
    expect(warnings()).toMatchObject(off.map((protection) => ({ protection, level: "warn" })));
    expect(server.status().trouble).toBeUndefined();
  }
  return off;
}

/** Whether n3 is kept out after it has lost its disk, by servers that all know the cluster's id. */
async function keepsOutAnEmptyDisk(site: Site): Promise<boolean> {
  await site.restart(IDS);
  await site.crash(["n3"]);
  site.wipe("n3");
  const empty = await site.start("n3");
  await until(() => empty.status().trouble?.includes("directory") || empty.status().term > 0);
  return empty.status().term === 0 && site.running.get("n1")!.status().clusterId !== undefined;
}

async function backUpOneServer(file: string, folder: string) {
  const members = { old: "127.0.0.1:0" };
  const dataDir = join(folder, "old-log");
  const old = { id: "old", cluster: "old", members, dataDir, machine: machineOf("old", folder) };
  await using server = await shell.startServer(old);
  await server.session().propose(openSession);
  await shell.backupServer(file, server, old);
}

async function importPlainDatabase(file: string, folder: string) {
  const from = join(folder, "plain.sqlite");
  const db = new DatabaseSync(from);
  db.exec(SCHEMA);
  db.close();
  await shell.importSqlite(file, { from });
}

it.concurrent.each([
  ["a new cluster", null],
  ["a cluster that is restored from a backup", backUpOneServer],
  ["a cluster that is begun by `importSqlite`", importPlainDatabase],
])("%s has every protection", (_, backUp) =>
  inFolder(async (root) => {
    await using site = await siteOf(root, {}, machineOf);
    if (backUp) {
      const file = join(root, "backup");
      await backUp(file, root);
      for (const id of IDS) {
        const [dataDir, machine] = [join(root, id, "log"), machineOf(id, join(root, id))];
        const { members } = site;
        await shell.restoreDirectory(file, { id, cluster: "c", members, dataDir, machine });
      }
    }
    expect(await measure(site, IDS)).toEqual([]);
    expect(await measure(site, ["n1", "n2"])).toEqual([]);
    expect(await keepsOutAnEmptyDisk(site)).toBe(true);
  }),
);

it("the manual lists the protections that can be off", () => {
  const path = join(ROOT, PAGE);
  const risks = Object.entries(RISKS).map(([name, risk]) => [`\`${name}\``, risk]);
  const page = withTable(readFileSync(path, "utf8"), ["Protection", "Without it"], risks);
  if (process.env["QUORATE_REWRITE"]) writeFileSync(path, page);
  expect(readFileSync(path, "utf8")).toBe(page);
});

it("a cluster that has no id yet keeps its rules while a member is down", async () => {
  const parts: Parts = { isWithoutId: true };
  await using site = await siteOf(newFolder(), parts, machineOf);
  await site.restart(IDS);
  parts.isWithoutId = false;
  expect(await measure(site, ["n1", "n2"])).toEqual(["identity"]);
  await site.start("n3");
  await until(() => [...site.running.values()].every((it) => offOn(it).length === 0));
  const ids = new Set([...site.running.values()].map((it) => it.status().clusterId));
  expect([...ids]).toEqual([expect.stringMatching(/^.{8,}$/)]);
});

it("a server that no other member can be compared with says so", async () => {
  const parts: Parts = { options: { digest: String } };
  await using site = await siteOf(newFolder(), parts, () => sum);
  const odd = await site.start("n1", ["n1", "n2"]);
  parts.options = { digest: false };
  await site.start("n2", ["n1", "n2"]);
  await until(() => offOn(odd).length > 0);
  expect(offOn(odd)).toEqual(["state-comparison"]);
});

it("the default set-up is silent while it is founded, and while a server joins", async () => {
  await using site = await siteOf(newFolder(), {}, () => sum);
  const founders = await Promise.all(["n1", "n2"].map((id) => site.start(id, ["n1", "n2"])));
  await site.start("n3", []);
  await founders[0]!.addMember("n3", site.members["n3"]!);
  await founders[1]!.session().propose("1");
  expect(site.logged.filter((it) => it.event.startsWith("protection"))).toEqual([]);
});

it("the servers of a LocalCluster list no protection as off", async () => {
  const { servers } = await readyCluster(IDS);
  expect(servers.map((it) => it.status().protectionsOff)).toEqual(IDS.map(() => undefined));
});

it.each([
  [{ digest: false }, "state-comparison", "`digest` is false"],
  [{ checkSnapshots: false }, "snapshot-check", "`checkSnapshots` is false"],
] as const)("the option %o is named as a cause", async (options, protection, cause) => {
  await using site = await siteOf(newFolder(), { options }, () => sum);
  const server = await site.start("n1", ["n1"]);
  const expected = { protection, cause: expect.stringContaining(cause) };
  expect(server.status().protectionsOff).toContainEqual(expect.objectContaining(expected));
});
