/**
 * What compiled TLA+ runs on: the values of the variables in a state and in the next one, and
 * frames of local values. One machine a model; nothing in it outlives the evaluation of a state.
 */
import type { Frame } from "../scopes/frames.ts";
import type { Value } from "../values/index.ts";

/** A compiled expression. */
export type Evaluate = (frame: Frame) => Value;
/** A compiled action: calls its continuation for every way to satisfy it; true stops. */
export type CompiledAction = (frame: Frame) => boolean;

/** The values of all variables, in the order in which they are declared. */
export type TlaState = readonly Value[];

/** The order in which an action tries its alternatives. Both functions return a permutation. */
export interface BranchOrder {
  /** A disjunct is the same object in every state. */
  disjuncts<T extends object>(all: readonly T[]): readonly T[];
  elements<T>(all: readonly T[]): readonly T[];
}

/** The two states that a formula refers to; undefined where a variable has no value yet. */
export class Machine {
  readonly variables: readonly string[];
  current: (Value | undefined)[];
  next: (Value | undefined)[];
  /** A state in which what is being checked was true. */
  before: readonly Value[] = [];
  /** Variables of the state in the making that have no value yet. */
  unassigned: number;
  /** Null: the order of TLC. */
  order: BranchOrder | null = null;

  private readonly blank: (Value | undefined)[];

  constructor(variables: readonly string[]) {
    this.variables = variables;
    this.blank = variables.map(() => undefined);
    this.current = variables.map(() => undefined);
    this.next = variables.map(() => undefined);
    this.unassigned = variables.length;
  }

  /** As `clearNext`, for the outermost action: the array is the same each time. */
  startNext(): void {
    this.next = this.blank.fill(undefined);
    this.unassigned = this.blank.length;
  }

  /** Saves and restores the machine around `evaluate`, so that it can run inside an action. */
  suspended<T>(evaluate: () => T): T {
    const { current, next, unassigned, order } = this;
    this.order = null;
    try {
      return evaluate();
    } finally {
      Object.assign(this, { current, next, unassigned, order });
    }
  }

  /**
   * `compute`, reading the two states as they are now. A lazy value may be asked later, under
   * ENABLED or `\cdot`. `isCurrentOpen`: whether the current state is still being assigned.
   */
  pinned<T>(compute: (value: Value) => T, isCurrentOpen: boolean): (value: Value) => T {
    const first = isCurrentOpen ? this.current.slice() : this.current;
    const second = this.next.slice();
    return (value) => {
      const { current, next } = this;
      this.current = first;
      this.next = second;
      try {
        return compute(value);
      } finally {
        this.current = current;
        this.next = next;
      }
    };
  }

  /** Forgets the next state, so that an action can make one. */
  clearNext(): void {
    this.next = new Array(this.variables.length).fill(undefined);
    this.unassigned = this.variables.length;
  }
}
