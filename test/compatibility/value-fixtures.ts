/** The formats that came with 0.8.0: default snapshots beyond plain JSON, and urgent digests. */
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Portable from "quorate/portable";
import type * as Shell from "quorate/shell";
import type * as Machines from "quorate/state-machine";
import { type Checkout, importEntry } from "./checkout.ts";
import { freeMembers } from "./embedded-fixtures.ts";

/** A value of each kind that `quorate-values/1` keeps. Never change it: fixtures contain it. */
export function everyKind() {
  return {
    plain: { text: 'grüß "🌍"\n\ud800\nquorate-values/1 -;', list: [null, true, 1.5, -0, []] },
    gaps: { first: undefined, items: [1, undefined], last: undefined },
    withoutPrototype: Object.assign(Object.create(null), { z: 1, gap: undefined, a: new Date(1) }),
    map: new Map<unknown, unknown>([
      ["z", new Map([[2n, new Set()]])],
      [{ id: 1, gap: undefined }, undefined],
      [Number.NaN, new Map()],
    ]),
    set: new Set(["z", "a", undefined, new Date(2), [3n]]),
    dates: [new Date(86_400_000), new Date(-1), new Date(Number.NaN)],
    bigints: [0n, -(2n ** 70n)],
    notFinite: [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY],
    // The second one needs several pieces of base64.
    bytes: [new Uint8Array(0), Uint8Array.from({ length: 7000 }, (_, at) => at % 251)],
    buffer: Buffer.from([0, 1, 254, 255]),
  };
}

export const VALUE_MACHINES = ["bare", "with-sessions"] as const;
export type ValueMachine = (typeof VALUE_MACHINES)[number];

/** Each command appends `item()` to a list, which has the default snapshot. */
export function valueMachine(
  machines: typeof Machines,
  name: ValueMachine,
  item: () => unknown = everyKind,
): Machines.TextMachineOptions<unknown, unknown> {
  const bare = {
    initial: [] as unknown[],
    apply: (list: unknown[]) => ({ state: [...list, item()], response: list.length }),
  };
  const machine = name === "bare" ? bare : machines.withSessions(bare, { maxSessions: 10 });
  return machine as Machines.TextMachineOptions<unknown, unknown>;
}

export function valueOptions<M>(folder: string, machine: M) {
  const members = { n1: "127.0.0.1:0" };
  return { id: "n1", cluster: "values", members, dataDir: join(folder, "data"), machine };
}

/** Proposes one command. Returns it with its response, which a session gives to a retry too. */
async function proposeOne(
  machines: typeof Machines,
  name: ValueMachine,
  propose: (command: string) => Promise<unknown>,
) {
  if (name === "bare") return { command: "add", response: await propose("add") };
  const { client } = (await propose(machines.openSession)) as { client: number };
  const command = machines.sessionCommand(client, 1, "add");
  return { command, response: await propose(command) };
}

/** Writes `embedded/values` and `embedded/urgent` below `folder`. */
export async function writeValueFixtures(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  for (const name of VALUE_MACHINES) {
    const place = join(folder, "embedded/values", name);
    const options = valueOptions(place, valueMachine(machines, name));
    await using server = await shell.startServer(options);
    await server.ready();
    const proposer = name === "bare" ? server.session() : server;
    const retry = await proposeOne(machines, name, (command) => proposer.propose(command));
    await server.takeSnapshot();
    await shell.backupServer(join(place, "running.backup"), server, options);
    writeFileSync(join(place, "retry.json"), JSON.stringify(retry));
    writeFileSync(
      join(place, "portable.json"),
      JSON.stringify(await portableStore(checkout, name)),
    );
  }
  await using pair = await startWithDigests(shell, join(folder, "embedded/urgent"));
  await pair.n1.propose("a");
  await pair.n1.addMember("n2", pair.addresses.n2);
  await pair.n1.propose("b");
  assert.deepEqual(await pair.n2.read(), ["a", "b"]);
}

/** The texts of a portable server whose snapshot has every entry, and its last command. */
async function portableStore(checkout: Checkout, name: ValueMachine) {
  const { startServer } = await importEntry<typeof Portable>(checkout, "quorate/portable");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  let texts: readonly string[] = [];
  const server = await startServer({
    id: "a",
    cluster: "values",
    create: ["a"],
    machine: valueMachine(machines, name),
    snapshots: { every: 1 },
    store: {
      load: () => texts,
      append: (more) => (texts = texts.concat(more)),
      replace: (all) => (texts = all),
    },
    send() {},
  });
  await server.ready();
  const retry = await proposeOne(machines, name, (command) => server.propose(command));
  while (server.status().snapshotIndex < server.status().lastIndex) await sleep(10);
  await server.stop();
  return { texts, retry };
}

/** Starts the founder n1 and the joiner n2. A promotion of n2 asks both for an urgent digest. */
export async function startWithDigests(shell: typeof Shell, folder: string) {
  const { n1, n2 } = await freeMembers();
  const start = (id: string, members: Record<string, string>) =>
    shell.startServer({
      id,
      cluster: "urgent",
      members,
      create: !existsSync(join(folder, id)),
      join: id === "n2",
      dataDir: join(folder, id),
      machine: {
        initial: [] as string[],
        apply: (notes: string[], note: string) => ({ state: [...notes, note], response: null }),
      },
      digest: (notes) => notes.join(),
    });
  const servers = { n1: await start("n1", { n1 }), n2: await start("n2", { n1, n2 }) };
  servers.n1.setPeers(new Map(Object.entries({ n1, n2 })));
  await servers.n1.ready();
  return {
    ...servers,
    addresses: { n1, n2 },
    async [Symbol.asyncDispose]() {
      await Promise.all(Object.values(servers).map((it) => it.crash()));
    },
  };
}
