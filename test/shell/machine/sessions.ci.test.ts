/** Sessions that are added to a machine with data, or taken from it, lose nothing in silence. */
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterEach, describe, expect, it } from "vitest";
import { sqliteMachine, startServer } from "../../../shell/index.ts";
import { beginningOf } from "../../../shell/machine/apply-entry.ts";
import { checkEntry, sessionCheckAt, sessionHalt } from "../../../shell/machine/session-check.ts";
import {
  openSession,
  type StateMachine,
  sessionCommand,
  withSessions,
} from "../../../state-machine/index.ts";
import { cleanUp, newFolder } from "../../service/in-process.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";
import { storeOf } from "../parts.ts";
import { cluster, writeOf } from "./cluster.ts";

afterEach(cleanUp);

/** It refuses by a response, as the manual advises. */
const counter: StateMachine<number, number> = {
  initial: 0,
  apply: (total, text) => {
    if (text === "throw") throw new Error("as asked");
    return { state: total + (Number(text) || 0), response: total };
  },
  snapshot: String,
  restore: Number,
};
const plain = counter as StateMachine<unknown, unknown>;
const wrapped = withSessions(counter, { maxSessions: 10 }) as StateMachine<unknown, unknown>;
const ADDED = /without sessions, and this one has them; restart this server with the previous/;

describe("a machine that has always had sessions", () => {
  it("refuses a plain first command by a response, on all servers and after restarts", async () => {
    const { all, start, settled } = await cluster([wrapped, wrapped]);
    expect(await all.n1.propose("5")).toMatchObject({ reason: "malformed" });
    await settled();
    await (await start("n2", wrapped)).ready();
    expect(await all.n2.read()).toMatchObject({ machine: 0 });
  });

  it.each([
    ["5", openSession, sessionCommand(1, 1, "7")],
    [openSession, "5", sessionCommand(1, 1, "7")],
  ])("keeps the refusals in a log without an opening: %s, %s, %s", async (...commands) => {
    const { all, start, disks } = await cluster([wrapped]);
    await all.n1.crash();
    await storeOf(disks.get("n1")!).write(writeOf(commands));
    await (await start("n1", wrapped)).ready();
    expect(await all.n1.read()).toMatchObject({ machine: 7 });
  });
});

it("a wrapper that unpacks its commands, or switches the check off, takes any old log", async () => {
  const unpacking: typeof wrapped = {
    ...wrapped,
    apply: (state, text, index) => wrapped.apply(state, JSON.parse(text), index),
  };
  for (const machine of [unpacking, { ...wrapped, hasSessions: null }]) {
    const { all, start, disks } = await cluster([plain]);
    await all.n1.crash();
    await storeOf(disks.get("n1")!).write(writeOf([JSON.stringify(openSession)]));
    await (await start("n1", machine)).ready();
    expect(await all.n1.read()).toMatchObject({ opened: machine === unpacking ? 1 : 0 });
  }
});

describe("sessions that are added later", () => {
  it("log no command before the server stops", async () => {
    const { all, start, disks } = await cluster([plain]);
    await all.n1.propose("5");
    const server = await start("n1", wrapped);
    const errors: string[] = [];
    const propose = () => server.propose(openSession).catch((it) => void errors.push(it._tag));
    while (!errors.includes("Stopped")) await Promise.all([propose(), setImmediate()]);
    expect(errors).not.toContain("OutcomeUnknown");
    expect(JSON.stringify(storeOf(disks.get("n1")!).load())).not.toContain(openSession);
  });

  it.each([["5"], ["throw", "5"], ["5", sessionCommand(1, 1, "1")]])(
    "stop the server, and the data stays",
    async (...commands) => {
      const { all, start } = await cluster([plain]);
      for (const command of commands) await all.n1.propose(command).catch(() => {});
      await expect((await start("n1", wrapped)).ready()).rejects.toThrow(ADDED);
      await (await start("n1", plain)).ready();
      expect(await all.n1.read()).toBe(5);
    },
  );

  it("stop a server whose log has no opening", async () => {
    const { all, start, disks } = await cluster([plain]);
    await all.n1.crash();
    await storeOf(disks.get("n1")!).write(writeOf(["5"]));
    await expect((await start("n1", wrapped)).ready()).rejects.toThrow(ADDED);
  });

  it("stop only that follower", async () => {
    const { all, start, troubled } = await cluster([plain, plain, plain]);
    await all.n1.propose("5");
    await start("n2", wrapped);
    await until(() => troubled().length > 0);
    expect(all.n2.status().trouble).toMatch(ADDED);
    expect(await all.n1.propose("1")).toBe(5);
  });

  it("are refused by a snapshot", async () => {
    const { all, start } = await cluster([plain]);
    await all.n1.propose("5");
    await all.n1.takeSnapshot();
    await expect(start("n1", wrapped)).rejects.toThrow("the state machine that made it");
  });

  it("keep a database, but skip no command that it lacks", async () => {
    const folder = newFolder();
    const start = async (file: string, sessions?: { maxSessions: number }) => {
      const machine = sqliteMachine({
        ...{ file: join(folder, file), schema: "CREATE TABLE t (n)" },
        apply: (db, n) => Number(db.prepare("INSERT INTO t VALUES (?)").run(n).lastInsertRowid),
        ...(sessions && { sessions }),
      });
      const place = { members: { n1: "127.0.0.1:0" }, dataDir: join(folder, "data") };
      const logger = { info() {}, warn() {}, error() {} };
      return owned(await startServer({ id: "n1", cluster: "shop", ...place, machine, logger }));
    };
    const first = await start("current");
    await first.ready();
    await first.propose("a");
    await first.stop();
    // As after a power cut, which takes the last commands from the database but not from the log.
    const behind = await start("behind", { maxSessions: 10 });
    await expect(behind.ready()).rejects.toThrow(ADDED);
    await behind.stop();
    for (const [file, sessions] of [["behind"], ["current", { maxSessions: 10 }]] as const) {
      await using server = await start(file, sessions);
      await server.ready();
      expect((await server.read()).prepare("SELECT n FROM t").all()).toEqual([{ n: "a" }]);
    }
  });
});

it.each([false, true])("removed sessions stop the server (snapshot: %s)", async (hasSnapshot) => {
  const { all, start } = await cluster([wrapped]);
  await all.n1.propose(openSession);
  await all.n1.propose(sessionCommand(1, 1, "5"));
  if (hasSnapshot) await all.n1.takeSnapshot();
  const started = start("n1", plain).then((server) => server.ready());
  await expect(started).rejects.toThrow("a machine with sessions, and this one has none");
  await (await start("n1", wrapped)).ready();
  expect(await all.n1.read()).toMatchObject({ machine: 5 });
});

it("a database that has used sessions takes a plain command of an earlier leader", () => {
  const { entries } = writeOf([openSession, "plain"]);
  const own = { kind: "stored", hasSessions: true, refusesPlain: true };
  const at = { ...beginningOf(plain), index: 2 };
  const haltAfter = (applied: string) => {
    const check = sessionCheckAt(at, own, writeOf([applied]).entries);
    checkEntry(check, own, entries[1]!);
    return sessionHalt(check, own, 3);
  };
  expect(haltAfter(openSession)).toBeNull();
  expect(haltAfter("plain")?.what).toContain("may have been written for a machine without");
});
