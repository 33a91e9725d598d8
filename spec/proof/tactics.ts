/**
 * The tactics: the only ways in which the code of `proof/` can learn a fact. This file has their
 * types. Node never runs a proof: the symbolic interpreter does, and `prover/induction/` gives it
 * these functions. To *show* a formula is to make it a condition for the solver.
 */
import type {
  Configuration,
  Durable,
  Effect,
  Event,
  KernelConfig,
  Message,
  State,
} from "../../kernel/index.ts";
import type { Clauses, Started } from "../contract/terms.ts";
import type { Voters } from "../statement/voters.ts";
import type { CoreEntry, View } from "./model/core.ts";
import type { Model, Servers } from "./model/types.ts";

export type { Model };

export type Relation = (a: string, b: string, c: string) => boolean;

/** The interpreter sees no types, so a proof names the *kind* of each parameter. */
export interface Kinds {
  Name: string;
  Int: number;
  Bool: boolean;
  Config: KernelConfig;
  State: State;
  Event: Event;
  Effect: Effect;
  Message: Message;
  Disk: Durable;
  Members: Configuration;
  Entry: CoreEntry;
  // The proof declares these three itself, with `record`.
  Model: Model;
  View: View;
  Servers: Servers;
  /** Only for lemmas. */
  Relation: Relation;
}

/** The values for a list of kinds, such as "Model Name Int". */
export type Values<List extends string> = List extends `${infer First} ${infer Rest}`
  ? [Kinds[First & keyof Kinds], ...Values<Rest>]
  : List extends ""
    ? []
    : [Kinds[List & keyof Kinds]];

export type Formula = boolean | Clauses;

export interface Predicate<Takes extends string, All extends string> {
  (...args: Values<Takes>): boolean;
  /** For the compiler only. */
  readonly kinds?: [Takes, All];
}

/**
 * An opaque name for: `body` holds for all values of the kinds `all`, which follow those of
 * `takes`. The body may use only predicates that were declared before.
 */
export declare function predicate<Takes extends string, All extends string = "">(of: {
  takes: Takes;
  all?: All;
  body: NoInfer<(...args: [...Values<Takes>, ...Values<All>]) => Formula>;
}): Predicate<Takes, All>;

/** Shows the body for arbitrary values of `all`, which `proof` gets, and learns the predicate. */
export declare function fold<Takes extends string, All extends string>(
  predicate: Predicate<Takes, All>,
  ...args: [...Values<Takes>, proof?: (...all: Values<All>) => void]
): void;

/** Shows the predicate, and learns its body for the given values of `all`. */
export declare function unfold<Takes extends string, All extends string>(
  predicate: Predicate<Takes, All>,
  ...args: [...Values<Takes>, ...Values<All>]
): void;

/** In `unfold`, it stands for every name or every integer. */
export declare const ALL: never;

export type Lemma<Takes extends string, Gives extends string> = (
  ...args: Values<Takes>
) => Gives extends "Model" ? Model : unknown;

/**
 * A call of a lemma shows `given`, and learns `shows`. With `gives`, the lemma says that such a
 * state exists, and the call returns it. A proof may call the lemmas that come before its own in
 * `prover/induction/lemmas.ts`, and its own lemma with a lower `rank` that is not negative.
 */
export declare function lemma<Takes extends string, Gives extends "Model" | "" = "">(of: {
  takes: Takes;
  gives?: Gives;
  rank?: NoInfer<(...args: Values<Takes>) => number>;
  given: NoInfer<(...args: Values<Takes>) => Formula>;
  shows: NoInfer<(...args: [...Values<Takes>, ...Values<Gives>]) => Formula>;
  proof: NoInfer<Lemma<Takes, Gives>>;
}): Lemma<Takes, Gives>;

/** Shows a formula, and learns it. */
export declare function have(formula: () => Formula): void;

/** Shows that an expression is defined, and returns its value. */
export declare function value<T>(expression: () => T): T;

/** A value of which nothing is known. */
export declare function any<Kind extends keyof Kinds>(kind: Kind): Kinds[Kind];

/** Whether this call of the kernel returns a value of its type. */
export declare function returns<Args extends unknown[]>(
  call: (...args: Args) => unknown,
  ...args: Args
): boolean;

/** Whether the state has the invariant of the duties, which the cases of `step` also assume. */
export declare function isDutiful(config: KernelConfig, state: State): boolean;

/** Whether some effect of the step rejects its event. */
export declare function isRejected(config: KernelConfig, state: State, event: Event): boolean;

/** How far the state machine is before the effect at `position`, if it was at the commit index. */
export declare function appliedBefore(
  config: KernelConfig,
  state: State,
  event: Event,
  position: number,
): number;

/** The timers that the effects before `position` have started. */
export declare function startedBefore(
  config: KernelConfig,
  state: State,
  event: Event,
  position: number,
): Started;

// Each of these shows the premises of a call of the kernel, and learns its contract.

/** `names` chooses among the formulas of the contract, and `position` among the effects. */
export declare function byStep(
  model: Model,
  config: KernelConfig,
  state: State,
  event: Event,
  position: number,
  names: string,
): void;
export declare function byRecover(model: Model, config: KernelConfig, disk: Durable): void;
/** Learns that `recover` returns, unless the contract lets it refuse these arguments. */
export declare function byRefusal(config: KernelConfig, disk: Durable): void;
export declare function byWrite(
  model: Model,
  config: KernelConfig,
  state: State,
  next: State,
  disk: Durable,
  write: Effect,
): void;
export declare function byInitialDurable(members: Configuration): void;

/** Declares a kind of records, and returns its name. */
export declare function record<Name extends keyof Kinds>(
  name: Name,
  fields: Record<keyof Kinds[Name], unknown>,
): Name;

/**
 * A function whose result can be given to predicates and lemmas. Its body must be defined for all
 * arguments, and may not search, count, or use a predicate or the function itself.
 */
export declare function define<Gives extends keyof Kinds, Takes extends string>(
  gives: Gives,
  takes: Takes,
  body: NoInfer<(...args: Values<Takes>) => Kinds[Gives]>,
): (...args: Values<Takes>) => Kinds[Gives];

/** An entry with this term and these voters. With a place, it has the payload that is there. */
export declare function entryOf(
  term: number,
  config: Voters,
  ...place: [] | [state: State, index: number]
): CoreEntry;

export declare function isQuorumOf(voters: Voters, has: Servers["has"]): boolean;

/** Whether each quorum of `c` meets each quorum of `d`. */
export declare function isNear(c: Voters, d: Voters): boolean;

/** Learns that `isNear` is reflexive and symmetric. */
export declare function byNearness(c: Voters, d: Voters): void;

/** Learns that `votersOf(members)` has `id` exactly if `id` is a voter. */
export declare function byVoters(members: Configuration, id: string): void;

/** A server that is in both sets, if they are quorums of near configurations. */
export declare function inBoth(c: Voters, p: Servers["has"], d: Voters, q: Servers["has"]): string;
