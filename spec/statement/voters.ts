/**
 * The voters of a configuration as one value, as Node computes it. The prover does not read this
 * file: it treats `votersOf` as an uninterpreted function of the two lists of voters.
 */
import type { Configuration, ServerId } from "../../kernel/index.ts";

/** Equal for configurations whose voters are the same but for their order. */
export type Voters = string;

export function votersOf({ voters, outgoingVoters }: Configuration): Voters {
  const inOrder = (names: readonly ServerId[]): readonly ServerId[] =>
    new Set(names).size === names.length ? names.toSorted() : names;
  return JSON.stringify([inOrder(voters), inOrder(outgoingVoters)]);
}

/** Whether `id` is among `voters`. The prover knows only that this agrees with `isVoter`. */
export function hasVoter(voters: Voters, id: ServerId): boolean {
  return (JSON.parse(voters) as readonly (readonly ServerId[])[]).flat().includes(id);
}
