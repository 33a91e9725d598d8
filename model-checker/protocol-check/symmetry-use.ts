/** How much of a protocol's declared `symmetry` a search uses, and what its notes say of that. */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { orderCount, searchedSets } from "../protocol/symmetry.ts";
import type { ProtocolOptions } from "./options.ts";

/** Begins every note that says that a search has used no symmetry. */
export const SYMMETRY_OFF = "Symmetry is off";

const HOW_TO_KEEP_IT =
  "Give interchangeable processes the same initial state. Keep names in a Set or as the keys of " +
  "an object, or compute a list of peers in `step`: an array in the state tells them apart by " +
  "its order. Let no entry of bounds.inputs contain such a name, and rename a value or a field " +
  "that only happens to equal one";

export interface SymmetryUse {
  /** The protocol with the symmetry sets that the search is to use. */
  readonly protocol: AnyProtocol;
  /** The notes for a search that could use so many permutations other than the identity. */
  notesFor(permutationCount: number): readonly string[];
}

export function symmetryUseOf(
  given: AnyProtocol,
  { byzantine }: ProtocolBounds,
  { symmetry = true }: ProtocolOptions,
): SymmetryUse {
  if (!symmetry || given.symmetry === undefined) return { protocol: given, notesFor: () => [] };
  const { groups, isSplit } = searchedSets(given.symmetry, byzantine);
  return {
    protocol: isSplit ? { ...given, symmetry: groups } : given,
    notesFor(permutationCount) {
      if (permutationCount === 0 && orderCount(groups) > 1) {
        const why = "the initial state or the bounds tell all names apart";
        return [`${SYMMETRY_OFF}: ${why}. ${HOW_TO_KEEP_IT}`];
      }
      return isSplit ? ["The symmetry sets are too large, and were split into smaller ones"] : [];
    },
  };
}
