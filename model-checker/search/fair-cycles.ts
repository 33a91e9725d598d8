/**
 * Finds livelocks: runs that go on for ever, or end, without what must come about. Only fair runs
 * count: **what can happen again and again does happen again and again**. This is strong fairness,
 * as in TLA+. Steps that nobody has to take, such as faults, may happen for ever or never.
 *
 * A run that goes on for ever in a finite graph ends in a set of states that it visits again and
 * again, and these lead to each other. So the search takes the strongly connected parts of the
 * graph. In a fair run, each step that must be taken and can be taken in such a part is taken in
 * it. If one is not, no fair run visits its states again and again: they are left out, and the rest
 * is taken apart once more. What remains is a livelock (Emerson and Lei, 1987).
 */
import { Int32List } from "../../tables/growable.ts";
import { completed } from "./slices.ts";

/** One thing that can happen. */
export interface FairStep<S, A> {
  readonly action: A;
  /** Equal for equal steps: if it can be taken again and again, it must be. Null: never. */
  readonly duty: string | null;
  /** Null: it leads beyond the bounds. What comes of such a run is not known. */
  readonly next: S | null;
}

/** What can happen, and what must come about. */
export interface FairGraph<S, A> {
  steps(state: S): Iterable<FairStep<S, A>>;
  isReached(state: S): boolean;
  /** Whether it must come about again after it has. Else once is enough. */
  readonly isRecurrent?: boolean;
  /** One text for equal states, another for each other state. */
  encode(state: S): string;
}

/** An action, and the state after it. */
export interface LivelockStep<S, A> {
  readonly action: A;
  readonly state: S;
}

/** A run that never gets there: `before` happens once, then `again` for ever. Empty: nothing. */
export interface Livelock<S, A> {
  readonly before: readonly LivelockStep<S, A>[];
  readonly again: readonly LivelockStep<S, A>[];
}

/** Of a step that leads out: to where all is well, or beyond the bounds. */
const OUT = -1;
const NO_DUTY = 0;
/** States, or steps of the decomposition, between two pauses. */
const SLICE = 256;

/** Looks for livelocks from state after state. What was visited once is not visited again. */
export class LivelockSearch<S, A> {
  /** States visited. */
  visited = 0;
  /** Whether there was no room: from then on nothing is found. */
  isFull = false;
  private readonly graph: FairGraph<S, A>;
  private readonly maxStates: number;
  /** States from which every fair run gets there. */
  private readonly fine = new Set<string>();

  constructor(graph: FairGraph<S, A>, maxStates = Number.POSITIVE_INFINITY) {
    this.graph = graph;
    this.maxStates = maxStates;
  }

  /** A livelock that `start` can get into, or null. */
  from(start: S): Livelock<S, A> | null {
    return completed(this.inSlicesFrom(start));
  }

  /** The same, with pauses. */
  *inSlicesFrom(start: S): Generator<void, Livelock<S, A> | null> {
    const text = this.graph.encode(start);
    if (this.isFull || this.fine.has(text) || this.isEnd(start)) return null;
    const numbers = new Map([[text, 0]]);
    const region = new Region<S, A>(start);
    for (let at = 0; at < region.states.length; at++) {
      if (this.visited + region.states.length > this.maxStates) {
        this.isFull = true;
        return null;
      }
      const state = region.states[at] as S;
      for (const step of this.graph.steps(state)) {
        region.add(step, this.targetOf(step.next, numbers, region));
      }
      region.close();
      if ((at + 1) % SLICE === 0) yield;
    }
    this.visited += region.states.length;
    const part = yield* region.fairPart((state) => !this.graph.isReached(state));
    if (part !== null) return region.livelockIn(part);
    for (const text of numbers.keys()) this.fine.add(text);
    return null;
  }

  private isEnd(state: S): boolean {
    return this.graph.isRecurrent !== true && this.graph.isReached(state);
  }

  private targetOf(next: S | null, numbers: Map<string, number>, region: Region<S, A>): number {
    if (next === null) return OUT;
    const text = this.graph.encode(next);
    const known = numbers.get(text);
    if (known !== undefined) return known;
    if (this.fine.has(text) || this.isEnd(next)) return OUT;
    numbers.set(text, region.states.length);
    region.states.push(next);
    return region.states.length - 1;
  }
}

/** States that were not visited before, with the steps between them. */
class Region<S, A> {
  readonly states: S[];
  /** By state, where its steps begin; by step, where it leads, and its duty. */
  private readonly first = new Int32List();
  private readonly targets = new Int32List();
  private readonly duties = new Int32List();
  private readonly actions: A[] = [];
  private readonly dutyNumbers = new Map<string, number>();
  private work = 0;

  constructor(start: S) {
    this.states = [start];
    this.first.push(0);
  }

  /** A step of the state that comes next. One that changes nothing is none. */
  add({ action, duty }: FairStep<S, A>, target: number): void {
    if (target === this.first.length - 1) return;
    this.targets.push(target);
    this.actions.push(action);
    if (duty !== null && !this.dutyNumbers.has(duty)) {
      this.dutyNumbers.set(duty, this.dutyNumbers.size + 1);
    }
    this.duties.push(duty === null ? NO_DUTY : (this.dutyNumbers.get(duty) as number));
  }

  /** That state has no more steps. */
  close(): void {
    this.first.push(this.targets.length);
  }

  private *stepsOf(state: number): Iterable<number> {
    const end = this.first.data[state + 1] as number;
    for (let step = this.first.data[state] as number; step < end; step++) yield step;
  }

  /** Open states that a fair run can visit for ever, as near to the start as possible; or null. */
  *fairPart(isOpen: (state: S) => boolean): Generator<void, ReadonlySet<number> | null> {
    let best: ReadonlySet<number> | null = null;
    let nearest = Number.POSITIVE_INFINITY;
    const all: number[] = [];
    for (const [number, state] of this.states.entries()) {
      if (isOpen(state)) all.push(number);
      if (this.isSliceOver()) yield;
    }
    const open: (readonly number[])[] = [all];
    for (let states = open.pop(); states !== undefined; states = open.pop()) {
      for (const part of yield* this.connected(states)) {
        if (this.isSliceOver()) yield;
        const inside = new Set(part);
        const taken = new Set<number>();
        for (const state of part) {
          for (const step of this.stepsOf(state)) {
            if (inside.has(this.targetAt(step))) taken.add(this.duties.data[step] as number);
          }
          if (this.isSliceOver()) yield;
        }
        const isFair = (state: number): boolean =>
          this.dutiesIn([state]).every((duty) => taken.has(duty));
        const rest = part.filter(isFair);
        if (rest.length === part.length) {
          if (least(part) < nearest) [best, nearest] = [inside, least(part)];
        } else if (rest.length > 0) open.push(rest);
      }
    }
    return best;
  }

  private isSliceOver(): boolean {
    this.work += 1;
    return this.work % SLICE === 0;
  }

  /** What must be taken of what can be taken in `states`. */
  private dutiesIn(states: Iterable<number>): readonly number[] {
    const duties = new Set<number>();
    for (const state of states) {
      for (const step of this.stepsOf(state)) duties.add(this.duties.data[step] as number);
    }
    duties.delete(NO_DUTY);
    return [...duties];
  }

  /** `states` in parts, each as large as possible, whose states lead to each other (Tarjan). */
  private *connected(states: readonly number[]): Generator<void, readonly (readonly number[])[]> {
    const parts: number[][] = [];
    const isIn = new Set(states);
    const order = new Map<number, number>();
    const low = new Map<number, number>();
    const stack: number[] = [];
    const isOpen = new Set<number>();
    const enter = (state: number) => {
      order.set(state, order.size);
      low.set(state, order.size - 1);
      stack.push(state);
      isOpen.add(state);
      return { state, next: this.first.data[state] as number };
    };
    const lower = (state: number, to: number): void => {
      low.set(state, Math.min(low.get(state) as number, to));
    };
    for (const root of states) {
      if (order.has(root)) continue;
      const path = [enter(root)];
      for (let at = path.at(-1); at !== undefined; at = path.at(-1)) {
        if (at.next < (this.first.data[at.state + 1] as number)) {
          const target = this.targets.data[at.next++] as number;
          if (!isIn.has(target)) continue;
          if (!order.has(target)) path.push(enter(target));
          else if (isOpen.has(target)) lower(at.state, order.get(target) as number);
          continue;
        }
        path.pop();
        if (this.isSliceOver()) yield;
        const parent = path.at(-1);
        if (parent !== undefined) lower(parent.state, low.get(at.state) as number);
        if (low.get(at.state) !== order.get(at.state)) continue;
        const part = stack.splice(stack.lastIndexOf(at.state));
        for (const state of part) isOpen.delete(state);
        parts.push(part);
      }
    }
    return parts;
  }

  /** The shortest way into `part`, and a short fair loop in it. */
  livelockIn(part: ReadonlySet<number>): Livelock<S, A> {
    const isPart = (step: number): boolean => part.has(this.targets.data[step] as number);
    const before = part.has(0) ? [] : this.way(0, () => true, isPart);
    const start = before.length === 0 ? 0 : this.targetAt(before.at(-1));
    const again: number[] = [];
    const visited = new Set([start]);
    let at = start;
    const go = (isWanted: (step: number) => boolean): void => {
      for (const step of this.way(at, isPart, isWanted)) {
        again.push(step);
        at = this.targetAt(step);
        visited.add(at);
      }
    };
    for (;;) {
      const taken = new Set(again.map((step) => this.duties.data[step]));
      const left = this.dutiesIn(visited).filter((duty) => !taken.has(duty));
      if (left.length > 0) go((step) => left.includes(this.duties.data[step] as number));
      else if (at !== start) go((step) => this.targetAt(step) === start);
      else return { before: before.map(this.told), again: again.map(this.told) };
    }
  }

  private readonly told = (step: number): LivelockStep<S, A> => {
    return { action: this.actions[step] as A, state: this.states[this.targetAt(step)] as S };
  };

  private targetAt(step: number | undefined): number {
    return this.targets.data[step as number] as number;
  }

  /** The fewest steps from `start`, all of them allowed, of which the last is wanted. */
  private way(
    start: number,
    isAllowed: (step: number) => boolean,
    isWanted: (step: number) => boolean,
  ): readonly number[] {
    const into = new Map<number, readonly [state: number, step: number] | null>([[start, null]]);
    for (const state of into.keys()) {
      for (const step of this.stepsOf(state)) {
        const target = this.targetAt(step);
        if (target === OUT || !isAllowed(step)) continue;
        if (isWanted(step)) return [...this.back(into, state), step];
        if (!into.has(target)) into.set(target, [state, step]);
      }
    }
    throw new Error("the states of a livelock lead to each other");
  }

  private back(
    into: ReadonlyMap<number, readonly [state: number, step: number] | null>,
    end: number,
  ): readonly number[] {
    const steps: number[] = [];
    for (let at = into.get(end); at !== null && at !== undefined; at = into.get(at[0])) {
      steps.push(at[1]);
    }
    return steps.reverse();
  }
}

function least(numbers: readonly number[]): number {
  return numbers.reduce((least, number) => Math.min(least, number), Number.POSITIVE_INFINITY);
}
