/** The file `log` of `fileStore`. Before that export, an example of the manual wrote this format. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type * as Portable from "quorate/portable";
import type * as OnNode from "quorate/portable/node";
import type * as Machines from "quorate/state-machine";
import { type Checkout, entriesOf, importEntry } from "./checkout.ts";
import { PORTABLE_NOTES, portableOptions } from "./portable-fixtures.ts";

export const FOUNDERS = ["a", "b", "c"];

async function storeOf(checkout: Checkout, directory: string): Promise<OnNode.FileStore> {
  if (entriesOf(checkout).has("quorate/portable/node")) {
    const { fileStore } = await importEntry<typeof OnNode>(checkout, "quorate/portable/node");
    return fileStore(directory);
  }
  const example = pathToFileURL(join(checkout.root, "examples/reference-host/store.ts"));
  return { ...(await import(example.href)).storeIn(directory), close: async () => {} };
}

/** Each store has three notes in its snapshot, and the others in its log. */
export async function writeFileStoreFixtures(checkout: Checkout, folder: string): Promise<void> {
  const { startServer } = await importEntry<typeof Portable>(checkout, "quorate/portable");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  type Server = Portable.Server<unknown, unknown>;

  async function run<A>(isFirst: boolean, work: (leader: Server) => Promise<A>): Promise<A> {
    const servers = new Map<string, Server>();
    const stores: OnNode.FileStore[] = [];
    for (const id of FOUNDERS) {
      const store = await storeOf(checkout, join(folder, id));
      stores.push(store);
      const server = await startServer({
        ...portableOptions(machines),
        id,
        create: isFirst ? FOUNDERS : undefined,
        snapshots: { every: isFirst ? 1 : 1000 },
        // With the shortest timeout, a leads.
        timing: { electionTimeout: id === "a" ? 1000 : 60_000, heartbeatInterval: 200 },
        store,
        send: (to, text) => void setTimeout(() => servers.get(to)?.receive(text)),
      });
      servers.set(id, server);
    }
    const leader = servers.get("a")!;
    while (leader.status().role !== "leader") await sleep(50);
    const result = await work(leader);
    const isLevel = (it: Server) => it.status().appliedIndex === leader.status().lastIndex;
    do await sleep(500);
    while (![...servers.values()].every(isLevel));
    for (const server of servers.values()) await server.stop();
    for (const store of stores) await store.close();
    return result;
  }

  const commands = await run(true, async (leader) => {
    const { client } = (await leader.propose(machines.openSession)) as { client: number };
    const all = PORTABLE_NOTES.map((it, at) => machines.sessionCommand(client, at + 1, it));
    for (const command of all.slice(0, 3)) await leader.propose(command);
    return all.slice(3);
  });
  const retry = await run(false, async (leader) => {
    let response: unknown;
    for (const command of commands) response = await leader.propose(command);
    return { command: commands.at(-1), response };
  });
  writeFileSync(join(folder, "retry.json"), JSON.stringify(retry));
}
