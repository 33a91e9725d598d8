/** The version of a machine comes into force by a record, once all members have it. */

import { expect, it } from "vitest";
import { type StateMachine, withSessions } from "../../../state-machine/index.ts";
import { until } from "../../tools/until.ts";
import { cluster } from "./cluster.ts";

/** It notes the version that was in force at each command. */
const machine = (version?: number): StateMachine<readonly number[], number> => ({
  initial: [],
  version,
  apply: (all, _, __, inForce = -1) => ({ state: [...all, inForce], response: inForce }),
  snapshot: JSON.stringify,
  restore: JSON.parse,
});
const needs =
  /version 2 of the machine is in force, and this one has version 1.*version 2 or a later one/;

it("is raised after the last member's upgrade, and replays keep the old one", async () => {
  const { all, start, atLeader, troubled } = await cluster(Array(4).fill(machine()), {}, ["n4"]);
  const propose = () => atLeader((it) => it.propose("x"));
  for (const id of ["n3", "n2"]) {
    await (await start(id, machine(2))).ready();
    expect(await propose()).toBe(0);
  }
  for (const id of ["n1", "n2", "n3"]) await start(id, machine(2));
  expect(await propose()).toBe(0);
  await start("n4", machine(1));
  await until(() => all.n1.status().machineVersion === 1);
  expect(await propose()).toBe(1);
  await start("n4", machine(2));
  await until(() => all.n1.status().machineVersion === 2);
  expect(await propose()).toBe(2);
  await (await start("n2", machine(3))).ready();
  expect([await all.n2.read(), troubled()]).toEqual([[0, 0, 0, 1, 2], []]);
});

it("may be rolled back until it is in force", async () => {
  const { all, start, troubled } = await cluster([machine(1), machine(1), machine(2)]);
  await until(() => all.n1.status().machineVersion === 1);
  await all.n1.propose("x");
  await (await start("n3", machine(1))).ready();
  expect([await all.n3.read(), troubled()]).toEqual([[1], []]);
});

it("stops a server that lacks it, by the log or a snapshot, until it has it", async () => {
  const { all, start, errors } = await cluster([machine(2), machine(2), machine(2)]);
  await until(() => all.n1.status().machineVersion === 2);
  await all.n1.propose("x");
  await start("n3", machine(1));
  await until(() => all.n3.status().trouble);
  expect(all.n3.status().trouble).toMatch(needs);
  await (await start("n3", machine(2))).ready();
  await all.n3.read();
  for (const server of [all.n1, all.n3]) await server.takeSnapshot();
  await all.n1.propose("x").then(() => all.n3.read());
  await expect(start("n3", machine(1))).rejects.toThrow(needs);
  await start("n3", machine(2));
  await start("n9", machine(1));
  await all.n1.changeMembers({ voters: ["n1", "n2", "n3"], learners: ["n9"] });
  await until(() => errors.some((it) => it.startsWith("n9") && needs.test(it)));
  await (await start("n9", machine(2))).ready();
  await all.n1.propose("x");
  for (const server of [all.n3, all.n9]) expect(await server.read()).toEqual([2, 2, 2]);
});

it("reaches a machine inside sessions", async () => {
  const { all } = await cluster([withSessions(machine(4), { maxSessions: 1 })]);
  await all.n1.propose("open-session");
  expect(await all.n1.propose("session 1 1 x")).toEqual({ kind: "answered", response: 4 });
});

it.each([1.5, -1, "1.2.0"])("of %s is the program's own, and the log says so", async (version) => {
  const { all, errors } = await cluster([machine(version as never)]);
  expect(await all.n1.propose("x")).toBe(0);
  expect(errors).toEqual([expect.stringContaining("no whole number")]);
});

it("stays in force under a leader that starts while a member is down", async () => {
  const { all, start } = await cluster([machine(2), machine(2), machine(2)]);
  await until(() => all.n1.status().machineVersion === 2);
  await all.n3.crash();
  await all.n1.crash();
  for (const id of ["n2", "n1"]) await start(id, machine(2));
  await all.n1.ready();
  expect(await all.n1.propose("x")).toBe(2);
});
