/** Shrinks a failing plan to the operations and faults that the failure needs. */
import { counted } from "../lib/text/format.ts";
import type { Plan } from "./plan.ts";

/** The maximum number of candidates. */
const ATTEMPTS = 400;
/** A run on whole servers counts for so many. */
const WHOLE_COST = 6;
/** Other seeds to try if a candidate passes: it may still fail with other timing. */
const SEEDS = [1, 2, 3];

const PARTS = ["incidents", "faults", "deployments", "orders"] as const;
type Part = (typeof PARTS)[number];

/** How much happens in a plan, in words. `noun` is the name of a client's operation. */
export function sizeOf(
  { orders: operations, faults, deployments = [], incidents = [] }: Plan<string>,
  noun = "command",
): string {
  const events = faults.length + deployments.length + incidents.length;
  return `${counted(operations.length, noun)} and ${counted(events, "fault")}`;
}

/** For how many attempts a run of `plan` counts. */
export function costOf(plan: Plan<string>): number {
  return plan.incidents ? WHOLE_COST : 1;
}

export function shrink<K extends string = never>(
  plan: Plan<K>,
  fails: (plan: Plan<K>) => boolean,
): Plan<K> {
  const candidates = shrinking(plan);
  let next = candidates.next();
  while (!next.done) next = candidates.next(fails(next.value));
  return next.value;
}

type Candidates<K extends string, Result> = Generator<Plan<K>, Result, boolean>;

/** Yields smaller plans, is told whether each fails, and returns the smallest that does. */
export function* shrinking<K extends string = never>(
  plan: Plan<K>,
  otherSeeds: readonly number[] = SEEDS,
): Candidates<K, Plan<K>> {
  let best = plan;
  let attempts = 0;
  const itemsOf = (part: Part): readonly unknown[] => best[part] ?? [];
  function* tried(...candidates: readonly Plan<K>[]): Candidates<K, boolean> {
    for (const smaller of candidates) {
      attempts += costOf(smaller);
      if (!(yield smaller)) continue;
      best = smaller;
      return true;
    }
    return false;
  }
  /** Removes `size` consecutive items at a time. Returns whether the plan has shrunk. */
  function* prune(part: Part, size: number): Candidates<K, boolean> {
    const before = itemsOf(part).length;
    for (let at = 0; at < itemsOf(part).length && attempts < ATTEMPTS;) {
      const smaller = { ...best, [part]: itemsOf(part).toSpliced(at, size) };
      const seeds = size === 1 && !best.incidents ? otherSeeds : [];
      const isEnough = yield* tried(smaller, ...seeds.map((seed) => ({ ...smaller, seed })));
      if (!isEnough) at += size;
    }
    return itemsOf(part).length < before;
  }
  const { incidents, ...onDrivers } = plan;
  if (incidents !== undefined) yield* tried(onDrivers);
  for (let hasShrunk = true; hasShrunk && attempts < ATTEMPTS;) {
    hasShrunk = false;
    for (const part of PARTS) {
      for (let size = itemsOf(part).length; size >= 1; size = Math.floor(size / 2)) {
        hasShrunk = (yield* prune(part, size)) || hasShrunk;
      }
    }
    hasShrunk ||= best.faults.length > 0 && (yield* tried(bunched(best)));
  }
  return best;
}

/** A fault may matter only because the operations that it holds up then arrive together. */
function bunched<K extends string>(plan: Plan<K>): Plan<K> {
  const at = plan.orders[0]?.at ?? 0;
  return { ...plan, faults: [], orders: plan.orders.map((order) => ({ ...order, at })) };
}
