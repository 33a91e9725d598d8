/** A machine may change its state in place, as those of hashicorp/raft and dragonboat do. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readBackup } from "../../../shell/backups/backup-file.ts";
import { backupServer, MachineFailed } from "../../../shell/index.ts";
import { ledgerCommand } from "../../../shell/machine/ledger.ts";
import { restored } from "../../../shell/snapshots/snapshot-contents.ts";
import { type StateMachine, withSessions } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { storeOf, withLink, withStore } from "../parts.ts";
import { cluster, rehearsedOpening, writeOf } from "./cluster.ts";

type Accounts = Map<string, number>;

const ids = ["n1", "n2", "n3"] as const;
const whole = (text: string) => Number(BigInt(text));

/** "open" makes the account before it reads the amount. "sink" counts until the stack ends. */
function bank(amountOf = whole, size = 0): StateMachine<Accounts, number> {
  const parts = function* (all: Accounts) {
    for (const it of all) yield `${it.join(" ").padEnd(100)}\n`;
  };
  return {
    initial: new Map(Array.from({ length: size }, (_, at) => [`a${at}`, 0])),
    apply(state, command) {
      const [verb, name = "", amount = ""] = command.split(" ");
      const sink = (): number => state.set(name, state.get(name)! + 1).size + sink();
      if (verb === "sink") sink();
      if (verb === "open") state.set(name, 0);
      if (!state.has(name)) throw new Error(`${name} has no account`);
      state.set(name, state.get(name)! + amountOf(amount));
      return { state, response: state.get(name)! };
    },
    snapshotParts: parts,
    snapshot: (all) => [...parts(all)].join(""),
    restore: (text) =>
      new Map([...text.matchAll(/(\w+) (\d+)/g)].map((it) => [it[1]!, Number(it[2])])),
  };
}

it("a slow rebuild ends with a snapshot, so that the next replays less", async () => {
  const slowly = (text: string) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 21);
    return whole(text);
  };
  const { all } = await cluster([bank(slowly)]);
  for (let left = 6; left > 0; left--) await all.n1.propose("open ann 1");
  await expect(all.n1.propose("sink ann")).rejects.toThrow(MachineFailed);
  await until(() => all.n1.status().snapshotIndex > 6);
  expect([...(await all.n1.read())]).toEqual([["ann", 1]]);
});

describe("a change before a throw", () => {
  it("is the same on all replicas, also after a restart of all", async () => {
    const { all, start, errors } = await cluster(ids.map(() => bank()));
    await expect(all.n1.propose("open ann 12.50")).rejects.toThrow(MachineFailed);
    expect(await all.n1.propose("pay ann 30")).toBe(30);
    for (const id of ids) expect([...(await all[id].read())]).toEqual([["ann", 30]]);
    for (const id of ids) await all[id].crash();
    for (const id of ids) await start(id, bank());
    for (const id of ids) await all[id].ready();
    for (const id of ids) expect([...all[id].stale()]).toEqual([["ann", 30]]);
    expect(errors).toEqual([]);
  });

  it("stays under code that mends another throw", async () => {
    const { all, start } = await cluster([bank()]);
    const commands = ["open bob 1", "pay bob 1.0", "open ann x", "pay bob 1.0", "pay ann 30"];
    await Promise.allSettled(commands.map((it) => all.n1.propose(it)));
    await (
      await start(
        "n1",
        bank((text) => whole(text.replace(".0", ""))),
      )
    ).ready();
    expect(Object.fromEntries(all.n1.stale())).toEqual({ bob: 1, ann: 30 });
  });

  it("by the command of a `failure` record is made good", async () => {
    const { all, start, disks, errors } = await cluster([bank()]);
    await all.n1.crash();
    const failure = ledgerCommand("none", {
      kind: "failure",
      command: "open ann 1.5",
      message: "",
    });
    await storeOf(disks.get("n1")!).write(
      writeOf([rehearsedOpening, "open bob 1", failure, "pay ann 30"]),
    );
    await (await start("n1", bank())).ready();
    expect([Object.fromEntries(all.n1.stale()), errors]).toEqual([{ bob: 1, ann: 30 }, []]);
  });

  it.each([false, true])("is undone if the stack ran out (snapshot: %s)", async (hasSnapshot) => {
    const { all, errors } = await cluster(ids.map(() => bank()));
    await all.n1.propose("open ann 1");
    if (hasSnapshot) await all.n1.takeSnapshot();
    const told = ["pay ann 1", "sink ann", "pay ann 1"].map((it) =>
      all.n1.propose(it).catch((error) => error._tag),
    );
    expect(await Promise.all(told)).toEqual([2, "MachineFailed", 3]);
    for (const id of ids) expect([...(await all[id].read())]).toEqual([["ann", 3]]);
    expect(errors).toEqual([]);
  });
});

it.each([false, true])(
  "a failure stays one under mended code (snapshot: %s)",
  async (hasSnapshot) => {
    const { all, start, errors, logged } = await cluster([bank(), bank(), bank(Number)]);
    await all.n1.propose("open ann 1");
    if (hasSnapshot) for (const id of ids) await all[id].read().then(() => all[id].takeSnapshot());
    await Promise.allSettled(
      ["1", "10.0", "1", "100.0"].map((it) => all.n1.propose(`pay ann ${it}`)),
    );
    await (await start("n2", bank(Number))).ready();
    for (const id of ids) expect([...(await all[id].read())]).toEqual([["ann", 3]]);
    expect(errors).toEqual([]);
    expect(logged.join()).toMatch(/rebuilds its state.*declare `isImmutable`/);
  },
);

it("servers and restarts that share one machine do not share its state", async () => {
  const machine = bank(whole, 1);
  const { all, start, errors } = await cluster([machine, machine, machine]);
  await all.n1.propose("pay a0 1");
  await (await start("n2", machine)).ready();
  for (const id of ids) expect([...(await all[id].read())]).toEqual([["a0", 1]]);
  expect(errors).toEqual([]);
});

describe("a machine whose snapshot loses its state", () => {
  /** A class is no plain data, so it cannot be cloned. */
  class Ledger extends Map<string, number> {}
  const lossy = (initial: Accounts): ReturnType<typeof bank> => {
    const { apply } = bank();
    return { initial, apply, snapshot: JSON.stringify, restore: () => new Map() };
  };

  it.each([
    { initial: () => new Map(), kept: {} },
    { initial: () => new Ledger(), kept: {} },
    { initial: () => new Map([["bob", 5]]), kept: { bob: 5 } },
  ])("applies no command twice in a rebuild (%#)", async ({ initial, kept }) => {
    const own = lossy(initial());
    const apply: typeof own.apply = (state, ...given) =>
      own.apply(state.has("ann") ? state : state.set("ann", 0), ...given);
    const { all } = await cluster([{ ...own, apply }]);
    await all.n1.propose("pay ann 10");
    await expect(all.n1.propose("sink ann")).rejects.toThrow(MachineFailed);
    expect(Object.fromEntries(await all.n1.read())).toEqual({ ...kept, ann: 10 });
  });

  it("applies none twice if servers and restarts share it", async () => {
    const machine = lossy(new Map([["ann", 0]]));
    const { all, start } = await cluster([machine, machine, machine]);
    await all.n1.propose("pay ann 1");
    await (await start("n2", machine)).ready();
    for (const id of ids) expect([...(await all[id].read())]).toEqual([["ann", 1]]);
  });
});

describe("while the machine gives no snapshot", () => {
  const without = (machine: ReturnType<typeof bank>, isOff = () => true) => ({
    ...machine,
    snapshotParts: (state: Accounts) => {
      if (isOff()) throw new Error("not now");
      return machine.snapshotParts!(state);
    },
  });

  it("it serves, but does not rebuild its state from a changed one", async () => {
    const initial = new (class extends Map<string, number> {})([["a0", 0]]);
    const { all } = await cluster([without({ ...bank(), initial })]);
    expect(await all.n1.propose("pay a0 1")).toBe(1);
    await expect(all.n1.propose("sink a0")).rejects.toThrow("restart this server with a new");
  });

  it("a replica with mended code repeats only the changes before a throw", async () => {
    let isOff = false;
    const mended = bank((text) => whole(text.replace(".0", "")), 1);
    const { all } = await cluster([bank(whole, 1), without(mended, () => isOff)]);
    isOff = true;
    const commands = ["pay a0 1.0", "open ann x", "pay a0 1.0", "pay a0 2"];
    await Promise.allSettled(commands.map((it) => all.n1.propose(it)));
    expect(Object.fromEntries(await all.n2.read())).toEqual({ a0: 2, ann: 0 });
  });
});

it("a rebuild knows the failures whose outcome records lie ahead of it", async () => {
  const { all } = await cluster([bank(whole, 1)]);
  const commands = ["sink a0", "pay a0 1", "sink a0", "pay a0 1"];
  await Promise.allSettled(commands.map((it) => all.n1.propose(it)));
  expect([...(await all.n1.read())]).toEqual([["a0", 2]]);
});

it("a second try with the whole stack begins without the changes of the first", async () => {
  const own = bank(whole, 1);
  const apply: typeof own.apply = (...given) => {
    const applied = own.apply(...given);
    Math.max(...Array(90_000).fill(0));
    return applied;
  };
  const { all } = await cluster([bank(whole, 1), { ...own, apply }]);
  await all.n1.propose("pay a0 1");
  expect([...(await all.n2.read())]).toEqual([["a0", 1]]);
});

it("a gap that waits has the index of its state", async () => {
  const { all } = await cluster([bank(whole, 1)]);
  await all.n1.propose("pay a0 1");
  const events = all.n1.subscribe({ after: 0 });
  await all.n1.propose("pay a0 1");
  expect((await events.next()).value).toMatchObject({ kind: "gap", state: new Map([["a0", 2]]) });
  await all.n1.propose("pay a0 1");
  expect((await events.next()).value).toMatchObject({ result: 3 });
});

it("a session keeps a response that was a part of the state", () => {
  const apply = (state: number[]) => ({ state, response: state.fill(state[0]! + 1) });
  const machine = withSessions(
    { initial: [0], apply, snapshot: JSON.stringify, restore: JSON.parse },
    { maxSessions: 2 },
  );
  let state = machine.initial;
  for (const command of ["open-session", "open-session", "session 1 1 x", "session 2 1 x"])
    state = machine.apply(state, command, 1).state;
  expect(machine.apply(state, "session 1 1 x", 1).response).toEqual({
    kind: "answered",
    response: [1],
  });
});

describe("while commands go on", () => {
  const SIZE = 8000;
  const [FIRST, LAST] = ["a0", `a${SIZE - 1}`];
  const large = () => bank(whole, SIZE);

  /** Pays into both ends of the map in turn, until `work` has ended. */
  async function during(
    propose: (command: string) => Promise<number>,
    work: () => Promise<unknown>,
  ) {
    let isBusy = true;
    const working = work().finally(() => {
      isBusy = false;
    });
    let paid = 0;
    while (isBusy) paid = await propose(`pay ${FIRST} 1`).then(() => propose(`pay ${LAST} 1`));
    await working;
    return paid;
  }

  it("a snapshot has none of them", async () => {
    const { all, start, disks } = await cluster([large()]);
    const storage = withStore(disks.get("n1")!, (real) => ({
      async saveSnapshot(snapshot, chunks, signal) {
        const taken = [];
        for (const chunk of chunks) {
          taken.push(chunk);
          await all.n1.propose(`pay ${LAST} 1`);
        }
        await real.saveSnapshot(snapshot, taken, signal);
      },
    }));
    await (await start("n1", large(), { storage } as object)).ready();
    await all.n1.takeSnapshot();
    const paid = await all.n1.propose(`pay ${LAST} 1`);
    expect(paid).toBeGreaterThan(3);
    await (await start("n1", large())).ready();
    expect(all.n1.stale().get(LAST)).toBe(paid);
  });

  it("a backup has none of them, and neither reads nor restores its state in one turn", async () => {
    const machine = large();
    const { all } = await cluster([machine]);
    const file = join(newFolder(), "backup");
    let [read, most] = [0, 0];
    const watched = {
      ...machine,
      restore: () => expect.fail("it blocks the event loop"),
      *snapshotParts(state: Accounts) {
        for (const part of machine.snapshotParts!(state)) {
          if (read === 0)
            setImmediate(() => {
              read = 0;
            });
          most = Math.max(most, ++read);
          yield part;
        }
      },
    };
    await backupServer(`${file}.idle`, all.n1, { cluster: "shop", machine: watched });
    expect(most).toBeLessThan(SIZE);
    await during(all.n1.propose, () => backupServer(file, all.n1, { cluster: "shop", machine }));
    const { header, data } = await readBackup(file);
    const { state } = restored(machine, header.snapshot, data);
    expect([0, 1]).toContain(state.get(FIRST)! - state.get(LAST)!);
  });

  it("seals accuse only a replica that differs", async () => {
    const generous = bank((text) => whole(text) + 1, SIZE);
    const { all, alarmed, troubled } = await cluster([large(), large(), generous]);
    await during(all.n1.propose, () => until(() => troubled().length > 0 && alarmed().length > 0));
    expect(troubled()).toEqual(["n3"]);
    expect(all.n1.status().alarms).toEqual([expect.stringContaining("n3")]);
  });
});

it("only the leader runs a failed command of a machine that is immutable", async () => {
  const ran: string[] = [];
  const machineOf = (id: string) => ({
    ...bank(),
    isImmutable: true,
    apply: () => expect.fail(`${ran.push(id)}`),
  });
  const { all } = await cluster(ids.map(machineOf));
  await expect(all.n1.propose("x")).rejects.toThrow(MachineFailed);
  for (const id of ids) await all[id].read();
  expect(ran).toEqual(["n1"]);
});

const NO_STATE = {};

it.each<[string, () => unknown]>([
  ["null", () => null],
  ["a number", () => 0],
  ["an object that all machines share", () => NO_STATE],
  ["a new object each time", () => ({})],
])("a rebuild resets the fields of a machine whose state is %s", async (_, stateOf) => {
  const till = (amountOf: (text: string) => number) => ({
    total: 0,
    get initial() {
      return stateOf();
    },
    apply(state: unknown, command: string) {
      this.total += amountOf(command);
      return { state, response: this.total };
    },
    snapshot() {
      return String(this.total);
    },
    restore(text: string) {
      this.total = Number(text);
      return stateOf();
    },
  });
  const tills = [till(whole), till(Number)];
  const { all } = await cluster(tills);
  await Promise.allSettled(["1", "2", "0.5", "4"].map((it) => all.n1.propose(it)));
  await all.n2.read();
  expect(tills.map((it) => it.total)).toEqual([7, 7]);
});

it("a machine's own fields take a snapshot when it is installed, and no late copy of it", async () => {
  const till = () => ({
    total: 0,
    initial: null,
    apply(state: null, command: string) {
      this.total += Number(command);
      return { state, response: null };
    },
    snapshot() {
      return String(this.total);
    },
    restore(text: string) {
      this.total = Number(text);
      return null;
    },
  });
  const { all, start, network } = await cluster([till(), till(), till()], {
    snapshots: { trailing: 0 },
  });
  await all.n3.crash();
  await all.n1.propose("1");
  await all.n1.takeSnapshot();
  const deliveries: (() => Promise<void>)[] = [];
  const transport = withLink(network.transport("n3"), (real) => ({
    start: (receiver) =>
      real.start({
        ...receiver,
        receiveSnapshot: (...it) => {
          deliveries.push(() => receiver.receiveSnapshot(...it));
          return receiver.receiveSnapshot(...it);
        },
      }),
  }));
  const late = till();
  await start("n3", late, { transport } as object);
  await all.n1.propose("2");
  await all.n3.ready();
  await all.n3.read();
  expect(late.total).toBe(3);
  await deliveries[0]!();
  await all.n3.read();
  expect(late.total).toBe(3);
});
