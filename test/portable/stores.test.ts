/** A portable server on stores that are empty, foreign, damaged, failing or stuck. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { recover, step } from "../../kernel/index.ts";
import { OutcomeUnknown } from "../../portable/index.ts";
import { Cluster, list, THREE } from "./cluster.ts";

/** A head with a snapshot, and later writes. Never make one anew: each release must open it. */
const storeOfFormat = (version: number) =>
  readFileSync(new URL(`format-${version}.txt`, import.meta.url), "utf8")
    .trimEnd()
    .split("\n");
const FORMAT_1 = storeOfFormat(1);

function clusterOn(texts: readonly string[]) {
  const cluster = new Cluster(list);
  cluster.stores.set("a", texts);
  return cluster;
}

it("a store of format 1 opens whole, and its members count more than `create`", async () => {
  const cluster = clusterOn(FORMAT_1);
  await cluster.start("a", { create: THREE });
  const server = await cluster.leader();
  expect(server.stale()).toEqual(["één", "😀", "\ud800", "line\u2028\n", "five"]);
});

it("a store of format 2 opens whole, and still knows the store of its learner", async () => {
  const cluster = clusterOn(storeOfFormat(2));
  await cluster.start("a");
  expect((await cluster.leader()).stale()).toEqual(["één", "two", "three", "four"]);
  const { failed } = await cluster.start("b", { create: [] });
  expect((await cluster.wait(failed)).message).toContain("a knows b with another store");
});

it.each<[string, readonly string[], object]>([
  ["the store of a is empty", [], {}],
  ["this is the store of a in test, not b in test", FORMAT_1, { id: "b" }],
  ["this is the store of a in test, not a in other", FORMAT_1, { cluster: "other" }],
  [
    "text 1 in the store of a: it has the unknown format 3",
    ["quorate3 anything"],
    { create: ["a"] },
  ],
  ["it is no string", [{ text: FORMAT_1[0] } as never], {}],
])("a start is refused: %s", async (message, texts, options) => {
  const cluster = clusterOn(texts);
  await expect(cluster.start("a", options)).rejects.toThrow(message);
  expect(cluster.texts("a")).toBe(texts);
});

it("a changed, cut, missing or repeated text is refused, and so is a missing record", async () => {
  const starts = [...FORMAT_1.keys()].filter((at) => FORMAT_1[at]?.split(" ")[2] === "0");
  const flipped = (text: string, at: number) =>
    text.slice(0, at) + String.fromCharCode(text.charCodeAt(at) ^ 1) + text.slice(at + 1);
  const damaged = [
    ...FORMAT_1.flatMap((text, at) => [
      ...Array.from({ length: text.length }, (_, place) => FORMAT_1.with(at, flipped(text, place))),
      FORMAT_1.with(at, text.slice(0, -1)),
      FORMAT_1.toSpliced(at, 1),
      FORMAT_1.toSpliced(at, 0, text),
    ]),
    ...starts.slice(1).map((end, at) => [...FORMAT_1.slice(0, starts[at]), ...FORMAT_1.slice(end)]),
  ];
  for (const texts of damaged) {
    const starting = clusterOn(texts).start("a", { create: ["a"] });
    await expect(starting).rejects.toThrow(/^cannot read the record at text \d+/);
  }
});

it("a failed write stops the server before it answers", async () => {
  const cluster = new Cluster(list);
  const server = await cluster.found(["a"]);
  const cause = new Error("it is full");
  cluster.writeMs = () => {
    throw cause;
  };
  await expect(cluster.wait(server.propose("x"))).rejects.toBeInstanceOf(OutcomeUnknown);
  expect(await server.failed).toMatchObject({
    message: "a has stopped: a write failed: it is full",
    cause,
  });
  await expect(cluster.start("a")).rejects.toBe(cause);
});

it("a leader whose write hangs makes way, and returns when the write ends", async () => {
  const cluster = new Cluster(list);
  const stuck = await cluster.found();
  cluster.writeMs = (id) => (id === stuck.id ? 7000 : 2);
  await expect(cluster.wait(stuck.propose("x"))).rejects.toBeInstanceOf(OutcomeUnknown);
  expect(stuck.status().trouble).toBe("a write of the store hangs");
  await expect(stuck.read()).rejects.toMatchObject({ reason: "not-ready" });
  cluster.writeMs = () => 2;
  expect(await cluster.wait((await cluster.leader()).propose("y"))).toBe(1);
  expect(stuck.stale()).toEqual([]);
  await cluster.until(() => stuck.stale().length === 2, 3000);
});

it("`stop` says so if a write does not end", async () => {
  const cluster = new Cluster(list);
  const server = await cluster.found(["a"]);
  cluster.writeMs = () => 8000;
  server.propose("x").catch(() => {});
  await cluster.run(1);
  await expect(cluster.wait(server.stop())).rejects.toThrow("the store is in use");
  await cluster.wait(server.failed);
  expect(cluster.texts("a").at(-1)).toContain('"command":"x"');
  await cluster.wait(server.stop());
});

it.each(["at once", "by a promise"])(
  "separate events share a write of a store that blocks, and returns %s",
  async (how) => {
    let writes = 0;
    const append = how === "at once" ? () => writes++ : async () => await writes++;
    const cluster = new Cluster(list, { store: { load: () => [], append, replace() {} } });
    const server = await cluster.found(["a"]);
    writes = 0;
    const calls = Array.from({ length: 50 }, () =>
      cluster.sleep(0).then(() => server.propose("x")),
    );
    await cluster.wait(Promise.all(calls));
    expect(writes).toBe(2);
  },
);

it("a server on an old copy stops if its leader knows better", async () => {
  const cluster = new Cluster(list);
  const leader = await cluster.found();
  const follower = cluster.follower();
  const old = cluster.texts(follower.id);
  await cluster.load(leader, 100, 0.05);
  await cluster.wait(follower.stop());
  cluster.stores.set(follower.id, old);
  const again = await cluster.start(follower.id);
  expect((await cluster.wait(again.failed)).message).toContain("or is an old copy");
});

it("a follower installs two snapshots that arrive during one write", async () => {
  const cluster = new Cluster(list, { snapshots: { every: 2 } });
  const leader = await cluster.found(["a", "b"], THREE);
  await cluster.load(leader, 5, 2);
  const held: string[] = [];
  cluster.travelMs = (_from, _to, text) =>
    text.includes("install-snapshot") && held.push(text) ? null : 1;
  for (const count of [1, 2]) {
    await cluster.start("c", { create: THREE });
    await cluster.until(() => new Set(held).size >= count);
    await cluster.wait(cluster.at("c").stop());
    await cluster.load(leader, 2, 5);
  }
  const again = await cluster.start("c");
  const kinds: string[] = [];
  again.onApplied(({ kind }) => kinds.push(kind));
  for (const text of [...new Set(held)].slice(0, 2)) again.receive(text);
  await cluster.run(10);
  expect([again.status().trouble, kinds]).toEqual([undefined, ["gap", "gap"]]);
});

it("a `stop` from inside the store waits for that write", async () => {
  const cluster = new Cluster(list);
  const server = await cluster.found(["a"]);
  cluster.writeMs = () => {
    void server.stop();
    return 300;
  };
  server.propose("x").catch(() => {});
  await cluster.wait(server.failed);
  expect(cluster.texts("a").at(-1)).toContain('"command":"x"');
});

it("a follower whose store blocks goes on while a browser holds back its timers", async () => {
  const cluster = new Cluster(list);
  const after = (ms: number, work: () => void) => cluster.after(ms + 60_000, work);
  const hidden = await cluster.start("b", {
    create: THREE,
    store: { load: () => [], append() {}, replace() {} },
    runtime: { step, recover, after, random: cluster.random, run: "b", now: () => cluster.now },
  });
  for (const id of ["a", "c"]) await cluster.start(id, { create: THREE });
  await cluster.run(50);
  await cluster.wait(cluster.at("c").stop());
  await cluster.until(() => hidden.status().appliedIndex > 0, 10_000);
  await cluster.load(await cluster.leader(), 2, 3);
  expect(await cluster.wait(hidden.read())).toHaveLength(6);
});
