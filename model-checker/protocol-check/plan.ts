/** From a protocol to what the engine searches, and from what it finds back to actions. */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { ARRIVES, LOSS, MOVER, NONE, TO, WIDTH } from "../engine/layout.ts";
import { LocalTransitions, type Permutation } from "../engine/local-transitions.ts";
import type { Edge } from "../engine/search.ts";
import type { Task } from "../engine/task.ts";
import type { ProtocolState, Visit } from "../protocol/evaluate-properties.ts";
import type { Packet, ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { losesMessages, mergesEqual, symmetriesOf } from "../protocol/reference-model.ts";
import { encode } from "../search/canonical.ts";
import type { Model } from "../search/reference-search.ts";

/** How to search. */
export interface PlanOptions {
  readonly symmetry?: boolean;
  readonly exact?: boolean;
  /**
   * Messages that nobody will react to take no room, even where none may be lost: this covers more
   * than the bounds ask for.
   */
  readonly isGenerous?: boolean;
}

/** What to search for `protocol`. */
export function planOf(
  protocol: AnyProtocol,
  bounds: ProtocolBounds,
  { symmetry = true, exact = false, isGenerous = false }: PlanOptions,
): Task {
  const { network = "once", liars = [], messages = Number.POSITIVE_INFINITY } = bounds;
  const isFifo = network === "fifo";
  const names = Object.keys(protocol.processes).filter((name) => !liars.includes(name));
  const group = symmetriesOf(protocol, bounds, symmetry).map(
    (renaming): Permutation => ({
      names: renaming,
      to: names.map((name) => names.indexOf(renaming.get(name) ?? name)),
    }),
  );
  const mayLose = losesMessages(bounds);
  const isBoundless = messages === Number.POSITIVE_INFINITY;
  const behaviour = new LocalTransitions(protocol, bounds, names, group);
  return {
    behaviour,
    moves: behaviour.moves,
    initial: behaviour.initial(),
    packets: behaviour.initialPackets(),
    rules: {
      capacity: messages,
      isFifo,
      isSet: mergesEqual(bounds),
      isKept: network === "again",
      mayRepeat: network !== "again" && (bounds.duplications ?? 0) > 0,
      mayLose,
      // On FIFO links what nobody will react to keeps others from arriving.
      mayDrop: !isFifo && (mayLose || isBoundless || (isGenerous && network === "once")),
    },
    group,
    exact,
    isReduced: false,
    cutOffRules: null,
    slotFor: (_process, slot) => slot,
  };
}

/** Something that happens, and what was in flight before it, as far as it may matter. */
export interface Planned {
  readonly action: ProtocolAction<unknown, unknown>;
  readonly packets: readonly Packet<unknown>[];
}

/** What happens on a path that the search found. */
export function actionsOf(task: Task, path: readonly Edge[]): readonly Planned[] {
  const { behaviour, moves, rules } = task;
  const processes = [...behaviour.initial()];
  const packetOf = (id: number): Packet<unknown> => {
    const { rank: _, ...packet } = behaviour.network.components.valueOf(id);
    return packet;
  };
  const actionOf = ({ slot, removed }: Edge): ProtocolAction<unknown, unknown> => {
    if (slot === LOSS) return { kind: "lose", ...packetOf(removed) };
    const mover = moves.cells[slot * WIDTH + MOVER] as number;
    const packet = moves.cells[slot * WIDTH + ARRIVES] as number;
    const process = processes[mover] as number;
    const real =
      packet === NONE ? task.slotFor(process, slot) : behaviour.onPacket(process, packet);
    processes[mover] = behaviour.moves.cells[real * WIDTH + TO] as number;
    const own = behaviour.actions[real] ?? null;
    if (own !== null) return own;
    const kind = removed === NONE && !rules.isKept ? "duplicate" : "deliver";
    return { kind, ...packetOf(packet) };
  };
  return path.map((edge) => ({ action: actionOf(edge), packets: edge.packets.map(packetOf) }));
}

/** A way to a violation. */
export interface Replayed<P, M, I, H> {
  readonly property: string;
  readonly steps: readonly {
    readonly action: ProtocolAction<M, I>;
    readonly state: ProtocolState<P, M, H>;
  }[];
}

/**
 * The steps that `plan` leads through in `model`, and what the last of them violates. What no
 * longer matters is lost on the way where there is no room for it.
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
    const isSpare = ({ kind: _, ...packet }: ProtocolAction<M, I>): boolean =>
      copiesOf(packet, visit.state.packets) > copiesOf(packet, packets);
    while (!take((it) => encode(it) === text)) {
      if (take((it) => it.kind === "lose" && isSpare(it))) continue;
      throw new Error(`the engine and the plain model differ at ${text}`);
    }
  }
  if (visit.violated === null) throw new Error("the engine and the plain model differ at the end");
  return { property: visit.violated, steps };
}

function copiesOf(packet: object, packets: readonly Packet<unknown>[]): number {
  const text = encode(packet);
  return packets.filter((it) => encode(it) === text).length;
}
