/**
 * `stabilize [SERVER...]` in a prefix: completes the writes of these servers, and delivers the
 * messages among them in the order of sending, until none is left. Without names it means all
 * servers. It names no message, so the same prefix fits other settings and a changed kernel.
 */
import { type Action, positionOf, type World } from "../model/world.ts";
import { formatAction } from "./schedule.ts";
import { nextDelivery } from "./script.ts";
import type { TraceAction, TraceSyntaxError } from "./trace.ts";

/** A kernel with a bug may exchange messages for ever. */
const MAX_STEPS = 1000;

/** `actions` with each `stabilize` written out. `now` is the world after all that was yielded. */
export function* expandStabilize(
  actions: readonly TraceAction[],
  now: () => World,
): Generator<TraceAction | TraceSyntaxError> {
  for (const action of actions) {
    const { line, text, digest } = action;
    const [verb, ...names] = text.split(/\s+/);
    const unknown = names.find((name) => positionOf(now(), name) === -1);
    if (verb !== "stabilize") yield action;
    else if (unknown !== undefined) yield { line, fault: `there is no server "${unknown}"` };
    else if (digest !== null) yield { line, fault: "stabilize takes no digest" };
    else yield* stabilize(line, names, now);
  }
}

function* stabilize(
  line: number,
  names: readonly string[],
  now: () => World,
): Generator<TraceAction | TraceSyntaxError> {
  for (let count = 0; count < MAX_STEPS; count++) {
    const action = nextAction(now(), names);
    if (action === null) return;
    yield { line, text: formatAction(now(), action), digest: null };
  }
  yield { line, fault: `the servers do not stabilize within ${MAX_STEPS} steps` };
}

function nextAction(world: World, names: readonly string[]): Action | null {
  const writing = world.processes
    .filter(({ id }) => names.length === 0 || names.includes(id))
    .find((process) => process.kind === "up" && process.stream.length > 0);
  if (writing !== undefined) return { kind: "flush", server: writing.id };
  const message = nextDelivery(world, names);
  return message && { kind: "deliver", message };
}
