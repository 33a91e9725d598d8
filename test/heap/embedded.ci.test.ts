/** A full server refuses a state beyond its limit, and nothing else. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { backupServer, startServer } from "../../shell/index.ts";
import { freeMembers } from "../compatibility/embedded-fixtures.ts";
import { owned } from "../shell/api/servers.ts";
import { newFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { documents, FULL, LIMIT, put, room, sizeOf, times } from "./documents.ts";

function site(members: Record<string, string> = { n1: "127.0.0.1:0" }) {
  const folder = newFolder();
  const errors: string[] = [];
  const logger = { info() {}, warn() {}, error: (text: string) => errors.push(text) };
  const started = new Set<string>();
  async function start(id = "n1", more = {}) {
    const create = started.size < started.add(id).size;
    const common = { cluster: "c", members, machine: documents, logger, ...room };
    return owned(await startServer({ ...common, id, dataDir: join(folder, id), create, ...more }));
  }
  return { folder, errors, start };
}

it("a state just below the limit takes a flood of commands through any member", async () => {
  const { errors, start } = site(await freeMembers());
  const all = await Promise.all(["n1", "n2", "n3"].map((id) => start(id)));
  await Promise.all(all.map((it) => it.ready()));
  const sessions = times(30, (at) => all[at % 3]!.session());
  for (let round = 0; round < 10; round++)
    await Promise.all(sessions.map((it, at) => it.propose(put(at))));
  expect([await all[0]!.read(sizeOf), errors]).toEqual([30, []]);
  expect(all[0]!.status().snapshotIndex).toBeGreaterThan(0);
});

it("a flood stops near the limit, also after a restart, until the state has shrunk", async () => {
  const { folder, errors, start } = site();
  let server = await start();
  await server.ready();
  const ends = await Promise.allSettled(times(500, (at) => server.propose(put(at))));
  const refusals = ends.flatMap((it) => (it.status === "rejected" ? it.reason : []));
  const stored = ends.length - refusals.length;
  expect(stored * 1000).toSatisfy((it: number) => it > 0.95 * LIMIT && it < 1.3 * LIMIT);
  for (const it of refusals) expect(it.message).toMatch(FULL);
  expect(errors).toEqual([expect.stringMatching(FULL)]);
  await backupServer(join(folder, "backup"), server, { cluster: "c", machine: documents });
  await server.takeSnapshot();
  await server.stop();

  server = await start();
  await server.ready();
  expect(await server.read(sizeOf)).toBe(stored);
  await expect(server.session().propose(put("more"))).rejects.toThrow(FULL);
  await Promise.all(times(30, (at) => server.session().propose(`delete ${at}`)));
  await until(async () => (await server.propose(put("more")).catch(() => "refused")) === null);
  await Promise.allSettled(times(100, (at) => server.propose(put(at))));
  await server.stop();

  server = await start("n1", { maxStateBytes: 2 * LIMIT });
  await server.ready();
  await server.propose(put("last"));
});

it("a log that failing snapshots keep is bounded, and goes with their cause", async () => {
  const server = await site().start();
  await server.ready();
  await server.propose("spoil bad");
  const ends = await Promise.allSettled(times(200, () => server.propose(put(0))));
  expect(Object(ends.at(-1)).reason.message).toContain("is full: its snapshots fail");
  expect(server.status().lastIndex).toBeLessThan(80);
  await server.propose("delete bad");
  await until(async () => (await server.propose(put(0)).catch(() => "refused")) === null);
  expect(server.status().alarms).toBeUndefined();
});
