/**
 * Tests the contract of a protocol's functions while the search calls them. Each must return plain
 * data, leave its arguments unchanged, be deterministic, and commute with the permutations of
 * `symmetry`. The search relies on all four, and would miss states otherwise.
 */

import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { textOf } from "../protocol/format-counterexample.ts";
import { messageOf, type Outcome, outcomeOf, resultOf } from "../protocol/outcome.ts";
import {
  AsymmetryError,
  copyOf,
  InexactCopyError,
  KeyOrderError,
  MemberOrderError,
  NotPlainError,
  ProtocolError,
  RenameError,
} from "../protocol/plain-data.ts";
import type { ProtocolEvent } from "../protocol/protocol.ts";
import { THROWN } from "../protocol/reference-model.ts";
import { type NamePermutation, renamed } from "../protocol/symmetry.ts";
import { OrderCensus } from "../protocol/values/members.ts";
import { watchingOrder } from "../protocol/values/order-reads.ts";
import type { MemberOrder } from "../protocol/values/pack.ts";
import type { Fields } from "../protocol/values/packed.ts";
import { codecOf } from "../protocol/values/packed-protocol.ts";
import { isEqual } from "../search/canonical.ts";
import { completed } from "../search/slices.ts";
import { withOwnErrors } from "./checked-rename.ts";
import { ClonedSharing } from "./cloned-sharing.ts";
import { type HiddenEffects, SKEWS, watching } from "./hidden-effects.ts";
import { KeyOrders } from "./key-orders.ts";
import { isAlike, keyOrdersIn, MemberOrders, ORDER_NOTES } from "./member-orders.ts";
import { PermutationSampler } from "./permutation-sampler.ts";
import { UnfrozenArguments } from "./unfrozen-arguments.ts";

type AnyEvent = ProtocolEvent<unknown, unknown>;

/** Applies one permutation, which may be the identity. */
export type Rename = <T>(value: T) => T;

/** A function of the protocol. `Q` holds its arguments by name. */
export interface UserFunction<Q extends object, Result> {
  /** As the user knows it, such as `step`. */
  readonly title: string;
  call(args: Q): Result;
  /** @throws TypeError if the result is malformed. */
  validate(result: Result): void;
  /** A canonical text: equal for equivalent results. */
  textOf(result: Result, rename: Rename): string;
  /**
   * The plain data of a result, and a text for whatever else other functions can see of it that
   * `textOf` leaves out. By default the data is the whole result.
   */
  visiblePartOf?(result: Result): { readonly data: unknown; readonly text: string };
  /** An exception is a violation that the search reports, and no breach of the contract. */
  readonly mayThrow?: boolean;
  /** The result that an exception stands for, if any. */
  resultOfThrow?(error: unknown): Result | undefined;
}

/** So many calls of each function are repeated, also under several permutations. */
const FIRST = 2000;
/** The first calls are repeated under all permutations, until that makes so many repetitions. */
const MOST_EXHAUSTIVE = 10_000;
/** So many are repeated under one permutation, and in other orders of their keys. */
const MANY = 50_000;
/** Later calls are sampled. */
const ONE_IN = 16;
/** So many are repeated at the end. */
const MOST_KEPT = 1000;

const CHANGES = "it changes a frozen object, or one that is not among its arguments";
/** Writing to a frozen object throws one of these, except in sloppy mode. */
const FROZEN = /read.?only|not extensible|Cannot (delete|redefine) property/i;
const IMPURE =
  "it is not deterministic. It uses randomness, a clock, or a variable outside of its arguments";
const DEFERS =
  "which leaves work for later that no state would show. Do that work at once, or keep it in the " +
  "state and run it as an input. Test async code with fast-check's scheduler";
const dependsOn = (read: string): string =>
  `it is not deterministic: it depends on ${read}. ` +
  "Make a timeout or a random choice an input, or keep a clock in the state";
const ORDER =
  "its result depends on the order in which keys were added to an object. Sort what " +
  "Object.keys gives";

const same: Rename = (value) => value;

/** Calls the user's functions, and repeats calls to compare their results. */
export class ContractChecks {
  /** The first breach. It is kept because the search may have caught it as a step's exception. */
  firstError: ProtocolError | null = null;
  /** Errors for malformed results, by the violation that the search reports for them. */
  readonly malformed = new Map<string, ProtocolError>();
  /** The caller records here all data that becomes part of a state. */
  readonly keyOrders: KeyOrders;
  readonly clonedSharing = new ClonedSharing();
  private readonly reorderings: (() => void)[] = [];
  /** If not, the order of keys cannot hide a state. */
  readonly mergesStates: boolean;
  private readonly unfrozen = new UnfrozenArguments();
  private readonly isPacked: boolean;
  private readonly memberOrder: MemberOrder;
  private readonly memberOrders = new MemberOrders();
  private readonly names: readonly string[];
  private readonly permutations: readonly NamePermutation[];
  private readonly rename: <T>(value: T, names: NamePermutation) => T;
  private readonly hasOwnRename: boolean;
  private readonly onCall: ((what: string | null) => void) | undefined;
  private readonly calls = new Map<string, number>();
  private readonly kept: (() => void)[] = [];
  private readonly sampler: PermutationSampler;
  private readonly draw = randomIntegers(1);

  constructor(
    protocol: AnyProtocol,
    permutations: readonly NamePermutation[],
    onCall?: (what: string | null) => void,
    mergesStates = true,
  ) {
    this.mergesStates = mergesStates;
    const codec = codecOf(protocol);
    this.isPacked = codec !== undefined;
    this.memberOrder = codec?.memberOrder ?? "kept";
    this.names = mergesStates ? Object.keys(protocol.processes) : [];
    this.permutations = permutations;
    this.keyOrders = new KeyOrders(permutations);
    this.sampler = new PermutationSampler(permutations);
    this.rename = protocol.rename ? withOwnErrors(protocol.rename.bind(protocol)) : renamed;
    this.hasOwnRename = protocol.rename !== undefined;
    this.onCall = onCall;
  }

  /** @throws ProtocolError for a breach, or if `violated` stands for a malformed result. */
  throwIfBroken(violated: string | null): void {
    const error = this.firstError ?? this.malformed.get(violated ?? "");
    if (error !== undefined) throw error;
  }

  /** Calls `fn`, and checks its contract. */
  invoke<Q extends object, A>(fn: UserFunction<Q, A>, args: Q): A {
    if (this.firstError !== null) throw this.firstError;
    this.onCall?.(placeOf(fn.title, args));
    try {
      return this.invokeAndCheck(fn, args);
    } finally {
      this.onCall?.(null);
    }
  }

  private invokeAndCheck<Q extends object, A>(fn: UserFunction<Q, A>, args: Q): A {
    for (const part of Object.values(args)) Object.freeze(part);
    const effects: HiddenEffects = {};
    const { memberOrder } = this;
    const result =
      memberOrder === "merged"
        ? this.invokeInEveryOrder(fn, args, effects)
        : this.invokeOnce(fn, args, effects);
    if (memberOrder instanceof OrderCensus && memberOrder.isWorthMerging)
      this.fail(fn.title, args, "the orders of Sets and Maps multiply states", MemberOrderError);
    if (effects.read !== undefined) this.checkSkews(fn, args, result, effects.read);
    const calls = this.calls.get(fn.title) ?? 0;
    this.calls.set(fn.title, calls + 1);
    const isDrawn = this.draw(ONE_IN) === 0;
    if (calls < FIRST || isDrawn || !(this.isPacked || this.isSameUnfrozen(fn, args, result))) {
      this.checkDeterminism(fn, args, result);
    }
    if (calls < MANY && this.mergesStates)
      this.reorderings.push(() => this.checkKeyOrder(fn, args, result));
    for (const names of this.permutationsFor(args, calls, isDrawn)) {
      this.checkSymmetry(fn, args, result, names);
    }
    return result;
  }

  /** Calls `fn`, and tests that no other order of a Set or a Map in `args` changes the outcome. */
  private invokeInEveryOrder<Q extends object, A>(
    fn: UserFunction<Q, A>,
    args: Q,
    effects: HiddenEffects,
  ): A {
    const read = new Set<Fields>();
    const outcome = outcomeOf(() => watchingOrder(read, () => this.invokeOnce(fn, args, effects)));
    // A step that throws in this order may do something else in another, so it is repeated too.
    if ("error" in outcome && outcome.error instanceof ProtocolError) throw outcome.error;
    let expected: string | undefined;
    const verdict = this.memberOrders.test(fn.title, args, read, (other) => {
      const its: HiddenEffects = {};
      const again = watching(its, () => outcomeOf(() => fn.call(other)));
      if (its.deferred !== undefined || its.read !== effects.read) return false;
      // Most results are identical, and that is much cheaper to see than their texts are to make.
      if ("result" in again && "result" in outcome && isAlike(again.result, outcome.result))
        return true;
      expected ??= visibleText(fn, outcome);
      return visibleText(fn, again) === expected;
    });
    if (verdict !== "independent")
      this.fail(fn.title, args, ORDER_NOTES[verdict], MemberOrderError);
    return resultOf(outcome);
  }

  /**
   * A write to a frozen argument fails unseen in a try/catch, in sloppy mode and in `Reflect.set`.
   * One such call can hide a violation, so a sample is not enough.
   */
  private isSameUnfrozen<Q extends object, A>(fn: UserFunction<Q, A>, args: Q, result: A): boolean {
    try {
      const again = fn.call(this.unfrozen.of(args));
      return isEqual(again, result) || fn.textOf(again, same) === fn.textOf(result, same);
    } catch {
      return false;
    }
  }

  /** A search may call a function for only one process of a symmetry set, so try the others. */
  private permutationsFor(
    { name }: { readonly name?: string },
    calls: number,
    isDrawn: boolean,
  ): readonly NamePermutation[] {
    const { permutations, sampler } = this;
    if (calls < FIRST) {
      const isCheap = (calls + 1) * permutations.length <= MOST_EXHAUSTIVE;
      return isCheap ? permutations : sampler.several(name);
    }
    return calls < MANY || isDrawn ? sampler.some(1) : [];
  }

  /** Repeats some calls: by now a clock or an outer variable has changed. */
  async recheck(): Promise<void> {
    completed(await this.startRecheck());
  }

  /** `recheck` as a generator that can be paused. */
  async startRecheck(): Promise<Generator<void, void>> {
    await new Promise((resolve) => setTimeout(resolve, 2));
    return this.repetitions();
  }

  private *repetitions(): Generator<void, void> {
    if (this.unfrozen.flush()) this.fail("a function", {}, CHANGES, NotPlainError);
    // In another order: else a variable could take the same values again.
    for (const check of this.kept.toReversed()) yield check();
    // And in a random one, for a variable that one function writes and another reads.
    const { length } = this.kept;
    for (let i = 0; i < 2 * MOST_KEPT && length > 0; i++) yield this.kept[this.draw(length)]?.();
    if (this.keyOrders.areSeveral) for (const check of this.reorderings) yield check();
    yield* this.clonedSharing.repetitions();
  }

  /** Repeats a call with equal arguments that share other parts, and returns the new result. */
  checkSharing<Q extends object, A>(fn: UserFunction<Q, A>, args: Q, result: A): A {
    if (resultText(fn, args) === fn.textOf(result, same)) return fn.call(args);
    return this.fail(fn.title, args, IMPURE, NotPlainError);
  }

  /** Repeats a call with the keys of one argument in other orders. */
  private checkKeyOrder<Q extends object, A>(fn: UserFunction<Q, A>, args: Q, result: A): void {
    for (const [part, value] of Object.entries(args)) {
      let tried: Set<string> | undefined;
      for (const other of this.keyOrders.reorderingsOf(value)) {
        tried ??= new Set([JSON.stringify(value)]);
        if (tried.size === tried.add(JSON.stringify(other)).size) continue;
        const text = fn.textOf(result, same);
        const again = resultText(fn, { ...args, [part]: other });
        if (again !== text)
          this.fail(fn.title, args, `${ORDER}: ${text}, or ${again}`, KeyOrderError);
      }
    }
  }

  /** A call may read a clock for its log, but must do the same at any other time. */
  private checkSkews<Q extends object, A>(
    fn: UserFunction<Q, A>,
    args: Q,
    result: A,
    read: string,
  ): void {
    const text = fn.textOf(result, same);
    for (const skew of SKEWS) {
      const effects: HiddenEffects = {};
      const skewed = watching(effects, () => resultText(fn, args), skew);
      this.refuseDeferred(fn.title, args, effects);
      if (skewed !== text) this.fail(fn.title, args, dependsOn(read));
    }
  }

  private refuseDeferred(title: string, args: object, { deferred }: HiddenEffects): void {
    if (deferred) this.fail(title, args, `it uses ${deferred}, ${DEFERS}`);
  }

  private invokeOnce<Q extends object, A>(
    fn: UserFunction<Q, A>,
    args: Q,
    effects: HiddenEffects,
  ): A {
    try {
      const result = watching(effects, () => fn.call(args));
      this.refuseDeferred(fn.title, args, effects);
      fn.validate(result);
      return result;
    } catch (error) {
      this.refuseDeferred(fn.title, args, effects);
      if (error instanceof InexactCopyError && effects.read)
        this.fail(fn.title, args, `${messageOf(error)}. Or ${dependsOn(effects.read)}`);
      const why = messageOf(error);
      this.checkException(fn, args, error);
      const result = fn.resultOfThrow?.(error);
      if (result !== undefined) return result;
      if (fn.mayThrow && !(error instanceof ProtocolError)) throw error;
      const mistake = new ProtocolError(`${describe(fn.title, args)}: ${why}`, {
        cause: error,
      });
      if (fn.mayThrow) this.malformed.set(THROWN + mistake.message, mistake);
      throw mistake;
    }
  }

  /** Tests that an exception is the function's own, and not due to its frozen arguments. */
  private checkException<Q extends object, A>(
    fn: UserFunction<Q, A>,
    args: Q,
    error: unknown,
  ): void {
    const why = messageOf(error);
    if (error instanceof InexactCopyError) this.fail(fn.title, args, why);
    // A search that begins again on copies would miss what a first call did to an outer variable.
    if (!throws(() => fn.validate(fn.call(args)))) {
      this.fail(fn.title, args, `${IMPURE}: only the first call fails (${why})`);
    }
    if (error instanceof ProtocolError) return;
    const copy = copyOf(args, []) as Q;
    // On a copy it may get as far as a timer, which must not start.
    const isOwn =
      throws(() => fn.validate(watching({}, () => fn.call(copy)))) && isEqual(copy, args);
    if (isOwn && !(error instanceof TypeError && FROZEN.test(why))) return;
    this.fail(fn.title, args, `${CHANGES} (${why})`, NotPlainError, error);
  }

  /** Repeats a call on a mutable copy of the arguments. */
  private checkDeterminism<Q extends object, A>(fn: UserFunction<Q, A>, args: Q, result: A): void {
    const { title } = fn;
    const text = fn.textOf(result, same);
    const copy = copyOf(args, this.names) as Q;
    const again = resultText(fn, copy);
    if (!isEqual(copy, args)) this.fail(title, args, CHANGES, NotPlainError);
    const compare = (type = ProtocolError): void => {
      const now = resultText(fn, copyOf(args, []) as Q);
      if (now !== text) this.fail(title, args, `${IMPURE}: first ${text}, then ${now}`, type);
    };
    if (again !== text) {
      // This copy also lacks the sharing within the arguments, which packed copies keep.
      const isRepeatable = resultText(fn, args) === text;
      compare(isRepeatable ? NotPlainError : ProtocolError);
      this.fail(title, args, `${ORDER}: ${text}, or ${again}`, KeyOrderError);
    }
    if (this.kept.length < MOST_KEPT) this.kept.push(compare);
    else if (this.draw(4) === 0) this.kept[this.draw(MOST_KEPT)] = compare;
  }

  /** Checks that `fn` commutes with a permutation. */
  private checkSymmetry<Q extends object, A>(
    fn: UserFunction<Q, A>,
    args: Q,
    result: A,
    names: NamePermutation,
  ): void {
    const rename: Rename = (value) => {
      try {
        return this.rename(value, names);
      } catch (error) {
        return this.fail(fn.title, args, messageOf(error), RenameError, error);
      }
    };
    const expected = fn.textOf(result, rename);
    const image = rename(args);
    // Only its images show which keys the user's own `rename` can swap, such as "vote of a".
    if (this.hasOwnRename) this.keyOrders.note(image);
    const found = resultText(fn, image);
    if (found === expected) return;
    const moved = [...names].filter(([from, to]) => from !== to).map(([from]) => from);
    const what =
      `protocol.symmetry says that ${moved.join(" and ")} are interchangeable, but then this ` +
      `returns ${found}, not ${expected}. Leave out \`symmetry\`, or neither compare names ` +
      "with < nor sort them" +
      (this.hasOwnRename ? ". Or protocol.rename misses a name" : "");
    this.fail(fn.title, args, what, AsymmetryError);
  }

  private fail(
    title: string,
    args: object,
    what: string,
    type = ProtocolError,
    cause?: unknown,
  ): never {
    this.firstError ??= new type(`${describe(title, args)}: ${what}`, { cause });
    throw this.firstError;
  }
}

function resultText<Q extends object, A>(fn: UserFunction<Q, A>, args: Q): string {
  try {
    return fn.textOf(fn.call(args), same);
  } catch (error) {
    const result = fn.resultOfThrow?.(error);
    return result === undefined ? `an error (${messageOf(error)})` : fn.textOf(result, same);
  }
}

/**
 * As `resultText`, with all that a later call could see of the result. That includes the order of
 * keys, into which `Object.fromEntries` turns the order of a Map.
 */
function visibleText<Q extends object, A>(fn: UserFunction<Q, A>, outcome: Outcome<A>): string {
  try {
    const result = resultOf(outcome);
    const { data, text } = fn.visiblePartOf?.(result) ?? { data: result, text: "" };
    return fn.textOf(result, same) + keyOrdersIn(data) + text;
  } catch (error) {
    const result = fn.resultOfThrow?.(error);
    return result === undefined ? `an error (${messageOf(error)})` : fn.textOf(result, same);
  }
}

function throws(work: () => void): boolean {
  return "error" in outcomeOf(work);
}

/** The function, and the process that it is called for. */
function placeOf(title: string, args: { readonly name?: string }): string {
  return args.name === undefined ? title : `${title} of ${args.name}`;
}

function describe(title: string, args: object): string {
  const parts = Object.entries(args).filter(([part]) => part !== "name");
  const texts = parts.map(([part, value]) =>
    part === "event" ? eventText(value as AnyEvent) : `${part} ${textOf(value)}`,
  );
  const place = placeOf(title, args);
  return texts.length === 0 ? place : `${place}, called with ${texts.join(", ")}`;
}

function eventText(event: AnyEvent): string {
  if (event.kind === "input") return `input ${textOf(event.input)}`;
  return `message ${textOf(event.message)} from ${event.from}`;
}
