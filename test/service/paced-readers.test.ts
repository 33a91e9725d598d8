/** A backup that nobody takes must not keep the values alive that later writes replace. */
import * as Effect from "effect/Effect";
import { afterEach, expect, it, vi } from "vitest";
import { SnapshotMaker } from "../../shell/snapshots/snapshot-maker.ts";
import { cleanUp, clientOf, freeAddress, run } from "./in-process.ts";

afterEach(cleanUp);

it("writes make a backup read its state to the end, and it still has the old values", async () => {
  const service = await run("n1", { n1: await freeAddress() });
  const client = clientOf([service], 60_000);
  const valueAt = (round: number) => `${round} €`.padEnd(100_000, "x");
  for (let at = 0; at < 20; at++) await client.put(`${at}`, valueAt(1));
  const { items } = Effect.runSync(service.server.stale).sessions.machine;
  const entries = items.entries.bind(items);
  let read = 0;
  items.entries = function* () {
    for (const entry of entries()) {
      read++;
      yield entry;
    }
  };
  // Its parts are kept from the API, as if the client took none.
  const { pace } = SnapshotMaker.prototype;
  let parts: Iterable<string> = [];
  vi.spyOn(SnapshotMaker.prototype, "pace").mockImplementationOnce(function (
    this: SnapshotMaker<unknown, unknown>,
    given,
  ) {
    parts = pace.call(this, given);
    return [];
  });
  await client.backup();
  expect(read).toBe(0);
  for (let at = 0; at < 6; at++) await client.put(`${19 - at}`, valueAt(2));
  expect(read).toBe(20);
  const rows: string[][] = JSON.parse([...parts].join("").split("\n")[1]!).items;
  expect(rows.map(([, value]) => value === valueAt(1))).toEqual(Array(20).fill(true));
});
