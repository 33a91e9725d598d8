/**
 * Finds calls of the kernel in which two features are at work, by random walks within a scope. A
 * walk takes only steps that the scope's search takes too, so chance can miss a pair, but can never
 * report a pair that the scope lacks.
 */
import { randomIntegers } from "../../../../../../lib/tables/random-numbers.ts";
import { type Scope, scopeOptions } from "../../../../../../model-checker/index.ts";
import {
  type Action,
  enabledActions,
  perform,
  positionOf,
  type World,
  type WorldStep,
} from "../../../../../../model-checker/raft/model/world.ts";
import { startAfter, startOf } from "../../../../../../model-checker/raft/trace/prefix.ts";
import { FEATURES, type Moment } from "./features.ts";
import { handlersOf, type Meetings, pairsOf } from "./source.ts";

const STEPS_OF_A_WALK = 10;

function firstWorld(scope: Scope) {
  const { from, bounds } = scopeOptions(scope);
  const start = from ? startAfter(from, bounds) : startOf(bounds);
  if ("fault" in start) throw new Error(`the prefix of ${scope.name} fails: ${start.fault}`);
  return start.world;
}

/** The less of its budgets a run has used, the more can still happen. */
const spent = ({ environment }: World) => Object.values(environment.budget).reduce((a, b) => a + b);

/** The calls of the kernel that an action causes, each as its moments. */
function callsOf(world: World, action: Action, outcome: WorldStep): Moment[][] {
  if (outcome.server === null) return [];
  const at = positionOf(world, outcome.server);
  const [old, next] = [world.processes[at]!, outcome.world.processes[at]!];
  const isWriting = old.kind === "up" && old.stream.length > 0;
  const host = { isWriting, disconnections: outcome.world.environment.budget.disconnections };
  const running = action.kind === "crash" ? old : next;
  if (["crash", "restart"].includes(action.kind) && running.kind === "up") {
    const config = world.configs[at]!;
    return [[{ config, input: "recover", state: running.state, effects: [], ...host }]];
  }
  return outcome.steps.map(({ config, event, before, after, effects }) => {
    const input = event.kind === "message" ? event.message.kind : event.kind;
    return [before, after].map((state) => ({ config, input, state, effects, ...host }));
  });
}

/**
 * Each call of the result takes another walk. It returns the pairs that were at work in one call of
 * the kernel, if that call ran a handler in which they meet.
 */
export function walksIn(scope: Scope, meetings: Meetings) {
  // Some pairs need long runs. So a walk may begin wherever an earlier walk saw something new.
  const starts = new Map([["", firstWorld(scope)]]);
  const below = randomIntegers(1);
  // Timeouts and losses soon end a leader's work, so the walk prefers the other actions.
  const weighted = (action: Action): Action[] =>
    Array(/timeout|drop|crash/.test(action.kind) ? 1 : 4).fill(action);
  return () => {
    const pairs = new Set<string>();
    let world = [...starts.values()][below(starts.size)]!;
    for (let step = 0; step < STEPS_OF_A_WALK; step++) {
      const actions = enabledActions(world).flatMap(weighted);
      if (actions.length === 0) break;
      const action = actions[below(actions.length)]!;
      const outcome = perform(world, action);
      if ("refused" in outcome) continue;
      for (const moments of callsOf(world, action, outcome)) {
        const atWork = Object.keys(FEATURES).filter((it) => moments.some(FEATURES[it]!.isAtWork));
        const { input, state } = moments.at(-1)!;
        const seen = [state.role.kind, state.commitIndex, ...atWork].join();
        const known = starts.get(seen);
        if (known === undefined || spent(outcome.world) < spent(known))
          starts.set(seen, outcome.world);
        const handlers = handlersOf(input);
        for (const pair of pairsOf(atWork)) {
          if (handlers.some((it) => meetings.get(pair)?.includes(it))) pairs.add(pair);
        }
      }
      world = outcome.world;
    }
    return pairs;
  };
}
