/**
 * Shrinks a failed random run by delta debugging: first its tactics, then its cluster, then its
 * actions. The budget counts steps and not time, so a seed always gives the same counterexample.
 */
import { minimised } from "../../search/delta-debugging.ts";
import { type Plan, simulate } from "../adversary/adversary.ts";
import { checkLiveness, LIVENESS } from "../adversary/liveness.ts";
import { act, type Simulation, startSimulation } from "../adversary/simulate.ts";
import { type Bounds, serverNames, validateBounds } from "../model/bounds.ts";
import type { Action } from "../model/world.ts";

/** Steps for the tactics, and as many for the actions. */
const BUDGET = 60_000;

/** Each makes a counterexample easier to read. */
const SIMPLER: readonly Partial<Bounds>[] = [
  { changes: [] },
  { joining: 0 },
  { learners: 0 },
  { servers: 5 },
  { servers: 3 },
  { stored: 0 },
  { sessions: false },
  { settings: "same" },
  { leaseReads: false },
  { preVote: false },
  { storage: "synchronous" },
];

/** The actions before faults stopped, for liveness; else all. */
export function decisiveActions({ violation, actions, faultsEnd }: Simulation): readonly Action[] {
  return violation === LIVENESS ? actions.slice(0, faultsEnd) : actions;
}

/** The shortest run found that violates the same property as `failed`, the run of `plan`. */
export function shrinkRun(plan: Plan, failed: Simulation): Simulation {
  const { kernel } = failed.world;
  let best = failed;
  let steps = 0;
  const isOver = (): boolean => steps > BUDGET;
  const keeps = (run: Simulation): boolean => {
    steps += run.actions.length;
    if (run.violation !== failed.violation) return false;
    if (decisiveActions(run).length <= decisiveActions(best).length) best = run;
    return true;
  };
  const play = (changed: Partial<Plan>): boolean =>
    keeps(simulate({ ...plan, ...changed }, undefined, kernel));
  const rerun = (actions: readonly Action[], bounds = best.world.bounds) => {
    const run = startSimulation(bounds, undefined, kernel);
    const names = serverNames(bounds);
    for (const action of actions) {
      if (serversIn(action).every((id) => names.includes(id))) act(run, action);
    }
    if (failed.violation === LIVENESS && run.violation === null) checkLiveness(run, plan.core);
    return keeps(run) ? decisiveActions(run) : null;
  };
  const simplify = (attempt: (bounds: Bounds) => unknown): void => {
    for (const change of SIMPLER) {
      const bounds = { ...best.world.bounds, ...change };
      const isSmaller = bounds.servers <= best.world.bounds.servers;
      if (isSmaller && validateBounds(bounds) === null) attempt(bounds);
    }
  };
  simplify((bounds) => play({ bounds }));
  const { bounds } = best.world;
  minimised(plan.choices, (choices) => (play({ bounds, choices }) ? choices : null), isOver);
  steps = 0;
  minimised(decisiveActions(best), rerun, isOver);
  simplify((simpler) => rerun(decisiveActions(best), simpler));
  minimised(decisiveActions(best), rerun, isOver);
  return best;
}

function serversIn(action: Action): readonly string[] {
  if ("message" in action) return [action.message.from, action.message.to];
  if ("groups" in action) return action.groups.flat();
  return [
    ...("server" in action ? [action.server] : []),
    ...("peer" in action ? [action.peer] : []),
  ];
}
