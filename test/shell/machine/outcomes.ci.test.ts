/** An outcome that a client was told never changes, whatever code runs later. */

import { describe, expect, it } from "vitest";
import { recordCommand } from "../../../shell/identity/record.ts";
import { MachineFailed } from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { until } from "../../tools/until.ts";
import { storeOf } from "../parts.ts";
import { cluster, rehearsedOpening as opening, writeOf } from "./cluster.ts";

type Bank = StateMachine<{ balance: number; paid: string[] }, string>;

const bank = (amountOf: (text: string) => number): Bank => ({
  initial: { balance: 100, paid: [] },
  apply: (state, command) => {
    const [who = "", text = ""] = command.split(" ");
    const amount = amountOf(text);
    if (amount > state.balance) return { state, response: "refused" };
    return {
      state: { balance: state.balance - amount, paid: [...state.paid, who] },
      response: "paid",
    };
  },
  snapshot: JSON.stringify,
  restore: JSON.parse,
});
/** It throws at an amount with a point. */
const buggy = bank((text) => Number(BigInt(text)));
const fixed = bank(Number);
const ids = ["n1", "n2", "n3"] as const;

describe("a failure stays one", () => {
  it("after an upgrade that mends the throw, and on a new server", async () => {
    const { all, start, atLeader, troubled } = await cluster([buggy, buggy, buggy]);
    const error = await all.n1.propose("ann 80.0").catch((it) => it);
    expect(error).toBeInstanceOf(MachineFailed);
    expect(await all.n1.propose("bob 70")).toBe("paid");
    for (const id of ids) await start(id, fixed);
    const events = (await start("n9", fixed)).subscribe();
    await atLeader((it) => it.changeMembers({ voters: ids, learners: ["n9"] }));
    await all.n9.ready();
    for (const server of Object.values(all)) expect((await server.read()).paid).toEqual(["bob"]);
    const { value } = await events[Symbol.asyncIterator]().next();
    expect(value).toMatchObject({
      kind: "failed",
      command: "ann 80.0",
      error: { message: error.message },
    });
    expect(troubled()).toEqual([]);
  });

  it("if only the leader throws", async () => {
    const { all, troubled } = await cluster([buggy, fixed, fixed]);
    await expect(all.n1.propose("ann 80.0")).rejects.toThrow(MachineFailed);
    expect([(await all.n2.read()).paid, troubled()]).toEqual([[], []]);
  });

  it("if its record cannot hold the message", async () => {
    const quoting = bank((text) => expect.fail(text));
    const { all } = await cluster([quoting], { kernel: { maxCommandChars: 200_000 } });
    const events = all.n1.subscribe()[Symbol.asyncIterator]();
    const command = `ann ${'"'.repeat(199_000)}`;
    await expect(all.n1.propose(command)).rejects.toThrow(MachineFailed);
    expect((await events.next()).value).toMatchObject({
      command,
      error: { message: expect.stringMatching(/^.{100}$/) },
    });
  });

  it("without a word from any follower's machine", async () => {
    const { all, network } = await cluster([buggy, buggy, buggy, buggy], {}, ["n4"]);
    for (const id of ["n3", "n4"]) network.isolate(id);
    const proposals = ["ann 1.0", "bob 1", "cy 1.0"].map((it) => all.n1.propose(it));
    const statuses = (await Promise.allSettled(proposals)).map(({ status }) => status);
    expect(statuses).toEqual(["rejected", "fulfilled", "rejected"]);
  });

  it("of a term without an opening, once the cluster has gone on from it", async () => {
    const { all, start, disks } = await cluster([buggy]);
    await all.n1.crash();
    await storeOf(disks.get("n1")!).write(writeOf(["ann 80.0", "bob 70"]));
    await (await start("n1", buggy)).ready();
    await all.n1.propose("cy 1");
    await until(() => all.n1.status().snapshotIndex > 2);
    // Its write follows that of the compaction.
    await all.n1.propose("too 1000");
    await (await start("n1", fixed)).ready();
    expect((await all.n1.read()).paid).toEqual(["bob", "cy"]);
  });

  it("of a term without an opening, also if a restart came before its snapshot", async () => {
    const { all, start, disks } = await cluster([buggy]);
    await all.n1.crash();
    await storeOf(disks.get("n1")!).write(writeOf(["ann 80.0", opening, "bob 70"]));
    await (await start("n1", buggy)).ready();
    await until(() => all.n1.status().snapshotIndex > 2);
    expect((await all.n1.read()).paid).toEqual(["bob"]);
  });
});

describe("a replica that cannot reproduce a success", () => {
  const why =
    /threw at entry \d+: .*as a success; restart this server with the code that n1 ran in term 1; if it stops again, replace it/;

  it("serves nothing, says which code it needs, and serves with that", async () => {
    const { all, start, errors } = await cluster([fixed, fixed, buggy]);
    const events = all.n3
      .subscribe()
      [Symbol.asyncIterator]()
      .next()
      .catch((error) => error);
    expect(await all.n1.propose("ann 1.0")).toBe("paid");
    await expect(all.n3.read()).rejects.toThrow(why);
    await expect(all.n3.takeSnapshot()).rejects.toThrow(why);
    expect(await events).toMatchObject({ _tag: "Stopped" });
    expect([all.n3.status().trouble, ...errors]).toEqual(Array(2).fill(expect.stringMatching(why)));
    // It still stores entries, so the cluster survives the loss of another server.
    await all.n2.crash();
    expect(await all.n1.propose("bob 1")).toBe("paid");
    await (await start("n3", fixed)).ready();
    expect((await all.n3.read()).paid).toEqual(["ann", "bob"]);
  });

  it.each([false, true])(
    "stops, even if all crash and are rolled back after an outcome record (snapshots: %s)",
    async (hasSnapshots) => {
      const { all, settled, start, troubled, atLeader } = await cluster([fixed, fixed, fixed]);
      await all.n1.propose("bob 1");
      if (hasSnapshots)
        for (const id of ids) await all[id].read().then(() => all[id].takeSnapshot());
      await all.n1.propose("ann 1.0");
      await settled();
      await Promise.all(ids.map((id) => all[id].crash()));
      for (const id of ids) await start(id, buggy);
      await until(() => troubled().length === 3);
      for (const id of ids) await start(id, fixed);
      expect((await atLeader((it) => it.read())).paid).toEqual(["bob", "ann"]);
    },
  );

  it("stops, even without the former leader, if that was stopped first", async () => {
    const { all, start, troubled } = await cluster([fixed, fixed, fixed]);
    await all.n1.propose("ann 1.0");
    await all.n1.stop();
    await Promise.all([all.n2.stop(), all.n3.stop()]);
    const timing = { electionTimeout: 100, heartbeatInterval: 20 };
    for (const id of ["n2", "n3"]) await start(id, buggy, { timing });
    const stopped = () => troubled().filter((id) => id !== "n1");
    await until(() => stopped().length === 2);
    expect(all.n2.status().trouble).toMatch(why);
  });

  it("stops after a `stop` and a hidden change", async () => {
    const { all, start } = await cluster([fixed]);
    await all.n1.propose("ann 1.0");
    await all.n1.stop();
    await expect((await start("n1", buggy)).ready()).rejects.toThrow(why);
  });

  it("outvotes no replica that can", async () => {
    let seals = 0;
    const digest = ({ balance }: { balance: number }): string => {
      if (balance === 89) seals++;
      return String(balance);
    };
    const greedy = bank((text) => Number(BigInt(text)) + 5);
    const { all, start, disks, troubled } = await cluster([fixed, greedy, greedy]);
    for (const id of ids) await all[id].crash();
    const write = writeOf([opening, "bob 10", "ann 1.0"]);
    for (const disk of disks.values()) await storeOf(disk).write(write);
    for (const id of ["n2", "n3"]) await start(id, greedy, { digest });
    await start("n1", fixed, { digest });
    await until(() => troubled().length === 2);
    // A seal begins only after the round of the last one has ended.
    await until(async () => {
      expect(await all.n1.propose("cy 0")).toBe("paid");
      return seals >= 3;
    });
    expect((await all.n1.read()).balance).toBe(89);
    expect(troubled()).toEqual(["n2", "n3"]);
  });

  it("hands its leadership to one that can", async () => {
    const { all, start, atLeader, settled } = await cluster([fixed, fixed, fixed]);
    await all.n1.propose("ann 1.0");
    await settled();
    await all.n1.crash();
    const lively = { timing: { electionTimeout: 600_000, heartbeatInterval: 20 } };
    for (const id of ["n2", "n3"]) await start(id, fixed, lively);
    await start("n1", buggy);
    await until(() => [all.n2, all.n3].some((it) => it.status().role === "leader"));
    expect(await atLeader((it) => it.propose("bob 1"))).toBe("paid");
  });

  it("and one that meets a record of a later release says so", async () => {
    const { all, start, disks } = await cluster([fixed]);
    await all.n1.crash();
    const command = recordCommand({ id: "none", incarnations: {}, ledger: { format: 2 } });
    await storeOf(disks.get("n1")!).write(writeOf([command]));
    await start("n1", fixed);
    await until(() => all.n1.status().trouble);
    expect(all.n1.status().trouble).toContain("entry 2 is a record of a later release");
  });
});

describe("a leader", () => {
  const list = (applied: string[] = []): StateMachine<readonly string[], number> => ({
    initial: [],
    apply: (all, command) => {
      applied.push(command);
      return { state: [...all, command], response: all.length };
    },
    snapshot: JSON.stringify,
    restore: JSON.parse,
  });

  it("applies each command once, also in a burst", async () => {
    const applied: string[] = [];
    const { all } = await cluster([list(applied), list(), list()], { digest: false });
    const commands = Array.from({ length: 5000 }, (_, at) => String(at));
    expect(await Promise.all(commands.map((it) => all.n1.propose(it)))).toEqual(
      commands.map(Number),
    );
    expect(applied).toEqual(commands);
  });

  it("keeps no trace of a command that is not committed", async () => {
    const { all, network, start } = await cluster([list(), list(), list()]);
    await all.n1.propose("kept");
    await Promise.all([all.n2.read(), all.n3.read()]);
    network.isolate("n1");
    const lost = all.n1.propose("lost").catch((error) => error._tag);
    await start("n3", list(), { timing: { electionTimeout: 100, heartbeatInterval: 20 } });
    await start("n2", list(), {
      kernel: { checkQuorum: false, preVote: true },
      timing: { electionTimeout: 100, heartbeatInterval: 20 },
    });
    await until(() => [all.n2, all.n3].some((it) => it.status().role === "leader"));
    expect(all.n1.stale()).toEqual(["kept"]);
    network.reconnect("n1");
    expect(["NotLeader", "OutcomeUnknown"]).toContain(await lost);
    await until(() => all.n1.status().role === "follower" && all.n1.status().leaderId);
    await all.n1.ready();
    expect(await all.n1.read()).toEqual(["kept"]);
  });

  it("refuses no command for the room that its records take", async () => {
    const { all } = await cluster([list(), list(), list()], {
      kernel: { maxUncommittedChars: 10, maxCommandChars: 5 },
    });
    expect(await all.n1.propose("first")).toBe(0);
  });

  it.each([0, 70])(
    "whose machine changes in place after %i commands serves no lost one",
    async (count) => {
      const careless = (): StateMachine<{ all: string[] }, number> => ({
        initial: { all: [] },
        apply: (state, it) => ({
          state: { ...state },
          response: it === "" ? 0 : state.all.push(it),
        }),
        snapshot: JSON.stringify,
        restore: JSON.parse,
      });
      const { all, network, start, atLeader } = await cluster([careless(), careless(), careless()]);
      await Promise.all(Array.from({ length: count }, () => all.n1.propose("")));
      await Promise.all([all.n2.read(), all.n3.read()]);
      network.isolate("n1");
      void all.n1.propose("lost").catch(() => {});
      const timing = { electionTimeout: 100, heartbeatInterval: 20 };
      for (const id of ["n2", "n3"]) await start(id, careless(), { timing });
      await until(() => [all.n2, all.n3].some((it) => it.status().role === "leader"));
      network.reconnect("n1");
      await until(() => all.n1.status().role === "follower");
      await all.n1.ready();
      expect(all.n1.stale()).toEqual({ all: [] });
      expect(await atLeader((it) => it.read())).toEqual({ all: [] });
    },
  );

  it("that loses a command goes on, also if its snapshots tell the day", async () => {
    let day = 1;
    const dated = (): StateMachine<number, number> => ({
      initial: 0,
      apply: (count) => ({ state: count + 1, response: count + 1 }),
      snapshot: (count) => JSON.stringify({ day, count }),
      restore: (text) => JSON.parse(text).count,
    });
    const { all, network, start, atLeader } = await cluster([dated(), dated(), dated()]);
    await all.n1.propose("kept");
    await Promise.all([all.n2.read(), all.n3.read()]);
    network.isolate("n1");
    void all.n1.propose("lost").catch(() => {});
    const timing = { electionTimeout: 100, heartbeatInterval: 20 };
    for (const id of ["n2", "n3"]) await start(id, dated(), { timing });
    await until(() => [all.n2, all.n3].some((it) => it.status().role === "leader"));
    day++;
    network.reconnect("n1");
    const count = await atLeader((it) => it.propose("next"));
    await until(() => all.n1.status().trouble || all.n1.stale() >= count);
    expect(all.n1.status().trouble ?? null).toBe(null);
  });

  it("gives its machine no command before the commit", async () => {
    const inPlace = (): StateMachine<string[], number> => ({
      initial: [],
      apply: (all, command) => ({ state: all, response: all.push(command) }),
      snapshot: JSON.stringify,
      restore: JSON.parse,
    });
    const { all, network, errors } = await cluster([inPlace(), inPlace(), inPlace()]);
    await all.n1.propose("kept");
    await all.n1.propose("kept too");
    network.isolate("n1");
    const { lastIndex } = all.n1.status();
    void all.n1.propose("not committed").catch(() => {});
    await until(() => all.n1.status().lastIndex > lastIndex);
    expect(all.n1.stale()).toEqual(["kept", "kept too"]);
    expect(errors).toEqual([]);
  });
});
