/** Concurrent calls between 0.5.0, which knows no batches, and this tree, over TCP. */
import { join } from "node:path";
import { beforeAll, expect, it, vi } from "vitest";
import type * as Shell from "../../shell/index.ts";
import { owned, sum } from "../shell/embed/servers.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { exportSources, REPOSITORY } from "./clone.ts";

const earlier = suiteFolder();
beforeAll(() => exportSources("0e11c4f6", earlier));

/** It counts commands, and echoes each. */
const machine = {
  ...sum,
  check: (command: string) => (command === "bad" ? "it is bad" : null),
  apply: (count: number, command: string) => {
    if (command === "throw") throw new Error("it throws");
    return { state: count + 1, response: command };
  },
};

it("each call runs once and gets its own answer, whichever release leads", async () => {
  const members: Record<string, string> = {};
  for (const id of ["n1", "n2", "n3"]) members[id] = `127.0.0.1:${await freePort()}`;
  const timing = { electionTimeout: 3000 };
  const common = { cluster: "c", members, machine, timing, forwardProposals: true };
  const start = async (root: string, id: string) => {
    const { startServer }: typeof Shell = await import(join(root, "shell/index.ts"));
    return owned(await startServer({ ...common, id, dataDir: newFolder() }));
  };
  const old = await start(earlier, "n1");
  const all = [old, await start(REPOSITORY, "n2"), await start(REPOSITORY, "n3")] as const;
  let count = 0;
  const burst = async (door: Pick<typeof old, "propose">): Promise<void> => {
    const good = Array.from({ length: 50 }, () => `${count++}`);
    const calls = ["bad", "throw", ...good].map((it) => door.propose(it).catch(({ _tag }) => _tag));
    expect(await Promise.all(calls)).toEqual(["Refused", "MachineFailed", ...good]);
  };
  const received = (server: typeof old) =>
    Number(/^\w[^\n]*requests_received.* (\d+)$/m.exec(server.metrics())?.[1] ?? 0);
  for (const leader of [old, all[1], old, all[1]]) {
    await vi.waitUntil(async () => {
      await Promise.allSettled(all.map((it) => it.transfer(leader.id)));
      return all.every((it) => it.status().leaderId === leader.id);
    }, 60_000);
    await Promise.all(all.flatMap((it) => [burst(it), burst(it.session())]));
    const before = received(leader);
    await burst(all[2].session());
    expect(received(leader) - before).toBe(leader === old ? 52 : 1);
  }
  for (const server of all) expect(await server.read()).toBe(count);
});
