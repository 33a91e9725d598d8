/** The faulty part of a random run: reigns, memoryless steps, or both in turn. */

import type { Chance } from "../../../lib/tables/chance.ts";
import { Allowance } from "./allowance.ts";
import { Ambushes } from "./ambushes.ts";
import type { AdapterBounds } from "./bounds.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { MemorylessSteps } from "./memoryless-steps.ts";
import { Moves, type Script } from "./moves.ts";
import { Reigns } from "./reigns.ts";

/** The probability of a reign, against a stretch of memoryless steps. Each run draws one. */
const REIGN_ODDS = [0, 0.7, 1, 1, 1, 1, 1, 1];
const STRETCH = 20;
/** Shares of the steps. A long run often repairs what keeps a short one from recovering. */
const LENGTHS = [0.3, 0.6, 1];

/** Takes up to `steps` actions, and then the last faults. Stops at a violation. */
export function takeRandomSteps(
  cluster: LiveCluster,
  bounds: AdapterBounds,
  chance: Chance,
  steps: number,
): void {
  const allowance = new Allowance(bounds, cluster.setup);
  const moves = new Moves(cluster, allowance, chance);
  const take = (script: Script, limit: number): void => {
    for (const action of script) {
      if (cluster.violation !== null || cluster.steps.length >= limit) return;
      allowance.spend(action);
      cluster.take(action);
    }
  };
  take(
    schedule(cluster, moves, allowance, chance, steps),
    cluster.setup.hasChanges ? steps : steps * chance.pick(LENGTHS),
  );
  take(lastFaults(cluster, moves, chance), Number.POSITIVE_INFINITY);
}

/** They make it harder to recover: the library must send messages again, or a snapshot. */
function* lastFaults({ views }: LiveCluster, moves: Moves, chance: Chance): Script {
  const compacts = chance.pick([0, 1]);
  for (const name of views.keys()) yield* moves.maybe(compacts, name, "snapshot");
  yield* moves.lose(chance.pick([0, 0.7, 0.9, 1]));
}

/** A turn may find nothing to do, so `turns` ends a run in which nothing is enabled. */
function* schedule(
  cluster: LiveCluster,
  moves: Moves,
  allowance: Allowance,
  chance: Chance,
  turns: number,
): Script {
  const ambushes = new Ambushes(cluster, moves, chance);
  const reigns = new Reigns(cluster, moves, chance);
  const memoryless = new MemorylessSteps(cluster, allowance, chance);
  const odds = chance.pick(REIGN_ODDS);
  for (let turn = 0; turn < turns; turn++) {
    for (const action of chance.happens(odds) ? reigns.next() : memoryless.take(STRETCH)) {
      yield action;
      yield* ambushes.after(action);
    }
  }
}
