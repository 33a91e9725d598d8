/**
 * A symbolic run. Both sides of a branch run, and their results are merged. The run collects facts
 * about its symbols, and verification conditions that must follow from them.
 */
import {
  and,
  app,
  FALSE,
  forAllValues,
  forall,
  implies,
  isConst,
  le,
  not,
  or,
  type Sort,
  type Term,
  TRUE,
  variable,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Note, Round, StandIn, Use } from "./provenance.ts";
import {
  type Arr,
  casesOf,
  isType,
  merge,
  NOTHING,
  type Rec,
  refuse,
  substituted,
  type Type,
  typeOf,
  Union,
  union,
  type Value,
} from "./values.ts";

/** Thrown when a path ends: it returns, leaves a loop, or cannot be taken. */
export const PATH_ENDS = Symbol("the path ends");

/** A mutable location, such as a variable. Each path has its value in `Point.store`. */
export class Cell {
  /**
   * A `state` is a value of which loops change only a part: see `StateInLoops`. A `ghost` exists
   * only for the proof, not in the program. A `flag` is a ghost that never turns from true to
   * false.
   */
  readonly role: "variable" | "state" | "ghost" | "flag";
  /** Whether the cell has the only reference to its array or set, and may change it in place. */
  isOwner = false;
  /** How many operations are reading that array or set now. */
  readers = 0;
  /** How often that array or set was changed in place, on any path. */
  mutations = 0;

  constructor(role: Cell["role"] = "variable") {
    this.role = role;
  }
}

/** The state of the execution on one path. */
export interface Point {
  /** The path condition since the start of the current call. */
  readonly condition: Term;
  /** Terms that hold on this path. They are used only to simplify other terms. */
  readonly known: ReadonlySet<Term>;
  readonly store: ReadonlyMap<Cell, Value>;
}

/** A path that has come to an end, with its value. */
export interface End {
  readonly value: Value;
  readonly point: Point;
}

export interface Fact {
  readonly term: Term;
  /** Names the origin of the fact. Hints select facts by their labels. */
  readonly label: string;
  /** The functions that were running. */
  readonly calls: readonly string[];
}

export interface Condition {
  readonly goal: Term;
  readonly label: string;
  /** The functions that were running. */
  readonly calls: string;
  /** The proof may use only this many of the run's facts: those stated before the condition. */
  readonly facts: number;
  /** The switches (see `allRounds`) of the loops inside which the condition arose. */
  readonly rounds: readonly Term[];
}

/** A value that the program emits, such as an effect, and the path on which it does so. */
export interface Output {
  readonly value: Value;
  readonly when: Term;
  readonly known: ReadonlySet<Term>;
  readonly rounds: readonly Term[];
  readonly calls: string;
}

/**
 * The purpose of a count, which decides the facts that `count` in `searching.ts` states about it.
 * The solver can compare two counts only with such a fact. A count in a `goal` or a `duty` is
 * compared with the program's own counts: a `result`, or a `rank` in a sort. A `duty` is also
 * compared in the other direction, with a `result` or an `other`. A count in a loop's `round` is
 * unfolded by one position.
 */
export type CountUse = "goal" | "duty" | "result" | "rank" | "round" | "other";

/** How many positions below `length` satisfy `holds`: see `searching.ts`. */
export interface Count {
  readonly total: Term;
  readonly length: Term;
  readonly holds: (position: Term) => Term;
  readonly use: CountUse;
}

/** The sum of `valueAt` over a range is `upTo(to) - upTo(from)`: see `sums.ts`. */
export interface Sum {
  readonly from: Term;
  readonly to: Term;
  readonly valueAt: (position: Term) => Term;
  readonly upTo: (position: Term) => Term;
}

interface Binder {
  readonly v: Term;
  readonly from: Term;
  readonly to: Term;
}

/**
 * What is being evaluated. In `code`, whatever could throw becomes a verification condition. In a
 * `claim`, which is a formula to prove, these conditions are collected as its `isDefined`. An
 * `assumption` is known not to throw. But it must show that the model can follow it: see
 * `restrict`.
 */
export type Mode = "code" | "claim" | "assumption";

/** A value for each position of a range. */
export interface Bound {
  readonly v: Term;
  readonly body: Value;
  readonly at: (position: Term) => Value;
}

export class Execution {
  readonly facts: Fact[] = [];
  readonly conditions: Condition[] = [];
  readonly outputs: Output[] = [];
  readonly counts: Count[] = [];
  readonly sums: Sum[] = [];
  readonly notes: Note[] = [];
  /** Caches the results of `first` (`searching.ts`), so equal searches in formulas share one. */
  readonly searches = new Map<string, Term>();
  /**
   * A loop is proved by running one arbitrary round (iteration). Each such round has a boolean
   * symbol here, its switch. The facts of the round hold only where its switch is true.
   */
  readonly allRounds: Term[] = [];
  /** How often the search for concrete inputs unrolls a loop. Null in a proof. */
  readonly unrolling: number | null;
  readonly calls: string[] = [];
  readonly binders: Binder[] = [];
  point: Point = { condition: TRUE, known: new Set(), store: new Map() };
  /** The path condition of the callers. */
  outer: Term = TRUE;
  rounds: readonly Term[] = [];
  mode: Mode = "code";
  /**
   * True while code runs again whose outputs a more general run has collected. Its conditions are
   * kept, because the model may follow the same code less far the second time.
   */
  isRepeating = false;
  /**
   * While `binders` has this length, a loop's body runs only to find the round that leaves the
   * loop. Outputs are ignored then, and are recorded when that round runs again.
   */
  probingAt = -1;
  /** The purpose of any count in the formula that is being evaluated. */
  countsAs: CountUse = "other";
  /** The file and line of the code that is running, for messages. */
  place = "";
  /** The names of the symbols that are sizes. The model lets JavaScript round their sums. */
  sizes: RegExp | null = null;
  #definedness: Term[] = [];
  #symbols = 0;

  constructor(unrolling: number | null = null) {
    this.unrolling = unrolling;
  }

  get path(): Term {
    return and(this.outer, this.point.condition);
  }

  read(cell: Cell): Value {
    const { store } = this.point;
    return store.has(cell) ? store.get(cell) : refuse("a variable that outlives a call");
  }

  write(cell: Cell, value: Value): Cell {
    this.point = { ...this.point, store: new Map(this.point.store).set(cell, value) };
    return cell;
  }

  /** How many names were made so far. */
  get symbols(): number {
    return this.#symbols;
  }

  newName(stem: string): string {
    return `${stem}!${this.#symbols++}`;
  }

  /** The bound variables of the enclosing calls of `bind`. */
  get bound(): readonly Term[] {
    return this.binders.map(({ v }) => v);
  }

  /** A new symbol. Inside `bind` it is a function of the bound variables. */
  fresh(sort: Sort, stem = "x"): Term {
    return app(this.newName(stem), sort, this.bound);
  }

  /** Notes for which values the new `symbols` stand, and returns them. See `StandIn`. */
  standIn<T extends Value>(symbols: T, sources: StandIn["sources"], round?: Round): T {
    this.notes.push({ kind: "stand-in", symbols, sources, ...(round && { round }) });
    return symbols;
  }

  /** Notes a use of `value` by running code, so that `exactness.ts` checks its bounds. */
  noteUse(kind: Use["kind"], value: Value): void {
    if (this.mode === "code") this.notes.push({ kind, value, place: this.place });
  }

  /** Notes that `value` is kept for a later call, so that `exactness.ts` checks its bounds. */
  noteStored(value: Value, path: string, place = this.place): void {
    this.notes.push({ kind: "stored", value, path, place });
  }

  #closed(t: Term): Term {
    return this.binders.reduceRight((body, { v, from, to }) => forall(v, from, to, body), t);
  }

  learn(t: Term): void {
    const known = new Set([...this.point.known, t, ...(t.op === "and" ? t.args : [])]);
    this.point = { ...this.point, known };
  }

  #enter(t: Term): void {
    this.learn(t);
    this.point = { ...this.point, condition: and(this.point.condition, t) };
  }

  /** `t`, simplified by what is known on this path. */
  decide(t: Term, depth = 3): Term {
    const { known } = this.point;
    if (t.op === "const") return t;
    if (known.has(t) || known.has(not(t))) return known.has(t) ? TRUE : FALSE;
    const length = t.op === "=" && t.args.includes(ZERO) && t.args.find((it) => it.data === "len");
    const isEmpty = length && this.decide(le(length, ZERO));
    if (isConst(isEmpty)) return isEmpty;
    if (t.op === "not" && depth > 0) return not(this.decide(t.arg(0), depth));
    return t.op === "and" && depth > 0 ? and(...t.args.map((it) => this.decide(it, depth - 1))) : t;
  }

  /** A fact that holds on every path. */
  state(term: Term, label = this.calls.join(" ")): void {
    this.facts.push({ term, label, calls: [...this.calls] });
  }

  /**
   * States a fact that defines new symbols. Some value of them must satisfy it, whatever values the
   * other symbols have, or the facts would be contradictory. In a formula the fact is stated for
   * all paths, so it must be satisfiable even where the term for a length is negative.
   */
  define(t: Term, label?: string): void {
    this.state(this.#closed(this.mode === "code" ? implies(this.path, t) : t), label);
  }

  assume(t: Term, label?: string): void {
    this.state(this.#closed(implies(this.path, t)), label);
    this.learn(t);
  }

  /** A verification condition on this path. */
  require(t: Term, label: string): void {
    if (this.decide(t) === TRUE) return;
    const goal = this.#closed(implies(this.path, t));
    const { rounds, facts, calls } = this;
    this.conditions.push({ goal, label, calls: calls.join(" "), facts: facts.length, rounds });
  }

  /**
   * Requires `t`, without which Node would throw. The code that follows may assume `t`. See `Mode`
   * for formulas.
   */
  demand(t: Term, label: string): void {
    if (this.mode === "assumption" || this.decide(t) === TRUE) return;
    if (this.mode === "claim")
      return void this.#definedness.push(this.#closed(implies(this.path, t)));
    this.require(t, `${this.place}: ${label}`);
    this.assume(t);
  }

  /**
   * Requires `t`, without which Node might go on where the model cannot follow. Even an assumption
   * must show `t`. That the formula was once proved does not imply it: the model may support a
   * value by itself, but not as one case of a union.
   */
  restrict(t: Term, label: string): void {
    if (this.mode !== "assumption") this.demand(t, label);
    else if (this.decide(t) !== TRUE) this.#definedness.push(this.#closed(implies(this.path, t)));
  }

  /**
   * For an object whose member is read. Node throws for null, so in an assumption it is not null.
   */
  dereferenced(object: Value): Value {
    if (this.mode !== "assumption") return object;
    return union(casesOf(object).filter(([, it]) => it !== null && it !== undefined));
  }

  /** This path must be impossible, because Node would throw. */
  fail(label: string): never {
    this.demand(FALSE, label);
    throw PATH_ENDS;
  }

  /**
   * Evaluates a formula, and returns the condition under which it is defined (does not throw). If
   * it is defined on no path, `value` is undefined.
   */
  formula<T>(
    mode: Mode,
    evaluate: () => T,
  ): { readonly value: T | undefined; readonly isDefined: Term } {
    const { point, place, mode: before } = this;
    const outer = this.#definedness;
    [this.mode, this.#definedness] = [mode, []];
    try {
      const value = evaluate();
      return { value, isDefined: and(...this.#definedness) };
    } catch (error) {
      if (error !== PATH_ENDS) throw error;
      return { value: undefined, isDefined: FALSE };
    } finally {
      const isFollowed = mode === "assumption" ? and(...this.#definedness) : TRUE;
      [this.point, this.place, this.mode, this.#definedness] = [point, place, before, outer];
      if (this.unrolling === null)
        this.require(
          forAllValues(isFollowed.free, isFollowed),
          `${place}: a premise is well-typed`,
        );
    }
  }

  output(value: Value): void {
    const { path: when, point, rounds, calls } = this;
    if (this.binders.length === this.probingAt) return;
    if (this.binders.length > 0) refuse("an effect inside a callback");
    if (this.isRepeating) return;
    this.outputs.push({ value, when, known: point.known, rounds, calls: calls.join(" ") });
  }

  /** The value without the cases that this path excludes. */
  narrow(value: Value): Value {
    if (value instanceof Union) {
      return union(value.cases.filter(([when]) => this.decide(when) !== FALSE));
    }
    const choice = value as Term;
    const isChoice = typeOf(value) === "Int" && choice.op === "ite";
    const taken = isChoice && this.decide(choice.arg(0));
    return isConst(taken) ? this.narrow(choice.arg(taken === TRUE ? 1 : 2)) : value;
  }

  /** The value, which must have one of these types. */
  expect(value: Value, type: "Rec"): Rec;
  expect(value: Value, type: "Arr"): Arr;
  expect(value: Value, type: Sort): Term;
  expect(value: Value, ...types: readonly Type[]): Value;
  expect(value: Value, ...types: readonly Type[]): Value {
    const narrowed = this.narrow(value);
    const cases = casesOf(narrowed).filter(([, it]) => types.includes(typeOf(it)));
    const label = `a value is no ${NOUNS.get(types[0]) ?? "such value"}`;
    if (narrowed === NOTHING) this.fail(label);
    this.restrict(cases.length === 0 ? FALSE : isType(narrowed, ...types), label);
    if (cases.length === 0) throw PATH_ENDS;
    return union(cases);
  }

  /** Calls `run`, and returns its value and final point. Null if no path reaches its end. */
  attempt(run: () => Value): End | null {
    try {
      const value = run();
      return { value, point: this.point };
    } catch (error) {
      if (error !== PATH_ENDS) throw error;
      return null;
    }
  }

  /**
   * Runs a whole case. A path that ends early skips the later goals, so a last condition demands
   * that the facts exclude each such path.
   */
  toTheEnd(run: () => Value): Value {
    const { point, rounds } = this;
    const end = this.attempt(run);
    [this.point, this.rounds] = [point, rounds];
    this.require(end?.point.condition ?? FALSE, "the case reaches its last goal");
    this.point = end?.point ?? point;
    return end?.value;
  }

  /** Merges mutually exclusive paths, and continues from the merged point. */
  join(ends: readonly (End | null)[]): Value {
    const reached = ends.filter((it) => it !== null);
    if (reached.length === 0) throw PATH_ENDS;
    const { value, point } = reached.reduceRight((b, a) => joined(a.point.condition, a, b));
    this.point = point;
    return value;
  }

  branch(condition: Term, yes: () => Value, no: () => Value): Value {
    const c = this.decide(condition);
    if (isConst(c)) return c === TRUE ? yes() : no();
    const before = this.point;
    const side = (when: Term, run: () => Value): End | null => {
      this.point = before;
      this.#enter(when);
      return this.attempt(run);
    };
    const [a, b] = [side(c, yes), side(not(c), no)];
    if (a === null || b === null) return this.join([a, b]);
    const { value, point } = joined(c, a, b);
    const isWhole =
      a.point.condition === and(before.condition, c) &&
      b.point.condition === and(before.condition, not(c));
    this.point = isWhole ? { ...point, condition: before.condition } : point;
    return value;
  }

  /** Branches on the type of `value`. */
  each(value: Value, run: (one: Value) => Value): Value {
    const cases = casesOf(this.narrow(value));
    const from = (at: number): Value => {
      const [when, it] = cases[at] as (typeof cases)[number];
      if (at === cases.length - 1) return run(it);
      return this.branch(
        when,
        () => run(it),
        () => from(at + 1),
      );
    };
    return from(0);
  }

  /**
   * Calls `run` once, with a bound variable `k` that stands for every position in `from <= k < to`.
   * Refuses a `run` that changes a variable.
   */
  bind(from: Term, to: Term, run: (k: Term) => Value): Bound {
    const v = this.standIn(variable(), () => [from, to]);
    const before = this.point;
    const mutations = mutationsAt(before);
    this.binders.push({ v, from, to });
    this.#enter(within(from, v, to));
    const end = this.attempt(() => run(v));
    this.binders.pop();
    this.point = before;
    if (end === null) return { v, body: NOTHING, at: () => NOTHING };
    // An assignment can restore a variable's value after a change in place, but not its identity.
    if (changedCells(before, end.point).length > 0 || mutationsAt(before) > mutations)
      refuse("a callback that changes a variable");
    return { v, body: end.value, at: (k) => substituted(end.value, v, k) };
  }

  /** Runs `run` only to see which cells it changes, and to what. Then forgets all that it did. */
  trial(run: () => Value): ReadonlyMap<Cell, Value> {
    const { point } = this;
    const lists = [this.facts, this.conditions, this.outputs, this.counts, this.allRounds];
    const all: unknown[][] = [...lists, this.sums, this.notes, this.#definedness];
    const lengths = all.map(({ length }) => length);
    this.#trials += 1;
    const end = this.attempt(run);
    this.#trials -= 1;
    for (const [at, it] of all.entries()) it.length = lengths[at] as number;
    this.point = point;
    const changed = end === null ? [] : changedCells(point, end.point);
    return new Map(changed.map((cell) => [cell, end?.point.store.get(cell)]));
  }

  /** Whether the running code is outside every formula, trial, arbitrary round and `bind`. */
  get isInPlainCode(): boolean {
    const { mode, binders, rounds, isInTrial, isRepeating } = this;
    return mode === "code" && binders.length + rounds.length === 0 && !isInTrial && !isRepeating;
  }

  #trials = 0;

  /** Whether the facts that are stated now will be forgotten. */
  get isInTrial(): boolean {
    return this.#trials > 0;
  }
}

const NOUNS = new Map<Type, string>([
  ["Int", "integer"],
  ["Bool", "boolean"],
  ["Str", "string"],
  ["Rec", "record"],
  ["Arr", "array"],
]);

/** The cells of `before` that have another value in `after`, in the order of their declaration. */
export function changedCells(before: Point, after: Point): readonly Cell[] {
  return [...before.store].flatMap(([cell, value]) =>
    after.store.get(cell) === value ? [] : cell,
  );
}

/** How often the collections in these cells have been changed in place so far. */
function mutationsAt({ store }: Point): number {
  return [...store.keys()].reduce((all, cell) => all + cell.mutations, 0);
}

/** Merges two ends. `isFirst` must hold on the path of the first, and not on the other. */
function joined(isFirst: Term, first: End, second: End): End {
  const [a, b] = [first.point, second.point];
  const store = a.store === b.store ? null : new Map(b.store);
  for (const [cell, value] of store === null ? [] : a.store) {
    store?.set(cell, b.store.has(cell) ? merge(isFirst, value, b.store.get(cell)) : value);
  }
  const known = new Set([...a.known].filter((it) => b.known.has(it)));
  const point = { condition: or(a.condition, b.condition), known, store: store ?? a.store };
  return { value: merge(isFirst, first.value, second.value), point };
}
