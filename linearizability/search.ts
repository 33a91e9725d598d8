/**
 * The Wing-Gong/Lowe search for a linearization of one partition: the backtracking of Wing and Gong
 * (1993), with Lowe's memoisation of configurations ("Testing for linearizability", 2017).
 *
 * A configuration is a set of linearized operations and the resulting state. Its `level` is the
 * earliest response that is not linearized; any operation invoked before that may be next. All
 * earlier responses are linearized, so a configuration is stored as the level, a mask of the few
 * operations that are open there, and the state.
 */

import { hashData, interchangeable } from "./data.ts";
import {
  type DeadState,
  deadState,
  type Model,
  type Operation,
  type Unknown,
  unknown,
} from "./model.ts";
import { failsPreCheck } from "./pre-check.ts";
import { Subset } from "./subset.ts";
import type { Timeline } from "./timeline.ts";
import { Visited } from "./visited.ts";

/** A frame of the backtracking stack: one linearized operation, and its alternatives. */
interface Frame<State> {
  readonly operation: number;
  /** The states it may lead to, and which of them was taken. */
  readonly states: readonly State[];
  readonly taken: number;
  /** Whether no alternative needs to be tried. */
  readonly forced: boolean;
  /** The state and the level before it. */
  readonly state: State;
  readonly level: number;
}

type Choice<State> = Pick<Frame<State>, "operation" | "states" | "taken" | "forced">;

/** A configuration: its state, and the operations that are not linearized in it. */
export interface Start<State> {
  /** By their numbers in the timeline. */
  readonly left: ReadonlySet<number>;
  readonly state: State;
}

/**
 * The pre-check runs after this many steps per operation. Most linearizable histories need fewer.
 */
const PRE_CHECK_AFTER = 64;

/** If the next read is more responses away, the lookahead uses an index of the operations. */
const FAR_READ = 16;

/** Level, hash, slots, and a small state. */
const BYTES_PER_CONFIGURATION = 96;

/** A resumable decision on one partition. */
export interface Decider<State, Input, Output> {
  /** A measure of the work so far. */
  readonly steps: number;
  /** This many of the earliest responses can be linearized. */
  readonly reached: number;
  /** The number of operations. */
  readonly length: number;
  /** An estimate for the visited configurations. */
  readonly memoryBytes: number;
  /** Continues up to `steps` steps in total. Returns the verdict, or null if still undecided. */
  run(steps: number): boolean | null;
  /** Whether a quick test refutes the history. */
  failsPreCheck(): boolean;
  /** The longest order found: of all operations with a response, if the verdict is true. */
  best(): { readonly order: readonly Operation<Input, Output>[]; readonly state: State };
}

/** A resumable search. */
export class Search<State, Input, Output> implements Decider<State, Input, Output> {
  /** Operations tried or examined by the lookahead, and masks. */
  steps = 0;
  /** The highest level reached. */
  reached = 0;
  readonly #model: Model<State, Input, Output>;
  readonly #timeline: Timeline<Input, Output>;
  readonly #equal: (a: State, b: State) => boolean;
  readonly #visited: Visited<State>;
  /** The step count at which the pre-check runs, once. */
  #preCheckAt: number;
  /** The completed operations that are not linearized, by invocation: a circular linked list. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #head: number;
  /** Which pending operations are linearized. */
  readonly #isTaken: Uint8Array;
  readonly #mask: Int32Array;
  readonly #subsets = new WeakMap<(input: Input) => boolean, Subset<Input, Output>>();
  readonly #stack: Frame<State>[] = [];
  #state: State;
  #level = 0;
  /** The frame that was popped last; null in a new configuration. */
  #undone: Frame<State> | null = null;
  /** The operations of the best stack so far, and how much of it the present one shares. */
  readonly #best: number[] = [];
  #bestLevel = 0;
  #bestState: State;
  #shared = 0;
  /** The level at which a search for `starts` backtracks. */
  readonly #horizon: number;
  /** The first configuration on each path at or beyond that level. */
  readonly starts: Start<State>[] = [];

  constructor(
    model: Model<State, Input, Output>,
    timeline: Timeline<Input, Output>,
    horizon = Infinity,
  ) {
    this.#model = model;
    this.#timeline = timeline;
    this.#horizon = horizon;
    this.#preCheckAt = PRE_CHECK_AFTER * timeline.operations.length;
    const { operations, completed, byInvocation, words } = timeline;
    const { equal = interchangeable, hash = hashData } = model;
    this.#equal = equal;
    const width = { exact: words.completed, optional: words.pending };
    this.#visited = new Visited(width, { equal, hash });
    this.#head = completed;
    this.#next = new Int32Array(completed + 1);
    this.#previous = new Int32Array(completed + 1);
    let last = this.#head;
    for (const operation of byInvocation) {
      this.#next[last] = operation;
      this.#previous[operation] = last;
      last = operation;
    }
    this.#next[last] = this.#head;
    this.#previous[this.#head] = last;
    this.#isTaken = new Uint8Array(operations.length);
    this.#mask = new Int32Array(words.completed + words.pending);
    this.#state = model.initial;
    this.#bestState = model.initial;
  }

  get length(): number {
    return this.#timeline.operations.length;
  }

  get memoryBytes(): number {
    return this.#visited.size * (BYTES_PER_CONFIGURATION + 4 * this.#mask.length);
  }

  run(steps: number): boolean | null {
    while (this.#level < this.#timeline.completed) {
      if (this.steps >= steps) return null;
      if (this.steps >= this.#preCheckAt && this.failsPreCheck()) return false;
      const choice = this.#undone === null ? this.#first() : this.#after(this.#undone);
      if (choice !== null) this.#take(choice);
      else if (this.#stack.length === 0) return false;
      else this.#undo();
    }
    this.#recordBest();
    return true;
  }

  failsPreCheck(): boolean {
    this.#preCheckAt = Infinity;
    if (this.#horizon !== Infinity) return false;
    const most = PRE_CHECK_AFTER * this.length;
    return failsPreCheck(this.#model, this.#timeline, most);
  }

  best(): { readonly order: readonly Operation<Input, Output>[]; readonly state: State } {
    const { operations } = this.#timeline;
    const order = this.#best.map((number) => operations[number] as Operation<Input, Output>);
    return { order, state: this.#bestState };
  }

  /**
   * The first choice in a new configuration. A read-only operation is taken as soon as its output
   * is legal: any linearization that has it later stays valid with it here.
   */
  #first(): Choice<State> | null {
    const { respondedAt, invokedAt, isReadOnly } = this.#timeline;
    const end = respondedAt[this.#level] as number;
    let first: Choice<State> | null = null;
    for (
      let operation = this.#next[this.#head] as number;
      operation !== this.#head && (invokedAt[operation] as number) < end;
      operation = this.#next[operation] as number
    ) {
      const states = this.#outcomes(operation);
      if (states.length === 0) continue;
      if (isReadOnly[operation] === 1) return { operation, states, taken: 0, forced: true };
      first ??= { operation, states, taken: 0, forced: false };
    }
    return first ?? this.#pendingFrom(this.#timeline.completed);
  }

  /** The next alternative to `undone`. */
  #after({ operation, states, taken, forced }: Frame<State>): Choice<State> | null {
    if (forced) return null;
    if (taken + 1 < states.length) return { operation, states, taken: taken + 1, forced };
    if (operation >= this.#timeline.completed) return this.#pendingFrom(operation + 1);
    const { respondedAt, invokedAt, completed } = this.#timeline;
    const end = respondedAt[this.#level] as number;
    for (
      let other = this.#next[operation] as number;
      other !== this.#head && (invokedAt[other] as number) < end;
      other = this.#next[other] as number
    ) {
      const outcomes = this.#outcomes(other);
      if (outcomes.length > 0) return { operation: other, states: outcomes, taken: 0, forced };
    }
    return this.#pendingFrom(completed);
  }

  /** The next pending operation, from that number on, that changes the state. */
  #pendingFrom(first: number): Choice<State> | null {
    const { operations, respondedAt, invokedAt, previousEqual } = this.#timeline;
    const end = respondedAt[this.#level] as number;
    for (
      let operation = first;
      operation < operations.length && (invokedAt[operation] as number) < end;
      operation++
    ) {
      const earlier = previousEqual[operation] as number;
      if (this.#isTaken[operation] === 1) continue;
      if (earlier !== -1 && this.#isTaken[earlier] === 0) continue;
      const states = this.#outcomes(operation).filter((it) => !this.#equal(it, this.#state));
      if (states.length === 0) continue;
      return { operation, states, taken: 0, forced: false };
    }
    return null;
  }

  #outcomes(operation: number): readonly State[] {
    this.steps++;
    const states = this.#stepFrom(this.#state, operation);
    const last = this.#stack.at(-1);
    if (last === undefined || last.operation < this.#timeline.completed) return states;
    // The last operation was pending. If this one reaches the same state without it, prune: the
    // order without it is tried too, and can still use it later.
    const without = this.#stepFrom(last.state, operation);
    return states.filter((state) => !without.some((it) => this.#equal(it, state)));
  }

  #stepFrom(state: State, operation: number): readonly State[] {
    const { input, response } = this.#timeline.operations[operation] as Operation<Input, Output>;
    return this.#model.step(state, input, response === null ? unknown : response.output);
  }

  /** Linearizes an operation, unless the resulting configuration was visited. */
  #take({ operation, states, taken, forced }: Choice<State>): void {
    const state = this.#state;
    const level = this.#level;
    const frame: Frame<State> = { operation, states, taken, forced, state, level };
    this.#state = states[taken] as State;
    this.#lift(operation);
    this.steps += this.#mask.length >> 3;
    const pruned = this.#lookahead();
    if (pruned === deadState || !this.#visited.add(this.#level, this.#mask, pruned)) {
      this.#restore(frame);
      return;
    }
    this.#state = pruned;
    if (this.#level >= this.#horizon) {
      this.starts.push(this.#start());
      this.#restore(frame);
      return;
    }
    this.#stack.push(frame);
    this.#undone = null;
    this.reached = Math.max(this.reached, this.#level);
  }

  #start(): Start<State> {
    const left = new Set<number>();
    for (let operation = this.#level; operation < this.length; operation++) {
      if (this.#isTaken[operation] === 0) left.add(operation);
    }
    return { left, state: this.#state };
  }

  /** The model's lookahead from the current state to the next read to respond. */
  #lookahead(): State | DeadState {
    const { operations, completed, nextRead, respondedAt } = this.#timeline;
    const { lookahead } = this.#model;
    if (lookahead === undefined) return this.#state;
    let read = nextRead[this.#level] as number;
    while (read < completed && this.#isTaken[read] === 1) read = nextRead[read + 1] as number;
    if (read === completed) return this.#state;
    const { input, response } = operations[read] as Operation<Input, Output>;
    if (response === null || response.output === unknown) return this.#state;
    const end = respondedAt[read] as number;
    return lookahead(this.#state, input, response.output, (test, among) =>
      this.#hasOther(read, end, test, among),
    );
  }

  /** Whether an operation that is not linearized, and was invoked by `end`, passes `test`. */
  #hasOther(
    read: number,
    end: number,
    test: (input: Input, output: Output | Unknown) => boolean,
    among: ((input: Input) => boolean) | undefined,
  ): boolean {
    const { operations, completed, invokedAt } = this.#timeline;
    const passes = (operation: number): boolean => {
      this.steps++;
      const { input, response } = operations[operation] as Operation<Input, Output>;
      return operation !== read && test(input, response === null ? unknown : response.output);
    };
    if (among !== undefined && read - this.#level > FAR_READ) {
      const isOther = (it: number): boolean => this.#isTaken[it] === 0 && passes(it);
      if (this.#subset(among).some(this.#level, end, isOther)) return true;
    } else {
      for (
        let operation = this.#next[this.#head] as number;
        operation !== this.#head && (invokedAt[operation] as number) < end;
        operation = this.#next[operation] as number
      ) {
        if (passes(operation)) return true;
      }
    }
    for (
      let operation = completed;
      operation < operations.length && (invokedAt[operation] as number) < end;
      operation++
    ) {
      if (this.#isTaken[operation] === 0 && passes(operation)) return true;
    }
    return false;
  }

  #subset(among: (input: Input) => boolean): Subset<Input, Output> {
    const subset = this.#subsets.get(among) ?? new Subset(this.#timeline, among);
    this.#subsets.set(among, subset);
    return subset;
  }

  #undo(): void {
    this.#recordBest();
    this.#restore(this.#stack.pop() as Frame<State>);
    this.#shared = Math.min(this.#shared, this.#stack.length);
  }

  /** Unlinks an operation, and advances the level past the linearized responses. */
  #lift(operation: number): void {
    const { bit, completed } = this.#timeline;
    this.#isTaken[operation] = 1;
    this.#flip(bit[operation] as number);
    if (operation >= completed) return;
    const next = this.#next[operation] as number;
    const previous = this.#previous[operation] as number;
    this.#next[previous] = next;
    this.#previous[next] = previous;
    while (this.#level < completed && this.#isTaken[this.#level] === 1) {
      this.#flip(bit[this.#level] as number);
      this.#level++;
    }
  }

  /** Undoes `frame`. */
  #restore(frame: Frame<State>): void {
    const { bit, completed } = this.#timeline;
    const { operation, state, level } = frame;
    while (this.#level > level) {
      this.#level--;
      this.#flip(bit[this.#level] as number);
    }
    this.#flip(bit[operation] as number);
    this.#isTaken[operation] = 0;
    this.#state = state;
    this.#undone = frame;
    if (operation >= completed) return;
    this.#next[this.#previous[operation] as number] = operation;
    this.#previous[this.#next[operation] as number] = operation;
  }

  #flip(bit: number): void {
    this.#mask[bit >> 5] = (this.#mask[bit >> 5] as number) ^ (1 << (bit & 31));
  }

  /** Saves the stack if it reaches a higher level than the best one; copies only the new frames. */
  #recordBest(): void {
    const length = this.#stack.length;
    if (this.#level < this.#bestLevel) return;
    if (this.#level === this.#bestLevel && length <= this.#best.length) return;
    this.#best.length = this.#shared;
    for (let at = this.#shared; at < length; at++) {
      this.#best.push((this.#stack[at] as Frame<State>).operation);
    }
    this.#shared = length;
    this.#bestLevel = this.#level;
    this.#bestState = this.#state;
  }
}
