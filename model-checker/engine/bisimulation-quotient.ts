/**
 * The bisimulation quotient of the local transitions: one representative for each class of local
 * states, and no dead messages. See `model-checker/engine/README.md`.
 */

import { Int32List } from "../../lib/tables/growable.ts";
import { BisimulationClasses } from "./bisimulation.ts";
import { CHANGE, CHANGE_AGAIN, DROPPED, NO_MOVE, QUOTES, TO, TRIGGERED, WIDTH } from "./layout.ts";
import type { Closure } from "./local-closure.ts";
import type { LocalTransitions } from "./local-transitions.ts";
import type { KeyedBy } from "./loop-tables.ts";
import { Moves } from "./moves.ts";
import type { Task } from "./task.ts";

/** A move in the quotient: the target class, and the id of its visible effect. */
type AbstractMove = readonly [to: number, effect: number];

/** The task on the quotient; null if the partition is not invariant under the symmetry. */
export function bisimulationQuotient(task: Task, closure: Closure): Task | null {
  const { transitions, rules, initial } = task;
  const classes = new BisimulationClasses(
    transitions,
    closure,
    rules.isDuplicating || rules.mayLose,
    rules.isFifo,
  );
  const representatives: number[] = [];
  for (const process of closure.processes.flat()) {
    representatives[classes.of.get(process) as number] ??= process;
  }
  const representativeOf = (process: number): number | undefined => {
    const found = classes.of.get(process);
    return found === undefined ? undefined : representatives[found];
  };
  const keyed = keysOf(task, closure, representativeOf);
  if (keyed === null) return null;
  const moves = new Moves(keyed, transitions.network.components, task.group.length);
  moves.mostSent = 0;
  const abstractMoves: AbstractMove[] = [];
  const add = (slot: number, actor: number, from: number, arrives: number): number => {
    const { cells } = transitions.moves;
    const cell = (column: number): number => cells[slot * WIDTH + column] as number;
    const sent = [...transitions.moves.sentBy(slot)];
    moves.mostSent = Math.max(moves.mostSent, sent.length);
    abstractMoves.push(classes.abstractMoveOf(from, slot, arrives === NO_MOVE));
    return moves.add({
      actor,
      from,
      to: representativeOf(cell(TO)) as number,
      arrives,
      sent,
      change: cell(CHANGE),
      changeAgain: cell(CHANGE_AGAIN),
      triggered: cell(TRIGGERED),
      quotes: cell(QUOTES),
    });
  };
  const alive = rules.mayDrop ? reactionsTo(transitions, closure, classes, representatives) : null;
  const isQuotable = (packet: number): boolean =>
    transitions.network.signatures.data[packet] !== -1;
  closure.packets.forEach((packets, position) => {
    const here = closure.processes[position]?.filter((it) => representativeOf(it) === it) ?? [];
    for (const from of here) {
      for (const packet of packets) {
        const slot = transitions.onPacket(from, packet);
        const isIdle = classes.abstractMoveOf(from, slot, false)[0] === -1;
        const isAlive = alive?.get(packet)?.has(classes.of.get(from) as number) ?? true;
        const isDead = !isAlive && !isQuotable(packet);
        const own = isDead ? DROPPED : isIdle ? NO_MOVE : add(slot, position, from, packet);
        moves.setOnPacket(from, packet, own);
        if (isDead) moves.isDropping = true;
      }
      moves.own[from] = classes.ownAbstractMoves(from).map((move) => {
        return add(slotOf(transitions, classes, from, move), position, from, NO_MOVE);
      });
    }
  });
  return {
    ...task,
    moves,
    isReduced: true,
    initial: initial.map((process) => representativeOf(process) as number),
    slotFor: (process, slot) =>
      slotOf(transitions, classes, process, abstractMoves[slot] as AbstractMove),
  };
}

/** The slot of a local move of `process` that has this abstraction. */
function slotOf(
  transitions: LocalTransitions,
  classes: BisimulationClasses,
  process: number,
  move: AbstractMove,
): number {
  const isSame = (slot: number): boolean =>
    isEqual(classes.abstractMoveOf(process, slot, true), move);
  return transitions.own(process).find(isSame) ?? NO_MOVE;
}

function isEqual(a: AbstractMove, b: AbstractMove): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

/**
 * A class has the key of its representative, and under a permutation that of its image. Null if a
 * permutation leaves the closure, or splits a class.
 */
function keysOf(
  { transitions, group }: Task,
  closure: Closure,
  representativeOf: (process: number) => number | undefined,
): KeyedBy | null {
  const { processes } = transitions;
  const images = new Map<number, readonly number[]>();
  for (const process of closure.processes.flat()) {
    const representative = representativeOf(process) as number;
    const image = group.map((_, r) =>
      r === 0 ? representative : representativeOf(processes.image(process, r)),
    );
    if (image.includes(undefined)) return null;
    const known = images.get(representative);
    if (known === undefined) images.set(representative, image as number[]);
    else if (known.some((it, r) => it !== image[r])) return null;
  }
  const keys = new Int32List();
  for (let id = 0; id < processes.values.length; id++) {
    for (let r = 0; r < group.length; r++) {
      const image = 2 * (images.get(id)?.[r] ?? 0) * group.length;
      keys.push(processes.keys.data[image] as number);
      keys.push(processes.keys.data[image + 1] as number);
    }
  }
  return { keys, image: (id, r) => images.get(id)?.[r] ?? id };
}

/** By packet: the classes that react to it, or from which one that does can be reached. */
function reactionsTo(
  transitions: LocalTransitions,
  closure: Closure,
  classes: BisimulationClasses,
  representatives: readonly number[],
): ReadonlyMap<number, ReadonlySet<number>> {
  const before: number[][] = representatives.map(() => []);
  const result = new Map<number, Set<number>>();
  closure.packets.forEach((packets, position) => {
    const here = [...new Set(closure.processes[position]?.map((it) => classes.of.get(it)))];
    for (const own of here as number[]) {
      const representative = representatives[own] as number;
      for (const [to] of classes.ownAbstractMoves(representative)) before[to]?.push(own);
      for (const packet of packets) {
        const slot = transitions.onPacket(representative, packet);
        if (classes.isIdle(representative, slot)) continue;
        before[classes.abstractMoveOf(representative, slot, false)[0]]?.push(own);
        result.set(packet, (result.get(packet) ?? new Set()).add(own));
      }
    }
    for (const packet of packets) {
      const alive = result.get(packet) ?? new Set();
      result.set(packet, alive);
      // Backward reachability: the set grows during the iteration.
      for (const own of alive) for (const previous of before[own] ?? []) alive.add(previous);
    }
  });
  return result;
}
