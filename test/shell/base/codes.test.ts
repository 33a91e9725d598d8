/** A code names the cause of a problem, whatever words the message has. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { expect, it } from "vitest";
import { effectOf } from "../../../shell/api/effect-server.ts";
import { ended } from "../../../shell/base/task.ts";
import { LeaderCalls } from "../../../shell/calls/forwarding.ts";
import {
  backupDirectory,
  backupServer,
  fileJournal,
  Journal,
  LocalNetwork,
  type LogFields,
  makeServer,
  memoryStorage,
  NotLeader,
  restoreDirectory,
  type Server,
  Storage,
  serverLayer,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import type { AnswerPeer } from "../../../shell/interfaces/link.ts";
import { CALL } from "../../../shell/interfaces/link.ts";
import { plainOf, stub } from "../../service/api/host.ts";
import { newFolder } from "../../tools/folders.ts";
import { withStore } from "../parts.ts";
import { askOf, scriptedAnswer } from "../scripts.ts";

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

it("a directory without its segments and its mark is damaged, and not new", async () => {
  const { options, fill } = site();
  await fill();
  for (const name of ["segments", "mark"]) rmSync(join(options.dataDir, name), { recursive: true });
  await expect(startServer(options)).rejects.toMatchObject(coded("damaged-data"));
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
  await expect(server.session().propose("a")).rejects.toMatchObject(coded("server-failed"));
  const text = expect.stringContaining(error.message.slice(0, 15));
  expect(stops()).toMatchObject([{ event: "failed", code: "server-failed", text }]);
});

it("a server that is shut down logs that, without a code", async () => {
  const { fill, stops } = site();
  await fill();
  const text = "n1 has stopped: the server was shut down";
  expect(stops()).toEqual([{ event: "stopped", server: "n1", text }]);
});

const alone = { id: "n1", stateMachine: counter, peers: new Map<string, string>() };
const newStorage = () => memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] });

it("makeServer and serverLayer log a shutdown too", async () => {
  class Counter extends Context.Service<Counter, Server<number, null>>()("Counter") {}
  const { options, stops } = site();
  const given = { ...alone, logger: options.logger };
  const layers = [Layer.effect(Counter, makeServer(given)), serverLayer(Counter, given)];
  for (const layer of layers) {
    const services = Layer.merge(
      Layer.succeed(Storage, newStorage()),
      new LocalNetwork().transport("n1"),
    );
    await Effect.runPromise(Effect.provide(Effect.void, Layer.provide(layer, services)));
  }
  expect(stops()).toMatchObject([{ event: "stopped" }, { event: "stopped" }]);
});

it.each(["ECONNRESET", 14])("the code %s of a storage's library is none of ours", async (code) => {
  const cause: Error = Object.assign(new Error("no database"), { code });
  const storage = withStore(newStorage(), () => ({
    load() {
      throw cause;
    },
  }));
  const started = startServer({ ...alone, storage, transport: new LocalNetwork().transport("n1") });
  await expect(started).rejects.toMatchObject(coded("cannot-start"));
});

/** How a call fails at a follower whose leader gives `answer`. */
function forwardedFailure(answer: Effect.Effect<unknown>) {
  const route = Effect.map(stub({}).status, (it) => ({ ...it, leaderId: "n2" }));
  const calls = new LeaderCalls(plainOf(stub({ route })), {
    ask: askOf(() => answer),
    serveCalls() {},
  });
  return Effect.runPromise(Effect.flip(effectOf(calls.ask("n2", "any", null))));
}

it("a follower does not get the code of its former leader's removal", async () => {
  const handlers: AnswerPeer[] = [];
  const serveCalls = (it: AnswerPeer) => void handlers.push(it);
  const former = new LeaderCalls(plainOf(stub({})), { ask: askOf(() => Effect.never), serveCalls });
  const detail = "n2 was removed [removed]";
  former.define("any", () =>
    ended({ error: new NotLeader({ leaderId: null, detail, code: "removed" }) }),
  );
  const error = await forwardedFailure(scriptedAnswer(handlers[0]!)("n1", { [CALL]: "any" }));
  expect(error).toEqual(new NotLeader({ leaderId: null }));
});
