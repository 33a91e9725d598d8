/**
 * Impatient clients offer a leader four times what it can take. They send batches: with single
 * calls, one process could not offer so much.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { closedLoop } from "../writes/closed-loop.ts";
import type { Cluster, Figure } from "./cluster.ts";
import { KEYS, type Place, T } from "./products.ts";

const FACTOR = 4;
const SECONDS = 4;
/** Until the first clients give up, the queues only fill. */
const UNCOUNTED_SECONDS = 1.5;

/** Batches a second, with the best of several numbers in flight. The first also warms up. */
async function bestRate(call: () => Promise<number>): Promise<number> {
  let best = 0;
  for (const inFlight of [8, 4, 14]) {
    let failed = 0;
    const { done, perSecond } = await closedLoop({ inFlight, seconds: 1 }, async () => {
      const share = await call();
      failed += 1 - share;
    });
    best = Math.max(best, perSecond * (1 - failed / done));
  }
  return best;
}

export async function overload(cluster: Cluster, leader: Place): Promise<Figure> {
  const term = await cluster.product.leadsIn(leader.url);
  /** The share of its puts that succeed. */
  const call = async (): Promise<number> =>
    1 - (await cluster.failuresOf(leader, "batch", T)).length / KEYS.length;
  const best = await bestRate(call);
  const beganAt = performance.now();
  const seconds = (): number => (performance.now() - beganAt) / 1000;
  const calls: Promise<number>[] = [];
  const counted = (share: number): number =>
    seconds() > UNCOUNTED_SECONDS && seconds() <= SECONDS ? share : 0;
  // An open loop: calls begin on time, whatever has become of the earlier ones.
  for (; seconds() < SECONDS; await sleep(1)) {
    const due = FACTOR * best * seconds();
    while (calls.length < due) calls.push(call().then(counted));
  }
  const done = (await Promise.all(calls)).reduce((sum, it) => sum + it, 0);
  const value = done / (SECONDS - UNCOUNTED_SECONDS) / best;
  const stays = (await cluster.product.leadsIn(leader.url)) === term;
  return stays ? { value } : { value, note: "leader lost" };
}
