/**
 * Clusters that ran on a program's own `Storage` or `Transport`. The last release that takes these
 * writes them. The types of today's tree lack that set-up, so this file declares what it uses.
 */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type * as Shell from "quorate/shell";
import type * as Machines from "quorate/state-machine";
import type { Message } from "../../kernel/index.ts";
import { type Checkout, entriesOf, importEntry } from "./checkout.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { type Code, sessionOptions, THROWS } from "./embedded-machines.ts";
import { wrappedOptions } from "./session-fixtures.ts";

export const IDS = ["n1", "n2", "n3"] as const;
export type Id = (typeof IDS)[number];

export interface SetUp {
  readonly own: "storage" | "transport" | "transport without report";
  readonly machine: "memory" | "sqlite";
  /** n3 has joined, and has no snapshot. So its store begins without voters. */
  readonly hasJoiner?: true;
}

/** By their folders. */
export const SET_UPS = {
  storage: { own: "storage", machine: "memory" },
  "storage-with-sqlite-machine": { own: "storage", machine: "sqlite", hasJoiner: true },
  transport: { own: "transport", machine: "memory" },
  "transport-without-report": { own: "transport without report", machine: "memory" },
} as const satisfies Record<string, SetUp>;

/** The acknowledged notes. `THROWS` has failed before "b" and before "d". n3 ends with "c". */
export const ACKNOWLEDGED = ["a@0", "grüß 🌍@0", "b@0", "c@0", "d@0"];

export type NotesServer = Shell.EmbeddedServer<unknown, unknown>;

/** Notes with sessions. A machine on disk has its file below `folder`. */
export function machineOf(
  shell: typeof Shell,
  machines: typeof Machines,
  { machine }: SetUp,
  folder: string,
  code: Code = {},
) {
  const options =
    machine === "sqlite"
      ? sessionOptions(shell, folder, code)
      : wrappedOptions(shell, machines, folder, code);
  return options.machine as Machines.StateMachine<unknown, unknown>;
}

/** The code of "Your own storage" in the manual of `checkout`. */
function recipeOf({ root }: Checkout): string {
  const page = readFileSync(join(root, "shell/embed/README.md"), "utf8");
  const blocks = [...page.matchAll(/^```ts.*\n([^`]*(?:`[^`]+)*?)^```$/gm)].map((it) => it[1]!);
  return blocks.find((it) => it.includes("export const openOwnStorage"))!;
}

/** Runs the recipe on the sources of `checkout`, inside which it finds Effect. */
function importRecipe(checkout: Checkout) {
  const file = join(checkout.root, "own-storage.ts");
  const urlOf = (entry: string) => pathToFileURL(entriesOf(checkout).get(entry)!).href;
  writeFileSync(file, recipeOf(checkout).replaceAll(/(?<=from ")quorate\/\w+/g, urlOf));
  return import(pathToFileURL(file).href);
}

interface Receiver {
  receive(arrival: { kind: "message"; message: Message }): void;
  reported(peer: string, report: unknown): void;
  receiveSnapshot(message: Message, data: Uint8Array): unknown;
}

/** Gives the function that starts a member of a cluster in `folder`. */
async function starterOf(checkout: Checkout, setUp: SetUp, folder: string) {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const { Storage, Transport, TransportError, startServer } = Object(shell);
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  const { openOwnStorage } = await importRecipe(checkout);
  const members = await freeMembers();
  const receivers = new Map<string, Receiver>();
  const deliver = (to: string, take: (receiver: Receiver) => void) =>
    void setImmediate(() => receivers.has(to) && take(receivers.get(to)!));
  const ownTransport = (id: Id) => ({
    start: (receiver: Receiver) =>
      Effect.acquireRelease(
        Effect.sync(() => void receivers.set(id, receiver)),
        () => Effect.sync(() => receivers.delete(id)),
      ),
    send: (message: Message) =>
      deliver(message.to, (it) => it.receive({ kind: "message", message })),
    sendSnapshot: (message: Message, data: Uint8Array) =>
      receivers.get(message.to)?.receiveSnapshot(message, data) ??
      Effect.fail(new TransportError({ message: "it is down" })),
    setPeers() {},
    ...(setUp.own === "transport" && {
      report: (to: string, report: unknown) => deliver(to, (it) => it.reported(id, report)),
    }),
  });

  return (id: Id): Promise<NotesServer> => {
    const place = join(folder, id);
    mkdirSync(place, { recursive: true });
    const founders = setUp.hasJoiner ? ["n1", "n2"] : [...IDS];
    const voters = founders.includes(id) ? founders : [];
    const founding = { voters, outgoingVoters: [], learners: [] };
    const listen = { host: "127.0.0.1", port: Number(members[id].split(":")[1]) };
    const tcp = { id, cluster: "notes", listen, tls: null, insecure: "loopback" } as const;
    const disk = { directory: join(place, "data"), cluster: "notes", server: id, founding };
    const parts =
      setUp.own === "storage"
        ? {
            storage: Layer.effect(Storage, openOwnStorage(join(place, "own.db"), founding)),
            transport: shell.tcpTransport(tcp),
          }
        : {
            storage: shell.sqliteStorage(disk),
            transport: Layer.succeed(Transport, ownTransport(id)),
          };
    return startServer({
      id,
      stateMachine: machineOf(shell, machines, setUp, place),
      peers: new Map(Object.entries(members)),
      snapshots: { trailing: 0 },
      logger: { info() {}, warn() {}, error: console.error },
      // With the shortest timeout, n1 leads.
      timing: { electionTimeout: id === "n1" ? 2000 : 60_000, heartbeatInterval: 50 },
      ...parts,
    });
  };
}

async function writeCluster(checkout: Checkout, setUp: SetUp, folder: string): Promise<void> {
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  const start = await starterOf(checkout, setUp, folder);
  const [n1, n2, n3] = [await start("n1"), await start("n2"), await start("n3")];
  await n1.ready();
  if (setUp.hasJoiner) {
    await n1.changeMembers({ voters: ["n1", "n2"], learners: ["n3"] });
    await n3.ready();
    await n1.changeMembers({ voters: [...IDS], learners: [], force: true });
  }
  const { client } = (await n1.propose(machines.openSession)) as { client: number };
  let sequence = 0;
  const note = async (text: string, ...followers: NotesServer[]) => {
    const command = machines.sessionCommand(client, sequence + 1, text);
    if (text === THROWS) return assert.rejects(n1.propose(command), { _tag: "MachineFailed" });
    const response = await n1.propose(command);
    sequence++;
    const { appliedIndex } = n1.status();
    while (followers.some((it) => it.status().appliedIndex < appliedIndex)) await sleep(10);
    return { command, response };
  };

  // Only the snapshots know this second session.
  const other = (await n1.propose(machines.openSession)) as { client: number };
  const first = machines.sessionCommand(other.client, 1, "a");
  const inSnapshot = { command: first, response: await n1.propose(first) };
  await note("grüß 🌍", n2, n3);
  for (const server of setUp.hasJoiner ? [n1] : [n1, n3]) await server.takeSnapshot();
  await note(THROWS);
  await note("b", n2, n3);
  await n2.takeSnapshot();
  await note("c", n2, n3);
  await n3.crash();
  await note(THROWS);
  const inLog = await note("d", n2);
  for (const server of [n2, n1]) await server.crash();
  writeFileSync(join(folder, "retries.json"), JSON.stringify([inSnapshot, inLog]));
}

export async function writeOwnPartsFixtures(checkout: Checkout, folder: string): Promise<void> {
  writeFileSync(join(folder, "own-storage.ts"), recipeOf(checkout));
  for (const [name, setUp] of Object.entries(SET_UPS))
    await writeCluster(checkout, setUp, join(folder, name));
}
