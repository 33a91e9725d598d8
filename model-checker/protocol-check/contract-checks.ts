/**
 * Tests the contract of a protocol's functions while a search calls them. Each must return plain
 * data, leave its arguments unchanged, and be deterministic. The search would miss states
 * otherwise.
 */

import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import { messageOf } from "../../lib/text/error-message.ts";
import { callText, placeOf } from "../protocol/format-counterexample.ts";
import { type Outcome, outcomeOf, resultOf } from "../protocol/outcome.ts";
import {
  copyOf,
  IMPURE,
  InexactCopyError,
  isWriteToFrozen,
  NotPlainError,
  ProtocolError,
} from "../protocol/plain-data.ts";
import { THROWN } from "../protocol/reference-model.ts";
import { isEqual } from "../search/canonical.ts";
import { completed } from "../search/slices.ts";
import { type HiddenEffects, SKEWS, watching } from "./hidden-effects.ts";
import { UnfrozenArguments } from "./unfrozen-arguments.ts";

/** A function of the protocol. `Q` holds its arguments by name. */
export interface UserFunction<Q extends object, Result> {
  /** As the user knows it, such as `step`. */
  readonly title: string;
  call(args: Q): Result;
  /** @throws TypeError if the result is malformed. */
  validate(result: Result): void;
  /** A canonical text: equal for equivalent results. */
  textOf(result: Result): string;
  /** An exception is a violation that the search reports, and no breach of the contract. */
  readonly mayThrow?: boolean;
  /** The result that an exception stands for, if any. */
  resultOfThrow?(error: unknown): Result | undefined;
}

/** So many calls of each function are repeated at once. */
const FIRST = 2000;
/** Later calls are sampled. */
const ONE_IN = 16;
/** So many are repeated at the end. */
const MOST_KEPT = 1000;

const CHANGES = "it changes a frozen object, or one that is not among its arguments";
const DEFERS =
  "which leaves work for later that no state would show. Do that work at once, or keep it in the " +
  "state and run it as an input. Test async code with fast-check's scheduler";
const dependsOn = (read: string): string =>
  `it is not deterministic: it depends on ${read}. ` +
  "Make a timeout or a random choice an input, or keep a clock in the state";

/** Calls the user's functions, and repeats calls to compare their results. */
export class ContractChecks {
  /** The first breach. It is kept because the search may have caught it as a step's exception. */
  firstError: ProtocolError | null = null;
  /** Errors for malformed results, by the violation that the search reports for them. */
  readonly malformed = new Map<string, ProtocolError>();
  private readonly unfrozen: UnfrozenArguments | null;
  private readonly onCall: ((what: string | null) => void) | undefined;
  private readonly calls = new Map<string, number>();
  private readonly kept: (() => void)[] = [];
  /** The places at which a call of `supervise` has read a clock or drawn a random number. */
  private readonly reads = new Set<string>();
  private readonly draw = randomIntegers(1);

  /** With `repeatsUnfrozen`, every call is repeated on mutable copies of its arguments. */
  constructor(repeatsUnfrozen: boolean, onCall?: (what: string | null) => void) {
    this.unfrozen = repeatsUnfrozen ? new UnfrozenArguments() : null;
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

  /** Watches a call that confirms a merging. Its caller compares the result with an earlier one. */
  readonly supervise = (title: string, call: () => number, named: () => object): number => {
    this.onCall?.(title);
    try {
      const effects: HiddenEffects = {};
      const result = watching(effects, call);
      const { deferred, read } = effects;
      if (deferred !== undefined) this.refuseDeferred(title, named(), effects);
      if (read === undefined || this.reads.has(read)) return result;
      this.reads.add(read);
      this.checkSkews(title, named(), read, () => call() === result);
      return result;
    } finally {
      this.onCall?.(null);
    }
  };

  private invokeAndCheck<Q extends object, A>(fn: UserFunction<Q, A>, args: Q): A {
    for (const part in args) Object.freeze(args[part]);
    const effects: HiddenEffects = {};
    const result = this.invokeOnce(fn, args, effects);
    if (effects.read !== undefined) {
      const text = fn.textOf(result);
      this.checkSkews(fn.title, args, effects.read, () => resultText(fn, args) === text);
    }
    const calls = this.calls.get(fn.title) ?? 0;
    if (calls < FIRST) this.calls.set(fn.title, calls + 1);
    if (calls < FIRST || this.draw(ONE_IN) === 0 || !this.isSameUnfrozen(fn, args, result)) {
      this.checkDeterminism(fn, args, result);
    }
    return result;
  }

  /**
   * A write to a frozen argument fails unseen in a try/catch, in sloppy mode and in `Reflect.set`.
   * One such call can hide a violation, so a sample is not enough.
   */
  private isSameUnfrozen<Q extends object, A>(fn: UserFunction<Q, A>, args: Q, result: A): boolean {
    if (this.unfrozen === null) return true;
    try {
      const again = fn.call(this.unfrozen.of(args));
      return isEqual(again, result) || fn.textOf(again) === fn.textOf(result);
    } catch {
      return false;
    }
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
    if (this.unfrozen?.flush()) this.fail("a function", {}, CHANGES, NotPlainError);
    // In another order: else a variable could take the same values again.
    for (const check of this.kept.toReversed()) yield check();
    // And in a random one, for a variable that one function writes and another reads.
    const { length } = this.kept;
    for (let i = 0; i < 2 * MOST_KEPT && length > 0; i++) yield this.kept[this.draw(length)]?.();
  }

  /** A call may read a clock for its log, but must do the same at any other time. */
  private checkSkews(title: string, args: object, read: string, isSame: () => boolean): void {
    for (const skew of SKEWS) {
      const effects: HiddenEffects = {};
      const isUnaffected = watching(effects, isSame, skew);
      this.refuseDeferred(title, args, effects);
      if (!isUnaffected) this.fail(title, args, dependsOn(read));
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
      const mistake = new ProtocolError(`${callText(fn.title, args)}: ${why}`, {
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
    const copy = copyOf(args) as Q;
    // On a copy it may get as far as a timer, which must not start.
    const isOwn =
      throws(() => fn.validate(watching({}, () => fn.call(copy)))) && isEqual(copy, args);
    if (isOwn && !isWriteToFrozen(error)) return;
    this.fail(fn.title, args, `${CHANGES} (${why})`, NotPlainError, error);
  }

  /** Repeats a call on a mutable copy of the arguments. */
  private checkDeterminism<Q extends object, A>(fn: UserFunction<Q, A>, args: Q, result: A): void {
    const { title } = fn;
    const compare = (): void => {
      const copy = copyOf(args) as Q;
      const again = outcomeOf(() => fn.call(copy));
      if (!isEqual(copy, args)) this.fail(title, args, CHANGES, NotPlainError);
      if ("result" in again && isEqual(again.result, result)) return;
      const [first, now] = [fn.textOf(result), outcomeText(fn, again)];
      if (now === first) return;
      // This copy also lacks the sharing within the arguments, which packed copies keep.
      const isDueToCopy = resultText(fn, args) === first && resultText(fn, copy) === now;
      const type = isDueToCopy ? NotPlainError : ProtocolError;
      this.fail(title, args, `${IMPURE}: first ${first}, then ${now}`, type);
    };
    compare();
    if (this.kept.length < MOST_KEPT) this.kept.push(compare);
    else if (this.draw(4) === 0) this.kept[this.draw(MOST_KEPT)] = compare;
  }

  private fail(
    title: string,
    args: object,
    what: string,
    type = ProtocolError,
    cause?: unknown,
  ): never {
    this.firstError ??= new type(`${callText(title, args)}: ${what}`, { cause });
    throw this.firstError;
  }
}

function resultText<Q extends object, A>(fn: UserFunction<Q, A>, args: Q): string {
  return outcomeText(
    fn,
    outcomeOf(() => fn.call(args)),
  );
}

function outcomeText<Q extends object, A>(fn: UserFunction<Q, A>, outcome: Outcome<A>): string {
  try {
    return fn.textOf(resultOf(outcome));
  } catch (error) {
    const result = fn.resultOfThrow?.(error);
    return result === undefined ? `an error (${messageOf(error)})` : fn.textOf(result);
  }
}

function throws(work: () => void): boolean {
  return "error" in outcomeOf(work);
}
