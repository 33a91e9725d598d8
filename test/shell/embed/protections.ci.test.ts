/**
 * The matrix of set-ups against protections. Each protection is tried, and must hold exactly if
 * `status()` does not list it as off. `QUORATE_REWRITE=1` renews the tables of the manual.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import * as Effect from "effect/Effect";
import { afterAll, describe, expect, it, vi } from "vitest";
import { RISKS } from "../../../shell/driver/protections.ts";
import * as shell from "../../../shell/index.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";
import { ROOT } from "../../tools/all-pages.ts";
import { inFolder, newFolder } from "../../tools/folders.ts";
import { withTable } from "../../tools/pages.ts";
import { readyCluster, sum } from "./servers.ts";
import {
  IDS,
  openOwnStorage,
  PAGE,
  type Parts,
  type Server,
  type Site,
  siteOf,
} from "./set-ups.ts";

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

/** Tries the protections that concern commands, and says of each whether it holds. */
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
  const holds = {
    "recorded-failures": (await notes()).length === 0,
    "strict-sql": (await send("clock")) === "failed",
    "any-response": (await send("date")) !== "failed",
    "stack-margin": ((await send("note")) as { response: boolean }).response,
    "state-comparison": false,
  };
  await send("differs");
  const isAlarmed = () => leader.status().alarms?.some((it) => it.includes("states-differ"));
  if (!offOn(leader).includes("state-comparison")) await until(isAlarmed);
  holds["state-comparison"] = isAlarmed() === true || leader.counters()["digests"] !== undefined;
  await send("mend");
  return holds;
}

/** Restarts the servers `ids`, and returns the protections that are off on them. */
async function measure(site: Site, ids: readonly string[]) {
  await site.crash();
  site.logged.length = 0;
  const leader = await site.restart(ids);
  const servers = [...site.running.values()];
  const holds = await probe(leader, servers.find((it) => it !== leader)!);
  const off = offOn(leader);
  for (const [protection, isOn] of Object.entries(holds))
    expect(isOn, `${protection}, on ${ids}`).toBe(!off.includes(protection as shell.Protection));
  if (ids.length === IDS.length && !off.includes("machine-version"))
    await until(() => leader.status().machineVersion === 1);
  if (off.includes("machine-version")) expect(leader.status().machineVersion).toBeUndefined();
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

const SET_UPS: Record<string, Parts & { backUp?: typeof backUpOneServer }> = {
  "`dataDir` and `members`, or `sqliteStorage` and `tcpTransport`": {},
  "the same, restored from a backup": { backUp: backUpOneServer },
  "the same, begun by `importSqlite`": { backUp: importPlainDatabase },
  "a `peerRegistry` without `identity`": { storage: "without identity" },
  "your own `Storage`": { storage: "own" },
  "your own `Transport`": { transport: "own" },
  "your own `Storage` and `Transport`": { storage: "own", transport: "own" },
  "your own `Transport`, without `report`": { transport: "without report" },
};

describe("the matrix of set-ups", () => {
  const rows = new Map<string, string>();

  it.concurrent.each(Object.entries(SET_UPS))("%s", (name, parts) =>
    inFolder(async (root) => {
      await using site = await siteOf(root, parts, machineOf);
      const found: string[][] = [];
      if (parts.backUp) {
        const file = join(root, "backup");
        await parts.backUp(file, root);
        for (const id of IDS) {
          const [dataDir, machine] = [join(root, id, "log"), machineOf(id, join(root, id))];
          const { members } = site;
          await shell.restoreDirectory(file, { id, cluster: "c", members, dataDir, machine });
        }
        found.push(await measure(site, ["n1", "n2"]));
      }
      const off = await measure(site, IDS);
      found.push(await measure(site, ["n1", "n2"]));
      for (const withAMemberDown of found) expect(withAMemberDown).toEqual(off);
      expect(await keepsOutAnEmptyDisk(site)).toBe(!off.includes("identity"));
      if (parts.backUp || Object.keys(parts).length === 0) expect(off).toEqual([]);
      rows.set(name, off.map((it) => `\`${it}\``).join(", ") || "none");
    }),
  );

  afterAll(() => {
    const names = Object.keys(SET_UPS);
    if (rows.size < names.length) return;
    const path = join(ROOT, PAGE);
    const setUps = names.map((name) => [name, rows.get(name)!]);
    const risks = Object.entries(RISKS).map(([name, risk]) => [`\`${name}\``, risk]);
    let page = readFileSync(path, "utf8");
    page = withTable(page, ["Set-up", "Protections that are off"], setUps);
    page = withTable(page, ["Protection", "Without it"], risks);
    if (process.env["QUORATE_REWRITE"]) writeFileSync(path, page);
    expect(readFileSync(path, "utf8")).toBe(page);
  });
});

it("a cluster that has no id yet keeps its rules while a member is down", async () => {
  const parts: Parts = { transport: "own" };
  await using site = await siteOf(newFolder(), parts, machineOf);
  await site.restart(IDS);
  parts.transport = "tcp";
  expect(await measure(site, ["n1", "n2"])).toEqual(["identity"]);
  await site.start("n3");
  await until(() => [...site.running.values()].every((it) => offOn(it).length === 0));
  const ids = new Set([...site.running.values()].map((it) => it.status().clusterId));
  expect([...ids]).toEqual([expect.stringMatching(/^.{8,}$/)]);
});

it("a member of an unsupported release gets no entries, until it is upgraded", async () => {
  const parts: Parts = { transport: "own", olderMember: "n3" };
  await using site = await siteOf(newFolder(), parts, () => sum);
  const leader = await site.restart(["n1", "n2"]);
  const old = await site.start("n3");
  await until(() => leader.status().alarms !== undefined);
  expect(leader.status().alarms).toEqual([expect.stringMatching(/ignores n3.*wrong-release/)]);
  await leader.propose("1");
  await site.running.get("n2")!.read();
  expect(old.status().lastIndex).toBeLessThan(leader.status().lastIndex);

  await site.crash(["n3"]);
  delete parts.olderMember;
  const upgraded = await site.start("n3");
  await upgraded.ready();
  expect([await upgraded.read(), leader.status().alarms]).toEqual([1, undefined]);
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

it("servers with a peerRegistry without identity have sessions, and add a member", async () => {
  await using site = await siteOf(newFolder(), { storage: "without identity" }, () => sum);
  const founder = await site.start("n1", ["n1"]);
  expect(await founder.session().propose("1")).toBe(1);
  for (const id of ["n2", "n3"]) {
    const joiner = await site.start(id, []);
    await founder.addMember(id, site.members[id]!);
    expect(await joiner.session().propose("0")).toBe(1);
  }
  expect(await (await site.restart(["n1", "n2"])).session().propose("1")).toBe(2);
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
  [{ digest: String }, "state-comparison", "`digest` has no effect, because the transport has no"],
  [{ digest: false }, "state-comparison", "`digest` is false"],
  [{ checkSnapshots: false }, "snapshot-check", "`checkSnapshots` is false"],
] as const)("the option %o is named as a cause", async (options, protection, cause) => {
  await using site = await siteOf(newFolder(), { transport: "without report", options }, () => sum);
  const server = await site.start("n1", ["n1"]);
  const expected = { protection, cause: expect.stringContaining(cause) };
  expect(server.status().protectionsOff).toContainEqual(expect.objectContaining(expected));
});

describe("the manual's own storage", () => {
  const load = (...given: Parameters<typeof openOwnStorage>) =>
    Effect.runPromise(Effect.scoped(Effect.flatMap(openOwnStorage(...given), (it) => it.load)));

  it("starts empty only when it is told that this is the first start", async () => {
    const file = join(newFolder(), "raft.db");
    for (const _ of "ab") await expect(load(file)).rejects.toThrow("is empty");
    const first = await load(file, shell.conformanceConfiguration);
    expect(await load(file)).toEqual(first);
  });
});
