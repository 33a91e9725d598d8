/** SQL on whole servers: when its rules begin, and typed commands. */
import { DatabaseSync } from "node:sqlite";
import * as Schema from "effect/Schema";
import { expect, it, onTestFinished, vi } from "vitest";
import { sqliteMachine, startServer } from "../../../shell/index.ts";
import { Recorder } from "../../../shell/machine/recorder.ts";
import { hosts } from "./hosts.ts";

const schema = "CREATE TABLE t (x)";
const machineOf = (file: string) =>
  sqliteMachine({ file, schema, apply: (db, sql) => db.exec(sql) });

it("the clock is refused from the first opening on, and earlier commands replay", async () => {
  // A leader that appends no records writes the log of a term without an opening.
  const spies = [
    vi.spyOn(Recorder.prototype, "admit").mockImplementation((proposals) => proposals.length),
    vi.spyOn(Recorder.prototype, "tick").mockReturnValue(),
  ];
  const appendRecords = () => spies.map((it) => it.mockRestore());
  onTestFinished(() => void appendRecords());
  const shop = await hosts(machineOf);
  const ask = () => shop.all.n1.propose("SELECT date('now')").then(() => "allowed", String);
  const becomes = (text: string) => expect.poll(ask, { timeout: 300_000 }).toContain(text);
  await shop.found();
  await shop.start("n2");
  await shop.add("n2");
  await becomes("allowed");
  await shop.all.n1.propose("INSERT INTO t VALUES (length(date('now')))");
  appendRecords();
  await becomes("clock");
  const joiner = await shop.start("n3");
  await shop.add("n2", "n3");
  await joiner.ready();
  expect((await joiner.read()).prepare("SELECT x FROM t").all()).toEqual([{ x: 10 }]);
  await shop.compact("n1");
  await shop.all.n2.crash();
  await shop.found();
  expect(await ask()).toContain("clock");
});

it("a file that has applied a refused command does not start", async () => {
  const shop = await hosts(machineOf);
  const server = await shop.found();
  const refusal = await server.propose("SELECT date('now')").catch(String);
  await server.stop();
  const db = new DatabaseSync(shop.fileOf("n1"));
  db.exec(`UPDATE quorate_machine SET applied = ${/entry (\d+)/.exec(`${refusal}`)?.[1]}`);
  db.close();
  await expect(shop.start("n1")).rejects.toThrow("replace this server");
});

it("a batch takes one view, and a later subscriber begins behind it", async () => {
  let views = 0;
  const shop = await hosts((file) => ({ ...machineOf(file), view: () => ++views }));
  const server = await shop.found();
  const before = views;
  await Promise.all(Array.from({ length: 200 }, () => server.propose("SELECT 1")));
  expect(views - before).toBeLessThan(200);
  const events = server.subscribe({ after: 0 })[Symbol.asyncIterator]();
  const { value } = await events.next();
  expect(value).toMatchObject({ kind: "gap", reason: "late" });
  expect(value?.index).toBeGreaterThan(200);
});

it("a subscriber gets no gap whose database is closed", async () => {
  const server = await (await hosts(machineOf)).found();
  await server.propose("SELECT 1");
  const waiting = server.subscribe({ after: 0 });
  await server.stop();
  for (const events of [waiting, server.subscribe({ after: 0 })]) {
    expect(await events.next().catch(() => ({ done: true }))).toMatchObject({ done: true });
  }
});

const command = Schema.toStandardSchemaV1(Schema.Struct({ x: Schema.Number }));

it("commands may be typed", async () => {
  const shop = await hosts(machineOf);
  const machine = sqliteMachine({
    file: shop.fileOf("n1"),
    schema,
    command,
    check: ({ x }) => (x < 0 ? "it is negative" : null),
    apply: (db, { x }) => x + Number(db.prepare("INSERT INTO t VALUES (?)").run(x).changes),
  });
  await using server = await startServer({ ...shop.optionsOf("n1"), machine, create: true });
  await server.ready();
  expect(await server.propose({ x: 2 })).toBe(3);
  await expect(server.propose({ x: -1 })).rejects.toThrow("negative");
  // @ts-expect-error
  await expect(server.propose({ x: "2" })).rejects.toThrow("x:");
});

it("a typed command in a session may be a migration", async () => {
  const machine = sqliteMachine({
    file: (await hosts(machineOf)).fileOf("n1"),
    command,
    sessions: { maxSessions: 1 },
    isMigration: ({ x }) => x === 1,
    apply: (db, { x }) => [x, Number(db.prepare("PRAGMA foreign_keys").get()?.["foreign_keys"])],
  });
  await machine.open("n1");
  machine.apply("open-session", 1, 0);
  const send = (x: number) => machine.apply(`session 1 ${x} ${machine.encode({ x })}`, x + 1, 0);
  expect([send(1), send(2)]).toMatchObject([{ response: [1, 0] }, { response: [2, 1] }]);
  await machine.close?.();
});
