/** The clocks of servers and clients, which are off and can jump. */
import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { ApplicationFault, ApplicationPlan } from "./plan.ts";
import type { Scheduler } from "./scheduler.ts";

/** Computers have been up for so many milliseconds at most: 30 days. */
const LONGEST_UPTIME = 2_592_000_000;

const isOfClocks = ({ kind }: ApplicationFault): boolean => kind.startsWith("clock-");

export const NEEDS_SKEW: string =
  "This run passes if all clocks agree. If your application may rely on its clocks, state how " +
  "far they differ at most, or switch these faults off with `{ clockSkew: 0, clockJump: 0 }`.";

/** Null if the plan has no fault of clocks. */
export function withTrueClocks(plan: ApplicationPlan): ApplicationPlan | null {
  const faults = plan.faults.filter((it) => !isOfClocks(it));
  return faults.length === plan.faults.length ? null : { ...plan, faults };
}

/** Sets the clocks of `names`, so that two differ by up to `skew` ms. Returns them as text. */
export function skewClocks(
  scheduler: Scheduler,
  names: readonly string[],
  skew: number,
  pick: number,
): string {
  const below = randomIntegers(pick);
  const offsets = names.map((name) => {
    const clock = scheduler.clockOf(name);
    // Most bugs need two clocks that are as far apart as they can be.
    clock.ahead = ([0, skew][below(3)] ?? below(skew)) - Math.floor(skew / 2);
    clock.uptime = below(LONGEST_UPTIME);
    return `${name} ${clock.ahead < 0 ? "" : "+"}${clock.ahead} ms`;
  });
  return `the clocks are off: ${offsets.join(", ")}`;
}
