/** Sequential specifications (models) and concurrent histories. */

/** The output of an operation whose result is indeterminate. */
export const unknown: unique symbol = Symbol("unknown");
export type Unknown = typeof unknown;

/** A state from which the rest of the history cannot be linearized. */
export const deadState: unique symbol = Symbol("deadState");
export type DeadState = typeof deadState;

/**
 * A sequential specification: what one object does when operations come one after another. `step`
 * may change its state in place, except for #private fields and closures. The other functions are
 * pure.
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  readonly initial: State;
  /**
   * The possible states after `input` returns `output`; empty if it cannot return that. For
   * `unknown`, the union over all outputs.
   */
  readonly step: (state: State, input: Input, output: Output | Unknown) => readonly State[];
  /**
   * The independent object that `input` addresses; undefined for the unnamed one. A state is that
   * of one object: linearizability is local (Herlihy and Wing 1990, theorem 1), so each partition
   * is checked separately (P-compositionality).
   */
  readonly partition?: (input: Input) => string | undefined;
  /**
   * Whether `input` with `output` never changes the state. Such an operation is linearized as soon
   * as its output is legal, and is dropped if it is pending. Default: false.
   */
  readonly isReadOnly?: (input: Input, output: Output | Unknown) => boolean;
  /**
   * The state after `input` returns `output`, if it is independent of the state before, as for a
   * write or a read of the whole value; else `unknown`. With `lookahead`, this enables the
   * pre-check.
   */
  readonly stateAfter?: (input: Input, output: Output | Unknown) => State | Unknown;
  /**
   * Lookahead to the next read-only operation to respond, `input` with `output`. Returns
   * `deadState` if no sequence of the operations that `hasOther` finds makes that output legal.
   * Otherwise returns `state`, or one that is equivalent up to that response. Without this pruning,
   * the search tries every order of the writes whose order a later read reveals. `among` only makes
   * `hasOther` faster: it must accept each input that passes `test`, and be the same function in
   * every call.
   */
  readonly lookahead?: (
    state: State,
    input: Input,
    output: Output,
    hasOther: (
      test: (input: Input, output: Output | Unknown) => boolean,
      among?: (input: Input) => boolean,
    ) => boolean,
  ) => State | DeadState;
  /** Whether states are the same; by default, by content, with the order of Sets and Maps. */
  readonly equal?: (a: State, b: State) => boolean;
  /** 32 bits that are the same for the same states; by default, `hashData`. */
  readonly hash?: (state: State) => number;
}

/**
 * An operation, from its invocation to its response. Times are numbers of any clock; the interval
 * is closed: operations of which one ends when the other starts are concurrent.
 */
export interface Operation<Input, Output> {
  /** The client that invoked it. */
  readonly process: string;
  readonly input: Input;
  readonly invoked: number;
  /**
   * null for a pending or indeterminate operation, which takes effect at any time after its
   * invocation, or never.
   */
  readonly response: {
    readonly at: number;
    readonly output: Output | Unknown;
  } | null;
}

/** Operations in any order. */
export type History<Input, Output> = readonly Operation<Input, Output>[];
