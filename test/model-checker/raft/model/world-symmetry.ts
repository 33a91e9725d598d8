/** Permutations of whole worlds. */
import { canonicalWorld } from "../../../../model-checker/raft/model/canonical-world.ts";
import {
  type Permutation,
  permutations,
  renamed,
} from "../../../../model-checker/raft/model/symmetry.ts";
import type { World } from "../../../../model-checker/raft/model/world.ts";

/** `world` with its servers renamed. */
export function renamedWorld(world: World, names: Permutation["names"]): World {
  return {
    ...world,
    processes: [...renamed(world.processes, names)],
    network: renamed(world.network, names),
    environment: renamed(world.environment, names),
  };
}

/**
 * The stabilizer of `world`, the identity first. The runs from `world` are symmetric under these
 * permutations only. For the initial world they are all.
 */
export function symmetriesOf(world: World): readonly Permutation[] {
  const text = canonicalWorld(world);
  return permutations(world.bounds).filter(
    ({ names }) => canonicalWorld(renamedWorld(world, names)) === text,
  );
}
