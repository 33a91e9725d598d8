/** A load of promises, in which each client makes its next call when the last has ended. */
import type { Point, Run } from "../shell/load.ts";

/** A client ends at its first error. */
export async function closedLoop(
  { inFlight, seconds }: Pick<Run, "inFlight" | "seconds">,
  call: () => Promise<unknown>,
): Promise<Point> {
  const begin = performance.now();
  const latencies: number[] = [];
  const client = async (): Promise<void> => {
    for (let since = begin; since < begin + seconds * 1000;) {
      await call();
      const now = performance.now();
      latencies.push((now - since) * 1000);
      since = now;
    }
  };
  const ends = await Promise.allSettled(Array.from({ length: inFlight }, client));
  const failures = ends.flatMap((it) => (it.status === "rejected" ? [it.reason] : []));
  return pointOf(begin, latencies, failures);
}

export function pointOf(begin: number, latencies: number[], failures: unknown[]): Point {
  const elapsed = (performance.now() - begin) / 1000;
  const sorted = Float64Array.from(latencies).sort();
  const [p50 = 0, p99 = 0] = [0.5, 0.99].map((it) => sorted[Math.floor(it * sorted.length)]);
  const errors = failures.length;
  if (errors > 0) console.error(`${errors} calls failed, the first with ${failures[0]}`);
  const slowest = sorted.at(-1) ?? 0;
  return { done: sorted.length, perSecond: sorted.length / elapsed, p50, p99, slowest, errors };
}
