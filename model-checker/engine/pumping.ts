/**
 * Whether a multiset of messages grows for ever. If a run comes back to the same processes and
 * surroundings with more in flight, it can repeat those steps without end (Karp and Miller, 1969).
 */
import { HEAD, SURROUNDINGS } from "./layout.ts";
import { type Plan, packetsIn } from "./task.ts";

/** A packet whose copies pile up if a part of `run` is repeated, or null. `run` is records. */
export function pumpedIn(plan: Plan, run: readonly Int32Array[]): number | null {
  const earlier = new Map<string, Int32Array[]>();
  for (const record of run) {
    const control = record.subarray(SURROUNDINGS, HEAD + plan.initial.length).join();
    const packets = packetsIn(plan, record);
    const alike = earlier.get(control) ?? [];
    for (const before of alike) {
      const packet = surplus(packets, before);
      if (packet !== null) return packet;
    }
    earlier.set(control, [...alike, packets]);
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
