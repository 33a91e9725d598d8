/** Shrinks a failing plan to the operations and faults that the failure needs. */
import type { Plan } from "./plan.ts";

/** The maximum number of candidates. */
const ATTEMPTS = 400;
/** A run on whole servers counts for so many. */
const WHOLE_COST = 6;
/** Other seeds to try if a candidate passes: it may still fail with other timing. */
const SEEDS = [1, 2, 3];

const PARTS = ["incidents", "faults", "deployments", "orders"] as const;
type Part = (typeof PARTS)[number];

/** How much happens in a plan, in words. */
export function sizeOf({
  orders: operations,
  faults,
  deployments = [],
  incidents = [],
}: Plan<string>): string {
  const counted = (count: number, what: string): string =>
    `${count} ${what}${count === 1 ? "" : "s"}`;
  const events = faults.length + deployments.length + incidents.length;
  return `${counted(operations.length, "command")} and ${counted(events, "fault")}`;
}

export function shrink<K extends string = never>(
  plan: Plan<K>,
  fails: (plan: Plan<K>) => boolean,
): Plan<K> {
  let best = plan;
  let attempts = 0;
  const itemsOf = (part: Part): readonly unknown[] => best[part] ?? [];
  const tried = (smaller: Plan<K>): boolean => {
    attempts += smaller.incidents ? WHOLE_COST : 1;
    if (!fails(smaller)) return false;
    best = smaller;
    return true;
  };
  /** Removes `size` consecutive items at a time. Returns whether the plan has shrunk. */
  const prune = (part: Part, size: number): boolean => {
    const before = itemsOf(part).length;
    for (let at = 0; at < itemsOf(part).length && attempts < ATTEMPTS; ) {
      const smaller = { ...best, [part]: itemsOf(part).toSpliced(at, size) };
      const seeds = size === 1 && !best.incidents ? SEEDS : [];
      const isEnough = tried(smaller) || seeds.some((seed) => tried({ ...smaller, seed }));
      if (!isEnough) at += size;
    }
    return itemsOf(part).length < before;
  };
  const { incidents, ...onDrivers } = plan;
  if (incidents !== undefined) tried(onDrivers);
  for (let hasShrunk = true; hasShrunk && attempts < ATTEMPTS; ) {
    hasShrunk = false;
    for (const part of PARTS) {
      for (let size = itemsOf(part).length; size >= 1; size = Math.floor(size / 2)) {
        hasShrunk = prune(part, size) || hasShrunk;
      }
    }
  }
  return best;
}
