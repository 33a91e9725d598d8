/** Embedded servers that stop after the test. */
import { onTestFinished } from "vitest";
import { LocalCluster, type PromiseServer } from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

/** Adds numbers, and throws at anything else. */
export const sum: StateMachine<number, number> = {
  initial: 0,
  apply: (total, command) => {
    if (Number.isNaN(Number(command))) throw new Error(`${command} is no number`);
    return { state: total + Number(command), response: total + Number(command) };
  },
  snapshot: String,
  restore: Number,
};

/** A cluster in memory whose servers are all ready. */
export async function readyCluster(ids: readonly string[]): Promise<LocalCluster<number, number>> {
  const cluster = new LocalCluster({ ids, stateMachine: sum });
  onTestFinished(() => cluster.stop());
  await cluster.startAll();
  await Promise.all(cluster.servers.map((server) => server.ready()));
  return cluster;
}

/** Registers a server to be crashed after the test. */
export function owned<A extends Pick<PromiseServer<never, never>, "crash">>(server: A): A {
  onTestFinished(() => server.crash());
  return server;
}
