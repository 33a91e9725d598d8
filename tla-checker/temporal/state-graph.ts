/**
 * The states that a search has found and the steps between them. States are numbered in the order
 * of the search. A step is a number too: `~state` is the stuttering step of a state.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import { PairTable } from "../../lib/tables/pair-table.ts";
import type { TlaState } from "../evaluator/machine.ts";
import type { Atom } from "./formula.ts";

const UNKNOWN = 0;
const FALSE = 1;
const TRUE = 2;

export class StateGraph {
  readonly states: TlaState[] = [];
  /** The first so many states are initial. */
  roots = 0;
  /** The states of which a constraint excluded a step, in ascending order. */
  readonly cutOff = new Int32List();
  /** The state or step on which a condition is being evaluated; null between evaluations. */
  evaluating: number | null = null;
  private readonly first = new Int32List();
  private readonly sources = new Int32List();
  private readonly targets = new Int32List();
  private readonly numbers = new PairTable();
  /** By state, the last state that had a step to it. */
  private readonly lastSource = new Int32List();
  /** By state, the step that found it; for an initial state, its stuttering step. */
  private readonly stepsInto = new Int32List();
  /** Under a VIEW, by step: its successor, which may differ from the state that stands for it. */
  private readonly successors: TlaState[] | null;
  /** By atom, then by state or step. Conditions are evaluated only when a formula asks. */
  private readonly truths: Uint8Array[] = [];

  constructor(hasView: boolean) {
    this.successors = hasView ? [] : null;
    this.first.push(0);
  }

  get size(): number {
    return this.states.length;
  }

  /** States whose steps are all known. The next one is the current state. */
  get expanded(): number {
    return this.first.length - 1;
  }

  /** Whether it has every step of the specification. */
  get isWhole(): boolean {
    return this.expanded === this.size && this.cutOff.length === 0;
  }

  /** Adds an initial state, or a successor of the current state, with its fingerprint. */
  add(state: TlaState, low: number, high: number, isInitial: boolean): void {
    const number = this.numberOf(state, low, high);
    if (number === this.stepsInto.length) {
      this.stepsInto.push(isInitial ? ~number : this.targets.length);
    }
    if (isInitial) this.roots = this.states.length;
    else this.addStep(number, state);
  }

  private numberOf(state: TlaState, low: number, high: number): number {
    const key = low === -1 ? -2 : low;
    const known = this.numbers.get(key, high, -1);
    if (known !== -1) return known;
    this.numbers.add(key, high, this.states.length);
    this.lastSource.push(-1);
    return this.states.push(state) - 1;
  }

  /** No formula can tell two actions with one result apart, so one step stands for both. */
  private addStep(target: number, successor: TlaState): void {
    const source = this.expanded;
    if (this.successors !== null) this.successors.push(successor);
    else if (target === source || this.lastSource.data[target] === source) return;
    this.lastSource.data[target] = source;
    this.sources.push(source);
    this.targets.push(target);
  }

  /** Notes that a step of the current state leaves the constraints. */
  addCutOff(): void {
    const { cutOff, expanded } = this;
    if (cutOff.length === 0 || cutOff.data[cutOff.length - 1] !== expanded) cutOff.push(expanded);
  }

  /** Ends the steps of the current state. */
  close(): void {
    this.first.push(this.targets.length);
  }

  /** The steps of a state that change it run from here up to `firstStep(state + 1)`. */
  firstStep(state: number): number {
    return this.first.data[Math.min(state, this.expanded)] as number;
  }

  /** A shortest path to a state. */
  pathTo(state: number): { readonly root: number; readonly steps: readonly number[] } {
    const steps: number[] = [];
    let root = state;
    for (; root >= this.roots; root = this.sourceOf(steps.at(-1) as number)) {
      steps.push(this.stepsInto.data[root] as number);
    }
    return { root, steps: steps.reverse() };
  }

  sourceOf(step: number): number {
    return step < 0 ? ~step : (this.sources.data[step] as number);
  }

  targetOf(step: number): number {
    return step < 0 ? ~step : (this.targets.data[step] as number);
  }

  successorOf(step: number): TlaState {
    const stored = step < 0 ? undefined : this.successors?.[step];
    return stored ?? (this.states[this.targetOf(step)] as TlaState);
  }

  /** Whether `atom` is true of a step. A state predicate speaks of the state before it. */
  readonly value = (atom: Atom, step: number): boolean => {
    const index = atom.kind === "state" ? this.sourceOf(step) : step < 0 ? 2 * ~step + 1 : 2 * step;
    const known = this.truths[atom.id]?.[index] ?? UNKNOWN;
    return known === UNKNOWN ? this.evaluate(atom, step, index) : known === TRUE;
  };

  private evaluate({ id, kind, condition }: Atom, step: number, index: number): boolean {
    const source = this.sourceOf(step);
    const state = this.states[source] as TlaState;
    this.evaluating = kind === "state" ? ~source : step;
    const isTrue =
      kind === "state"
        ? condition.holds(state, null)
        : condition.holds(state, this.successorOf(step));
    this.evaluating = null;
    let truths = this.truths[id] ?? new Uint8Array(0);
    if (index >= truths.length) {
      const states = this.states.length;
      const grown = new Uint8Array(
        kind === "state" ? states : 2 * Math.max(states, this.targets.length),
      );
      grown.set(truths);
      truths = grown;
      this.truths[id] = grown;
    }
    truths[index] = isTrue ? TRUE : FALSE;
    return isTrue;
  }
}
