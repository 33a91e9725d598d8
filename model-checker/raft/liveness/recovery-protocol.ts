/**
 * The servers after the last fault, as a protocol for the engine. Its bounds are wider than those
 * of the search. It has no faults, and no client requests except one new command.
 */
import type { Message } from "../../../kernel/index.ts";
import { holdsNewCommand, NEW_COMMAND } from "../../../spec/index.ts";
import type { Protocol } from "../../protocol/protocol.ts";
import { type Bounds, kernelConfigOf, serverNames } from "../model/bounds.ts";
import type { Kernel } from "../model/kernel.ts";
import { exceeds, possibleEvents } from "../model/possible-events.ts";
import type { Process, ServerEvent } from "../model/process.ts";
import { stepProcess } from "../model/step-process.ts";
import { renamed, symmetrySetsOf } from "../model/symmetry.ts";

/** One more term elects a leader. A second is needed if that leader's last act is to step down. */
const MORE_TERMS = 2;

/** The bounds within which a cluster that was explored within `bounds` may recover. */
export function recoveryBounds(bounds: Bounds): Bounds {
  return {
    ...bounds,
    terms: bounds.terms + MORE_TERMS,
    // Each leader, the present one included, adds at most a no-op, a new command, and the entry
    // that leaves a joint configuration.
    log: bounds.log + 3 * (MORE_TERMS + 1),
    heartbeats: true,
    crashes: 0,
  };
}

/** A step that exceeds `bounds`, or in which the kernel throws, is disabled. */
export function recoveryProtocol(
  kernel: Kernel,
  bounds: Bounds,
): Protocol<Process | null, Message, ServerEvent, never, null, null> {
  return {
    // Placeholders: each search brings its own initial state.
    processes: Object.fromEntries(serverNames(bounds).map((name) => [name, null])),
    inputs(_name, process: Process) {
      // Events with a budget are faults or client requests.
      const events = possibleEvents(kernel, process, bounds, null)
        .filter(({ spends }) => spends === null)
        .map(({ event }) => event);
      const isLeader = process.kind === "up" && process.state.role.kind === "leader";
      if (!isLeader || holdsNewCommand(process.state)) return events;
      return [{ kind: "propose", command: NEW_COMMAND }, ...events];
    },
    step(name, process: Process, given) {
      const event: ServerEvent =
        given.kind === "input" ? given.input : { kind: "message", message: given.message };
      const outcome = stepProcess(kernel, kernelConfigOf(bounds, name), process, event, bounds);
      if (outcome.broken !== null || exceeds(outcome.process, bounds) !== null) return null;
      const sent = outcome.sent.map((message) => ({ to: message.to, message }));
      return { next: outcome.process, sent };
    },
    always: {},
    view: () => null,
    symmetry: symmetrySetsOf(bounds),
    rename: renamed,
  };
}
