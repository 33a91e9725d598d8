/**
 * A search asks a property once about equal views. That is sound only if the property is
 * deterministic and keeps no state of its own. No check can prove that of a black box, so this file
 * tests it, as `protocol-check/contract-checks.ts` does for the functions of a protocol.
 */
import { randomIntegers } from "../../../lib/tables/random-numbers.ts";
import { outcomeOf } from "../../protocol/outcome.ts";
import { copyOf, IMPURE } from "../../protocol/plain-data.ts";
import { type HiddenEffects, SKEWS, watching } from "../../protocol-check/hidden-effects.ts";
import { isEqual } from "../../search/canonical.ts";
import type { OwnProperty } from "../model/kernel.ts";
import { CHANGES_ITS_ARGUMENTS, type Predicate, PropertyError } from "../model/own-properties.ts";

/** So many calls of each property are repeated at once, and again after the search. */
const MOST_KEPT = 5000;

interface Call {
  readonly first: object;
  readonly second: object | undefined;
  readonly result: boolean;
}

export class PropertyContract {
  /** The first breach. It is kept here, because a search takes a throw for a violation. */
  #breach: PropertyError | null = null;
  readonly #kept = new Map<OwnProperty, Call[]>();
  readonly #draw = randomIntegers(1);

  /** `property`, whose every call is watched for clocks, chance and deferred work. */
  tested(property: OwnProperty): OwnProperty {
    const own = property.holds as Predicate;
    const kept: Call[] = [];
    this.#kept.set(property, kept);
    let calls = 0;
    const holds: Predicate = (first, second) => {
      const effects: HiddenEffects = {};
      const call = (): boolean => own(first, second);
      const result = watching(effects, call);
      const { read, deferred } = effects;
      if (deferred !== undefined) this.#fail(property, `it leaves work for later: ${deferred}`);
      if (read !== undefined && SKEWS.some((it) => watching({}, call, it) !== result)) {
        this.#fail(property, `it is not deterministic: it depends on ${read}`);
      }
      // Each call has the same chance to be among those that are kept.
      const place = ++calls <= MOST_KEPT ? calls - 1 : this.#draw(calls);
      if (place < MOST_KEPT) kept[place] = { first, second, result };
      const isRepeated = place < MOST_KEPT || !result;
      if (isRepeated && call() !== result) this.#fail(property, IMPURE);
      return result;
    };
    return { ...property, holds } as OwnProperty;
  }

  /**
   * Repeats the kept calls in other orders, and on copies of their arguments.
   * @throws PropertyError for a breach in the search, or in these calls.
   */
  assertKept(): void {
    if (this.#breach !== null) throw this.#breach;
    for (const [property, kept] of this.#kept) {
      const holds = property.holds as Predicate;
      const shuffled = kept.map(() => kept[this.#draw(kept.length)] as Call);
      for (const { first, second, result } of [...kept.toReversed(), ...shuffled]) {
        if (holds(first, second) !== result) this.#fail(property, IMPURE);
      }
      for (const call of kept) this.#repeatOnCopy(property, call);
    }
  }

  /** A write to a frozen argument fails unseen inside `try`, and in sloppy mode. */
  #repeatOnCopy(property: OwnProperty, { first, second, result }: Call): void {
    const copy = copyOf([first, second]) as [object, object | undefined];
    const again = outcomeOf(() => property.unguarded(...copy));
    if (!isEqual(copy, [first, second])) this.#fail(property, CHANGES_ITS_ARGUMENTS);
    const expected = result === (property.own === "invariant");
    if (!("result" in again) || again.result !== expected) this.#fail(property, IMPURE);
  }

  #fail({ name }: OwnProperty, why: string): never {
    this.#breach ??= new PropertyError(`the property "${name}": ${why}`);
    throw this.#breach;
  }
}
