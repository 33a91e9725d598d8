/**
 * Finds fair cycles: infinite or terminating runs that never reach a goal. Fairness is strong, as
 * in TLA+: a step that is enabled infinitely often is taken infinitely often. Steps without a
 * fairness constraint, such as faults, may happen for ever or never.
 *
 * An infinite run of a finite graph ends within one strongly connected component. If a constraint
 * is enabled in a component but never taken inside it, no fair run visits the states that enable it
 * for ever. Those are removed, and the rest is decomposed again. A component that survives is a
 * livelock (Emerson and Lei, 1987).
 */
import { Int32List } from "../../tables/growable.ts";
import { completed } from "./slices.ts";

/** A transition. */
export interface FairStep<S, A> {
  readonly action: A;
  /** Its strong fairness constraint, shared by equal steps. Null: the step is never obligatory. */
  readonly constraint: string | null;
  /** Null: the step leaves the bounds, so the rest of such a run is unknown. */
  readonly next: S | null;
}

/** A state graph with a goal. */
export interface FairGraph<S, A> {
  steps(state: S): Iterable<FairStep<S, A>>;
  isReached(state: S): boolean;
  /** Whether the goal is `[]<>P`. Otherwise it is `<>P`. */
  readonly isRecurrent?: boolean;
  /** One text for equal states, another for each other state. */
  encode(state: S): string;
}

/** An action, and the state after it. */
export interface LivelockStep<S, A> {
  readonly action: A;
  readonly state: S;
}

/** A lasso that misses the goal. An empty `cycle` means that the run ends after `stem`. */
export interface Livelock<S, A> {
  readonly stem: readonly LivelockStep<S, A>[];
  readonly cycle: readonly LivelockStep<S, A>[];
}

/** The target of a step to a live state, or beyond the bounds. */
const OUT = -1;
const NO_CONSTRAINT = 0;
/** States, or steps of the decomposition, between two pauses. */
const SLICE = 256;

/** Searches for livelocks from successive start states, and visits each state once. */
export class LivelockSearch<S, A> {
  /** States visited. */
  visited = 0;
  /** Whether `maxStates` was exceeded. Nothing is found afterwards. */
  isFull = false;
  private readonly graph: FairGraph<S, A>;
  private readonly maxStates: number;
  /** States from which every fair run reaches the goal. */
  private readonly live = new Set<string>();

  constructor(graph: FairGraph<S, A>, maxStates = Number.POSITIVE_INFINITY) {
    this.graph = graph;
    this.maxStates = maxStates;
  }

  /** A livelock that `start` can reach, or null. */
  from(start: S): Livelock<S, A> | null {
    return completed(this.inSlicesFrom(start));
  }

  /** The same, with pauses. */
  *inSlicesFrom(start: S): Generator<void, Livelock<S, A> | null> {
    const text = this.graph.encode(start);
    if (this.isFull || this.live.has(text) || this.isEnd(start)) return null;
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
    const component = yield* region.fairComponent((state) => !this.graph.isReached(state));
    if (component !== null) return region.livelockIn(component);
    for (const text of numbers.keys()) this.live.add(text);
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
    if (this.live.has(text) || this.isEnd(next)) return OUT;
    numbers.set(text, region.states.length);
    region.states.push(next);
    return region.states.length - 1;
  }
}

/** States that were not visited before, with the steps between them. */
class Region<S, A> {
  readonly states: S[];
  /** By state, where its steps begin; by step, its target and its constraint. */
  private readonly first = new Int32List();
  private readonly targets = new Int32List();
  private readonly constraints = new Int32List();
  private readonly actions: A[] = [];
  private readonly constraintIds = new Map<string, number>();
  private work = 0;

  constructor(start: S) {
    this.states = [start];
    this.first.push(0);
  }

  /** Adds a step of the current state. Stuttering steps are ignored. */
  add({ action, constraint }: FairStep<S, A>, target: number): void {
    if (target === this.first.length - 1) return;
    this.targets.push(target);
    this.actions.push(action);
    if (constraint !== null && !this.constraintIds.has(constraint)) {
      this.constraintIds.set(constraint, this.constraintIds.size + 1);
    }
    this.constraints.push(
      constraint === null ? NO_CONSTRAINT : (this.constraintIds.get(constraint) as number),
    );
  }

  /** Ends the steps of the current state. */
  close(): void {
    this.first.push(this.targets.length);
  }

  private *stepsOf(state: number): Iterable<number> {
    const end = this.first.data[state + 1] as number;
    for (let step = this.first.data[state] as number; step < end; step++) yield step;
  }

  /** The fair component of states without the goal that is nearest to the start, or null. */
  *fairComponent(isOpen: (state: S) => boolean): Generator<void, ReadonlySet<number> | null> {
    let best: ReadonlySet<number> | null = null;
    let nearest = Number.POSITIVE_INFINITY;
    const all: number[] = [];
    for (const [number, state] of this.states.entries()) {
      if (isOpen(state)) all.push(number);
      if (this.isSliceOver()) yield;
    }
    const open: (readonly number[])[] = [all];
    for (let states = open.pop(); states !== undefined; states = open.pop()) {
      for (const component of yield* this.stronglyConnected(states)) {
        if (this.isSliceOver()) yield;
        const inside = new Set(component);
        const taken = new Set<number>();
        for (const state of component) {
          for (const step of this.stepsOf(state)) {
            if (inside.has(this.targetAt(step))) taken.add(this.constraints.data[step] as number);
          }
          if (this.isSliceOver()) yield;
        }
        const isFair = (state: number): boolean =>
          this.constraintsIn([state]).every((constraint) => taken.has(constraint));
        const rest = component.filter(isFair);
        if (rest.length === component.length) {
          if (least(component) < nearest) [best, nearest] = [inside, least(component)];
        } else if (rest.length > 0) open.push(rest);
      }
    }
    return best;
  }

  private isSliceOver(): boolean {
    this.work += 1;
    return this.work % SLICE === 0;
  }

  /** The fairness constraints that are enabled in some of `states`. */
  private constraintsIn(states: Iterable<number>): readonly number[] {
    const constraints = new Set<number>();
    for (const state of states) {
      for (const step of this.stepsOf(state))
        constraints.add(this.constraints.data[step] as number);
    }
    constraints.delete(NO_CONSTRAINT);
    return [...constraints];
  }

  /** The strongly connected components of the subgraph on `states` (Tarjan). */
  private *stronglyConnected(
    states: readonly number[],
  ): Generator<void, readonly (readonly number[])[]> {
    const components: number[][] = [];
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
        const component = stack.splice(stack.lastIndexOf(at.state));
        for (const state of component) isOpen.delete(state);
        components.push(component);
      }
    }
    return components;
  }

  /** A shortest stem into `component`, and a short fair cycle in it. */
  livelockIn(component: ReadonlySet<number>): Livelock<S, A> {
    const isInside = (step: number): boolean => component.has(this.targets.data[step] as number);
    const stem = component.has(0) ? [] : this.shortestPath(0, () => true, isInside);
    const start = stem.length === 0 ? 0 : this.targetAt(stem.at(-1));
    const cycle: number[] = [];
    const visited = new Set([start]);
    let at = start;
    const go = (isWanted: (step: number) => boolean): void => {
      for (const step of this.shortestPath(at, isInside, isWanted)) {
        cycle.push(step);
        at = this.targetAt(step);
        visited.add(at);
      }
    };
    for (;;) {
      const taken = new Set(cycle.map((step) => this.constraints.data[step]));
      const left = this.constraintsIn(visited).filter((constraint) => !taken.has(constraint));
      if (left.length > 0) go((step) => left.includes(this.constraints.data[step] as number));
      else if (at !== start) go((step) => this.targetAt(step) === start);
      else return { stem: stem.map(this.toStep), cycle: cycle.map(this.toStep) };
    }
  }

  private readonly toStep = (step: number): LivelockStep<S, A> => {
    return { action: this.actions[step] as A, state: this.states[this.targetAt(step)] as S };
  };

  private targetAt(step: number | undefined): number {
    return this.targets.data[step as number] as number;
  }

  /** A shortest path of allowed steps from `start` that ends with a wanted step. */
  private shortestPath(
    start: number,
    isAllowed: (step: number) => boolean,
    isWanted: (step: number) => boolean,
  ): readonly number[] {
    const into = new Map<number, readonly [state: number, step: number] | null>([[start, null]]);
    for (const state of into.keys()) {
      for (const step of this.stepsOf(state)) {
        const target = this.targetAt(step);
        if (target === OUT || !isAllowed(step)) continue;
        if (isWanted(step)) return [...this.traceBack(into, state), step];
        if (!into.has(target)) into.set(target, [state, step]);
      }
    }
    throw new Error("a livelock must be strongly connected");
  }

  private traceBack(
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
