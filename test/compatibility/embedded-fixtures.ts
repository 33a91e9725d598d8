/** Has a release write the files of embedded servers: ledger records, stored machines, backups. */
import assert from "node:assert/strict";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Shell from "quorate/shell";
import type * as Machines from "quorate/state-machine";
import { z } from "zod";
import { type Checkout, freePort, importEntry } from "./checkout.ts";
import {
  bytesOptions,
  MACHINE_KINDS,
  type MachineKind,
  memberOptions,
  notesOf,
  notesOptions,
  sessionOptions,
  sqliteNotes,
  strictOptions,
  THROWS,
} from "./embedded-machines.ts";

/** The notes in the folder `log`, each with the version that was in force. */
export const EARLY_NOTES = ["a@0", "grüß 🌍@0", "c@1"];
/** The notes in every other folder and backup. The last one is not in the snapshot. */
export const NOTES = [...EARLY_NOTES, "d@1", "e@1"];
export const BYTES = [0, 1, 254, 255];

/** Writes `embedded/` below `folder`. */
export async function writeEmbeddedFixtures(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  for (const kind of MACHINE_KINDS) {
    const at = (name: string): string => join(folder, "embedded", kind, name);
    mkdirSync(at("."), { recursive: true });
    await writeLog(shell, kind, at("log"));
    await writeSnapshot(shell, kind, at);
    await writeBackupAndRestore(shell, kind, at);
  }
  await writeSession(shell, machines, join(folder, "embedded/sessions"));
  await using server = await shell.startServer(bytesOptions(join(folder, "embedded/bytes")));
  await server.ready();
  await server.propose(Uint8Array.from(BYTES));
}

/** Writes the formats that came with 0.3.0 below `folder`. */
export async function writeLaterFixtures(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  await writeImageAhead(shell, join(folder, "embedded/ahead"));
  const options = strictOptions(shell, join(folder, "embedded/strict"));
  await using server = await shell.startServer(options);
  await server.ready();
  await assert.rejects(server.propose("clock"), { _tag: "MachineFailed" });
  await server.propose("a");
}

/** A server whose command is a number, which it appends to a list with the default snapshot. */
export async function startNumbers(shell: typeof Shell, dataDir: string) {
  const { n1 } = await freeMembers();
  const server = await shell.startServer({
    id: "n1",
    cluster: "numbers",
    members: { n1 },
    create: !existsSync(dataDir),
    dataDir,
    machine: {
      command: z.string(),
      initial: [] as number[],
      apply: (numbers, text) => ({ state: [...numbers, Number(text)], response: null }),
    },
  });
  await server.ready();
  return server;
}

/** Writes `embedded/zero` below `folder`. Since 0.6.0, a default snapshot keeps the sign of 0. */
export async function writeSignedZero(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  await using server = await startNumbers(shell, join(folder, "embedded/zero"));
  for (const text of ["-0", "0"]) await server.propose(text);
  await server.takeSnapshot();
}

/** A server that `memberOptions` describes, and that knows the address of each member. */
export async function startMember(
  shell: typeof Shell,
  folder: string,
  id: string,
  members: { readonly n1: string },
) {
  const first = id === "n1" ? { n1: members.n1 } : members;
  const options = memberOptions(shell, folder, id, first);
  const server = await shell.startServer({ ...options, create: !existsSync(options.dataDir) });
  server.setPeers(new Map(Object.entries(members)));
  return server;
}

export async function freeMembers() {
  const address = async () => `127.0.0.1:${await freePort()}`;
  return { n1: await address(), n2: await address(), n3: await address() };
}

/** n1 restarts ahead of its kernel, and can commit nothing until n3 has an image. */
async function writeImageAhead(shell: typeof Shell, folder: string) {
  const members = await freeMembers();
  const start = (id: string) => startMember(shell, folder, id, members);
  const [n1, n2, n3] = [await start("n1"), await start("n2"), await start("n3")];
  await n1.ready();
  await n1.changeMembers({ voters: ["n1", "n2", "n3"], learners: [], force: true });
  await n3.ready();
  await n3.crash();
  await n1.propose("a");
  await n1.takeSnapshot();
  await n1.propose("b");
  for (const server of [n2, n1]) await server.crash();
  const [follower, leader] = [await start("n3"), await start("n1")];
  await leader.ready();
  await leader.propose("c");
  await follower.ready();
  for (const server of [follower, leader]) await server.crash();
  rmSync(join(folder, "n2"), { recursive: true });
}

async function proposeAll(server: Shell.PromiseServer<unknown, unknown>, commands: string[]) {
  for (const command of commands) {
    const answer = server.propose(command);
    await (command === THROWS ? assert.rejects(answer, { _tag: "MachineFailed" }) : answer);
  }
}

/** A whole log, with a failure and a raised version; in memory also with a checkpoint. */
async function writeLog(shell: typeof Shell, kind: MachineKind, folder: string) {
  {
    await using server = await shell.startServer(notesOptions(shell, kind, folder, { version: 0 }));
    await server.ready();
    await proposeAll(server, ["a", THROWS, "grüß 🌍"]);
  }
  const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
  await using server = await shell.startServer({ ...notesOptions(shell, kind, folder), members });
  while (server.status().machineVersion !== 1) await sleep(10);
  // A leader appends a checkpoint only if another replica can compare.
  using other = mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const joining = { ...notesOptions(shell, kind, other.path), id: "n2", members, join: true };
  await using learner = await shell.startServer(joining);
  await server.changeMembers({ voters: ["n1"], learners: ["n2"] });
  await learner.ready();
  const index = await server.propose("c");
  while (kind === "memory" && server.status().appliedIndex === index) await sleep(10);
  await server.changeMembers({ voters: ["n1"], learners: [] });
  assert.deepEqual(notesOf(await server.read()), EARLY_NOTES);
}

/** The log goes on in the snapshot's term, so only the snapshot has the opening of that term. */
async function writeSnapshot(shell: typeof Shell, kind: MachineKind, at: (name: string) => string) {
  cpSync(at("log"), at("snapshot"), { recursive: true });
  const options = notesOptions(shell, kind, at("snapshot"));
  await using server = await shell.startServer(options);
  await server.ready();
  await server.propose("d");
  await server.takeSnapshot();
  // What a power failure may leave of a stored machine, which need not fsync later commands.
  if (kind !== "memory") cpSync(at("snapshot/machine"), at("synced"), { recursive: true });
  await proposeAll(server, [THROWS, "e", THROWS]);
  await shell.backupServer(at("running.backup"), server, options);
  assert.deepEqual(notesOf(await server.read()), NOTES);
}

async function writeBackupAndRestore(
  shell: typeof Shell,
  kind: MachineKind,
  at: (name: string) => string,
) {
  await backUpDirectory(shell, kind, at("snapshot"), at("stopped.backup"));
  const options = { ...notesOptions(shell, kind, at("restored")), cluster: "next" };
  await shell.restoreDirectory(at("running.backup"), options);
}

/** Writes the backup of the stopped server in `folder`. */
export async function backUpDirectory(
  shell: typeof Shell,
  kind: MachineKind,
  folder: string,
  file: string,
): Promise<Shell.BackupSummary> {
  const scratch = sqliteNotes(shell, `${file}.scratch`);
  const options = { ...notesOptions(shell, kind, folder), scratch };
  const summary = await shell.backupDirectory(file, options);
  rmSync(`${file}.scratch`, { recursive: true, force: true });
  return summary;
}

async function writeSession(shell: typeof Shell, machines: typeof Machines, folder: string) {
  await using server = await shell.startServer(sessionOptions(shell, folder));
  await server.ready();
  const opened = await server.propose(machines.openSession);
  assert("client" in opened);
  const command = machines.sessionCommand(opened.client, 1, "once");
  await server.propose(command);
  await server.takeSnapshot();
  const response = await server.propose(command);
  writeFileSync(join(folder, "retry.json"), JSON.stringify({ command, response }));
}
