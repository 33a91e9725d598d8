/** The runs of a simulation: the drawn ones, and those that each test one duty. */
import type { Counts } from "../fault-injector.ts";
import { drawPlan, type Plan, type PlanSettings } from "../plan.ts";
import {
  COMMON_FAULTS,
  type HostFault,
  type HostPlan,
  type PlannedKind,
  withHostFaults,
} from "./faults.ts";

/** Keeps the runs of one seed apart from those of the next. */
const SEED_STRIDE = 0x9e3779b1;
/** In milliseconds: when there is a leader, and when the answer to that read is overdue. */
const LONE_READ = { at: 1000, ends: 7000 };
/** In milliseconds: a partition that outlasts the timeout of a request. */
const OUTAGE = { at: 1500, lasts: 61_000 };
/** Commands come so many milliseconds before it: some are on their way, even if stretched. */
const BEFORE_OUTAGE = [100, 70, 50, 35, 25, 20, 16, 13, 10, 8, 6, 4, 2, 1, 0.25];
/** In milliseconds: when a fault that is alone in its run begins, and how long it lasts. */
const LONE_FAULT = { at: 1500, lasts: 1500, hangs: 15_000 };

export interface HostPlanSettings extends Pick<PlanSettings, "servers" | "clients" | "length"> {
  readonly seed: number;
  readonly runs: number;
  readonly faults: readonly string[];
}

/** `counts` grows with each run. */
export function* plansOf(settings: HostPlanSettings, counts: Counts): Iterable<HostPlan> {
  const { seed, runs, faults, servers } = settings;
  const common = faults.flatMap((kind) => COMMON_FAULTS.filter((it) => it === kind));
  const usual = { ...settings, faults: common, commands: ["command"] };
  const seedOf = (run: number): number => (Math.imul(seed, SEED_STRIDE) + run) | 0;
  for (let at = 0; at < runs; at++) yield withHostFaults(drawPlan(usual, seedOf(at)), faults);
  // One more run has no faults: they would hide timers that fire too early.
  yield afterLoneRead(drawPlan({ ...usual, faults: [] }, seedOf(runs)));
  if ("responses" in counts && faults.includes("partition")) {
    yield longOutage(drawPlan(usual, seed | 0));
  }
  if (faults.includes("large-command")) yield loneFault(settings, "large-command");
  // The other runs need a majority without the server that they hit.
  if (servers < 3) return;
  if (faults.includes("send-error")) {
    for (let at = 0; at < 3; at++) yield sendErrorBehindWrite(settings, at);
  }
  if (faults.includes("hung-write")) yield loneFault(settings, "hung-leader", LONE_FAULT.hangs);
  if (faults.includes("distant-follower")) {
    yield loneFault(settings, "distant-follower");
  }
}

export function loneFault(
  { seed, servers }: HostPlanSettings,
  kind: PlannedKind,
  lasts = LONE_FAULT.lasts,
): HostPlan {
  const faults = [{ kind, at: LONE_FAULT.at, lasts, pick: 0 }];
  return { seed: seed | 0, servers, leases: false, orders: [], faults };
}

/** Sends and entries to apply queue up behind a slow write, so one exception can drop them all. */
function sendErrorBehindWrite(settings: HostPlanSettings, server: number): HostPlan {
  const plan = loneFault(settings, "send-error");
  // An odd number chooses a server by its position.
  const errors = plan.faults.map((it) => ({ ...it, pick: 2 * server + 1 }));
  const slow = errors.map((it): HostFault => ({ ...it, kind: "slow-disk" }));
  return { ...plan, faults: [...slow, ...errors] };
}

/** The leader is cut off with commands that the others commit. It must not refuse them. */
function longOutage(plan: Plan): Plan {
  const orders = BEFORE_OUTAGE.map((it) => ({ at: OUTAGE.at - it, client: 0, command: "command" }));
  return { ...plan, orders, faults: [{ kind: "partition", ...OUTAGE, pick: 0 }] };
}

/** A read of a log that ends with a no-op. No command follows in time to wake the read up. */
function afterLoneRead(plan: Plan): Plan {
  const later = plan.orders.map((it) => ({ ...it, at: LONE_READ.ends + it.at }));
  return { ...plan, orders: [{ at: LONE_READ.at, client: 0, command: null }, ...later] };
}
