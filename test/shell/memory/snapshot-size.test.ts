/** A server warns of a snapshot that is too large for its heap, however it came by that snapshot. */
import { readdirSync } from "node:fs";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { startServer } from "../../../shell/index.ts";
import { HEAP_PER_SNAPSHOT_BYTE } from "../../../shell/memory/heap-rule.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";

const FITS = Math.floor(2 ** 20 / HEAP_PER_SNAPSHOT_BYTE);

// The server reads its limit from the flag, which does not change the heap of a running process.
beforeEach(() => void vi.stubEnv("NODE_OPTIONS", "--max-old-space-size=1"));
afterEach(() => void vi.unstubAllEnvs());

/** `events` has the warnings about snapshots, and the calls of `restore`. */
async function start(id: string, members: Record<string, string>, dataDir = newFolder()) {
  const events: string[] = [];
  const warn = (text: string, fields: object) => "snapshotBytes" in fields && events.push(text);
  const machine = {
    initial: 0,
    apply: (_: number, command: string) => ({ state: Number(command), response: null }),
    snapshot: (size: number) => "x".repeat(size),
    restore: (text: string) => {
      events.push("restore");
      return text.length;
    },
  };
  const logger = { info: () => {}, warn, error: () => {} };
  const options = { id, cluster: "test", members, dataDir, machine, logger, join: id !== "n1" };
  const server = await startServer({
    ...options,
    create: readdirSync(dataDir).length === 0,
    checkSnapshots: false,
    maxStateBytes: Infinity,
  });
  onTestFinished(() => server.stop());
  const grow = async (size: number) => {
    await server.session().propose(String(size));
    await server.takeSnapshot();
  };
  const metric = () => Number(/^quorate_heap_snapshot_bytes (\d+)/m.exec(server.metrics())?.[1]);
  return { server, events, grow, metric };
}

const WARNING = expect.stringMatching(/too large for its 1 MiB of heap.* at least 2 MiB of heap/);

it("warns when it makes such a snapshot, and before it restores one at a start or from a leader", async () => {
  const [port, dataDir] = [await freePort(), newFolder()];
  const [n1, n2] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
  const first = await start("n1", { n1 }, dataDir);
  // A snapshot also has a header, and the sessions.
  await first.grow(FITS - 2000);
  expect(first.metric()).toBeGreaterThan(FITS - 2000);
  expect(first.events).not.toContainEqual(WARNING);
  await first.grow(FITS + 1);
  expect(first.events).toContainEqual(WARNING);
  await first.server.stop();

  const second = await start("n1", { n1 }, dataDir);
  expect(second.events.slice(0, 2)).toEqual([WARNING, "restore"]);
  expect(second.metric()).toBe(first.metric());

  const follower = await start("n2", { n1, n2 });
  await second.server.addMember("n2", n2, { learner: true });
  await until(() => follower.events.includes("restore"));
  expect(follower.events).toEqual([WARNING, "restore"]);
  expect(follower.metric()).toBe(first.metric());

  await second.grow(1);
  expect(second.metric()).toBeLessThan(2000);
});
