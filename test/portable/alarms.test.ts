/** A failed snapshot stops no server, and the program hears of each alarm. */
import { expect, it, onTestFinished, vi } from "vitest";
import { defaultRestore, defaultSnapshot } from "../../state-machine/index.ts";
import { Cluster, list, THREE } from "./cluster.ts";

class Refund {}
type Rows = Map<string, unknown>;

/** The command "refund" stores what the default snapshot refuses, and "undo" deletes it. */
function apply(rows: Rows, command: string) {
  if (command === "undo") rows.delete("refund");
  else rows.set(command, command === "refund" ? new Refund() : 0);
  return { state: rows, response: null };
}

const throwing = {
  snapshot(rows: Rows) {
    if (rows.has("refund")) throw new Error("no Refund, please");
    return defaultSnapshot(rows);
  },
  restore: (text: string) => defaultRestore(text) as Rows,
};
const ALARM = expect.stringMatching(/must keep its whole log: .*Refund/);

it.each([
  ["a refused default snapshot", {}, true],
  ["a `snapshot` that throws", throwing, true],
  ["a `snapshot` that throws without trials", throwing, false],
])("at %s a cluster keeps its log and goes on", async (_, own, checkSnapshots) => {
  const heard: string[] = [];
  const onAlarm = (alarm: string) => heard.push(alarm);
  const machine = { initial: new Map() as Rows, apply, ...(own as object) };
  const cluster = new Cluster(machine, { snapshots: { every: 3 }, checkSnapshots, onAlarm });
  const propose = async (...commands: string[]) => {
    for (const command of commands) await cluster.wait((await cluster.leader()).propose(command));
    await cluster.run(500);
  };
  const statuses = () => [...cluster.servers.values()].map((it) => it.status());
  await cluster.found();
  await propose(..."abcd");
  expect(heard).toEqual([]);
  await propose("refund", ..."efghijkl");
  expect(heard).toEqual([ALARM, ALARM, ALARM]);

  for (const id of THREE) await cluster.restart(id);
  await cluster.start("d", { create: [] });
  await cluster.wait((await cluster.leader()).changeMembers({ voters: THREE, learners: ["d"] }));
  await propose(..."mno");
  for (const server of cluster.servers.values()) {
    expect(server.status()).toMatchObject({ trouble: undefined, alarms: [ALARM] });
    expect([server.stale().size, server.stale().get("refund")]).toEqual([16, expect.any(Refund)]);
  }

  const { lastIndex } = cluster.at("a").status();
  await propose("undo", ..."pqr");
  for (const { alarms, snapshotIndex } of statuses())
    expect([alarms, snapshotIndex > lastIndex]).toEqual([[], true]);
});

it("failed snapshots become rarer as the log grows", async () => {
  const snapshot = vi.fn((count: number) => (count === 0 ? "0" : (null as never)));
  const counting = (count: number) => ({ state: count + 1, response: null });
  const machine = { initial: 0, apply: counting, snapshot, restore: Number };
  const cluster = new Cluster(machine, { checkSnapshots: false, digest: String });
  const server = await cluster.found(["a"]);
  for (let count = 0; count < 24; count++) await cluster.wait(server.propose("x".repeat(540_000)));
  // Without the growing pause, every second command would cause an attempt.
  expect(snapshot.mock.calls.flat()).toEqual([0, 2, 4, 6, 8, 11, 14, 18, 23]);
});

it("without `onAlarm`, only a failed snapshot is written to the console", async () => {
  const error = vi.spyOn(console, "error").mockImplementation(() => {});
  onTestFinished(() => error.mockRestore());
  const cluster = new Cluster({ initial: new Map() as Rows, apply }, { onAlarm: undefined });
  const server = await cluster.found(["a"]);
  server.receive("noise");
  for (const command of ["refund", "a", "b"]) await cluster.wait(server.propose(command));
  expect(server.status().alarms).toHaveLength(2);
  expect(error.mock.calls).toEqual([[expect.stringMatching(/^a of test: .*Refund/)]]);
});

it("`onAlarm` hears the other alarms too, also on an idle server, and may throw", async () => {
  const heard: string[] = [];
  const onAlarm = (alarm: string) => {
    heard.push(alarm);
    throw new Error(alarm);
  };
  const cluster = new Cluster(list, { onAlarm });
  const server = await cluster.start("d", { create: [] });
  await cluster.run(2000);
  server.receive("noise");
  await cluster.until(() => heard.length > 0, 2000);
  server.ready().catch(() => {});
  await cluster.run(7000);
  expect(heard).toEqual([
    expect.stringContaining("a message was refused"),
    expect.stringContaining("it is not ready"),
  ]);
  expect(server.status().alarms).toContainEqual(expect.stringContaining("`onAlarm` threw"));
  expect(server.status().trouble).toBeUndefined();
});
