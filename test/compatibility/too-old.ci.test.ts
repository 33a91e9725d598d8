/** A real member of a release before the latest is refused, and no data is harmed. */
import { join } from "node:path";
import * as today from "quorate/shell";
import { expect, it } from "vitest";
import { owned } from "../shell/api/servers.ts";
import { newFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { checkoutAt, importEntry } from "./checkout.ts";
import { exportSources } from "./clone.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { notesOptions } from "./embedded-machines.ts";

type Server = today.EmbeddedServer<unknown, number>;

/** Waits for the alarm about n3, and checks that it names both ways to upgrade. */
async function expectAlarm(server: Server): Promise<void> {
  const alarm = () => server.status().alarms?.find((it) => it.includes("[wrong-release]"));
  await until(alarm);
  for (const part of [/\bn3\b/, /stop all servers/, /first upgrade .*to \d+\.\d+\.\d+/])
    expect(alarm()).toMatch(part);
}

/** Any server may lead. A note may run twice, but must not get lost. */
function propose(servers: readonly Server[], note: string): Promise<void> {
  const leader = () => servers.find((it) => it.status().role === "leader");
  return until(() =>
    leader()
      ?.propose(note)
      .catch(() => false),
  );
}

it.each([
  ["0.2.0", "9b76834"],
  ["0.8.0", "0f6911d"],
])("a member of %s gets no vote and no entry, and is upgraded later", async (_, commit) => {
  const [root, folder, members] = [newFolder(), newFolder(), await freeMembers()];
  exportSources(commit, root);
  const old = await importEntry<typeof today>(checkoutAt(root), "quorate/shell");
  const start = async (shell: typeof today, id: string, electionTimeout = 1000) => {
    const options = notesOptions(shell, "memory", join(folder, id), { version: 0 });
    const timing = { electionTimeout, heartbeatInterval: 50 };
    const logger = { info() {}, warn() {}, error() {} };
    return owned(await shell.startServer({ ...options, id, members, timing, logger }));
  };
  const storedBy = async (id: string) => (await today.readStored(join(folder, id, "data"))).durable;
  const NEVER = 600_000;

  // Only n3 campaigns. So it leads, and ends with the longest log.
  const first = [await start(old, "n1", NEVER), await start(old, "n2", NEVER)];
  const leader = await start(old, "n3");
  await propose([leader], "before");
  for (const server of first) await server.ready();
  for (const server of [...first, leader]) await server.crash();
  const before = await storedBy("n3");

  // One vote would elect n3.
  const voter = await start(today, "n1", NEVER);
  const candidate = await start(old, "n3", 200);
  await expectAlarm(voter);
  await until(() => candidate.status().role !== "follower");
  for (const server of [candidate, voter]) await server.crash();
  expect(await storedBy("n3")).toEqual(before);
  expect(await storedBy("n1")).toMatchObject({ currentTerm: before.currentTerm });

  // n3 returns to a leader that has entries for it.
  const upgraded = [await start(today, "n1"), await start(today, "n2")];
  await propose(upgraded, "without");
  const returned = await start(old, "n3", 200);
  for (const server of upgraded) await expectAlarm(server);
  await propose(upgraded, "beside");
  await returned.crash();
  expect(await storedBy("n3")).toEqual(before);

  const all = [...upgraded, await start(today, "n3")];
  await propose(all, "after");
  for (const server of all) {
    await server.ready();
    const notes = new Set((await server.read()) as string[]);
    expect([...notes]).toEqual(["before@0", "without@0", "beside@0", "after@0"]);
  }
  await until(() => all.every((it) => !it.status().alarms?.length));
});
