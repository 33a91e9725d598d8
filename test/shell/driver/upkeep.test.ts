/** A driver skips its upkeep between commands, but never for long, and never after news. */
import { expect, it, onTestFinished, vi } from "vitest";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { Announcements } from "../../../shell/driver/announcements.ts";
import { Health } from "../../../shell/driver/health.ts";
import { Cluster } from "./cluster.ts";

/** A lone leader whose clock moves only when the test says so. */
function lone(every = 50_000) {
  const snapshots = { every, trailing: 0, expansion: 0, maxLogChars: 1 << 24 };
  const cluster = new Cluster({ servers: 1, seed: 1, snapshots });
  const [server] = cluster.servers as [Cluster["servers"][number]];
  cluster.stabilize(() => server.driver?.status.appliedIndex === 1);
  const write = (ms = 0) => {
    cluster.ask(server, "write");
    cluster.now += ms;
    while (server.writing !== null) cluster.completeWrite(server);
  };
  write();
  const upkeeps = vi.spyOn(Health.prototype, "checkReplica");
  onTestFinished(() => void vi.restoreAllMocks());
  return { cluster, server, write, upkeeps };
}

it("writes that follow each other closely cause no upkeep", () => {
  const { cluster, write, upkeeps } = lone();
  for (let count = 0; count < 20; count++) write();
  expect(cluster.outcomes.success).toBe(21);
  expect(upkeeps).not.toHaveBeenCalled();
});

it("a stream of writes has ten upkeeps in a heartbeat interval, without any timer", () => {
  const { write, upkeeps } = lone();
  for (let ms = 0; ms < defaultTiming.heartbeatInterval; ms++) write(1);
  expect(upkeeps).toHaveBeenCalledTimes(10);
});

it("a snapshot comes on time although the clock stands still", () => {
  const { server, write } = lone(20);
  while (server.saving === null && server.driver!.status.appliedIndex < 100) write();
  expect(server.saving?.snapshot.lastIndex).toBeLessThanOrEqual(22);
});

it("a request for a snapshot waits for no upkeep", () => {
  const { cluster, server } = lone();
  cluster.input(server, { kind: "request", request: { kind: "take-snapshot", answer() {} } });
  expect(server.saving).not.toBeNull();
});

it("only a write that outlasts an election timeout is called slow", () => {
  const { write } = lone();
  const slowWrite = vi.spyOn(Announcements.prototype, "slowWrite");
  write(defaultTiming.electionTimeout);
  expect(slowWrite).not.toHaveBeenCalled();
  write(defaultTiming.electionTimeout + 1);
  expect(slowWrite).toHaveBeenCalledOnce();
});
