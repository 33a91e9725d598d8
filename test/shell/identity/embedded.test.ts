/** The identity of embedded servers: after a restore, and in a cluster that has no id yet. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { initialDurable, kernelConfig, mayCampaign, recover } from "../../../kernel/index.ts";
import { checksumOf } from "../../../shell/base/checksum.ts";
import { meet, started } from "../../../shell/identity/admission.ts";
import { AdmissionController } from "../../../shell/identity/admission-controller.ts";
import { restoreBackup, saveBackup, startServer } from "../../../shell/index.ts";
import { fullParticipation, next, whyNot } from "../../../shell/participation/participation.ts";
import {
  continuedAbove,
  openSession,
  sessionCommand,
  withSessions,
} from "../../../state-machine/index.ts";
import { suiteFolder } from "../../tools/folders.ts";
import { owned, sum } from "../api/servers.ts";

const folder = suiteFolder();

const machine = withSessions({ ...sum, afterRestore: continuedAbove }, { maxSessions: 2 });
const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };
const start = async (cluster: string) => {
  const place = {
    id: "n1",
    cluster,
    members: { n1: "127.0.0.1:0" },
    dataDir: join(folder, cluster),
  };
  const server = owned(
    await startServer({
      ...place,
      machine,
      timing: { electionTimeout: 50 },
      kernel: { maxCommandChars: 40 },
    }),
  );
  await server.ready();
  return server;
};

it("a restore closes all sessions, and the machine's own counter continues above the old", async () => {
  const opened = machine.apply(machine.initial, openSession, 1).state;
  const data = new TextEncoder().encode(machine.snapshot(opened));
  const file = join(folder, "backup");
  await saveBackup(file, "old", { lastIndex: 2, lastTerm: 1, configuration: bootstrap }, data);
  await restoreBackup(file, {
    directory: join(folder, "new"),
    cluster: "new",
    server: "n1",
    founding: bootstrap,
  });
  const floor = Date.now() * 1000;
  const server = await start("new");
  const { client } = (await server.propose(openSession)) as { client: number };
  expect(client).toBeGreaterThan(floor);
  // The second was opened after the backup.
  for (const old of [1, 2]) {
    expect(await server.propose(sessionCommand(old, 1, "1"))).toMatchObject({ reason: "expired" });
  }
  expect(await server.propose(sessionCommand(client, 1, "1"))).toMatchObject({ response: client });
  const text = machine.snapshot(await server.read());
  expect(machine.snapshot(machine.restore(text))).toBe(text);
  await expect(server.propose("1".repeat(41))).rejects.toMatchObject({ reason: "too-large" });
  await server.stop();
});

it("the record for `afterRestore` stays due when another record is applied before it", () => {
  const controller = new AdmissionController(
    {
      ...{ fail: () => {}, isRemoved: () => false, log: () => {}, exclude: () => {} },
      store: { read: () => ({ peers: {} }), write: () => {} },
      own: () => ({ directory: "d", run: "r", found: 1, writes: 1 }),
      wallClock: () => 0,
    },
    { id: "n1", bootstrapMembers: ["n1"], bootstrapHash: "n1", isAlone: true },
    "monday",
  );
  controller.configured(bootstrap);
  controller.applied({ id: "r", incarnations: {}, ledger: {} });
  const due = controller.due(false);
  expect(due).toEqual({ id: "r", incarnations: {}, floor: expect.any(Number) });
  controller.applied(due!);
  expect(controller.due(true)).toBeNull();
});

it("a leader without an id takes that of a member, and binds only who is there", () => {
  let now = 0;
  const dataOf = (id: string) => ({ directory: `d-${id}`, run: `r-${id}`, found: 5, writes: 5 });
  const controller = new AdmissionController(
    {
      ...{ fail: () => {}, isRemoved: () => false, log: () => {}, exclude: () => {} },
      store: { read: () => ({ peers: {} }), write: () => {} },
      own: () => dataOf("n2"),
      wallClock: () => now,
    },
    { id: "n2", bootstrapMembers: [], bootstrapHash: "", isAlone: false },
    null,
  );
  controller.configured({ ...bootstrap, voters: ["n1", "n2"] });
  const cluster = { id: "first", incarnations: { n1: "d-n1" }, isLogged: false };
  controller.meet("n1", { data: dataOf("n1"), identity: { cluster, isMember: true } });
  expect(controller.due(true)).toEqual({ id: "first", incarnations: { n1: "d-n1", n2: "d-n2" } });
  now = 5000;
  expect(controller.due(true)).toBeNull();
});

it("a bootstrap member added to a running cluster does not campaign with its own members", () => {
  const voters = ["n1", "n2", "n3"];
  const controller = new AdmissionController(
    {
      ...{ fail: () => {}, isRemoved: () => false, log: () => {}, exclude: () => {} },
      store: { read: () => ({ peers: {} }), write: () => {} },
      own: () => ({ directory: "d2", run: "r2", found: 1, writes: 1 }),
      wallClock: () => 0,
    },
    {
      id: "n2",
      bootstrapMembers: voters,
      bootstrapHash: "three",
      isAlone: false,
    },
    null,
  );
  const cluster = { id: "first", incarnations: { n1: "d1" }, isLogged: false };
  const data = { directory: "d1", run: "r1", found: 5, writes: 5 };
  controller.meet("n1", { data, identity: { cluster, isMember: true } });
  const durable = controller.starting(initialDurable({ ...bootstrap, voters }));
  const { state } = recover(kernelConfig("n2"), durable);
  const isOpen = whyNot(controller.facts.reduce(next, fullParticipation), "receive") === null;
  expect([isOpen, mayCampaign(state, "n2")]).toEqual([true, false]);
});

it("one contradicting leader is refused, and a quorum of them quarantines", () => {
  const controller = new AdmissionController(
    {
      ...{ fail: () => {}, isRemoved: () => false, log: () => {}, exclude: () => {} },
      store: { read: () => ({ peers: {} }), write: () => {} },
      own: () => ({ directory: "d1", run: "r1", found: 5, writes: 5 }),
      wallClock: () => 0,
    },
    { id: "n1", bootstrapMembers: [], bootstrapHash: "", isAlone: false },
    null,
  );
  controller.configured({ ...bootstrap, voters: ["n1", "n2", "n3"] });
  const isEnough = ["n2", "n2", "n3"].map((id) => controller.refusesLeader(id, "it contradicts"));
  expect(isEnough).toEqual([true, true, false]);
});

it("late credentials of a peer's last run raise no alarm, unlike those of a copy", () => {
  const controller = new AdmissionController(
    {
      ...{ fail: () => {}, isRemoved: () => false, log: () => {}, exclude: () => {} },
      store: { read: () => ({ peers: {} }), write: () => {} },
      own: () => ({ directory: "d1", run: "r1", found: 5, writes: 5 }),
      wallClock: () => 0,
    },
    { id: "n1", bootstrapMembers: [], bootstrapHash: "", isAlone: false },
    null,
  );
  controller.configured({ ...bootstrap, voters: ["n1", "n2", "n3"] });
  const last = { directory: "d2", run: "a", found: 1, writes: 5, earlier: [] };
  const current = { ...last, run: "b", found: 5, writes: 9, earlier: [{ run: "a", found: 1 }] };
  const meet = (data: typeof current) =>
    controller.meet("n2", { data, identity: { isMember: true } });
  expect(meet(current)).toBeNull();
  expect(meet(last)).not.toBeNull();
  expect(controller.alarms).toEqual([]);
  meet({ ...current, run: "c", writes: 5 });
  expect(controller.alarms).toEqual([
    { code: "refused-peer", message: expect.stringContaining("old copy") },
  ]);
});

it("a counter that is ahead of the clock still jumps", () => {
  expect(continuedAbove(2 ** 50, 2 ** 45)).toBe(2 ** 50 + 2 ** 40);
});

it("a server refuses the identity file of a later release", async () => {
  await (await start("later")).stop();
  const path = join(folder, "later", "peers.json");
  const text = readFileSync(path, "utf8").trim().slice(23).replace('"format":3', '"format":4');
  writeFileSync(path, `${checksumOf(text)} ${text}\n`);
  await expect(start("later")).rejects.toThrow("peers.json: its format is 4, not 3");
});

it("only a new run with fewer writes has an old copy", () => {
  let self = started({
    ...{ id: "n1", bootstrapMembers: [], bootstrapHash: "", isAlone: false },
    data: { directory: "d1", run: "r1", found: 5, writes: 5 },
    stored: { peers: {} },
  });
  const refusalOf = (change: object) => {
    const data = { directory: "d", run: "1", found: 1, writes: 10, ...change };
    const { next, refusal } = meet(self, { id: "n2", data, identity: { isMember: true } });
    self = next;
    return refusal?.reason;
  };
  expect(refusalOf({})).toBeUndefined();
  // Its hello was on its way for long.
  expect(refusalOf({ writes: 5 })).toBeUndefined();
  expect(refusalOf({ run: "2", found: 11, writes: 12 })).toBeUndefined();
  expect(refusalOf({ run: "3", found: 11, writes: 50 })).toContain("lacks 1 writes");
  expect(refusalOf({ directory: "e", found: 99 })).toContain("another data");
});
