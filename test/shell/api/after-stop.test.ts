/** Calls to a server that has stopped. */
import { expect, it } from "vitest";
import type { EmbeddedServer } from "../../../shell/index.ts";
import { Stopped } from "../../../shell/index.ts";
import { readyCluster } from "./servers.ts";

const CALLS: Record<string, (server: EmbeddedServer<number, number>) => Promise<unknown>> = {
  propose: (server) => server.propose("1"),
  session: (server) => server.session().propose("1"),
  read: (server) => server.read(),
  ready: (server) => server.ready(),
  takeSnapshot: (server) => server.takeSnapshot(),
  addMember: (server) => server.addMember("b", "here"),
};

it.for(Object.entries(CALLS))(
  "a loop that retries %s leaves timers their turn",
  async ([, call]) => {
    const server = await (await readyCluster(["a"])).leader();
    await server.crash();
    let hasTurned = false;
    setImmediate(() => {
      hasTurned = true;
    });
    await expect(call(server)).rejects.toBeInstanceOf(Stopped);
    expect(hasTurned).toBe(true);
  },
);
