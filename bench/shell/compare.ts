/** One load on each system, with each number of connections that its clients could choose. */
import { runGrpcLoad } from "./grpc.ts";
import { type Point, type Run, runLoad } from "./load.ts";
import { processorMicros } from "./process.ts";
import { leaderOf, type System } from "./system.ts";

/** A system's round of median throughput, with the errors of all its rounds. */
export interface Result extends Point {
  readonly name: string;
  readonly connections: number;
  /** Processor time of the three servers together, for one request. */
  readonly cpuMicros: number;
}

/** HTTP/1.1 needs a connection for each request in flight. gRPC can share them. */
function connectionsOf({ grpc }: System, inFlight: number): readonly number[] {
  if (grpc === undefined) return [inFlight];
  return [...new Set([1, Math.min(4, inFlight), inFlight])];
}

/** Measures every system `rounds` times. They take turns. */
export async function measureAll(
  systems: readonly System[],
  kind: "put" | "get",
  run: Run,
  rounds: number,
  place: string,
): Promise<readonly Result[]> {
  const settings = systems.flatMap((system) =>
    connectionsOf(system, run.inFlight).map((connections) => {
      return { system, connections, results: [] as Result[] };
    }),
  );
  for (let round = 0; round < rounds; round++) {
    for (const { system, connections, results } of settings) {
      const url = system.urls[await leaderOf(system)] as string;
      const used = (): number =>
        system.urls.reduce((sum, _, at) => sum + processorMicros(system.pid(at)), 0);
      const before = used();
      const point = await (system.grpc === undefined
        ? runLoad(url, system[kind], run, place)
        : runGrpcLoad(url, system.grpc[kind], run, connections));
      const cpuMicros = (used() - before) / point.done;
      results.push({ ...point, name: system.name, connections, cpuMicros });
    }
  }
  return settings.map(({ results }) => {
    const middle = results.toSorted((a, b) => a.perSecond - b.perSecond)[rounds >> 1] as Result;
    return { ...middle, errors: results.reduce((sum, { errors }) => sum + errors, 0) };
  });
}

/** The throughput of the first result by that of the best other one; null if any had errors. */
export function bestRatio(results: readonly Pick<Point, "perSecond" | "errors">[]): number | null {
  const [ours, ...theirs] = results.map(({ perSecond }) => perSecond);
  if (ours === undefined || results.some(({ errors }) => errors > 0)) return null;
  return ours / Math.max(...theirs);
}
