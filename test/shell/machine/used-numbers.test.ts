/** A command of `withSessions` that has thrown never runs again. */

import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { Schema } from "effect";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type LocalCluster, sqliteMachine } from "../../../shell/index.ts";
import { ledgerCommand, type OutcomeRecord } from "../../../shell/machine/ledger.ts";
import { Monitor } from "../../../shell/machine/monitor.ts";
import { Replica } from "../../../shell/machine/replica.ts";
import { reportToSend } from "../../../shell/transport/peer-release.ts";
import { ReportSchema } from "../../../shell/transport/schema.ts";
import { openSession, type Sessions, withSessions } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { settled, virtualCluster } from "../api/virtual-time.ts";

type Till = { isOpen: boolean; paid: number; tries: number };
type State = Sessions<Till> | DatabaseSync;
type Cluster = LocalCluster<State, unknown>;

const options = { maxSessions: 5 };

/** "pay" fails until "unlock" has run. In place, each failure leaves a change behind. */
function step(state: Till, command: string, isFixed = false) {
  if (command === "unlock") state.isOpen = true;
  else if (state.isOpen || isFixed) state.paid++;
  else throw new Error(`locked at try ${++state.tries}`);
  return { state, response: state.paid };
}

const inPlace = (isFixed = false) => ({
  initial: { isOpen: false, paid: 0, tries: 0 },
  apply: (state: Till, command: string) => step(state, command, isFixed),
});

const KINDS = {
  "in place": () => () => withSessions(inPlace(), options),
  immutable: () => () => {
    const apply = (state: Till, command: string) => step({ ...state }, command);
    return withSessions({ ...inPlace(), apply, isImmutable: true }, options);
  },
  "on disk": () => {
    const folder = newFolder();
    return (id: string) =>
      sqliteMachine({
        file: join(folder, `${id}.db`),
        schema: `CREATE TABLE it (json); INSERT INTO it VALUES ('{"paid":0,"tries":0}')`,
        apply(db, command) {
          const { state, response } = step(rowOf(db), command);
          db.prepare("UPDATE it SET json = ?").run(JSON.stringify(state));
          return response;
        },
        sessions: options,
      });
  },
};

const rowOf = (db: DatabaseSync): Till =>
  JSON.parse(db.prepare("SELECT json FROM it").get()!["json"] as string);
const innerOf = (state: State) => ("machine" in state ? state.machine : rowOf(state));
const outcomeOf = (call: Promise<unknown>) => settled(call.catch(String));
const statesOf = ({ servers }: Cluster) =>
  settled(Promise.all(servers.map((it) => it.read(innerOf))));
const saying = (...texts: string[]) => texts.map((it) => expect.stringContaining(it));

async function withTwoSessions(make: object) {
  const cluster = await virtualCluster<State>(make);
  for (const _ of [1, 2]) await settled(cluster.propose(openSession));
  return cluster;
}

async function restart(cluster: Cluster) {
  await settled(cluster.stop());
  await settled(cluster.startAll());
  await settled(Promise.all(cluster.servers.map((it) => it.ready())));
}

describe.each(Object.entries(KINDS))("a machine that is %s", (kind, machines) => {
  it("gives each retry the first failure, through restarts and snapshots", async () => {
    const cluster = await withTwoSessions(machines());
    const pay = () => outcomeOf(cluster.propose("session 1 1 pay"));
    const burst = [1, 2, 3].map(() => cluster.propose("session 1 1 pay").catch(String));
    const outcomes = await settled(Promise.all(burst));
    await settled(cluster.propose("session 2 1 unlock"));
    outcomes.push(await pay());
    await restart(cluster);
    outcomes.push(await pay());
    await statesOf(cluster);
    await settled(Promise.all(cluster.servers.map((it) => it.takeSnapshot())));
    await restart(cluster);
    outcomes.push(await pay());
    expect(outcomes[0]).toMatch(/^MachineFailed: .* at entry \d+: locked at try 1$/);
    expect(outcomes).toEqual(Array(6).fill(outcomes[0]));

    expect(await outcomeOf(cluster.propose("session 1 2 pay"))).toMatchObject({ response: 1 });
    const tries = kind === "in place" ? 1 : 0;
    expect(await statesOf(cluster)).toEqual(Array(3).fill({ isOpen: true, paid: 1, tries }));
    expect(cluster.servers.flatMap((it) => it.status().alarms ?? [])).toEqual([]);
  });

  it("keeps the message of the outcome record, which may be shorter than that of the throw", async () => {
    const { dueRecords } = Replica.prototype;
    const spy = vi.spyOn(Replica.prototype, "dueRecords");
    onTestFinished(() => spy.mockRestore());
    const cut = (it: OutcomeRecord) =>
      it.failure && { ...it.failure, message: it.failure.message.slice(1) };
    spy.mockImplementation(function (this: never, ...given) {
      return dueRecords.apply(this, given).map((it) => ({ ...it, failure: cut(it) }));
    });
    const cluster = await withTwoSessions(machines());
    const first = await outcomeOf(cluster.propose("session 1 1 pay"));
    spy.mockRestore();
    expect(await outcomeOf(cluster.propose("session 1 1 pay"))).toBe(first);
    expect(new Set((await statesOf(cluster)).map((it) => it.tries)).size).toBe(1);
  });

  it("restarts right after a failure, and remembers it while a member is down", async () => {
    const cluster = await withTwoSessions(machines());
    const first = await outcomeOf(cluster.propose("session 1 1 pay"));
    await statesOf(cluster);
    await settled(cluster.stop());
    await settled(Promise.all([cluster.start("a"), cluster.start("b")]));
    const second = await outcomeOf(cluster.propose("session 2 1 pay"));
    expect(await outcomeOf(cluster.propose("session 1 1 pay"))).toBe(first);
    expect(await outcomeOf(cluster.propose("session 2 1 pay"))).toBe(second);
  });
});

it("a rebuild after a fix keeps the failure", async () => {
  let isFixed = false;
  const cluster = await withTwoSessions(() => withSessions(inPlace(isFixed), options));
  const failure = await outcomeOf(cluster.propose("session 1 1 pay"));
  isFixed = true;
  await restart(cluster);
  expect(await outcomeOf(cluster.propose("session 1 1 pay"))).toBe(failure);
  expect(await statesOf(cluster)).toMatchObject(Array(3).fill({ paid: 0 }));
});

it("a wrapper that throws before the sessions runs once, and uses up no number", async () => {
  const cluster = await withTwoSessions(() => {
    const sessions = withSessions(inPlace(true), options);
    const apply: typeof sessions.apply = (state, text, index) => {
      if (text.endsWith("pay") && state.machine.tries++ === 0) throw new Error("not yet");
      return sessions.apply(state, text, index);
    };
    return { ...sessions, apply };
  });
  expect(await outcomeOf(cluster.propose("session 1 1 pay"))).toContain("not yet");
  expect(await outcomeOf(cluster.propose("session 1 1 pay"))).toMatchObject({ response: 1 });
  expect(await statesOf(cluster)).toMatchObject(Array(3).fill({ tries: 2 }));
});

it("beside a member of 0.10.0 a retry runs again, and so it replays", async () => {
  const { reported } = Monitor.prototype;
  const old = vi.spyOn(Monitor.prototype, "reported");
  onTestFinished(() => old.mockRestore());
  old.mockImplementation(function (this: never, state, peer, report, now) {
    reported.call(this, state, peer, { ...report, ledgerFormat: 3 }, now);
  });
  const cluster = await withTwoSessions(KINDS["in place"]());
  const pay = () => outcomeOf(cluster.propose("session 1 1 pay"));
  expect([await pay(), await pay()]).toEqual(saying("try 1", "try 2"));
  old.mockRestore();
  await restart(cluster);
  expect([await pay(), await pay()]).toEqual(saying("try 3", "try 3"));
  expect(await statesOf(cluster)).toMatchObject(Array(3).fill({ tries: 3 }));
});

it("a report over TCP says which records its server can read", () => {
  const outcomes = { after: 0, upTo: 0, needs: 0, source: "a", isBrief: false };
  const report = { run: "a", confirmed: 0, health: "sound", version: 0, outcomes } as const;
  const sent = reportToSend({ ...report, ledgerFormat: 4 }, false);
  expect(Schema.decodeUnknownSync(ReportSchema)(sent).ledgerFormat).toBe(4);
});

it("only an outcome record that uses up a number has a format at which 0.10.0 halts", () => {
  const formatOf = (usesNumber?: boolean) => {
    const record = { after: 1, upTo: 2, failure: { message: "", isExhausted: false, usesNumber } };
    return /"format":(\d)/.exec(ledgerCommand("id", { kind: "checkpoint", verdict: record }))?.[1];
  };
  expect([formatOf(undefined), formatOf(true)]).toEqual(["1", "4"]);
});
