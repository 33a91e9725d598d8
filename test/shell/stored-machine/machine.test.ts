/** A stored machine with only the four functions that it needs, on storages that cannot stream. */

import { expect, it } from "vitest";
import { collected } from "../../../shell/base/snapshot-source.ts";
import { emptyLedger } from "../../../shell/machine/ledger.ts";
import { preambleOf, splitPreamble } from "../../../shell/snapshots/snapshot-contents.ts";
import type { StateMachine, StoredMachine } from "../../../state-machine/index.ts";
import { until } from "../../tools/until.ts";
import { cluster } from "../machine/cluster.ts";

interface Disk {
  index: number;
  commands: string[];
}

/** `disk` stands for its files. */
function list(disk: Disk, more: Partial<StoredMachine<number, string[]>> = {}) {
  const machine: StoredMachine<number, string[]> = {
    open: async () => disk.index,
    apply(command, index) {
      if (command === "bad") throw new Error("no such command");
      disk.index = index;
      return disk.commands.push(command);
    },
    async *capture() {
      for (const byte of Buffer.from(JSON.stringify(disk))) yield Uint8Array.of(byte);
    },
    async install(bytes) {
      Object.assign(disk, JSON.parse(Buffer.from(await collected(bytes)).toString()));
    },
    view: () => [...disk.commands],
    ...more,
  };
  return machine as unknown as StateMachine<string[], number>;
}
const blank = (): Disk => ({ index: 0, commands: [] });

it("gets only committed commands, and a throw fails only its command", async () => {
  const { all, network } = await cluster([list(blank()), list(blank()), list(blank())]);
  await expect(all.n1.propose("bad")).rejects.toMatchObject({ _tag: "MachineFailed" });
  expect(await all.n1.propose("a")).toBe(1);
  expect(await all.n2.read()).toEqual(["a"]);
  network.isolate("n1");
  const { lastIndex } = all.n1.status();
  void all.n1.propose("b").catch(() => {});
  await until(() => all.n1.status().lastIndex > lastIndex);
  expect(all.n1.stale()).toEqual(["a"]);
});

it("without `sync`, is given its own image if it has lost its files", async () => {
  const { all, start } = await cluster([list(blank())]);
  await all.n1.propose("a");
  await all.n1.takeSnapshot();
  await all.n1.propose("b");
  await (await start("n1", list(blank()))).ready();
  expect(await all.n1.read()).toEqual(["a", "b"]);
});

it("takes no command during an install, and then the latest snapshot", async () => {
  const gate = Promise.withResolvers<void>();
  const [disk, seen] = [blank(), [] as string[]];
  const own = list(disk) as unknown as StoredMachine<number, string[]>;
  const slow = list(disk, {
    apply: (...given) => {
      seen.push(given[0]);
      return own.apply(...given);
    },
    install: async (bytes) => {
      seen.push("install");
      await gate.promise;
      await own.install(bytes);
    },
  });
  const { all, network } = await cluster([list(blank()), list(blank()), slow]);
  for (const command of ["a", "b"]) {
    network.isolate("n3");
    await all.n1.propose(command);
    const { lastIndex } = await all.n1.takeSnapshot();
    network.reconnect("n3");
    await all.n1.propose(`after ${command}`);
    await until(() => all.n3.status().commitIndex > lastIndex);
  }
  const read = all.n3.read();
  gate.resolve();
  expect([await read, seen]).toEqual([
    ["a", "after a", "b", "after b"],
    ["install", "install", "after b"],
  ]);
});

it.each([
  ["throws", () => Promise.reject(new Error("no room")), "no room"],
  ["reads no bytes", async () => {}, "has ended before the end of its bytes"],
])("stops its server if `install` %s", async (_, install, why) => {
  const { all, network } = await cluster([
    list(blank()),
    list(blank()),
    list(blank(), { install }),
  ]);
  network.isolate("n3");
  await all.n1.propose("a");
  await all.n1.takeSnapshot();
  network.reconnect("n3");
  expect((await all.n3.failed).message).toContain(why);
});

it.each([
  [
    "throws at once",
    () => {
      throw new Error("no room");
    },
    "no room",
  ],
  [
    "yields text",
    async function* () {
      yield "text" as never;
    },
    "yield Uint8Array",
  ],
])("keeps its log if `capture` %s", async (_, capture, why) => {
  const { all } = await cluster([list(blank(), { capture })]);
  await expect(all.n1.takeSnapshot()).rejects.toThrow(why);
  expect([await all.n1.propose("a"), all.n1.status().snapshotIndex]).toEqual([1, 0]);
});

it("is refused if it is not whole, gives no index, or meets a snapshot of the other kind", async () => {
  await expect(cluster([list(blank(), { capture: undefined as never })])).rejects.toThrow(
    "no function `capture`",
  );
  await expect(cluster([list(blank(), { open: (async () => {}) as never })])).rejects.toThrow(
    "`open` gave undefined",
  );
  const inMemory = {
    initial: [],
    apply: (state: string[]) => ({ state, response: 0 }),
    snapshot: JSON.stringify,
    restore: JSON.parse,
  };
  for (const [first, second] of [
    [inMemory, list(blank())],
    [list(blank()), inMemory],
  ] as const) {
    const { all, start } = await cluster([first]);
    await all.n1.takeSnapshot();
    await all.n1.propose("a");
    await expect(start("n1", second)).rejects.toThrow(
      /snapshot.* is of a (stored machine|machine in memory).*\[wrong-machine\]$/,
    );
  }
});

it("refuses an image with any bit of its first line changed", () => {
  const line = preambleOf(emptyLedger, { lastCommand: 41, hasBytes: true, id: "x" });
  expect(splitPreamble(line).image?.lastCommand).toBe(41);
  for (let bit = 8; bit < line.length * 8; bit++) {
    const damaged = line.with(bit >> 3, (line[bit >> 3] as number) ^ (1 << (bit & 7)));
    expect(() => splitPreamble(damaged), `bit ${bit}`).toThrow("the snapshot");
  }
});
