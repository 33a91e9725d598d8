/** Turns a fair cycle of the liveness check into a lasso of actions that can be replayed. */
import type { LivelockStep } from "../../search/livelocks.ts";
import { FairProgressCheck } from "../liveness/fair-progress.ts";
import type { Happening } from "../liveness/synchronous-cluster.ts";
import { initialEnvironment } from "../model/environment.ts";
import { emptyNetwork } from "../model/network.ts";
import {
  type Action,
  perform,
  serverActionOf,
  type World,
  type WorldStep,
} from "../model/world.ts";
import { formatAction } from "./schedule.ts";

/** One action with the world before it. */
export interface PlayedStep {
  readonly before: World;
  readonly action: Action;
  readonly outcome: WorldStep;
}

/** A counterexample to liveness: a stem, then a cycle that repeats for ever without progress. */
export interface Lasso {
  readonly stem: readonly PlayedStep[];
  /** Empty for a deadlock. */
  readonly cycle: readonly PlayedStep[];
}

/** A lasso that starts in `world` once faults have stopped, or null. */
export function lassoFrom(world: World): Lasso | null {
  const { kernel, bounds, processes } = world;
  const livelock = new FairProgressCheck(kernel, bounds).livelockOf(processes);
  if (livelock === null) return null;
  let before = afterFaults(world);
  const play = ({ action: happening }: LivelockStep<unknown, Happening | null>): PlayedStep => {
    if (happening === null) throw new Error("a livelock stays within the bounds");
    const action = actionOf(happening, before);
    const outcome = perform(before, action);
    if ("refused" in outcome) throw new Error(`recovery and world differ: ${outcome.refused}`);
    const step = { before, action, outcome };
    before = outcome.world;
    return step;
  };
  return { stem: livelock.stem.map(play), cycle: livelock.cycle.map(play) };
}

/** The stem and the cycle in the schedule syntax. */
export function lassoLines({ stem, cycle }: Lasso): readonly string[] {
  const listed = (steps: readonly PlayedStep[]): string =>
    steps.map(({ before, action }) => formatAction(before, action)).join("; ") || "nothing";
  return [`This happens once: ${listed(stem)}.`, `Then this, for ever: ${listed(cycle)}.`];
}

/** `world` after GST: all servers up, an empty network, and no bounds. */
function afterFaults(world: World): World {
  const none = Number.POSITIVE_INFINITY;
  const unbounded = { terms: none, log: none, messages: none, proposals: none, heartbeats: true };
  const start: World = {
    ...world,
    bounds: { ...world.bounds, ...unbounded },
    network: emptyNetwork(world.bounds.network),
    environment: initialEnvironment(world.bounds, world.environment.history.founding),
  };
  return world.processes.reduce((after, { id, kind }) => {
    const outcome = kind === "up" ? null : perform(after, { kind: "restart", server: id });
    return outcome === null || "refused" in outcome ? after : outcome.world;
  }, start);
}

/** The matching action in `world`, whose terms may be higher. */
function actionOf({ server, event }: Happening, { network, configs }: World): Action {
  if (event.kind !== "message") return serverActionOf(event, configs[server]?.id ?? "");
  const { kind, from, to } = event.message;
  const message = network.messages.find((it) => {
    return it.kind === kind && it.from === from && it.to === to;
  });
  return { kind: "deliver", message: message ?? event.message };
}
