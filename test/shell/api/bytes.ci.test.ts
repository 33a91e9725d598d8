/** Servers whose commands are bytes, and objects that a server cannot take. */

import { join } from "node:path";
import { expect, it } from "vitest";
import {
  backupDirectory,
  backupServer,
  LocalNetwork,
  MachineFailed,
  memoryStorage,
  restoreDirectory,
  serverLayer,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import type { BytesMachine } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { owned, sum } from "./servers.ts";

const meter: BytesMachine<number, Uint8Array> = {
  command: "bytes",
  initial: 0,
  check: (bytes) => (bytes[0] === 13 ? "it is unlucky" : null),
  apply: (total, bytes) => {
    if (bytes[0] === 66) throw new Error("no");
    return { state: total + bytes.length, response: bytes.reverse() };
  },
  snapshot: String,
  restore: Number,
};
const ALL = Uint8Array.from({ length: 256 }, (_, at) => at);
const lone = () => ({
  id: "n1",
  cluster: "c",
  members: { n1: "127.0.0.1:0" },
  dataDir: newFolder(),
});

it("bytes go through forwarding, check, apply and subscribe unchanged", async () => {
  const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
  const common = {
    ...lone(),
    machine: meter,
    forwardProposals: true,
    timing: { electionTimeout: 1000 },
  };
  const leader = owned(await startServer({ ...common, members: { n1: members.n1 }, create: true }));
  const joiner = { id: "n2", members, dataDir: newFolder(), join: true };
  const follower = owned(await startServer({ ...common, ...joiner }));
  await leader.ready();
  leader.setPeers(new Map(Object.entries(members)));
  await leader.changeMembers({ voters: ["n1"], learners: ["n2"] });
  await follower.ready();
  const events = follower.subscribe();
  const record = new TextEncoder().encode("quorate-identity/1 {}");
  const commands = [ALL, ALL.subarray(250, 252), new Uint8Array(), record];
  for (const it of commands) expect(await follower.propose(it)).toEqual(it.toReversed());
  const seen: Uint8Array[] = [];
  for await (const event of events) {
    if (event.kind === "applied" && seen.push(event.command) === commands.length) break;
  }
  expect(seen).toEqual(commands);
  await expect(follower.propose(Uint8Array.of(13))).rejects.toThrow(/malformed: it is unlucky/);
  await expect(follower.propose(Uint8Array.of(66))).rejects.toThrow(MachineFailed);
  await expect(follower.propose("AAAA" as never)).rejects.toThrow(/expected a Uint8Array/);
  expect(await follower.propose(new Uint8Array(1 << 20))).toHaveLength(1 << 20);
  await expect(follower.propose(new Uint8Array((1 << 20) + 1))).rejects.toThrow(/1048577 bytes/);
});

it("the limit counts the program's bytes, and a restart replays them", async () => {
  const options = { ...lone(), machine: meter, kernel: { maxCommandChars: 100 } };
  const server = owned(await startServer(options));
  await server.ready();
  await server.propose(new Uint8Array(100));
  await expect(server.propose(new Uint8Array(101))).rejects.toMatchObject({ reason: "too-large" });
  await server.stop();
  await backupDirectory(join(newFolder(), "backup"), options);
  const again = owned(await startServer(options));
  await again.ready();
  expect(await again.read()).toBe(100);
});

it("a database of bytes is backed up and restored", async () => {
  const blobs = () =>
    sqliteMachine({
      command: "bytes",
      file: join(newFolder(), "blobs.db"),
      schema: "CREATE TABLE blobs (blob)",
      check: (bytes) => (bytes.length === 0 ? "it is empty" : null),
      apply: (db, bytes) => db.prepare("INSERT INTO blobs VALUES (?)").run(bytes).changes,
    });
  const options = { ...lone(), machine: blobs() };
  const server = owned(await startServer(options));
  await server.ready();
  expect(await server.propose(ALL)).toBe(1);
  await expect(server.propose(new Uint8Array())).rejects.toThrow(/it is empty/);
  const file = join(newFolder(), "backup");
  await backupServer(file, server, options);
  const renewed = { ...lone(), cluster: "d", machine: blobs() };
  await restoreDirectory(file, renewed);
  const second = owned(await startServer(renewed));
  await second.ready();
  expect((await second.read()).prepare("SELECT blob FROM blobs").get()?.["blob"]).toEqual(ALL);
  const withSessions = { command: "bytes", file, apply() {}, sessions: { maxSessions: 1 } };
  expect(() => sqliteMachine(withSessions as never)).toThrow(/sessions: they need/);
});

it("the general options refuse a machine of bytes, and objects of Effect 3", async () => {
  const storage = memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] });
  const transport = new LocalNetwork().transport("n1");
  const own = { id: "n1", peers: new Map(), stateMachine: sum };
  const start = (bad: object) => startServer({ ...own, storage, transport, ...bad });
  await expect(start({ stateMachine: meter })).rejects.toThrow(/bytesMachine/);
  const layer = { [Symbol.for("effect/Layer")]: {} };
  for (const name of ["storage", "transport", "journal"]) {
    await expect(start({ [name]: layer })).rejects.toThrow(`${name}: it is an object of Effect 3`);
  }
  const key = { [Symbol.for("effect/Context/Tag")]: {} };
  expect(() => serverLayer(key as never, own)).toThrow("key: it is an object of Effect 3");
});
