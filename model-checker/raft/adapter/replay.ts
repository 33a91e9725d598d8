/** Takes the actions of a run again, and compares the replies. */
import { encode } from "../../search/canonical.ts";
import type { Action } from "./actions.ts";
import type { Setup } from "./bounds.ts";
import { judgeEnding } from "./ending.ts";
import { actionText } from "./format.ts";
import { LiveCluster } from "./live-cluster.ts";
import type { LiveRun } from "./live-run.ts";
import { notDeterministic } from "./local-states.ts";
import type { Adapter } from "./wire.ts";

/**
 * Takes `actions` up to the first violation. An action that is not enabled ends an `exact` run, and
 * is skipped in a `similar` one.
 */
export function clusterAfter(
  adapter: Pick<Adapter, "ask">,
  setup: Setup,
  actions: readonly Action[],
  match: "exact" | "similar",
): LiveCluster {
  const cluster = new LiveCluster(adapter, setup);
  for (const wanted of actions) {
    const action = cluster.resolve(wanted, match);
    if (cluster.violation !== null || (action === null && match === "exact")) break;
    if (action !== null) cluster.take(action);
  }
  return cluster;
}

/** The actions of `run` once more, with the verdict on its ending. */
export function replayed(adapter: Pick<Adapter, "ask">, run: LiveRun): LiveRun {
  const cluster = clusterAfter(adapter, run.setup, actionsOf(run), "exact");
  if (run.endingAt !== undefined) judgeEnding(cluster, run.endingAt);
  return cluster.run;
}

export function actionsOf({ steps }: LiveRun): readonly Action[] {
  return steps.map(({ action }) => action);
}

/** The number of the first step in which two runs differ; 0 for the start, null for none. */
export function firstDifference(one: LiveRun, other: LiveRun): number | null {
  if (encode(one.started) !== encode(other.started)) return 0;
  const at = one.steps.findIndex((step, i) => encode(step) !== encode(other.steps[i]));
  return at < 0 ? null : at + 1;
}

/** @throws AdapterError unless the actions of `run` give the same replies again. */
export function assertReproducible(adapter: Adapter, run: LiveRun): void {
  const again = replayed(adapter, run);
  const at = firstDifference(run, again);
  if (at === null) return;
  const [first, second] = [run, again].map((it) => it.steps[at - 1]?.reply ?? it.started);
  const action = run.steps[at - 1]?.action;
  const place = action === undefined ? "the start" : `step ${at} of a run: ${actionText(action)}`;
  throw notDeterministic(place, first, second);
}
