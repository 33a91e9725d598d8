/** The nemesis understands the events that real servers log. */
import { expect, it } from "vitest";
import { cluster } from "../shell/machine/cluster.ts";
import { until } from "../tools/until.ts";
import { adviceOf, eventLogger, hasLed, isComplaint, type LogEvent, peersOf } from "./events.ts";

const machine = (version: number) => ({
  initial: 0,
  version,
  apply: (count: number) => ({ state: count + 1, response: count }),
  snapshot: JSON.stringify,
  restore: JSON.parse,
});

async function logging(...machines: ReturnType<typeof machine>[]) {
  const events: LogEvent[] = [];
  const logger = eventLogger((it) => events.push(it));
  return { events, ...(await cluster(machines, { logger })) };
}

it("blames the server that refuses a snapshot, and not the leader that quotes it", async () => {
  const { all, start, events } = await logging(machine(2));
  await until(() => all.n1.status().machineVersion === 2);
  await all.n1.propose("x");
  await all.n1.takeSnapshot();
  await start("n9", machine(1));
  await all.n1.changeMembers({ voters: ["n1"], learners: ["n9"] });
  await until(() => events.some((it) => it.server === "n1" && it.code === "wrong-machine"));
  const complaints = events.filter(isComplaint);
  expect(new Set(complaints.map((it) => it.server))).toEqual(new Set(["n9"]));
  expect([peersOf(complaints[0]!), adviceOf(complaints[0]!)]).toEqual([["n1"], { version: 2 }]);
});

it("finds the leader whose code a stopped replica asks for", async () => {
  const apply = () => {
    throw new Error("too new");
  };
  const { all, events } = await logging(machine(0), machine(0), { ...machine(0), apply });
  await all.n1.propose("x");
  await until(() => events.some(isComplaint));
  const complaint = events.find(isComplaint)!;
  const logOf = (id: string) => events.filter(({ server }) => server === id);
  const leaders = ["n1", "n2", "n3"].filter((id) => hasLed(logOf(id), adviceOf(complaint)));
  expect([complaint.server, leaders]).toEqual(["n3", ["n1"]]);
});
