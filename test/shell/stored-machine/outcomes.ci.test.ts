/** A machine on disk has the same rule of outcomes as one in memory. */

import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import { MachineFailed, type PromiseServer, sqliteMachine } from "../../../shell/index.ts";
import { ledgerRecordOf } from "../../../shell/machine/ledger.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { cluster } from "../machine/cluster.ts";
import { storeOf, withStore } from "../parts.ts";
import { hosts } from "./hosts.ts";

const schema = "CREATE TABLE users (name TEXT)";
const insert = (db: DatabaseSync, name: string) =>
  Number(db.prepare("INSERT INTO users VALUES (?)").run(name).changes);
const users = (longest: number) => (file: string) =>
  sqliteMachine({
    file,
    schema,
    apply(db, name) {
      if (name.length > longest) throw new Error("the name is too long");
      return insert(db, name);
    },
  });
const [strict, lax] = [users(8), users(100)];
const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);

async function rows(server: PromiseServer<DatabaseSync, unknown>) {
  await server.ready();
  return server
    .stale()
    .prepare("SELECT name FROM users")
    .all()
    .map(({ name }) => name);
}

it("a success stays one under stricter code, also if its leader has crashed", async () => {
  const { all, found, start, add, fileOf } = await hosts(lax);
  await (await found()).propose("bartholomew");
  await (await start("n1")).ready();
  await start("n2", {}, strict(fileOf("n2")));
  await add("n2");
  await until(() => all.n2.status().trouble);
  await expect(all.n2.read()).rejects.toThrow(
    /as a success; restart this server with the code that n1/,
  );
  expect(await rows(await start("n2"))).toEqual(["bartholomew"]);
});

it("a failure stays one under laxer code", async () => {
  const { all, found, start, add, fileOf, errors } = await hosts(strict);
  await (await found()).propose("ann");
  await expect(all.n1.propose("bartholomew")).rejects.toThrow(MachineFailed);
  for (const id of ["n1", "n2"]) await start(id, {}, lax(fileOf(id)));
  expect(await rows(all.n1)).toEqual(["ann"]);
  await add("n2");
  expect([await rows(all.n2), errors]).toEqual([["ann"], []]);
});

it.each(["command", "response"])("a %s that is too deep stops nobody", async (what) => {
  const { all, found, start, add, errors } = await hosts((file) =>
    sqliteMachine({
      file,
      schema,
      sessions: { maxSessions: 1 },
      apply(db, text) {
        // With a replacer, `JSON.stringify` recurses.
        const same = (_: string, value: unknown) => value;
        insert(db, what === "command" ? JSON.stringify(JSON.parse(text), same) : text);
        return what === "command" ? null : JSON.parse(text);
      },
    }),
  );
  await (await found()).propose(openSession);
  await start("n2");
  await add("n2");
  const deep = () => all.n1.propose(sessionCommand(1, 1, nested(20_000)));
  // `apply` throws at such a command. With such a response it returns, and so runs only once.
  if (what === "command") await expect(deep()).rejects.toThrow(MachineFailed);
  else expect([(await deep()).kind, (await deep()).kind]).toEqual(["answered", "refused"]);
  await (await start("n1")).ready();
  await all.n1.propose(sessionCommand(1, 2, nested(2)));
  const stored = what === "command" ? ["[[]]"] : [nested(20_000), "[[]]"];
  expect([await rows(all.n1), await rows(all.n2), errors]).toEqual([stored, stored, []]);
});

it("a server with a success that its successor has overruled stops, and is quarantined", async () => {
  const folder = newFolder();
  let isCutOff = false;
  const cutOff = sqliteMachine({
    file: join(folder, "n1"),
    schema,
    apply(db, name) {
      isCutOff = name === "bartholomew";
      if (isCutOff) network.isolate("n1");
      return insert(db, name);
    },
  });
  const strictAt = (id: string) => strict(join(folder, id)) as never;
  const { all, network, start, disks, atLeader } = await cluster([
    cutOff as never,
    strictAt("n2"),
    strictAt("n3"),
  ]);
  // The members differ in their code, so a success waits for its outcome record.
  await all.n1.propose("ann");
  const disk = disks.get("n1")!;
  await until(() =>
    storeOf(disk)
      .load()
      .entries.some((it) => Object(ledgerRecordOf(it)).judge?.isPrompt === false),
  );
  const told = all.n1.propose("bartholomew").catch((error) => error._tag);
  await until(() => isCutOff);
  await all.n1.crash();
  expect(await told).toBe("OutcomeUnknown");
  for (const id of ["n2", "n3"])
    await start(id, strictAt(id), { timing: { electionTimeout: 100 } });
  await atLeader((it) => it.read());
  const reasons: string[] = [];
  const storage = withStore(disk, () => ({ quarantine: (why) => void reasons.push(why) }));
  await start("n1", strictAt("n1"), { storage } as object);
  network.reconnect("n1");
  await until(() => reasons.length > 0);
  expect(reasons[0]).toMatch(/a later leader has recorded its failure.*replace this server/);
  await expect(all.n1.read()).rejects.toThrow(reasons[0]);
});

it("all servers go on with another comment in `apply`, although a violation is open", async () => {
  const folder = newFolder();
  const build = (id: string, comment: string, onApply = () => {}) => {
    const apply = (db: DatabaseSync, name: string) => {
      onApply();
      return insert(db, name);
    };
    apply.toString = () => comment;
    const unique = "CREATE TABLE users (name TEXT PRIMARY KEY)";
    return sqliteMachine({ file: join(folder, id), schema: unique, apply }) as never;
  };
  let applied = 0;
  const cutOff = () => ++applied === 2 && network.isolate("n1");
  const ids = ["n1", "n2", "n3"] as const;
  const { all, network, start, atLeader, errors } = await cluster(
    ids.map((id) => build(id, "// one", id === "n1" ? cutOff : undefined)),
  );
  await all.n1.propose("ann");
  void all.n1.propose("ann").catch(() => {});
  await until(() => applied === 2);
  for (const id of ids) await all[id].crash();
  const timing = { electionTimeout: 100 };
  for (const id of ["n2", "n3"]) await start(id, build(id, "// two"), { timing });
  await until(() => errors.length > 0 || all.n2.counters()["commands_failed"]);
  expect(errors).toEqual([]);
  await atLeader((it) => it.propose("bob"));
  network.reconnect("n1");
  expect(await rows((await start("n1", build("n1", "// two"))) as never)).toEqual(["ann", "bob"]);
});

it("a failure that is committed during an install stays one", async () => {
  const { all, found, start, add, fileOf, errors } = await hosts(strict);
  await (await found()).propose("ann");
  await all.n1.takeSnapshot();
  const own = lax(fileOf("n2"));
  const install: typeof own.install = async (bytes) => {
    await Promise.allSettled(["bartholomew", "cy"].map((it) => all.n1.propose(it)));
    await until(() => all.n2.status().commitIndex >= all.n1.status().commitIndex);
    await own.install(bytes);
  };
  await start("n2", {}, { ...own, install });
  await add("n2");
  await until(() => all.n2.counters()["snapshots_installed"]);
  expect([await rows(all.n2), errors]).toEqual([["ann", "cy"], []]);
});
