/**
 * Fewer moves that do the same: those of one process for each class that nothing can tell apart,
 * without messages that nobody will react to any more. See `docs/reductions.md`.
 */

import { Int32List } from "../../tables/growable.ts";
import { BisimulationClasses } from "./bisimulation.ts";
import type { KeyedBy } from "./facts.ts";
import { CHANGE, CHANGE_AGAIN, DROPPED, MATTERS, NO_MOVE, QUOTES, TO, WIDTH } from "./layout.ts";
import type { Closure } from "./local-closure.ts";
import type { LocalTransitions } from "./local-transitions.ts";
import { Moves } from "./moves.ts";
import type { Task } from "./task.ts";

/** The class that a move leads to, and what it does to others. */
type Act = readonly [to: number, effect: number];

/** The task with fewer moves; null where processes that are alike do not behave alike. */
export function bisimulationQuotient(task: Task, closure: Closure): Task | null {
  const { behaviour, rules, initial } = task;
  const classes = new BisimulationClasses(
    behaviour,
    closure,
    rules.isKept || rules.mayLose,
    rules.isFifo,
  );
  const leaders: number[] = [];
  for (const process of closure.processes.flat()) {
    leaders[classes.of.get(process) as number] ??= process;
  }
  const leaderOf = (process: number): number | undefined => {
    const found = classes.of.get(process);
    return found === undefined ? undefined : leaders[found];
  };
  const keyed = keysOf(task, closure, leaderOf);
  if (keyed === null) return null;
  const moves = new Moves(keyed, behaviour.network.components, task.group.length);
  moves.mostSent = 0;
  const acts: Act[] = [];
  const add = (slot: number, mover: number, from: number, arrives: number): number => {
    const { cells } = behaviour.moves;
    const cell = (column: number): number => cells[slot * WIDTH + column] as number;
    const sent = [...behaviour.moves.sentBy(slot)];
    moves.mostSent = Math.max(moves.mostSent, sent.length);
    acts.push(classes.actOf(from, slot, arrives === NO_MOVE));
    return moves.add({
      mover,
      from,
      to: leaderOf(cell(TO)) as number,
      arrives,
      sent,
      change: cell(CHANGE),
      changeAgain: cell(CHANGE_AGAIN),
      matters: cell(MATTERS),
      quotes: cell(QUOTES),
    });
  };
  const alive = rules.mayDrop ? reactionsTo(behaviour, closure, classes, leaders) : null;
  const isQuotable = (packet: number): boolean => behaviour.network.signatures.data[packet] !== -1;
  closure.packets.forEach((packets, position) => {
    const here = closure.processes[position]?.filter((it) => leaderOf(it) === it) ?? [];
    for (const leader of here) {
      for (const packet of packets) {
        const slot = behaviour.onPacket(leader, packet);
        const isIdle = classes.actOf(leader, slot, false)[0] === -1;
        const isAlive = alive?.get(packet)?.has(classes.of.get(leader) as number) ?? true;
        const isDead = !isAlive && !isQuotable(packet);
        const own = isDead ? DROPPED : isIdle ? NO_MOVE : add(slot, position, leader, packet);
        moves.setOnPacket(leader, packet, own);
        if (isDead) moves.isDropping = true;
      }
      moves.own[leader] = classes.ownActs(leader).map((act) => {
        return add(slotOf(behaviour, classes, leader, act), position, leader, NO_MOVE);
      });
    }
  });
  return {
    ...task,
    moves,
    isReduced: true,
    initial: initial.map((process) => leaderOf(process) as number),
    slotFor: (process, slot) => slotOf(behaviour, classes, process, acts[slot] as Act),
  };
}

/** The slot of what `process` does by itself with these consequences. */
function slotOf(
  behaviour: LocalTransitions,
  classes: BisimulationClasses,
  process: number,
  act: Act,
): number {
  const isSame = (slot: number): boolean => isEqual(classes.actOf(process, slot, true), act);
  return behaviour.own(process).find(isSame) ?? NO_MOVE;
}

function isEqual(a: Act, b: Act): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

/**
 * The key of a class is that of its leader, and under a renaming that of the class it becomes.
 * Null where renaming leads out of the closure, or divides a class.
 */
function keysOf(
  { behaviour, group }: Task,
  closure: Closure,
  leaderOf: (process: number) => number | undefined,
): KeyedBy | null {
  const { processes } = behaviour;
  const images = new Map<number, readonly number[]>();
  for (const process of closure.processes.flat()) {
    const leader = leaderOf(process) as number;
    const image = group.map((_, r) => (r === 0 ? leader : leaderOf(processes.image(process, r))));
    if (image.includes(undefined)) return null;
    const known = images.get(leader);
    if (known === undefined) images.set(leader, image as number[]);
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
  behaviour: LocalTransitions,
  closure: Closure,
  classes: BisimulationClasses,
  leaders: readonly number[],
): ReadonlyMap<number, ReadonlySet<number>> {
  const before: number[][] = leaders.map(() => []);
  const result = new Map<number, Set<number>>();
  closure.packets.forEach((packets, position) => {
    const here = [...new Set(closure.processes[position]?.map((it) => classes.of.get(it)))];
    for (const own of here as number[]) {
      const leader = leaders[own] as number;
      for (const [to] of classes.ownActs(leader)) before[to]?.push(own);
      for (const packet of packets) {
        const slot = behaviour.onPacket(leader, packet);
        if (classes.isIdle(leader, slot)) continue;
        before[classes.actOf(leader, slot, false)[0]]?.push(own);
        result.set(packet, (result.get(packet) ?? new Set()).add(own));
      }
    }
    for (const packet of packets) {
      const alive = result.get(packet) ?? new Set();
      result.set(packet, alive);
      // A set that grows while it is walked through: all that comes before is found.
      for (const own of alive) for (const previous of before[own] ?? []) alive.add(previous);
    }
  });
  return result;
}
