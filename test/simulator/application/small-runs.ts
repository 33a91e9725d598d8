/** Small runs of `applicationProperty`, which keep tests quick. */
import * as fc from "fast-check";
import { expect } from "vitest";
import type { EmbeddedServer } from "../../../shell/index.ts";
import {
  type ApplicationOptions,
  applicationProperty,
  type SimulatedCluster,
} from "../../../simulator/fast-check.ts";
import { SimulationError } from "../../../simulator/index.ts";
import { sum } from "../../shell/api/servers.ts";

export type Cluster = SimulatedCluster<number, number>;
export type Test = (cluster: Cluster) => unknown;
export type Server = EmbeddedServer<number, number>;
/** The machine is `sum`, unless there is another. */
export type Options = ApplicationOptions & { machine?: object };

export const SMALL = { length: 4, duration: 300, longestFault: 1000, timeToRecover: 3000 };
export const CALM = { faults: [], servers: 1 };

export async function passes(run: Test, { machine = sum, ...options }: Options, numRuns = 1) {
  const property = applicationProperty(machine as typeof sum, run, { ...SMALL, ...options });
  await fc.assert(property, { seed: 1, numRuns });
  return property.coverage();
}

export async function failure(run: Test, options: Options = CALM): Promise<SimulationError> {
  const error = await passes(run, options, 20).catch((it) => it.cause);
  expect(error).toBeInstanceOf(SimulationError);
  return error;
}

export const idle = () => {};

/** A test whose servers run `program`, and whose clients run `operation`. */
export const testOf =
  (program: (server: Server) => unknown, operation?: () => unknown): Test =>
  async (cluster) => {
    await cluster.start(program);
    await cluster.runClients(operation);
  };

/** A test whose clients call `handler` with 0, 1, 2 and so on, and catch its errors. */
export const calling =
  (handler: (server: Server, count: number) => unknown): Test =>
  async (cluster) => {
    const connect = await cluster.start((server) => (count: number) => handler(server, count));
    let count = 0;
    await cluster.runClients(() => connect()(count++).then(idle, idle));
  };
