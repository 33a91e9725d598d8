/** What the engine is to search, and where that begins. */

import type { AuxiliaryState } from "./auxiliary-state.ts";
import type { Facts } from "./facts.ts";
import { DROPPED, HEAD, NONE, SURROUNDINGS } from "./layout.ts";
import type { LocalTransitions, Permutation } from "./local-transitions.ts";
import type { Moves } from "./moves.ts";

/** How the network treats messages. */
export interface Rules {
  /** Packets at most. */
  readonly capacity: number;
  readonly isFifo: boolean;
  /** Equal packets in flight count as one. */
  readonly isSet: boolean;
  /** What arrives stays in flight. */
  readonly isKept: boolean;
  readonly mayRepeat: boolean;
  readonly mayLose: boolean;
  /** What nobody will react to any more takes no room. */
  readonly mayDrop: boolean;
}

/** The bounds of a protocol. One cuts a step off where it both limits the step and is binding. */
export interface CutOffRules {
  /** Their names: a dozen at most, since every combination has a counter. */
  readonly bounds: readonly string[];
  limitingInputs(process: unknown): readonly string[];
  limitingDelivery(process: unknown, message: unknown): readonly string[];
  /** All bounds but the budgets that are not yet used up. */
  binding(surrounding: AuxiliaryState): readonly string[];
}

/** What the loop of a search reads. */
export interface Plan {
  readonly behaviour: Facts;
  /** The moves to follow: those of `behaviour`, or fewer that do the same. */
  readonly moves: Moves;
  /** The processes at the beginning, as `moves` knows them. */
  readonly initial: readonly number[];
  readonly rules: Rules;
  readonly group: readonly Permutation[];
  readonly exact: boolean;
  /** Leave out what other orders of the same moves cover. */
  readonly isReduced: boolean;
}

/** What to search. */
export interface Task extends Plan {
  readonly behaviour: LocalTransitions;
  /** What is in flight at the beginning. */
  readonly packets: readonly number[];
  /** Null: nobody asks which bounds cut steps off. */
  readonly cutOffRules: CutOffRules | null;
  /** The slot of `behaviour` that does to `process` what `slot` of `moves` stands for. */
  slotFor(process: number, slot: number): number;
}

/** The record of the state in which a search begins. */
export function firstRecord({ behaviour, moves, initial, packets }: Task): Int32Array {
  const { surroundings, network } = behaviour;
  const inFlight = packets.filter((packet) => {
    const receiver = initial[network.receivers.data[packet] as number];
    return receiver === undefined || moves.onPacket(receiver, packet) !== DROPPED;
  });
  const head = [NONE, 0, 0, inFlight.length, surroundings.initial()];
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

/** What the state of `record` violates, or null. */
export function faultIn(task: Task, record: Int32Array): string | null {
  return task.behaviour.judge.onState(processesIn(task, record), record[SURROUNDINGS] as number);
}
