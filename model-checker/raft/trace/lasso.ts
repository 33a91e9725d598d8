/** What may go on for ever in a cluster once faults have stopped, as a run of real servers. */
import type { LivelockStep } from "../../search/fair-cycles.ts";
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

/** A run that never gets back to work. */
export interface Lasso {
  readonly once: readonly PlayedStep[];
  /** Empty: nothing more happens. */
  readonly forever: readonly PlayedStep[];
}

/** Such a run of these servers after their faults have stopped, or null. */
export function lassoFrom(world: World): Lasso | null {
  const { kernel, bounds, processes } = world;
  const livelock = new FairProgressCheck(kernel, bounds).livelockOf(processes);
  if (livelock === null) return null;
  let before = calmed(world);
  const play = ({ action: happening }: LivelockStep<unknown, Happening | null>): PlayedStep => {
    if (happening === null) throw new Error("a livelock stays within the bounds");
    const action = actionOf(happening, before);
    const outcome = perform(before, action);
    if ("refused" in outcome) throw new Error(`recovery and world differ: ${outcome.refused}`);
    const step = { before, action, outcome };
    before = outcome.world;
    return step;
  };
  return { once: livelock.before.map(play), forever: livelock.again.map(play) };
}

/** The run as schedules, in a few lines. */
export function lassoLines({ once, forever }: Lasso): readonly string[] {
  const listed = (steps: readonly PlayedStep[]): string =>
    steps.map(({ before, action }) => formatAction(before, action)).join("; ") || "nothing";
  return [`This happens once: ${listed(once)}.`, `Then this, for ever: ${listed(forever)}.`];
}

/** `world` when its faults have stopped, without bounds. */
function calmed(world: World): World {
  const none = Number.POSITIVE_INFINITY;
  const endless = { terms: none, log: none, messages: none, proposals: none, heartbeats: true };
  const start: World = {
    ...world,
    bounds: { ...world.bounds, ...endless },
    network: emptyNetwork(world.bounds.network),
    environment: initialEnvironment(world.bounds),
  };
  return world.processes.reduce((after, { id, kind }) => {
    const outcome = kind === "up" ? null : perform(after, { kind: "restart", server: id });
    return outcome === null || "refused" in outcome ? after : outcome.world;
  }, start);
}

/** The same in `world`, whose terms may be later ones. */
function actionOf({ server, event }: Happening, { network, configs }: World): Action {
  if (event.kind !== "message") return serverActionOf(event, configs[server]?.id ?? "");
  const { kind, from, to } = event.message;
  const message = network.messages.find((it) => {
    return it.kind === kind && it.from === from && it.to === to;
  });
  return { kind: "deliver", message: message ?? event.message };
}
