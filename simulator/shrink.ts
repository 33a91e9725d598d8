/** Finds the few orders and faults that a failure needs. */
import type { Plan } from "./plan.ts";

/** How many shorter plans are tried at most. */
const ATTEMPTS = 400;
/** Other chances for a plan that does not fail without one part: what is left may still do. */
const SEEDS = [1, 2, 3];

/** How much happens in a plan, in words. */
export function sizeOf({ orders, faults }: Plan): string {
  const counted = (count: number, what: string): string =>
    `${count} ${what}${count === 1 ? "" : "s"}`;
  return `${counted(orders.length, "command")} and ${counted(faults.length, "fault")}`;
}

/** A plan that still fails, without the orders and faults that it can do without. */
export function shrink(plan: Plan, fails: (plan: Plan) => boolean): Plan {
  let best = plan;
  let attempts = 0;
  const tried = (shorter: Plan): boolean => {
    attempts++;
    if (!fails(shorter)) return false;
    best = shorter;
    return true;
  };
  /** Leaves out `size` neighbours at a time. Returns whether that made the plan shorter. */
  const prune = (part: "orders" | "faults", size: number): boolean => {
    const before = best[part].length;
    for (let at = 0; at < best[part].length && attempts < ATTEMPTS; ) {
      const shorter = { ...best, [part]: best[part].toSpliced(at, size) };
      const seeds = size === 1 ? SEEDS : [];
      const isEnough = tried(shorter) || seeds.some((seed) => tried({ ...shorter, seed }));
      if (!isEnough) at += size;
    }
    return best[part].length < before;
  };
  for (let isShorter = true; isShorter && attempts < ATTEMPTS; ) {
    isShorter = false;
    for (const part of ["faults", "orders"] as const) {
      for (let size = best[part].length; size >= 1; size = Math.floor(size / 2)) {
        isShorter = prune(part, size) || isShorter;
      }
    }
  }
  return best;
}
