/** What a portable server gets back from a default snapshot, in its store or in a letter. */
import { expect, it } from "vitest";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import { type Board, board } from "../state-machine/board.ts";
import { Cluster } from "./cluster.ts";

const often = { snapshots: { every: 1 } };
const later = () => ({ machine: withDefaultSnapshot(board({ history: [] })) });

function expectWhole(state: Board) {
  expect(Object.keys(state)).toEqual(["byName", "ranking", "history"]);
  expect(state.ranking[0]).toBe(state.byName["tea"]);
}

it("a restart keeps a shared task, adds a new field, and leaves a deleted one out", async () => {
  const cluster = new Cluster(board(), often);
  await cluster.load(await cluster.found(["a"]), 100, 0.05, "tea");
  await cluster.run(100);
  const restarted = await cluster.restart("a", later());
  expect(restarted.status().snapshotIndex).toBe(restarted.status().lastIndex);
  expectWhole(restarted.stale());
  expect(await cluster.wait((await cluster.leader()).propose("tea"))).toEqual([6]);
  expect(restarted.status().alarms).toEqual([]);
});

it("so does a snapshot from a leader with the old code, also after a restart", async () => {
  const cluster = new Cluster(board(), often);
  await cluster.load(await cluster.found(["a", "b"], ["a", "b", "c"]), 10, 2, "tea");
  const late = await cluster.start("c", { ...later(), snapshots: { every: 1000 } });
  await cluster.wait(late.ready());
  expect(cluster.transfers).toBeGreaterThan(0);
  expectWhole(late.stale());
  expectWhole((await cluster.restart("c", later())).stale());
});
