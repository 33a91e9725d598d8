/** A `LocalCluster` under fake timers. */
import { onTestFinished, vi } from "vitest";
import { LocalCluster } from "../../../shell/index.ts";

/** Lets time pass until `promise` has settled. */
export async function settled<A>(promise: Promise<A>): Promise<A> {
  let isDone = false;
  void Promise.allSettled([promise]).then(() => (isDone = true));
  while (!isDone) await vi.advanceTimersByTimeAsync(10);
  return promise;
}

/** `stateMachine` is a machine in any form, or a function that makes one. */
export async function virtualCluster<S>(stateMachine: object, options = {}, ids = ["a", "b", "c"]) {
  vi.useFakeTimers();
  const cluster = new LocalCluster<S, unknown>({ ids, stateMachine, ...options } as never);
  onTestFinished(async () => {
    await settled(cluster.stop());
    vi.useRealTimers();
  });
  await settled(cluster.startAll());
  await settled(Promise.all(cluster.servers.map((it) => it.ready())));
  return cluster;
}
