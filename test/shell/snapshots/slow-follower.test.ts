/** Real drivers, one of which returns behind a slow link and needs a large snapshot. */
import { expect, it } from "vitest";
import { Cluster, type InFlight } from "../../../simulator/drivers/cluster.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

const COMMAND = "x".repeat(200);
/** The size of a snapshot, in commands. */
const IMAGE = 60;
const policy = { every: 8, trailing: 2, expansion: 0, maxLogChars: 1 << 26 };

const padded: StateMachine<number, null> = {
  initial: 0,
  apply: (count) => ({ state: count + 1, response: null }),
  snapshot: (count) => String(count).padEnd(IMAGE * COMMAND.length),
  restore: Number,
};

function sizeOf({ message, data }: InFlight): number {
  if (data !== null) return IMAGE;
  return message.kind === "append-entries-request" ? message.entries.length : 0;
}

/** In each round one command is written, and the link to n3 carries `link` of them. */
function run(link: number) {
  const cluster = new Cluster({
    machineOf: () => padded,
    servers: 3,
    seed: 1,
    snapshots: policy,
    kernel: { maxEntriesPerMessage: 8 },
  });
  const [n1, n3] = [cluster.serverNamed("n1")!, cluster.serverNamed("n3")!];
  cluster.crash(n3);
  cluster.input(n1, { kind: "event", event: { kind: "election-timeout" } });
  const queue: InFlight[] = [];
  let carried = 0;
  let longestLog = 0;
  for (let round = 0; round < 500; round++) {
    if (round === 50) cluster.start(n3);
    cluster.now += 10;
    cluster.input(n1, {
      kind: "request",
      request: { kind: "propose", command: COMMAND, answer() {} },
    });
    for (const flight of cluster.network.splice(0)) {
      const { to, kind } = flight.message;
      if (n3.driver !== null && to === "n3" && kind !== "heartbeat-request") queue.push(flight);
      else cluster.deliver(flight);
    }
    carried = queue.length > 0 ? carried + link : 0;
    while (queue[0] !== undefined && sizeOf(queue[0]) <= carried) {
      carried -= sizeOf(queue[0]);
      cluster.deliver(queue.shift()!);
    }
    for (const server of cluster.servers) {
      cluster.completeWrite(server);
      cluster.completeSnapshot(server);
    }
    longestLog = Math.max(longestLog, n1.durable.entries.length);
  }
  expect(cluster.findings).toEqual([]);
  expect(n1.driver!.machineState).toBeGreaterThan(450);
  const lag = n1.driver!.machineState - n3.driver!.machineState;
  return { lag, longestLog, images: n3.driver!.counters["snapshots_installed"] };
}

it("a follower whose link is faster than the writes catches up with one snapshot", () => {
  const { lag, images } = run(2);
  expect(images).toBe(1);
  expect(lag).toBeLessThan(10);
});

it("a follower whose link is slower than the writes does not keep the leader's log", () => {
  const { lag, longestLog } = run(0.2);
  expect(lag).toBeGreaterThan(3 * IMAGE);
  expect(longestLog).toBeLessThan(3 * IMAGE);
});
