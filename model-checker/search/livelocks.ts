/**
 * Finds livelocks: infinite or terminating runs that never reach a goal. Fairness is strong, as
 * in TLA+: a step that is enabled infinitely often is taken infinitely often. Steps without a
 * fairness constraint, such as faults, may happen for ever or never.
 */
import { type FairnessConstraint, fairLasso } from "../../lib/tables/fair-cycles.ts";
import { Int32List } from "../../lib/tables/growable.ts";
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
  /** Whether a step from `state` to itself meets its constraint. By default it is ignored. */
  countsAsTaken?(state: S, action: A): boolean;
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
/** States between two pauses. */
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
        const target = this.targetOf(step.next, numbers, region);
        if (target !== at || (step.constraint && this.graph.countsAsTaken?.(state, step.action)))
          region.add(step, target);
      }
      region.close(this.graph.isRecurrent === true && this.graph.isReached(state));
      if ((at + 1) % SLICE === 0) yield;
    }
    this.visited += region.states.length;
    const livelock = yield* region.livelock();
    if (livelock !== null) return livelock;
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
  readonly roots = 1;
  /** By state, where its steps begin. The last step of each state stutters. */
  readonly first = new Int32List();
  /** By step: its source, its target, its constraint and its action. */
  private readonly sources = new Int32List();
  readonly targets = new Int32List();
  private readonly constraints = new Int32List();
  private readonly actions: (A | undefined)[] = [];
  private readonly constraintIds = new Map<string | null, number>([[null, NO_CONSTRAINT]]);
  private readonly goals = new Set<number>();

  constructor(start: S) {
    this.states = [start];
    this.first.push(0);
  }

  private get current(): number {
    return this.first.length - 1;
  }

  /** Adds a step of the current state. */
  add({ action, constraint }: FairStep<S, A>, target: number): void {
    const { constraintIds } = this;
    if (!constraintIds.has(constraint)) constraintIds.set(constraint, constraintIds.size);
    this.push(target, constraintIds.get(constraint) as number, action);
  }

  /** Ends the steps of the current state. */
  close(isGoal: boolean): void {
    if (isGoal) this.goals.add(this.current);
    this.push(this.current, NO_CONSTRAINT, undefined);
    this.first.push(this.targets.length);
  }

  private push(target: number, constraint: number, action: A | undefined): void {
    this.sources.push(this.current);
    this.targets.push(target);
    this.constraints.push(constraint);
    this.actions.push(action);
  }

  /** The fair lasso that is nearest to the start, among those whose cycle misses the goal. */
  *livelock(): Generator<void, Livelock<S, A> | null> {
    const lasso = yield* fairLasso(this, (steps) => this.unfairness(steps));
    if (lasso === null) return null;
    return { stem: this.withoutStuttering(lasso.stem), cycle: this.withoutStuttering(lasso.cycle) };
  }

  /** The constraints that `steps` neglect, as one. A goal is a constraint that is never taken. */
  private unfairness(steps: Int32Array): FairnessConstraint | null {
    const sourceOf = (step: number): number => this.sources.data[step] as number;
    const constraintOf = (step: number): number => this.constraints.data[step] as number;
    const isAtGoal = (step: number): boolean => this.goals.has(sourceOf(step));
    if (steps.some(isAtGoal)) return { isEnabled: isAtGoal, isTaken: () => false };
    const taken = new Set(steps.map(constraintOf)).add(NO_CONSTRAINT);
    const neglected = new Set<number>();
    const enabling = new Set<number>();
    for (const state of new Set(steps.map(sourceOf))) {
      const end = this.first.data[state + 1] as number;
      for (let step = this.first.data[state] as number; step < end; step++) {
        if (taken.has(constraintOf(step))) continue;
        neglected.add(constraintOf(step));
        enabling.add(state);
      }
    }
    if (neglected.size === 0) return null;
    return {
      isEnabled: (step) => enabling.has(sourceOf(step)),
      isTaken: (step) => neglected.has(constraintOf(step)),
    };
  }

  private withoutStuttering(steps: readonly number[]): readonly LivelockStep<S, A>[] {
    return steps.flatMap((step) => {
      const target = this.targets.data[step] as number;
      if (target === this.sources.data[step]) return [];
      return [{ action: this.actions[step] as A, state: this.states[target] as S }];
    });
  }
}
