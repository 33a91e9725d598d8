/** Which bounds of a cluster keep a server from a step that it could otherwise take. */
import type { KernelConfig, Message } from "../../../kernel/index.ts";
import { DUPLICATIONS } from "../../engine/auxiliary-state.ts";
import type { CutOffRules } from "../../engine/task.ts";
import { kernelConfigOf, serverNames } from "../model/bounds.ts";
import { type Budget, type Environment, limitOf } from "../model/environment.ts";
import { exceeds, possibleEvents } from "../model/possible-events.ts";
import type { Process, ServerEvent } from "../model/process.ts";
import { stepProcess } from "../model/step-process.ts";
import type { World } from "../model/world.ts";

const LIMITS = ["terms", "log", "heartbeats"];

/** The rules for a search from `world`. A budget of zero turns a feature off, and is left out. */
export function cutOffRules({ kernel, bounds, environment }: World): CutOffRules {
  const { budget: usedBefore } = environment;
  const budgets = (Object.keys(usedBefore) as (keyof Budget)[]).filter(
    (item) => limitOf(bounds, item) > usedBefore[item],
  );
  const wider = { ...bounds, terms: Number.POSITIVE_INFINITY, heartbeats: true };
  const configs = new Map(serverNames(bounds).map((id) => [id, kernelConfigOf(bounds, id)]));
  const exceededBy = (process: Process, event: ServerEvent): readonly string[] => {
    const config = configs.get(process.id) as KernelConfig;
    const outcome = stepProcess(kernel, config, process, event, bounds);
    const bound = exceeds(outcome.process, bounds);
    return bound === null ? [] : [bound];
  };
  return {
    bounds: [...LIMITS, ...budgets],
    limitingInputs(process: Process) {
      const offered = possibleEvents(kernel, process, bounds, null).map(({ event }) => event.kind);
      return possibleEvents(kernel, process, wider, null).flatMap(({ event, spends }) => {
        const withholding = event.kind === "heartbeat-timeout" ? "heartbeats" : "terms";
        const limits = offered.includes(event.kind) ? exceededBy(process, event) : [withholding];
        return spends === null ? limits : [...limits, spends];
      });
    },
    limitingDelivery: (process: Process, message: Message) =>
      process.kind === "down"
        ? []
        : [DUPLICATIONS, ...exceededBy(process, { kind: "message", message })],
    binding({ history, spent }) {
      // The engine counts the duplications of the search, and the history all else.
      const { budget } = history as Environment;
      const isUsedUp = (item: keyof Budget): boolean =>
        budget[item] + (spent[item] ?? 0) >= limitOf(bounds, item);
      return [...LIMITS, ...budgets.filter(isUsedUp)];
    },
  };
}
