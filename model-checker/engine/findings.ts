/** What some states of a level led to, in the order in which one thread finds it. */
import type { Evidence } from "./evidence.ts";
import type { Level } from "./level.ts";
import type { Successors } from "./successors.ts";

/** New states and how each was found, and what has to be judged. */
export interface Findings {
  /** How many states were expanded, and how many steps they have. */
  readonly expanded: number;
  readonly generated: number;
  /** The most messages of a step that was left out for lack of room in the network, or `NONE`. */
  readonly mostUnsent: number;
  /** How many states are new; by new state: how many were expanded before its parent; its step. */
  readonly size: number;
  readonly parents: Int32Array;
  readonly ordinals: Int32Array;
  /** Items of `Evidence`. */
  readonly evidence: readonly number[];
}

/** Adds those of `successors` that are new to `next`, and shows them to `evidence`. */
export function keepNew(
  successors: Successors,
  isNew: Uint8Array,
  next: Level,
  evidence: Evidence,
  into: { parents: Int32Array; ordinals: Int32Array },
): number {
  const { parents, ordinals } = into;
  let found = 0;
  for (let k = 0; k < successors.size; k++) {
    if (isNew[k] === 0) continue;
    next.makeRoom(successors.roomFor(k));
    const { chunk, end } = next;
    next.close(successors.build(k, chunk, end));
    const [parent, ordinal] = [successors.parent[k] as number, successors.ordinal[k] as number];
    parents[found] = parent;
    ordinals[found++] = ordinal;
    evidence.ofState(chunk, end, parent, ordinal, successors.serial[k] as number);
  }
  return found;
}
