/**
 * Lazy results of set operators, for operands that are not enumerated: `x \in Nat \cup {Nil}` and
 * `x \in UNION {SUBSET S, T}` need no enumeration.
 */
import { EnumerableSet, FiniteSet, finiteSet, merge } from "./enumerated.ts";
import { asSet } from "./kinds.ts";
import { EvaluationError, type SetValue, type Value } from "./value.ts";

/** A set derived from others: its elements are collected and sorted when they are needed. */
abstract class DerivedSet extends EnumerableSet {
  /** The expression, for what cannot be enumerated. */
  protected abstract describe(): string;
  /** Membership, by asking the operands. */
  protected abstract derives(value: Value): boolean;

  /** A set in a state is enumerated. Its operands may read variables that have changed since. */
  override has(value: Value): boolean {
    return this.items === null ? this.derives(value) : memberOf(this.items)(value);
  }

  override show(): string {
    try {
      if (this.isFinite()) return super.show();
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
    }
    return this.describe();
  }
}

/** The result of a binary set operator. */
abstract class Combined extends DerivedSet {
  protected readonly left: SetValue;
  protected readonly right: SetValue;

  constructor(left: SetValue, right: SetValue) {
    super();
    this.left = left;
    this.right = right;
  }
}

/** `S \cup T`: S is asked first. */
export class Cup extends Combined {
  protected override derives(value: Value): boolean {
    return this.left.has(value) || this.right.has(value);
  }

  override isFinite(): boolean {
    return this.left.isFinite() && this.right.isFinite();
  }

  protected override enumerate(): readonly Value[] {
    demandEnumerable(this.left, this);
    demandEnumerable(this.right, this);
    const [left, right] = [this.left.elements(), this.right.elements()];
    return merge(new FiniteSet(left), new FiniteSet(right)).elements();
  }

  protected override describe(): string {
    return `${this.left.show()} \\cup ${this.right.show()}`;
  }
}

export class Cap extends Combined {
  protected override derives(value: Value): boolean {
    return this.left.has(value) && this.right.has(value);
  }

  override isFinite(): boolean {
    if (this.left.isFinite() || this.right.isFinite()) return true;
    throw new EvaluationError(`Attempted to check if the set ${this.describe()} is finite.`);
  }

  protected override enumerate(): readonly Value[] {
    const { left, right } = this;
    const [base, other] = left.enumerable ? [left, right] : [right, left];
    demandEnumerable(base, this);
    return base.elements().filter((element) => other.has(element));
  }

  protected override describe(): string {
    return `${this.left.show()} \\cap ${this.right.show()}`;
  }
}

export class Difference extends Combined {
  protected override derives(value: Value): boolean {
    return this.left.has(value) && !this.right.has(value);
  }

  override isFinite(): boolean {
    if (this.left.isFinite()) return true;
    if (this.right.isFinite()) return false;
    throw new EvaluationError(`Attempted to check if the set ${this.describe()} is finite.`);
  }

  protected override enumerate(): readonly Value[] {
    demandEnumerable(this.left, this);
    return this.left.elements().filter((element) => !this.right.has(element));
  }

  protected override describe(): string {
    return `${this.left.show()} \\ ${this.right.show()}`;
  }
}

/** `{x \in S : P(x)}`: membership asks S and P. */
export class Filtered extends DerivedSet {
  private readonly base: SetValue;
  /** Dropped once the elements are known: it holds a whole frame. */
  private predicate: (value: Value) => boolean;

  constructor(base: SetValue, predicate: (value: Value) => boolean) {
    super();
    this.base = base;
    this.predicate = predicate;
  }

  protected override derives(value: Value): boolean {
    return this.base.has(value) && this.predicate(value);
  }

  /** Element by element, so that CHOOSE and `\E` stop at the first; a full round is kept. */
  override forEachUntil(visit: (value: Value) => boolean): boolean {
    if (this.items !== null) return super.forEachUntil(visit);
    const kept: Value[] = [];
    const isStopped = this.base.forEachUntil((value) => {
      if (!this.predicate(value)) return false;
      kept.push(value);
      return visit(value);
    });
    if (!isStopped) this.items = this.settled(kept);
    return isStopped;
  }

  override isFinite(): boolean {
    if (this.base.isFinite()) return true;
    throw new EvaluationError(
      "Attempted to check if expression of form {x \\in S : p(x)} is a finite set, " +
        `but cannot check if S:\n${this.base.show()}\nis finite.`,
    );
  }

  protected override enumerate(): readonly Value[] {
    return this.settled(this.base.elements().filter(this.predicate));
  }

  private settled(elements: readonly Value[]): readonly Value[] {
    this.predicate = memberOf(elements);
    return elements;
  }

  protected override describe(): string {
    return `{x \\in ${this.base.show()} : <expression>}`;
  }
}

/** `UNION S` where some member of S is not explicit. */
export class Union extends DerivedSet {
  private readonly parts: SetValue;

  constructor(parts: SetValue) {
    super();
    this.parts = parts;
  }

  protected override derives(value: Value): boolean {
    return this.parts.forEachUntil((part) => asSet(part, "UNION").has(value));
  }

  override isFinite(): boolean {
    return !this.parts.forEachUntil((part) => !asSet(part, "UNION").isFinite());
  }

  protected override enumerate(): readonly Value[] {
    const parts = this.parts.elements().map((part) => asSet(part, "UNION"));
    return finiteSet(parts.flatMap((part) => part.elements())).elements();
  }

  protected override describe(): string {
    return `UNION(${this.parts.show()})`;
  }
}

function memberOf(elements: readonly Value[]): (value: Value) => boolean {
  return (value) => new FiniteSet(elements).has(value);
}

function demandEnumerable(set: SetValue, whole: SetValue): void {
  if (!set.enumerable) {
    throw new EvaluationError(
      `Attempted to enumerate\n${whole.show()}\nbut\n${set.show()}\nis not enumerable.`,
    );
  }
}
