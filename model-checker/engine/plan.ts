/** Translates a protocol into a task for the engine, and the engine's paths back into actions. */

import type { ProtocolState, Visit } from "../protocol/evaluate-properties.ts";
import type { Packet, ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { hasLossSteps, mergesEqual, symmetriesOf } from "../protocol/reference-model.ts";
import { permutationOf } from "../protocol/symmetry.ts";
import { encode, isIdentical } from "../search/canonical.ts";
import type { Model } from "../search/reference-search.ts";
import type { AnyProtocol } from "./auxiliary-state.ts";
import { ACTOR, ARRIVES, LOSS, NONE, TO, WIDTH } from "./layout.ts";
import { LocalTransitions } from "./local-transitions.ts";
import type { Edge } from "./search.ts";
import type { Task } from "./task.ts";

/** How to search. */
export interface PlanOptions {
  readonly symmetry?: boolean;
  readonly exact?: boolean;
  /** Drop dead messages even on a lossless network. This over-approximates the bounds. */
  readonly overApproximates?: boolean;
  /** Skip the losses and idle deliveries that no invariant can see. */
  readonly isSafetyOnly?: boolean;
}

/** The search plan for `protocol`. */
export function planOf(protocol: AnyProtocol, bounds: ProtocolBounds, options: PlanOptions): Task {
  const { symmetry = true, exact = false, overApproximates = false } = options;
  const {
    network = "unordered-non-duplicating",
    byzantine = [],
    messages = Number.POSITIVE_INFINITY,
  } = bounds;
  const isFifo = network === "fifo";
  const names = Object.keys(protocol.processes).filter((name) => !byzantine.includes(name));
  const group = symmetriesOf(protocol, bounds, symmetry).map((it) => permutationOf(it, names));
  const mayLose = hasLossSteps(bounds, false);
  const isUnbounded = messages === Number.POSITIVE_INFINITY;
  const transitions = new LocalTransitions(protocol, bounds, names, group);
  return {
    transitions,
    moves: transitions.moves,
    initial: transitions.initial(),
    packets: transitions.initialPackets(),
    rules: {
      capacity: messages,
      isFifo,
      isSet: mergesEqual(bounds),
      isDuplicating: network === "unordered-duplicating",
      mayRepeat: network !== "unordered-duplicating" && (bounds.duplications ?? 0) > 0,
      mayLose,
      ...(options.isSafetyOnly && isUnbounded && !isFifo && { keepsIdle: true }),
      // On FIFO links a dead message still blocks those behind it.
      mayDrop:
        !isFifo &&
        (mayLose || isUnbounded || (overApproximates && network === "unordered-non-duplicating")),
    },
    group,
    exact,
    isReduced: false,
    cutOffRules: null,
    slotFor: (_process, slot) => slot,
  };
}

/** An action, and the live packets in flight before it. */
export interface Planned {
  readonly action: ProtocolAction<unknown, unknown>;
  readonly packets: readonly Packet<unknown>[];
}

/** The actions of a path that the search found. */
export function actionsOf(task: Task, path: readonly Edge[]): readonly Planned[] {
  const { transitions, moves, rules } = task;
  const processes = [...transitions.initial()];
  const packetOf = (id: number): Packet<unknown> => {
    const { rank: _, ...packet } = transitions.network.components.valueOf(id);
    return packet;
  };
  const actionOf = ({ slot, removed }: Edge): ProtocolAction<unknown, unknown> => {
    if (slot === LOSS) return { kind: "lose", ...packetOf(removed) };
    const actor = moves.cells[slot * WIDTH + ACTOR] as number;
    const packet = moves.cells[slot * WIDTH + ARRIVES] as number;
    const process = processes[actor] as number;
    const real =
      packet === NONE ? task.slotFor(process, slot) : transitions.onPacket(process, packet);
    processes[actor] = transitions.moves.cells[real * WIDTH + TO] as number;
    const own = transitions.actions[real] ?? null;
    if (own !== null) return own;
    const kind = removed === NONE && !rules.isDuplicating ? "duplicate" : "deliver";
    return { kind, ...packetOf(packet) };
  };
  return path.map((edge) => ({ action: actionOf(edge), packets: edge.packets.map(packetOf) }));
}

/** A counterexample of the engine is no run of the reference model. */
export class ReplayError extends Error {}

/** A replayed counterexample. */
export interface Replayed<P, M, I, H> {
  readonly property: string;
  readonly steps: readonly {
    readonly action: ProtocolAction<M, I>;
    readonly state: ProtocolState<P, M, H>;
  }[];
}

/**
 * Replays `plan` in `model`, up to the violation at its end. Dead messages are lost on the way if
 * the network has no room for them.
 */
export function replayed<P, M, I, H>(
  model: Model<Visit<P, M, H>, ProtocolAction<M, I>>,
  plan: readonly Planned[],
): Replayed<P, M, I, H> {
  const steps: { action: ProtocolAction<M, I>; state: ProtocolState<P, M, H> }[] = [];
  let [visit] = model.initial as [Visit<P, M, H>];
  const take = (isWanted: (action: ProtocolAction<M, I>) => boolean): boolean => {
    for (const [action, next] of model.steps(visit)) {
      if (!isWanted(action)) continue;
      visit = next;
      steps.push({ action, state: next.state });
      return true;
    }
    return false;
  };
  for (const { action, packets } of plan) {
    const text = encode(action);
    const isSurplus = ({ kind: _, ...packet }: ProtocolAction<M, I>): boolean =>
      copiesOf(packet, visit.state.packets) > copiesOf(packet, packets);
    const isEqual = (it: unknown): boolean => encode(it) === text;
    // Two inputs of one state may differ only in the order of their keys.
    const isThatInput = (it: unknown): boolean => isIdentical(it, action);
    while (!((action.kind === "input" && take(isThatInput)) || take(isEqual))) {
      if (take((it) => it.kind === "lose" && isSurplus(it))) continue;
      throw new ReplayError(`the engine and the reference model differ at ${text}`);
    }
  }
  if (visit.violated === null)
    throw new ReplayError("the engine and the reference model differ at the end");
  return { property: visit.violated, steps };
}

function copiesOf(packet: object, packets: readonly Packet<unknown>[]): number {
  const text = encode(packet);
  return packets.filter((it) => encode(it) === text).length;
}
