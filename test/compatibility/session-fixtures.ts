/** The formats that came with 0.4.0: sessions, and replicated addresses. */
import { cpSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type * as Shell from "quorate/shell";
import type * as Machines from "quorate/state-machine";
import { type Checkout, importEntry } from "./checkout.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { type Code, notesOptions } from "./embedded-machines.ts";

/** Together they fill several segments of the log. */
export const LONG_NOTES = ["x", "y", "z"].map((it) => it.repeat(20_000));

/** Starts the voter n1 and the learner n2 below `folder`, on new ports. */
export async function startPair(shell: typeof Shell, folder: string) {
  const { n1, n2 } = await freeMembers();
  const options = (id: string) => notesOptions(shell, "memory", join(folder, id), { version: 0 });
  const create = !existsSync(join(folder, "n1"));
  const leader = await shell.startServer({ ...options("n1"), members: { n1 }, create });
  const joining = { id: "n2", members: { n1, n2 }, join: true };
  const learner = await shell.startServer({ ...options("n2"), ...joining });
  await leader.ready();
  return {
    leader,
    learner,
    addresses: { n1, n2 },
    async [Symbol.asyncDispose]() {
      for (const server of [learner, leader]) await server.stop();
    },
  };
}

/** The notes of one server, inside `withSessions`. */
export function wrappedOptions(
  shell: typeof Shell,
  machines: typeof Machines,
  folder: string,
  code: Code = {},
) {
  const options = notesOptions(shell, "memory", folder, { ...code, version: 0 });
  return { ...options, machine: machines.withSessions(options.machine, { maxSessions: 10 }) };
}

/** Writes `embedded/pair` and `embedded/wrapped` below `folder`. */
export async function writeSessionFixtures(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  const at = (name: string): string => join(folder, "embedded/pair", name);
  await using pair = await startPair(shell, at("snapshot"));
  const { leader, learner, addresses } = pair;
  await leader.addMember("n2", addresses.n2, { learner: true });
  for (const note of LONG_NOTES) await leader.session().propose(note);
  await learner.ready();
  cpSync(at("snapshot"), at("before"), { recursive: true });
  await learner.session().propose("once");
  await learner.addMember("n2", addresses.n2, { learner: true });
  await learner.read();
  cpSync(at("snapshot"), at("log"), { recursive: true });
  await leader.takeSnapshot();
  await shell.backupServer(
    at("running.backup"),
    leader,
    notesOptions(shell, "memory", at("snapshot/n1"), { version: 0 }),
  );
  writeFileSync(at("recorded.json"), JSON.stringify({ addresses }));

  const wrapped = wrappedOptions(shell, machines, join(folder, "embedded/wrapped"));
  await using server = await shell.startServer(wrapped);
  await server.ready();
  await server.propose(machines.openSession);
}
