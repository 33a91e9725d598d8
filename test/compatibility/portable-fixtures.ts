/** The formats of `quorate/portable`, which came with 0.6.0: its records and its messages. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Portable from "quorate/portable";
import type * as Machines from "quorate/state-machine";
import { type Checkout, importEntry } from "./checkout.ts";

/** The first command is in every snapshot, and the last one only in the logs. */
export const PORTABLE_NOTES = ['grüß "🌍"\n', "\ud800\u2028", "long ".repeat(200), "d", "e", "f"];
/** The founders were a, b and c. The change that added d is in the snapshot, the other in the log. */
export const PORTABLE_MEMBERS = { voters: ["a", "b", "d"], learners: ["c"] };

export interface PortableFixture {
  /** The texts of each server's store. */
  readonly stores: Record<string, readonly string[]>;
  /** Every text that was sent to d, which joined with an empty store. */
  readonly sentToD: string[];
  /** The last command of a session, and its response. */
  readonly retry: { readonly command: string; readonly response: unknown };
}

/** The options that all servers share. Most records and messages need several texts. */
export function portableOptions(machines: typeof Machines) {
  const notes: Machines.StateMachine<string[], number> = {
    initial: [],
    apply: (state, note) => ({ state: [...state, note], response: state.length }),
    snapshot: JSON.stringify,
    restore: JSON.parse,
  };
  const machine = machines.withSessions(notes, { maxSessions: 10 });
  return { cluster: "notes", machine, maxTextBytes: 600 };
}

export async function writePortableFixture(checkout: Checkout, folder: string): Promise<void> {
  const { startServer } = await importEntry<typeof Portable>(checkout, "quorate/portable");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  const stores: PortableFixture["stores"] = {};
  const sentToD: string[] = [];
  const servers = new Map<string, Portable.Server<unknown, unknown>>();
  const start = async (id: string, create?: string[], every = 1000) => {
    await servers.get(id)?.stop();
    const server = await startServer({
      ...portableOptions(machines),
      id,
      create,
      snapshots: { every },
      // With the shortest timeout, a leads.
      timing: { electionTimeout: id === "a" ? 1000 : 60_000, heartbeatInterval: 200 },
      store: {
        load: () => stores[id] ?? [],
        append: (texts) => Object.assign(stores, { [id]: stores[id]!.concat(texts) }),
        replace: (texts) => Object.assign(stores, { [id]: texts }),
      },
      send(to, text) {
        if (to === "d") sentToD.push(text);
        setTimeout(() => servers.get(to)?.receive(text));
      },
    });
    servers.set(id, server);
  };
  const leader = () => servers.get("a")!;
  const settle = async () => {
    const isLevel = (it: Portable.Server<unknown, unknown>) =>
      it.status().appliedIndex === leader().status().lastIndex;
    do await sleep(500);
    while (leader().status().role !== "leader" || ![...servers.values()].every(isLevel));
  };

  const founders = ["a", "b", "c"];
  for (const id of founders) await start(id, founders, 1);
  await settle();
  const { client } = (await leader().propose(machines.openSession)) as { client: number };
  const commands = PORTABLE_NOTES.map((it, at) => machines.sessionCommand(client, at + 1, it));
  for (const command of commands.slice(0, 3)) await leader().propose(command);
  await settle();
  await start("d", []);
  await leader().changeMembers({ voters: founders, learners: ["d"] });
  await settle();

  // These runs take no snapshot, so the rest stays in the logs.
  for (const id of founders) await start(id);
  await settle();
  await leader().changeMembers(PORTABLE_MEMBERS);
  let response: unknown;
  for (const command of commands.slice(3)) response = await leader().propose(command);
  await settle();
  for (const server of servers.values()) await server.stop();
  const retry = { command: commands.at(-1)!, response };
  const fixture: PortableFixture = { stores, sentToD, retry };
  writeFileSync(join(folder, "portable.json"), JSON.stringify(fixture));
}
