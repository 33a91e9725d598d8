/**
 * Fits a plan to a host's timers. Plans are drawn for election timeouts from 150 ms. With slower
 * timers their requests would be over before there is a leader, and no fault would depose one.
 */
import type { HostPlan } from "./faults.ts";

/** The least election timeout for which plans are drawn, in milliseconds. */
const ELECTION_TIMEOUT = 150;

/** `firstTimeout`: the milliseconds from a cluster's start to its first election timeout. */
export function stretched(plan: HostPlan, firstTimeout: number): HostPlan {
  const factor = Math.floor(firstTimeout / ELECTION_TIMEOUT);
  if (factor <= 1 || !Number.isFinite(factor)) return plan;
  return {
    ...plan,
    orders: plan.orders.map((it) => ({ ...it, at: factor * it.at })),
    faults: plan.faults.map((it) => ({ ...it, at: factor * it.at, lasts: factor * it.lasts })),
  };
}
