/** In which order, and how often, a portable server gives long messages to its link. */
import { expect, it } from "vitest";
import { Cluster, list, THREE } from "./cluster.ts";

/** Each text takes 5 ms, and `send` waits for that. `sent` has those that the leader sends. */
async function paced(maxTextBytes: number) {
  const cluster = new Cluster(list, { maxTextBytes });
  const leader = await cluster.found(["a", "b"], THREE);
  const sent: string[] = [];
  cluster.tellsArrival = true;
  cluster.travelMs = (from, to, text) => {
    if (to === "c") return null;
    if (from === leader.id) sent.push(text);
    return 5;
  };
  return { cluster, leader, sent };
}

it.each([100, 1000])("no entries overtake a long message of %i bytes a text", async (bytes) => {
  const { cluster, leader, sent } = await paced(bytes);
  const first = leader.propose("#".repeat(40 * bytes));
  await cluster.run(100);
  await cluster.wait(Promise.all([first, leader.propose("@")]));
  expect(
    sent
      .join()
      .replace(/[^#@]/g, "")
      .split("@")
      .map((it) => it.length),
  ).toEqual([40 * bytes, 0]);
});

it("rounds of reads leave no pile of messages behind a long one", async () => {
  const { cluster, leader, sent } = await paced(1000);
  const proposal = leader.propose("#".repeat(80_000));
  for (let count = 0; count < 20; count++) await cluster.wait(leader.read());
  await cluster.wait(proposal);
  expect(sent.filter((it) => it.includes('"entries":[]')).length).toBeLessThan(3);
});

/** The leader has a snapshot for `c`. */
async function withLateServer(command: string) {
  const cluster = new Cluster(list, { snapshots: { every: 2 }, maxTextBytes: 1000 });
  const leader = await cluster.found(["a", "b"], THREE);
  await cluster.load(leader, 10, 1, command);
  return { cluster, leader, other: cluster.follower() };
}

it("a leader that returns does not wait for its snapshot of an earlier term", async () => {
  const { cluster, leader, other } = await withLateServer("#".repeat(10_000));
  cluster.tellsArrival = true;
  cluster.travelMs = (from, to) => (from === leader.id && to === "c" ? 150 : 1);
  const late = await cluster.start("c", { create: THREE });
  await cluster.until(() => cluster.transfers > 0);
  await cluster.wait(leader.transfer(other.id));
  await cluster.until(() => late.status().appliedIndex > 11);
  await cluster.wait(other.transfer(leader.id));
  await cluster.run(300);
  await cluster.wait(other.stop());
  expect(await cluster.wait(leader.propose("x"))).toBe(10);
});

it("a lost snapshot is repeated after at most 40 election timeouts", async () => {
  const { cluster } = await withLateServer("x");
  cluster.travelMs = (_from, _to, text) => (text.includes("install-snapshot") ? null : 1);
  await cluster.start("c", { create: THREE });
  for (let count = 1; count <= 6; count++)
    await cluster.until(() => cluster.transfers === count, 17_000);
  expect(cluster.now).toBeGreaterThan(46_000);
});

it("the log does not wait for ever for a follower that answers only heartbeats", async () => {
  const cluster = new Cluster({ ...list, apply: (state: string[]) => ({ state, response: 0 }) });
  const leader = await cluster.found(["a"]);
  await cluster.start("b", { create: [] });
  cluster.travelMs = (_from, _to, text) => (text.includes("heartbeat") ? 1 : null);
  await cluster.wait(leader.changeMembers({ voters: ["a"], learners: ["b"] }));
  await cluster.load(leader, 10, 2, "x".repeat(1_000_000));
  expect(leader.status().snapshotIndex).toBeGreaterThan(0);
});
