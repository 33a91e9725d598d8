/** The input of a search, and its initial state. */

import type { Permutation } from "../protocol/symmetry.ts";
import type { AuxiliaryState } from "./auxiliary-state.ts";
import { AUXILIARY, DROPPED, HEAD, NONE } from "./layout.ts";
import type { LocalTransitions } from "./local-transitions.ts";
import type { LoopTables } from "./loop-tables.ts";
import type { Moves } from "./moves.ts";
import type { SymmetricTransitions } from "./symmetric-transitions.ts";

/** How the network treats messages. */
export interface NetworkRules {
  /** Packets at most. */
  readonly capacity: number;
  readonly isFifo: boolean;
  /** Equal packets in flight count as one. */
  readonly isSet: boolean;
  /** A delivered message stays in flight. */
  readonly isDuplicating: boolean;
  /** A delivery may leave a copy in flight, within the budget of duplications. */
  readonly mayRepeat: boolean;
  readonly mayLose: boolean;
  /**
   * A message stays in flight until its delivery has an effect: no loss and no idle delivery is a
   * step. It is absent otherwise, because checkpoints store a hash of the rules.
   */
  readonly keepsIdle?: true;
  /** Dead messages take no room. */
  readonly mayDrop: boolean;
}

/** The bounds of a protocol. One cuts a step off where it both limits the step and is binding. */
export interface CutOffRules {
  /** Their names: a dozen at most, since every combination has a counter. */
  readonly bounds: readonly string[];
  limitingInputs(process: unknown): readonly string[];
  limitingDelivery(process: unknown, message: unknown): readonly string[];
  /** All bounds but the budgets that are not yet used up. */
  binding(auxiliary: AuxiliaryState): readonly string[];
}

/** The input of the inner loop. */
export interface Plan {
  readonly transitions: LoopTables;
  /** The moves of `transitions`, or those of its bisimulation quotient. */
  readonly moves: Moves;
  /** The initial local states, as `moves` knows them. */
  readonly initial: readonly number[];
  readonly rules: NetworkRules;
  readonly group: readonly Permutation[];
  readonly exact: boolean;
  /** Whether `moves` is a quotient. Losses are then postponed until the network may be full. */
  readonly isReduced: boolean;
  /** Computes the moves that are not known yet, in place of `transitions`. */
  readonly onDemand?: Pick<LoopTables, "onPacket" | "own">;
}

/** A plan with what only the coordinator needs. */
export interface Task extends Plan {
  readonly transitions: LocalTransitions;
  readonly onDemand?: SymmetricTransitions;
  /** The packets of the initial state. */
  readonly packets: readonly number[];
  /** Null: cut-off steps are not counted. */
  readonly cutOffRules: CutOffRules | null;
  /** The concrete move of `process` that the quotient's move `slot` stands for. */
  slotFor(process: number, slot: number): number;
}

/** The record of the state in which a search begins. */
export function firstRecord({ transitions, moves, initial, packets }: Task): Int32Array {
  const { auxiliary, network } = transitions;
  const inFlight = packets.filter((packet) => {
    const receiver = initial[network.receivers.data[packet] as number];
    return receiver === undefined || moves.onPacket(receiver, packet) !== DROPPED;
  });
  const head = [NONE, 0, 0, inFlight.length, auxiliary.initial()];
  return Int32Array.from([...head, ...initial, ...inFlight]);
}

/** The packets that are in flight in the state of `record`. */
export function packetsIn({ initial }: Plan, record: Int32Array): Int32Array {
  return record.subarray(HEAD + initial.length);
}

/** The processes in the state of `record`. */
export function processesIn({ initial }: Plan, record: Int32Array): Int32Array {
  return record.subarray(HEAD, HEAD + initial.length);
}

/** The property that the state of `record` violates, or null. */
export function violationIn(task: Task, record: Int32Array): string | null {
  return task.transitions.evaluator.onState(processesIn(task, record), record[AUXILIARY] as number);
}
