/**
 * The cluster world as a reference model: the oracle that the engine must agree with. Nothing is
 * interned, cached or summed: a state's canonical text is its identity.
 */

import type { Bounds } from "../../../../model-checker/raft/model/bounds.ts";
import { canonicalWorld } from "../../../../model-checker/raft/model/canonical-world.ts";
import { violationOf } from "../../../../model-checker/raft/model/evaluate.ts";
import { prunedWorld } from "../../../../model-checker/raft/model/pruning.ts";
import { permutations } from "../../../../model-checker/raft/model/symmetry.ts";
import {
  type Action,
  enabledActions,
  environmentStep,
  initialWorld,
  perform,
  type World,
} from "../../../../model-checker/raft/model/world.ts";
import type { Model } from "../../../../model-checker/search/reference-search.ts";
import { renamedWorld, symmetriesOf } from "./world-symmetry.ts";

/** A world and whether the step into it broke a property. */
export interface Visit {
  readonly world: World;
  readonly violation: string | null;
}

/**
 * The model of all behaviours within `bounds`, from `first` on, pruned as a search prunes them.
 * With `symmetry`, states that differ only by the names of servers count as one, by trying every
 * permutation that fixes `first`.
 */
export function clusterModel(
  bounds: Bounds,
  symmetry: boolean,
  first = initialWorld(bounds),
): Model<Visit, Action> {
  const group = symmetry ? symmetriesOf(prunedWorld(first)) : permutations(bounds).slice(0, 1);
  const quiet = environmentStep(first);
  return {
    initial: [{ world: first, violation: violationOf(quiet) }],
    *steps({ world }) {
      for (const action of enabledActions(world)) {
        const outcome = perform(world, action);
        if ("refused" in outcome) continue;
        yield [action, { world: outcome.world, violation: violationOf(outcome) }];
      }
    },
    encode: ({ world }) => {
      const kept = prunedWorld(world);
      const texts = group.map(({ names }) => canonicalWorld(renamedWorld(kept, names)));
      return texts.sort()[0] ?? "";
    },
    violation: ({ violation }) => violation,
  };
}
