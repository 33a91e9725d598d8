/**
 * Looks for a concrete run to an abstract finding: an alarm, or a witness. It is a best-first
 * search of the exact semantics, directed by the distance in the abstract graph. States that bring
 * nothing new go last, as in the width-based search of planning (Lipovetzky and Geffner, 2017).
 */
import { Tuples } from "../../lib/tables/tuples.ts";
import { EMPTY_SET, IMPOSSIBLE } from "../engine/layout.ts";
import type { AbstractSearch } from "./abstract-search.ts";
import type { Inboxes, MonotonicModel } from "./monotonic-model.ts";

/** A concrete state, with the way to it. */
interface Node {
  readonly auxiliary: number;
  readonly states: readonly number[];
  readonly inboxes: Inboxes;
  readonly parent: Node | null;
  /** The move from the parent. */
  readonly slot: number;
}

/** Takes the moves of a run with a set of the evaluator that it ends in. True ends the search. */
export type OnFinding = (found: number, run: () => readonly number[]) => boolean;

/** One directed search. */
export class Concretizer {
  /** The concrete states that were expanded. */
  private expanded = 0;
  private readonly search: AbstractSearch;
  private readonly model: MonotonicModel;
  private readonly distances: ReadonlyMap<number, number>;
  private readonly onFinding: OnFinding;
  private isDone = false;
  /** Stacks by distance: first those of novel states, then those of the others. */
  private readonly queues: readonly Node[][][] = [[], []];
  private readonly visited = new Tuples();
  private readonly atoms = new Tuples();
  /** By local state at a location: all that was sent in the states that had it. */
  private readonly seenWith: Inboxes[] = [];

  /** `targets` are locations. */
  constructor(search: AbstractSearch, targets: Iterable<number>, onFinding: OnFinding) {
    this.search = search;
    this.model = search.model;
    this.distances = distancesTo(search, targets);
    this.onFinding = onFinding;
  }

  /** Ends when `onFinding` says so, after `limit` states, or when no state leads to a target. */
  *run(limit: number): Generator<void> {
    const { initial: states, initialInboxes: inboxes, transitions } = this.model;
    this.offer({
      auxiliary: transitions.auxiliary.initial(),
      states,
      inboxes,
      parent: null,
      slot: -1,
    });
    while (!this.isDone && this.expanded < limit) {
      const node = this.queues
        .flat()
        .find((it) => it.length > 0)
        ?.pop();
      if (node === undefined) return;
      this.expand(this.saturated(node));
      if (++this.expanded % 16 === 0) yield;
    }
  }

  /** Takes every move that only sends: on a monotonic network, no run is lost by that. */
  private saturated(start: Node): Node {
    let node = start;
    for (let round = 0, before: Node | null = null; before !== node && round < 64; round++) {
      before = node;
      this.forEachMove(node, (i, slot) => {
        if (this.model.targetOf(slot) !== node.states[i]) return;
        const next = this.after(node, i, slot);
        if (next?.auxiliary === node.auxiliary && next.inboxes !== node.inboxes) node = next;
      });
    }
    return node;
  }

  private expand(node: Node): void {
    const { evaluator } = this.model.transitions;
    const onState = (): unknown => evaluator.onState(node.states, node.auxiliary);
    for (const found of evaluator.notedDuring(onState)) this.report(found, node);
    const successors: Node[] = [];
    this.forEachMove(node, (i, slot) => {
      const next = this.after(node, i, slot);
      if (next === null) return;
      const found = this.model.findingsOf(slot);
      if (found !== EMPTY_SET) this.report(found, next);
      const isIdle = next.states === node.states && next.inboxes === node.inboxes;
      if (!isIdle || next.auxiliary !== node.auxiliary) successors.push(next);
    });
    for (const next of successors) this.offer(next);
  }

  private report(found: number, end: Node): void {
    this.isDone ||= this.onFinding(found, () => {
      const slots: number[] = [];
      for (let node = end; node.parent !== null; node = node.parent) slots.push(node.slot);
      return slots.reverse();
    });
  }

  private forEachMove({ states, inboxes }: Node, visit: (i: number, slot: number) => void): void {
    const signatures = this.model.signaturesIn(inboxes);
    for (const [i, state] of states.entries()) {
      this.model.forEachMove(state, inboxes[i] as number, signatures, (slot) => visit(i, slot));
    }
  }

  private after(parent: Node, i: number, slot: number): Node | null {
    const { model } = this;
    const auxiliary = model.transitions.auxiliary.after(parent.auxiliary, model.changeOf(slot));
    if (auxiliary === IMPOSSIBLE) return null;
    const target = model.targetOf(slot);
    const states = target === parent.states[i] ? parent.states : parent.states.with(i, target);
    const inboxes = model.sets.unionEach(parent.inboxes, model.sentBy(slot));
    return { auxiliary, states, inboxes, parent, slot };
  }

  private offer(node: Node): void {
    const { auxiliary, states, inboxes } = node;
    const count = this.visited.size;
    if (this.visited.intern([auxiliary, ...states, ...inboxes]) < count) return;
    const { partition } = this.search;
    const phases = states.map((state) => partition.phaseOf(state));
    const distance = this.distances.get(partition.locationOf(auxiliary, phases).location);
    if (distance === undefined) return;
    const queue = this.queues[this.isNovel(node, phases) ? 0 : 1] as Node[][];
    queue[distance] ??= [];
    queue[distance].push(node);
  }

  /** Whether a local state, or a pair of a local state and a packet, is new among these phases. */
  private isNovel({ auxiliary, states, inboxes }: Node, phases: readonly number[]): boolean {
    let isNovel = false;
    for (const state of states) {
      const atom = this.atoms.intern([auxiliary, ...phases, state]);
      const before = this.seenWith[atom];
      this.seenWith[atom] = before ? this.model.sets.unionEach(before, inboxes) : inboxes;
      isNovel ||= this.seenWith[atom] !== before;
    }
    return isNovel;
  }
}

/** The least number of exits from each location to one of `targets`. Absent: there is no way. */
function distancesTo({ boxes }: AbstractSearch, targets: Iterable<number>): Map<number, number> {
  const predecessors: number[][] = [];
  for (const { location, successors } of boxes) {
    for (let i = 0; i < successors.length; i += 2) {
      const next = boxes[successors[i] as number]?.location as number;
      predecessors[next] ??= [];
      predecessors[next].push(location);
    }
  }
  const distances = new Map(Array.from(targets, (it) => [it, 0]));
  for (const [location, distance] of distances) {
    for (const earlier of predecessors[location] ?? []) {
      if (!distances.has(earlier)) distances.set(earlier, distance + 1);
    }
  }
  return distances;
}
