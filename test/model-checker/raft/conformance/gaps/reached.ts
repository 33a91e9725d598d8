/** The reachable local states of one server, and the messages to it, within bounds. */
import type { Message, ServerId } from "../../../../../kernel/index.ts";
import { check } from "../../../../../model-checker/raft/check/check.ts";
import type { Conformance } from "../../../../../model-checker/raft/conformance/contract.ts";
import type { Bounds } from "../../../../../model-checker/raft/model/bounds.ts";
import type { Process } from "../../../../../model-checker/raft/model/process.ts";
import type { ServerStep } from "../../../../../model-checker/raft/model/step-process.ts";
import { permutations, renamed } from "../../../../../model-checker/raft/model/symmetry.ts";
import { encode } from "../../../../../model-checker/search/canonical.ts";

/** The server that stands for all: they are interchangeable. */
export const SERVER = "n1";

/** The states and messages of `SERVER` that an exhaustive run finds. */
export interface Reached {
  readonly bounds: Bounds;
  /** Its states, those between an event and the completion of its write among them. */
  readonly processes: readonly Process[];
  /** All messages addressed to it, in any state. */
  readonly messages: readonly Message[];
  /** Which message it gets in which state. */
  readonly deliveries: readonly (readonly [Process, Message])[];
}

/** Exhausts `bounds`; all servers must be voters. */
export async function reachedWithin(bounds: Bounds): Promise<Reached> {
  const steps: ServerStep[] = [];
  const figures = { transitions: 0, conforming: 0, stutters: 0 };
  const conformance: Conformance = {
    check: (step) => {
      steps.push(step);
      return null;
    },
    figures: { ...figures, actionsExercised: [], actionsNeverExercised: [] },
  };
  await check({ bounds, conform: conformance, reduce: false, threads: 1 });
  const renamings = permutations(bounds).map(({ names }) => names);
  /** `values` and what is equal to one but for the names, where it is about `SERVER`. */
  const orbits = <T>(values: readonly T[], serverOf: (value: T) => ServerId): readonly T[] => {
    const images = [...new Set(values)].flatMap((value) =>
      renamings
        .filter((names) => names.get(serverOf(value)) === SERVER)
        .map((names) => renamed(value, names)),
    );
    return [...new Map(images.map((image) => [encode(image), image])).values()];
  };
  return {
    bounds,
    processes: orbits(
      steps.flatMap(({ before, after }) => [before, after]),
      ({ id }) => id,
    ),
    messages: orbits(
      steps.flatMap(({ sent }) => sent),
      ({ to }) => to,
    ),
    deliveries: orbits(
      steps.flatMap(({ before, event }): (readonly [Process, Message])[] =>
        event.kind === "message" ? [[before, event.message]] : [],
      ),
      ([{ id }]) => id,
    ),
  };
}
