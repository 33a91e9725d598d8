/** A code names the cause of a problem, whatever words the message has. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Layer from "effect/Layer";
import { expect, it } from "vitest";
import {
  backupDirectory,
  backupServer,
  fileJournal,
  Journal,
  type LogFields,
  restoreDirectory,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";

const counter = {
  initial: 0,
  apply: (count: number) => ({ state: count + 1, response: null }),
  snapshot: String,
  restore: Number,
};

const MISLEADING = [
  new Error("rates: the checksum does not match"),
  new Error("free some space [disk-error]"),
  Object.assign(new Error("the user was removed from the cluster"), { code: "removed" }),
];

function site() {
  const folder = newFolder();
  const logged: (LogFields & { text: string })[] = [];
  const log = (text: string, fields: LogFields) => logged.push({ ...fields, text });
  const options = {
    id: "n1",
    cluster: "shop",
    members: { n1: "127.0.0.1:0" },
    dataDir: join(folder, "data"),
    machine: counter,
    timing: { electionTimeout: 100, heartbeatInterval: 10 },
    logger: { info: log, warn: log, error: log },
  };
  const fill = async (takesSnapshot = true) => {
    await using server = await startServer(options);
    await server.ready();
    await server.propose("a");
    if (takesSnapshot) await server.takeSnapshot();
  };
  const stops = () => logged.filter(({ event }) => event === "failed" || event === "stopped");
  return { folder, options, logged, fill, stops };
}

const ending = (code: string) => expect.stringMatching(new RegExp(` \\[${code}\\]$`));
const coded = (code: string) => ({ code, message: ending(code) });
const throwing = (error: Error) => () => {
  throw error;
};

it.each(MISLEADING)("a restore that throws %s is a wrong machine", async (error) => {
  const { options, fill } = site();
  await fill();
  const started = startServer({ ...options, machine: { ...counter, restore: throwing(error) } });
  await expect(started).rejects.toMatchObject(coded("wrong-machine"));
});

it.each(MISLEADING)("a replay that throws %s is a wrong machine", async (error) => {
  const { options, fill, logged } = site();
  await fill(false);
  await using server = await startServer({
    ...options,
    machine: { ...counter, apply: throwing(error) },
  });
  await expect(server.ready()).rejects.toMatchObject(coded("wrong-machine"));
  const line = logged.find(({ event }) => event === "diverged");
  expect(line).toMatchObject({ code: "wrong-machine", text: ending("wrong-machine") });
});

it("a stored machine on the snapshot of one in memory is a wrong machine", async () => {
  const { folder, options, fill } = site();
  await fill();
  const machine = sqliteMachine({ file: join(folder, "app.db"), apply: () => null });
  await expect(startServer({ ...options, machine })).rejects.toMatchObject(coded("wrong-machine"));
});

it("a bad path blames the data directory only if it is that directory's", async () => {
  const { folder, options, fill } = site();
  await fill();
  writeFileSync(join(folder, "file"), "");
  const bad = join(folder, "file/below");
  const journal = fileJournal({ directory: bad, cluster: "shop", server: "n1" });
  await expect(startServer({ ...options, journal })).rejects.toMatchObject(coded("cannot-start"));
  await expect(startServer({ ...options, dataDir: bad })).rejects.toMatchObject(
    coded("wrong-directory"),
  );
  const failure = (work: Promise<unknown>) =>
    work.then(expect.fail as never, ({ _tag, code }) => [_tag, code]);
  const plain = ["StorageError", undefined];
  expect(await failure(backupDirectory(bad, options))).toEqual(plain);
  const next = { ...options, cluster: "next", dataDir: join(folder, "next") };
  expect(await failure(restoreDirectory(bad, next))).toEqual(plain);
  await using server = await startServer(options);
  await server.ready();
  expect(await failure(backupServer(bad, server, options))).toEqual(plain);
});

it.each(MISLEADING)("a server that meets %s in a step logs once why it stops", async (error) => {
  const { options, stops } = site();
  let flush = () => {};
  const journal = Layer.succeed(Journal, { started() {}, stepped() {}, flush: () => flush() });
  const server = await startServer({ ...options, journal });
  await server.ready();
  flush = throwing(error);
  await expect(server.propose("a")).rejects.toMatchObject(coded("server-failed"));
  expect(await server.failed).toMatchObject(coded("server-failed"));
  await expect(server.read()).rejects.toMatchObject(coded("server-failed"));
  await server.stop();
  const text = expect.stringContaining(error.message.slice(0, 15));
  expect(stops()).toMatchObject([{ event: "failed", code: "server-failed", text }]);
});

it("a server that is shut down logs that, without a code", async () => {
  const { fill, stops } = site();
  await fill();
  const text = "n1 has stopped: the server was shut down";
  expect(stops()).toEqual([{ event: "stopped", server: "n1", text }]);
});
