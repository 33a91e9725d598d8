/** `read` and `stale` with a function. */

import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import { sqliteMachine } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { settled, virtualCluster } from "./virtual-time.ts";

type Queue = { items: string[] };

const queue = () => ({
  initial: { items: [] },
  apply: (state: Queue, item: string) => ({ state, response: state.items.push(item) }),
});
const itemsOf = (state: Queue) => state.items;

it.each([false, true])(
  "they give a copy of its result; forwarding: %s",
  async (forwardProposals) => {
    const cluster = await virtualCluster<Queue>(queue, { forwardProposals });
    await settled(cluster.propose("tea"));
    const copies = [await settled(cluster.read(itemsOf))];
    for (const server of cluster.servers)
      copies.push(await settled(server.read(itemsOf)), server.stale(itemsOf));
    await settled(cluster.propose("rum"));
    expect(copies.map((it) => it.splice(0))).toEqual(Array(7).fill(["tea"]));
    for (const server of cluster.servers) {
      expect(await settled(server.read())).toEqual({ items: ["tea", "rum"] });
      expect(await settled(server.read())).toBe(server.stale());
    }
  },
);

it("an error of the function rejects only that call", async () => {
  const [server] = (await virtualCluster<Queue>(queue, {}, ["a"])).servers;
  const mistake = new TypeError("no such field");
  const broken = () => {
    throw mistake;
  };
  const reads = await settled(Promise.allSettled([server!.read(broken), server!.read(itemsOf)]));
  expect(reads).toMatchObject([{ reason: mistake }, { value: [] }]);
  expect(() => server!.stale(broken)).toThrow(mistake);
  expect(await settled(server!.propose("tea"))).toBe(1);
});

it("a signal ends a read that has no quorum", async () => {
  const cluster = await virtualCluster<Queue>(queue);
  await settled(Promise.all([cluster.crash("b"), cluster.crash("c")]));
  const aborter = new AbortController();
  const { signal } = aborter;
  const reads = [cluster, cluster.servers[0]!].map((it) => it.read(itemsOf, { signal }));
  aborter.abort("enough");
  const outcomes = await settled(Promise.allSettled(reads));
  expect(outcomes).toMatchObject([{ reason: "enough" }, { reason: "enough" }]);
});

it("the function sees no change of a command whose outcome is open", async () => {
  const apply = (state: Queue, item: string) => {
    if (state.items.push(item) % 2 === 0) throw new Error("refused");
    return { state, response: null };
  };
  const cluster = await virtualCluster<Queue>(() => ({ ...queue(), apply }));
  const leader = await cluster.leader();
  const first = leader.status().appliedIndex;
  const seen = (state: Queue) => ({
    count: state.items.length,
    index: leader.status().appliedIndex,
  });
  const work = async () => {
    await leader.propose("tea").catch(() => {});
    return leader.read(seen);
  };
  const events = leader.subscribe({ after: first });
  const reads = await settled(Promise.all(Array.from({ length: 10 }, work)));
  const indexes: number[] = [];
  while (indexes.length < 10) indexes.push((await settled(events.next())).value!.index);
  for (const { count, index } of reads)
    expect(count).toBe(indexes.filter((it) => it <= index).length);
});

it("the function gets the database of `sqliteMachine`", async () => {
  const machine = sqliteMachine({
    file: join(newFolder(), "items.db"),
    schema: "CREATE TABLE items (name TEXT)",
    apply: (db, name) => db.prepare("INSERT INTO items VALUES (?)").run(name).changes,
  });
  const cluster = await virtualCluster<DatabaseSync>(machine, {}, ["a"]);
  await settled(cluster.propose("tea"));
  const rows = (db: DatabaseSync) => db.prepare("SELECT name FROM items").all();
  expect(await settled(cluster.read(rows))).toEqual([{ name: "tea" }]);
  expect(cluster.servers[0]!.stale(rows)).toEqual([{ name: "tea" }]);
});
