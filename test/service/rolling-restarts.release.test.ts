/** A deploy fails no call. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import type { Address } from "../../service/machines/cluster.ts";
import { until } from "../tools/until.ts";
import { cleanUp, clientOf, freeAddress, inOrder, newFolder, runStoppable } from "./in-process.ts";

afterEach(cleanUp);

test.each([3, 5])("ten rolling restarts of %i voters fail no call of the client", async (size) => {
  const members: Record<string, Address> = {};
  for (let at = 1; at <= size; at++) members[`n${at}`] = await freeAddress();
  const timing = { electionTimeout: 1000, heartbeatInterval: 50 };
  const start = async (id: string, dataDir = newFolder()) => {
    return { id, dataDir, ...(await runStoppable(id, members, { dataDir, timing })) };
  };
  const servers = await Promise.all(Object.keys(members).map((id) => start(id)));
  const services = () => servers.map(({ service }) => service);
  const client = clientOf(services(), 60_000);
  let count = 0;
  let isOver = false;
  const load = async (): Promise<void> => {
    for (; !isOver; await sleep(30)) {
      await client.increment("n");
      // These share a batch.
      await Promise.all([1, 2, 3].map(() => client.increment("n")));
      count += 4;
      expect((await client.get("n"))?.value).toBe(`${count}`);
    }
  };
  const deploy = async (): Promise<void> => {
    for (let round = 0; round < 10; round++) {
      const before = count;
      await until(() => count > before);
      const [leader, follower] = await inOrder(services());
      const at = services().indexOf(round % 3 === 2 ? follower : leader);
      const { id, dataDir, stop } = servers[at] as (typeof servers)[number];
      await stop();
      servers[at] = await start(id, dataDir);
    }
    isOver = true;
  };
  await Promise.all([load(), deploy()]);
});
