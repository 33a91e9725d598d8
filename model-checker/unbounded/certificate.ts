/** The fixed point of the abstract search, written out for `verify-certificate.ts`. */
import type { AbstractSearch } from "./abstract-search.ts";
import type { Certificate } from "./certificate-format.ts";

/** Gives dense numbers to the ids that are used, so that the certificate holds nothing else. */
function numbering<T>(read: (id: number) => T): { values: T[]; of(id: number): number } {
  const values: T[] = [];
  const numbers = new Map<number, number>();
  return {
    values,
    of(id) {
      if (!numbers.has(id)) numbers.set(id, values.push(read(id)) - 1);
      return numbers.get(id) as number;
    },
  };
}

/** The invariant that `search` found. It must have ended without an alarm. */
export function certificateOf({ model, boxes, initialPermutation }: AbstractSearch): Certificate {
  const { transitions, sets, group } = model;
  const auxiliaries = numbering((id) => transitions.auxiliary.components.valueOf(id));
  const states = numbering((id) => transitions.processes.valueOf(id).process);
  const packets = numbering((id) => {
    const { from, to, message } = transitions.network.components.valueOf(id);
    return { from, to, message };
  });
  const stateSets = numbering((set) => Array.from(sets.membersOf(set), states.of));
  const packetSets = numbering((set) => Array.from(sets.membersOf(set), packets.of));
  return {
    format: "quorate-certificate",
    version: 1,
    permutations: group.map(({ names }) => [...names]),
    initial: [0, initialPermutation],
    boxes: boxes.map((box) => ({
      auxiliary: auxiliaries.of(box.auxiliary),
      states: box.states.map(stateSets.of),
      inboxes: box.inboxes.map(packetSets.of),
      successors: box.successors,
    })),
    stateSets: stateSets.values,
    packetSets: packetSets.values,
    auxiliaries: auxiliaries.values,
    states: states.values,
    packets: packets.values,
  };
}
