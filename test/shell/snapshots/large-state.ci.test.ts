import { expect, it } from "vitest";
import { z } from "zod";
import { startServer } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { owned } from "../api/servers.ts";

it("a typed machine's snapshot has one state, although commands change that in place", async () => {
  const dataDir = newFolder();
  const start = async () => {
    const machine = {
      command: z.null(),
      initial: { first: 0, ballast: Array(30_000).fill("v".repeat(100)), last: 0 },
      apply: (state: { first: number; last: number }) => {
        state.first++;
        return { state, response: ++state.last };
      },
    };
    const alone = { id: "n1", cluster: "large", members: { n1: "127.0.0.1:0" } };
    const server = owned(await startServer({ ...alone, dataDir, machine }));
    await server.ready();
    return server;
  };
  const server = await start();
  let count = await server.propose(null);
  const taken = server.takeSnapshot();
  while (server.status().snapshotIndex === 0) count = await server.propose(null);
  await taken;
  await server.crash();
  const { first, last } = await (await start()).read();
  expect([first, last]).toEqual([count, count]);
});
