/** Servers that come back without their data, and servers that were removed. */

import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import { afterEach, expect, test } from "vitest";
import type { Message } from "../../kernel/index.ts";
import type { Service } from "../../service/service.ts";
import { LocalNetwork, sqliteStorage, startServer, Transport } from "../../shell/index.ts";
import { Handle } from "../../shell/interfaces/handles.ts";
import { asLocal } from "../shell/parts.ts";
import { until } from "../tools/until.ts";
import { cleanUp, clientOf, freeAddress, newFolder, runStoppable } from "./in-process.ts";

afterEach(cleanUp);

const unavailableReasonOf = async ({ server }: Service): Promise<string | undefined> =>
  (await Effect.runPromise(server.status)).trouble;

/** Whether both peers have welcomed the server, and so know its data. */
async function isConnected({ api }: Service): Promise<boolean> {
  const metrics = await (await fetch(`${api.url}/metrics`)).text();
  return /^quorate_transport_outbound 2$/m.test(metrics);
}

test("a server that lost its disk, or has an old copy, does not participate and says why", async () => {
  const members = { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
  const folder = newFolder();
  const start = (id: string) => runStoppable(id, members, { dataDir: join(folder, id) });
  const [n1, n2] = await Promise.all([start("n1"), start("n2")]);
  const n3 = await start("n3");
  const client = clientOf([n1.service, n2.service], 60_000);
  await client.put("x", "1");
  await until(() => isConnected(n3.service));
  await n3.stop();
  cpSync(join(folder, "n3"), join(folder, "copy"), { recursive: true });
  const later = await start("n3");
  await client.put("x", "2");
  // What it has heard of may not be on its disk yet. The leader knows what is.
  const hasStoredAll = async ({ service }: typeof n1): Promise<boolean> => {
    const { peers, commitIndex } = await Effect.runPromise(service.server.status);
    return peers.some(({ id, matchIndex }) => id === "n3" && matchIndex >= commitIndex);
  };
  await until(async () => (await hasStoredAll(n1)) || (await hasStoredAll(n2)));
  await later.stop();
  const latest = await start("n3");
  await until(() => isConnected(latest.service));
  await latest.stop();

  for (const [source, why] of [
    [null, "n3 had another data directory before"],
    ["copy", "the data of n3 is an old copy"],
  ] as const) {
    rmSync(join(folder, "n3"), { recursive: true });
    if (source !== null) cpSync(join(folder, source), join(folder, "n3"), { recursive: true });
    const again = await start("n3");
    await until(async () => (await unavailableReasonOf(again.service)) !== undefined);
    expect(await unavailableReasonOf(again.service)).toContain(why);
    const health = await fetch(`${again.service.api.url}/health`);
    expect([health.status, await health.text()]).toEqual([503, expect.stringContaining(why)]);
    await again.stop();
  }
  await client.put("x", "3");
});

test("a majority that lost its disks bootstraps no cluster while the third server is down", async () => {
  const members = { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
  const folder = newFolder();
  const start = (id: string) => runStoppable(id, members, { dataDir: join(folder, id) });
  const all = await Promise.all([start("n1"), start("n2"), start("n3")]);
  await clientOf([all[0].service], 60_000).put("x", "1");
  await until(async () =>
    (await Promise.all(all.map((it) => isConnected(it.service)))).every(Boolean),
  );
  await Promise.all(all.map(({ stop }) => stop()));
  for (const id of ["n1", "n2"]) rmSync(join(folder, id), { recursive: true });

  const empty = await Promise.all([start("n1"), start("n2")]);
  const awaitsOf = async ({ server }: Service) => (await Effect.runPromise(server.status)).awaits;
  // They reach each other, and could elect a leader.
  await until(async () => (await awaitsOf(empty[0].service))?.join() === "n3");
  await until(async () => (await awaitsOf(empty[1].service))?.join() === "n3");
  const ready = await fetch(`${empty[0].service.api.url}/ready`);
  expect([ready.status, await ready.text()]).toEqual([
    503,
    expect.stringMatching(/n1 has not finished .*, or has lost its data directory: start n3/),
  ]);
  await start("n3");
  for (const { service } of empty) {
    await until(async () => (await unavailableReasonOf(service)) !== undefined);
    expect(await unavailableReasonOf(service)).toContain("had another data directory before");
  }
});

test("messages of a removed server and of a non-member are ignored", async () => {
  const network = new LocalNetwork();
  const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const directory = join(newFolder(), "n1");
  const scope = await Effect.runPromise(Scope.make());
  /** Sends whatever it likes under a name that the network takes for proven. */
  const forgerOf = async (id: string) => {
    const context = await Effect.runPromise(Layer.buildWithScope(network.transport(id), scope));
    const transport = Handle.sourceOf(Context.get(context, Transport))!.link;
    transport.setPeers(new Map([["n1", "here"]]));
    return (term: number): void => {
      const entries = [{ index: 1, term, payload: { kind: "command", command: "forged" } }];
      const place = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1, entries };
      const message = { kind: "append-entries-request", from: id, to: "n1", term, ...place };
      transport.send(message as Message);
    };
  };
  const start = async () => {
    const server = await startServer({
      ...{ id: "n1", peers: new Map() },
      stateMachine: {
        initial: 0,
        apply: (count: number) => ({ state: count + 1, response: count + 1 }),
        snapshot: String,
        restore: Number,
      },
      storage: asLocal(
        sqliteStorage({ directory, cluster: "c", server: "n1", founding: bootstrap }),
      ),
      transport: network.transport("n1"),
    });
    await until(() => server.status().role === "leader");
    return server;
  };
  const first = await start();
  expect(await first.propose("a")).toBe(1);
  await first.changeMembers({ voters: ["n1"], learners: ["n2"] });
  await first.changeMembers({ voters: ["n1"], learners: [] });
  await expect(first.changeMembers({ voters: ["n1"], learners: ["n2"] })).rejects.toMatchObject({
    message: expect.stringContaining("n2 was a member before"),
  });
  const [removed, stranger] = [await forgerOf("n2"), await forgerOf("n9")];
  const { term } = first.status();
  stranger(term + 5);
  await until(() => first.counters()["ignored_unknown_sender"] === 1);
  removed(term + 5);
  await until(() => first.counters()["ignored_removed_sender"] === 1);
  expect(await first.propose("b")).toBe(2);
  expect(first.status()).toMatchObject({ role: "leader", term });
  await first.takeSnapshot();
  await first.crash();
  // Its log begins after the removal now, and it still knows.
  const second = await start();
  removed(term + 9);
  await until(() => second.counters()["ignored_removed_sender"] === 1);
  expect(await second.read()).toBe(2);
  await second.crash();
  await Effect.runPromise(Scope.close(scope, Exit.void));
});
