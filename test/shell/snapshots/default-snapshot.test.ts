/** Every form of machine runs without `snapshot` and `restore`, on both servers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import {
  backupDirectory,
  backupServer,
  LocalCluster,
  readStored,
  restoreDirectory,
  startServer,
} from "../../../shell/index.ts";
import { splitPreamble } from "../../../shell/snapshots/snapshot-contents.ts";
import { simulate } from "../../../simulator/index.ts";
import {
  bytesMachine,
  openSession,
  type StateMachine,
  sessionCommand,
  typedMachine,
  withSessions,
} from "../../../state-machine/index.ts";
import { Cluster } from "../../portable/cluster.ts";
import { type Board, board } from "../../state-machine/board.ts";
import { newFolder } from "../../tools/folders.ts";
import { owned } from "../api/servers.ts";

const empty = () => ({ due: new Map<string, Date>(), cents: 0n });
type Shop = ReturnType<typeof empty>;

function apply(state: Shop, item: string | Uint8Array) {
  state.due.set(Buffer.from(item).toString(), new Date(state.due.size));
  state.cents += 250n;
  return { state, response: [...state.due].map(([name, at]) => name + at.getTime()).join() };
}

const ofText = () => ({ initial: empty(), apply });
const ofBytes = () => ({ ...ofText(), command: "bytes" as const });
const ofValues = () => ({ ...ofText(), command: z.string() });
const ITEMS = ["tea", "rum", "gin"];
const ANSWER = "tea0,rum1,gin2";
const IN_SESSION = [openSession, ...ITEMS.map((it, at) => sessionCommand(1, at + 1, it))];
const sessions = () => withSessions(ofText(), { maxSessions: 5 });

function alone(machineOf: () => object) {
  const [folder, said] = [newFolder(), [] as string[]];
  const note = (text: string) => void said.push(text);
  const optionsOf = (cluster: string) => ({
    ...{ id: "n1", cluster, members: { n1: "127.0.0.1:0" }, dataDir: join(folder, cluster) },
    machine: machineOf() as StateMachine<unknown, unknown>,
    logger: { info() {}, warn() {}, error: note },
  });
  const start = async (cluster = "shop") => {
    const server = owned(await startServer(optionsOf(cluster)));
    await server.ready();
    return server;
  };
  return { start, said, optionsOf, backup: join(folder, "backup") };
}

describe("a state with a Map, dates and a bigint", () => {
  it.each<[string, () => object, unknown[]]>([
    ["texts", ofText, ITEMS],
    ["values", ofValues, ITEMS],
    ["bytes", ofBytes, ITEMS.map((it) => Buffer.from(it))],
    ["sessions", sessions, IN_SESSION],
  ])(
    "survives a restart and a backup of the full server, with %s",
    async (_, machineOf, commands) => {
      const { start, said, optionsOf, backup } = alone(machineOf);
      let server = await start();
      for (const command of commands.slice(0, -1)) await server.propose(command as string);
      await server.takeSnapshot();
      await server.stop();
      server = await start();
      expect(JSON.stringify(await server.propose(commands.at(-1) as string))).toContain(ANSWER);
      const ownState = async () => Object(await server.read()).machine ?? server.read();
      const before = await ownState();
      expect(before.cents).toBe(750n);
      await server.stop();
      await backupDirectory(backup, optionsOf("shop"));
      await restoreDirectory(backup, optionsOf("next"));
      server = await start("next");
      expect(await ownState()).toStrictEqual(before);
      expect(said).toEqual([]);
    },
  );

  it.each<[string, object, string[]]>([
    ["texts", ofText(), ITEMS],
    ["values", typedMachine(ofValues()), ITEMS.map((it) => JSON.stringify(it))],
    ["bytes", bytesMachine(ofBytes()), ITEMS.map((it) => btoa(it))],
    ["sessions", sessions(), IN_SESSION],
  ])("survives a restart of the portable server, with %s", async (_, machine, commands) => {
    const options = { snapshots: { every: 1 }, checkSnapshots: "round-trip" } as const;
    const cluster = new Cluster(machine as StateMachine<unknown, unknown>, options);
    let server = await cluster.found(["a"]);
    for (const command of commands.slice(0, -1)) await cluster.wait(server.propose(command));
    await cluster.run(100);
    expect((await cluster.restart("a")).status().snapshotIndex).toBeGreaterThan(1);
    server = await cluster.leader();
    expect(JSON.stringify(await cluster.wait(server.propose(commands.at(-1)!)))).toContain(ANSWER);
    expect(server.status().alarms).toEqual([]);
  });

  it("reaches a follower of a `LocalCluster` by a snapshot", async () => {
    const cluster = new LocalCluster({ ids: ["a", "b", "c"], stateMachine: ofText() });
    onTestFinished(() => cluster.stop());
    const running = await Promise.all([cluster.start("a"), cluster.start("b")]);
    for (const item of ITEMS) await running[0].session().propose(item);
    for (const server of running) await server.read().then(() => server.takeSnapshot());
    const late = await cluster.start("c");
    await late.ready();
    expect(await late.read()).toStrictEqual(await cluster.read());
    expect((await late.read()).cents).toBe(750n);
  });

  it("passes `simulate`", () => {
    const options = { commands: ITEMS, seed: 1, runs: 2, wholeServers: 0, upgradeFrom: ofText() };
    expect(simulate(ofText(), options).runs).toBe(2);
  });
});

describe("the full server", () => {
  it("keeps a shared task, and adds a new field but no deleted one, also through backups", async () => {
    let more = {};
    const { start, said, optionsOf, backup } = alone(() => board(more));
    const first = await start();
    await first.propose("tea");
    await backupServer(backup, first, optionsOf("shop"));
    await first.takeSnapshot();
    await first.stop();
    more = { history: [] };
    await restoreDirectory(backup, optionsOf("of-server"));
    await backupDirectory(`${backup}2`, optionsOf("shop"));
    await restoreDirectory(`${backup}2`, optionsOf("of-directory"));
    for (const cluster of ["shop", "of-server", "of-directory"]) {
      const server = await start(cluster);
      expect(await server.propose("tea")).toEqual([2]);
      expect(Object.keys(Object(await server.read()))).toEqual(["byName", "ranking", "history"]);
    }
    expect(said).toEqual([]);
  });

  it("goes on recording a field that only the release before a rollback had", async () => {
    let more: object = { history: [] };
    const { start, optionsOf, backup } = alone(() => board(more));
    const newer = await start();
    await newer.propose("tea");
    await newer.takeSnapshot();
    await newer.stop();
    more = {};
    const older = await start();
    await older.propose("tea");
    await backupServer(backup, older, optionsOf("shop"));
    await older.takeSnapshot();
    await older.stop();
    const { data } = await readStored(optionsOf("shop").dataDir);
    const fields = ["byName", "ranking", "draft", "history"];
    expect(splitPreamble(data!).fields).toEqual(fields);
    expect(readFileSync(backup, "latin1")).toContain(JSON.stringify(fields));
  });

  it("keeps its log if a class writes its Set as {}", async () => {
    class Shelf {
      items = new Set<string>();
    }
    const { start } = alone(() => ({
      initial: new Shelf(),
      apply: (state: Shelf, item: string) => ({ state, response: state.items.add(item).size }),
      snapshot: JSON.stringify,
      restore: () => new Shelf(),
    }));
    const server = await start();
    await server.propose("tea");
    await expect(server.takeSnapshot()).rejects.toThrow("a Set at .items as {}");
    await server.stop();
    expect(await (await start()).propose("rum")).toBe(2);
  });
});

describe("`simulate`", () => {
  const options = { commands: ITEMS, seed: 1, runs: 2, wholeServers: 0 };

  it("passes shared tasks, a shared constant, and a deploy that adds a field", () => {
    const NO_TAGS: string[] = [];
    const tagged = (more = {}) => {
      const { initial, apply } = board(more);
      const tag = (state: Board, name: string) => {
        const applied = apply(state, name);
        Object.assign(state.byName[name]!, { tags: NO_TAGS });
        return applied;
      };
      return { initial, apply: tag };
    };
    expect(simulate(tagged({ history: [] }), { ...options, upgradeFrom: tagged() }).runs).toBe(2);
  });

  it("asks for a version if `apply` changes that field at once", () => {
    const { initial, apply } = board({ history: [] });
    const noting = (state: Board, name: string) => {
      state.history!.push(name);
      return apply(state, name);
    };
    const run = () => simulate({ initial, apply: noting }, { ...options, upgradeFrom: board() });
    expect(run).toThrow("declare `version: 1`");
  });
});
