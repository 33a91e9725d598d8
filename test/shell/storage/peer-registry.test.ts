/** The peer registry: the identities of the peers' data directories. */
import { expect, test } from "vitest";
import { openPeerRegistry } from "../../../shell/storage/peer-registry.ts";
import { newFolder } from "../../tools/folders.ts";

test("a directory remembers the runs that wrote, however often it restarts without a write", () => {
  const directory = newFolder();
  const { run } = openPeerRegistry(directory, () => 1).own();
  const starts = Array.from({ length: 12 }, () => openPeerRegistry(directory, () => 5).own());
  const { earlier } = starts.at(-1)!;
  expect([earlier?.length, earlier?.[0]]).toEqual([8, { run, found: 1 }]);
});

test("a restart forgets no mark and no removal", () => {
  const directory = newFolder();
  const first = openPeerRegistry(directory, () => 7);
  expect(first.own()).toMatchObject({ found: 7, writes: 7 });
  const data = { directory: "d", run: "1", found: 1, writes: 10 };
  first.identity.write({ peers: { n2: data } }, true);
  first.remove(["n3"]);

  const second = openPeerRegistry(directory, () => 8);
  expect(second.own().directory).toBe(first.own().directory);
  expect(second.identity.read()).toEqual({ peers: { n2: data } });
  expect([second.isRemoved("n3"), second.isRemoved("n2")]).toEqual([true, false]);
  expect(second.removed()).toEqual(["n3"]);
});
