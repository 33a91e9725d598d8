/** Shrinks a random run that violates a property. */
import { minimised, type Rerun } from "../../search/delta-debugging.ts";
import { type Action, actorOf } from "./actions.ts";
import type { AdapterBounds } from "./bounds.ts";
import { endRun } from "./ending.ts";
import type { LiveRun } from "./live-run.ts";
import { actionsOf, assertReproducible, clusterAfter } from "./replay.ts";
import type { Adapter } from "./wire.ts";

/** Shrinking is quadratic. For one run, it ends after so many steps. */
const MAX_STEPS = 20_000;
/** Of the endings that are only tried. The result must fail with the full patience too. */
const SHORT_PATIENCE = 0.1;

/** Delta debugging removes aligned chunks. An election or an exchange may begin anywhere. */
const WINDOWS = [12, 9, 7, 6, 5, 4, 3, 2];

/** A longer counterexample is worth a second search, which takes up to so many steps. */
const SHORT = 20;
const SEARCH_STEPS = 20_000;
const MAX_FINDS = 3;

export interface RandomRun {
  readonly bounds: AdapterBounds;
  readonly run: LiveRun;
}

/**
 * Removing steps cannot undo a detour, such as a needless election that later terms count on. So
 * this also shrinks new short runs, of `runOf`, that violate the same property.
 */
export function shortestFailure(
  adapter: Adapter,
  failed: RandomRun,
  runOf: (steps: number) => RandomRun,
  isLate: () => boolean,
): RandomRun {
  let best = { ...failed, run: shrunk(adapter, failed.run, isLate) };
  for (let [effort, finds] = [0, 0]; effort < SEARCH_STEPS && finds < MAX_FINDS && !isLate();) {
    const { length } = faultyPart(best.run);
    if (length <= SHORT) break;
    const other = runOf(2 * length);
    effort += 1 + other.run.steps.length;
    if (other.run.violation?.property !== failed.run.violation?.property) continue;
    finds++;
    const run = shrunk(adapter, other.run, isLate);
    if (faultyPart(run).length < length) best = { ...other, run };
  }
  return best;
}

/** Of a violation of Progress, only the faulty part shrinks. Each attempt gets a new ending. */
function shrunk(adapter: Adapter, failed: LiveRun, isLate: () => boolean): LiveRun {
  let effort = 0;
  const attempt = (actions: readonly Action[], patience: number): LiveRun | null => {
    const cluster = clusterAfter(adapter, failed.setup, actions, "similar");
    if (failed.endingAt !== undefined) endRun(cluster, patience);
    effort += cluster.steps.length;
    return cluster.violation?.property === failed.violation?.property ? cluster.run : null;
  };
  const shrunkWith = (patience: number): LiveRun | null => {
    const rerun: Rerun<Action> = (actions) => {
      const run = attempt(actions, patience);
      return run && faultyPart(run);
    };
    const isOver = (): boolean => effort > MAX_STEPS || isLate();
    return attempt(shortest(faultyPart(failed), rerun, isOver), 1);
  };
  const best = shrunkWith(SHORT_PATIENCE) ?? shrunkWith(1) ?? failed;
  assertReproducible(adapter, best);
  return best;
}

function faultyPart(run: LiveRun): readonly Action[] {
  return actionsOf(run).slice(0, run.endingAt);
}

function shortest(
  actions: readonly Action[],
  rerun: Rerun<Action>,
  isOver: () => boolean,
): readonly Action[] {
  let best = actions;
  for (let length = Number.POSITIVE_INFINITY; best.length < length;) {
    length = best.length;
    best = minimised(best, rerun, isOver);
    for (const without of removals(best)) {
      const fewer = without(best);
      if (fewer.length < best.length && !isOver()) best = rerun(fewer) ?? best;
    }
  }
  const plain = best.map((it) =>
    it.kind === "duplicate" ? { ...it, kind: "deliver" as const } : it,
  );
  for (const [i, action] of plain.entries()) {
    if (action !== best[i] && best.length === plain.length && !isOver())
      best = rerun(best.with(i, action)) ?? best;
  }
  return best;
}

type Removal = (actions: readonly Action[]) => readonly Action[];

/** All steps of one server, all messages of one term, all steps of one kind, and each window. */
function* removals(actions: readonly Action[]): Generator<Removal> {
  const termOf = (it: Action): number | null =>
    it.kind === "input" ? null : it.message.senderTerm;
  const kindOf = (it: Action): string => (it.kind === "input" ? it.input : it.message.body).kind;
  for (const keyOf of [actorOf, termOf, kindOf]) {
    for (const key of new Set(actions.map((it) => keyOf(it)))) {
      yield (all) => all.filter((it) => keyOf(it) !== key);
    }
  }
  for (const size of WINDOWS) {
    for (let from = actions.length - size; from >= 0; from--)
      yield (all) => all.toSpliced(from, size);
  }
}
