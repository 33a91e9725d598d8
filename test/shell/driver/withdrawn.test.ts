/** A server that has withdrawn still runs, so that it can say why. */
import { expect, it } from "vitest";
import { Cluster } from "./cluster.ts";

it("does not ask to be woken at once for timers that it no longer serves", () => {
  const cluster = new Cluster({ servers: 3, seed: 1 });
  expect(cluster.stabilize(() => cluster.leader() !== undefined)).toBe(true);
  const server = cluster.leader()!;
  cluster.input(server, { kind: "excluded", why: { message: "it is a copy" } });
  const later = cluster.timeOf(server) + 60_000;
  expect(server.driver!.nextDeadline(later)).toBeGreaterThan(later);
});
