/** Portable servers on links that throw, limit, lose and delay texts. */
import { describe, expect, it } from "vitest";
import { withSessions } from "../../state-machine/index.ts";
import { SEED } from "../tools/seed.ts";
import { Cluster, list, THREE } from "./cluster.ts";

it("a `send` that throws only loses its message", async () => {
  for (let seed = SEED; seed < SEED + 12; seed++) {
    const cluster = new Cluster(list, {}, seed);
    const leader = await cluster.found();
    const follower = cluster.follower();
    cluster.writeMs = () => 2 + 20 * cluster.random();
    await cluster.load(leader, 100, 0.2);
    cluster.travelMs = (from) => (from === follower.id ? JSON.parse("not open") : 1);
    await cluster.load(leader, 100, 0.1);
    cluster.travelMs = () => 1;
    await cluster.load(leader, 100, 0.2);
    expect(await cluster.wait(follower.read()), `seed ${seed}`).toHaveLength(50);
  }
});

it("so does a `send` that rejects", async () => {
  const cluster = new Cluster(list, { maxTextBytes: 300 });
  const leader = await cluster.found();
  let rejections = 0;
  const send = () => Promise.reject(new Error(`rejection ${++rejections}`));
  const mute = await cluster.restart(cluster.follower().id, { send });
  await cluster.load(leader, 10, 1);
  expect([rejections > 0, mute.status().trouble]).toEqual([true, undefined]);
});

it.each<[string, object]>([
  ["it is from the cluster test", { cluster: "other" }],
  ["only one side has sessions", { machine: withSessions(list, { maxSessions: 1 }) }],
])("a message is refused if %s", async (why, options) => {
  const cluster = new Cluster(list);
  await cluster.found(["a", "b"], THREE);
  cluster.stores.delete("c");
  const stranger = await cluster.start("c", { create: THREE, ...options });
  await cluster.run(1000);
  expect(stranger.status()).toMatchObject({ term: 0, alarms: [`a message was refused: ${why}`] });
});

// In a letter of several pieces, the right piece often overwrites the changed one.
it.each([300, 60_000])(
  "changed or repeated texts, or those meant for others, do no harm: %d",
  async (maxTextBytes) => {
    const cluster = new Cluster(list, { maxTextBytes });
    const leader = await cluster.found();
    cluster.travelMs = (_from, to, text) => {
      for (const it of [null, "", "{}", "quorate2 ", text.slice(1), text.replace("good", "evil")])
        cluster.at(to).receive(it as string);
      for (const server of cluster.servers.values()) server.receive(text);
      return 5 * cluster.random();
    };
    await cluster.load(leader, 100, 0.2, "good");
    expect(await cluster.wait(cluster.follower().read())).toEqual(Array(20).fill("good"));
  },
);

describe.each([false, true])("if `send` tells of the arrival: %s", (tellsArrival) => {
  async function twoOfThree() {
    const cluster = new Cluster(list, { snapshots: { every: 1000 } });
    cluster.tellsArrival = tellsArrival;
    return { cluster, leader: await cluster.found(["a", "b"], THREE) };
  }

  it("a healthy follower 40 ms away gets no snapshot", async () => {
    const { cluster, leader } = await twoOfThree();
    cluster.travelMs = (from, to) => ([from, to].includes("c") ? 40 : 1);
    await cluster.start("c", { create: THREE });
    await cluster.load(leader, 1000, 4);
    expect([cluster.transfers, leader.status().snapshotIndex >= 3000]).toEqual([0, true]);
  });

  it.each([false, true])(
    "a snapshot of 3 s suffices under load; it blocks its link: %s",
    async (blocks) => {
      const { cluster, leader } = await twoOfThree();
      await cluster.load(leader, 1000, 4);
      expect(leader.status().snapshotIndex).toBeGreaterThan(0);
      let freeAt = 0;
      cluster.travelMs = (_from, to, text) => {
        const isSnapshot = text.includes("install-snapshot-request");
        if (isSnapshot) freeAt = Math.max(freeAt, cluster.now) + 3000;
        return to === "c" && (blocks || isSnapshot) ? Math.max(1, freeAt - cluster.now) : 1;
      };
      const late = await cluster.start("c", { create: THREE });
      await cluster.load(leader, 600, 8);
      expect(cluster.transfers).toBeLessThanOrEqual(tellsArrival ? 1 : 2);
      expect(leader.stale().length - late.stale().length).toBeLessThan(20);
    },
  );
});

it("a snapshot of 10 MB passes a link that limits, reorders and loses texts", async () => {
  const large = "😀€€€".repeat(800_000);
  const apply = (_: string[], command: string) => list.apply([large], command, 0);
  const cluster = new Cluster({ ...list, apply }, { snapshots: { every: 10 } }, SEED);
  const leader = await cluster.found(["a", "b"], THREE);
  await cluster.load(leader, 10, 2);
  const fits = (text: string) => Buffer.byteLength(text) <= 60_000 && text.isWellFormed();
  cluster.travelMs = (_from, to, text) => {
    const isLost = !fits(text) || (to === "c" && cluster.random() < 0.05);
    return isLost ? null : 1 + cluster.random();
  };
  const late = await cluster.start("c", { create: THREE });
  await cluster.until(() => late.status().appliedIndex === leader.status().appliedIndex, 200_000);
  expect(cluster.transfers).toBeGreaterThan(0);
  expect(cluster.texts("c").every(fits)).toBe(true);
  expect((await cluster.restart("c")).stale(([first]) => first === large)).toBe(true);
});

it("a transfer whose `send` never ends is made again", async () => {
  const cluster = new Cluster(list, { snapshots: { every: 2 } });
  const leader = await cluster.found(["a", "b"], THREE);
  await cluster.load(leader, 10, 1);
  cluster.tellsArrival = true;
  cluster.travelMs = (_from, _to, text) =>
    text.includes("install-snapshot") && cluster.transfers === 1 ? Number.POSITIVE_INFINITY : 1;
  const late = await cluster.start("c", { create: THREE });
  await cluster.until(() => late.stale().length === 10, 20_000);
  expect(cluster.transfers).toBe(2);
});

it("large commands and snapshots pass a slow link with a short queue", async () => {
  const cluster = new Cluster(list);
  const leader = await cluster.found(["a", "b"], THREE);
  const { term } = leader.status();
  const freeAt = new Map<string, number>();
  cluster.tellsArrival = true;
  cluster.travelMs = (from, to, text) => {
    // It carries 1 MB a second, and holds 256 KB.
    const ms = Math.max(0, (freeAt.get(from + to) ?? 0) - cluster.now) + text.length / 1000;
    if (ms > 256) return null;
    freeAt.set(from + to, cluster.now + ms);
    return ms + 1;
  };
  for (const letter of "abcd")
    await cluster.wait(Promise.all([letter.repeat(700_000), "small"].map(leader.propose)));
  const late = await cluster.start("c", { create: THREE });
  await cluster.until(() => late.stale().length === 8);
  expect([cluster.transfers > 0, leader.status().term]).toEqual([true, term]);
});
