/**
 * Detects an unbounded network. If a run returns to the same processes and auxiliary state with
 * more messages in flight, it can repeat those steps for ever (Karp and Miller, 1969).
 */
import { AUXILIARY, HEAD } from "./layout.ts";
import { type Plan, packetsIn } from "./task.ts";

/** A packet whose copies pile up if a part of `run` is repeated, or null. `run` is records. */
export function pumpedIn(plan: Plan, run: readonly Int32Array[]): number | null {
  const earlier = new Map<string, Int32Array[]>();
  for (const record of run) {
    const control = record.subarray(AUXILIARY, HEAD + plan.initial.length).join();
    const packets = packetsIn(plan, record);
    const sameControl = earlier.get(control) ?? [];
    for (const before of sameControl) {
      const packet = surplus(packets, before);
      if (packet !== null) return packet;
    }
    earlier.set(control, [...sameControl, packets]);
  }
  return null;
}

/** A packet that `after` has more often, if it has all of `before`. Otherwise null. */
function surplus(after: Int32Array, before: Int32Array): number | null {
  const rest = [...after];
  for (const packet of before) {
    if (!rest.includes(packet)) return null;
    rest.splice(rest.indexOf(packet), 1);
  }
  return rest[0] ?? null;
}
