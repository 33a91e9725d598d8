/**
 * The solver's integers are unbounded, but JavaScript rounds from 2^53 on. So a proof counts only
 * if no calculation can get that far. This file bounds the absolute value of each result, from the
 * bounds of the inputs. It needs no solver, and ignores the conditions of branches.
 *
 * Sums of sizes are the exception. Their bound would depend on how often the code repeats a size
 * in a list, so the model lets JavaScript round them. They must only stay finite, and must not
 * reach any other calculation.
 *
 * An input of which nothing is known may be any safe integer. Any other such symbol may be as large
 * as a sum of sizes. Code may compare and copy these numbers, but cannot even add 1 to them.
 */
import { chars, num, ROUNDED, summandsOf, type Term, variable } from "../smt/terms.ts";
import type { Execution } from "./execution.ts";
import type { Round } from "./provenance.ts";
import { integersOf, LONGEST_ARRAY, StandIns } from "./stand-ins.ts";
import { Arr, CONTENT, casesOf, IDENTITY, isOfFamily, Rec, refuse, type Value } from "./values.ts";

/** The assumed bounds of the inputs. Each `name` is that of a symbol made by `shapes.ts`. */
export interface InputBounds {
  /** The bound on an integer, or on the length of a list. Undefined if none is assumed. */
  readonly of: (name: string) => number | undefined;
  /** The bound on a position in a vector (`kernel/vector.ts`). */
  readonly position: number;
  /** The bound on the total length of all strings in one list. */
  readonly characters: number;
  /** Whether the bound of this field holds even of its sum over a list. */
  readonly isTotal: (name: string) => boolean;
  /** The bound on a sum of sizes. It is at least 2^53 - 1, so no number of a run is larger. */
  readonly sumOfSizes: number;
  /** The largest value that a call may store in this field, for a later call to read. */
  readonly mostStored: (name: string) => number | undefined;
}

/** A vector may begin just after the bound, and one call appends fewer elements than that bound. */
const lastPosition = ({ position }: InputBounds): number => 2 * position;

const ANY = Number.MAX_SAFE_INTEGER;
const ROUNDING = "a calculation that could reach 2^53, where JavaScript rounds,";
const MISUSED_SIZE =
  "this use of a number that could reach 2^53 (a sum of sizes, or a loop's variable without a " +
  "bound), which is best only compared with a limit,";
/** The symbols for a length of an array or a string, or for a position in one. */
const LENGTHS = /^(len|pos|chars|count\d+|(kept|source|fields)!\d+|pattern!\S+ groups)$/;

/** Symbols that depend on each other, because loops feed their values back. */
interface Cycle {
  readonly names: ReadonlySet<string>;
  /** The arbitrary round (iteration) of the loop, if only one loop feeds these symbols back. */
  readonly round: Round | undefined;
  readonly known: Map<Term, Growth>;
}

/**
 * A bound on a term inside a loop. Let x be at least `least`, and at least each value that the
 * symbols of the cycle have had so far. Then the term is at most `factor * x + gain`, plus the
 * sizes of list elements. Those sizes add up to at most `sizes` over all rounds together.
 */
interface Growth {
  readonly least: number;
  readonly factor: number;
  readonly gain: number;
  readonly sizes: number;
}

const constant = (gain: number): Growth => ({ least: 0, factor: 0, gain, sizes: 0 });

function scaled({ least, factor, gain, sizes }: Growth, by: number): Growth {
  return { least, factor: factor * by, gain: gain * by, sizes: sizes * by };
}

function plus(a: Growth, b: Growth): Growth {
  return {
    least: Math.max(a.least, b.least),
    factor: a.factor + b.factor,
    gain: a.gain + b.gain,
    sizes: a.sizes + b.sizes,
  };
}

/** Restates a bound with a higher factor and no gain, which is valid once x is large enough. */
function withFactor(it: Growth, factor: number): Growth {
  if (it.factor >= factor) return it;
  return { ...it, least: Math.max(it.least, it.gain / (factor - it.factor)), factor, gain: 0 };
}

function either(one: Growth, other: Growth): Growth {
  const [a, b] = [withFactor(one, other.factor), withFactor(other, one.factor)];
  return { ...plus(a, b), factor: a.factor, gain: Math.max(a.gain, b.gain) };
}

/** Whether `t` is `value`, or a field of it at any depth. */
function isPartOf(t: Term, value: Value): boolean {
  return casesOf(value).some(([, it]) =>
    it instanceof Rec ? it.keys.some((key) => isPartOf(t, it.raw(key))) : it === t,
  );
}

/** Whether each round of the loop reads `t` from a different element of a list. */
function isOfEachElement(t: Term, { position, element }: Round): boolean {
  // A term that was made before the round is the same in all rounds.
  const isFixed = ({ id }: Term): boolean => id < position.id;
  const moves = (index: Term): boolean => {
    const [moving, ...others] = summandsOf(index)[1].filter(([it]) => !isFixed(it));
    return moving?.[0] === position && others.length === 0;
  };
  if (element !== null && !isFixed(t) && isPartOf(t, element())) return true;
  if (t.data === "elem") return isFixed(t.arg(0)) && moves(t.arg(1));
  return `${t.data}`.includes("[]") && t.args.some(moves);
}

class Magnitudes {
  readonly #inputs: InputBounds;
  readonly #standIns: StandIns;
  readonly #symbols = new Map<string, number>();
  readonly #noCycle: Cycle = { names: new Set(), round: undefined, known: new Map() };

  constructor(run: Execution, inputs: InputBounds) {
    this.#inputs = inputs;
    this.#standIns = new StandIns(run.notes, lastPosition(inputs));
  }

  of(t: Term): number {
    return this.#growthOf(t, this.#noCycle).gain;
  }

  #growthOf(t: Term, cycle: Cycle): Growth {
    const growth = cycle.known.get(t) ?? this.#newGrowthOf(t, cycle);
    cycle.known.set(t, growth);
    return growth;
  }

  #newGrowthOf(t: Term, cycle: Cycle): Growth {
    const of = (it: Term): Growth => this.#growthOf(it, cycle);
    if (t.op === "ite") return either(of(t.arg(1)), of(t.arg(2)));
    if (t.op === "div") return plus(scaled(of(t.arg(0)), 1 / (t.data as number)), constant(1));
    if (t.op === "const" || t.op === "sum") {
      const [offset, summands] = summandsOf(t);
      const parts = summands.map(([it, factor]) => scaled(of(it), Math.abs(factor)));
      return parts.reduce(plus, constant(Math.abs(offset)));
    }
    const name = t.data as string;
    if (name === ROUNDED) return of(t.arg(0));
    if (cycle.names.has(name)) return { ...constant(0), factor: 1 };
    if (this.#standIns.has(name)) return constant(this.#ofStandIn(name));
    const text = name === "chars" ? t.arg(0) : null;
    const isSize = text !== null || this.#inputs.isTotal(name);
    const bound = this.#inputs.of(name) ?? (name.includes("!") ? this.#inputs.sumOfSizes : ANY);
    if (isSize && cycle.round !== undefined && isOfEachElement(text ?? t, cycle.round))
      return { ...constant(0), sizes: text === null ? bound : this.#inputs.characters };
    if (text?.op === "ite") return either(of(chars(text.arg(1))), of(chars(text.arg(2))));
    if (name === "len") return constant(this.#ofLength(t.arg(0)));
    return constant(LENGTHS.test(name) ? LONGEST_ARRAY : bound);
  }

  #ofLength(list: Term): number {
    return Math.min(this.#inputs.of(`${list.data}`) ?? ANY, LONGEST_ARRAY);
  }

  #ofStandIn(name: string): number {
    const known = this.#symbols.get(name);
    if (known !== undefined) return known;
    // A provisional bound ends the recursion if a loop's number of rounds depends on this symbol.
    this.#symbols.set(name, this.#inputs.sumOfSizes);
    const names = this.#standIns.cycleOf(name);
    const bound =
      names.length === 0
        ? Math.max(0, ...this.#standIns.sourcesOf(name).map((it) => this.of(it)))
        : this.#ofCycle(names);
    for (const it of [name, ...names]) this.#symbols.set(it, bound);
    return bound;
  }

  /**
   * Bounds the symbols of a cycle by induction over the rounds: each round raises the largest of
   * them by at most the sum of their gains.
   */
  #ofCycle(names: readonly string[]): number {
    const rounds = names.flatMap((it) => this.#standIns.roundOf(it) ?? []);
    const loops = [...new Map(rounds.map((it) => [it.position, it])).values()];
    const round = loops.length === 1 ? loops[0] : undefined;
    const cycle: Cycle = { names: new Set(names), round, known: new Map() };
    const growths = names.map((name) =>
      this.#standIns
        .sourcesOf(name)
        .map((it) => withFactor(this.#growthOf(it, cycle), 1))
        .reduce(either),
    );
    if (loops.length === 0 || growths.some(({ factor }) => factor > 1))
      return this.#inputs.sumOfSizes;
    const { least, gain, sizes } = growths.reduce(plus);
    if (gain === 0) return least + sizes;
    return least + sizes + loops.reduce((all, it) => all * (this.#mostRounds(it) + 1), gain);
  }

  #mostRounds({ position, element }: Round): number {
    return element !== null ? Math.min(this.of(position), LONGEST_ARRAY) : this.of(position);
  }
}

/** Calls `visit` for each integer in `value`, with the name that a shape would give it. */
function forEachInteger(
  run: Execution,
  [value, path]: readonly [Value, string],
  longest: number,
  visit: (integer: Term, path: string) => void,
): void {
  for (const it of integersOf([value])) visit(it, path);
  for (const [, it] of casesOf(value)) {
    if (it instanceof Arr) {
      const k = run.standIn(variable(), () => [num(longest)]);
      forEachInteger(run, [it.at(k), `${path}[]`], longest, visit);
    }
    // A member of a family is an input that the code has passed on unchanged.
    if (!(it instanceof Rec) || isOfFamily(it)) continue;
    for (const key of it.keys.filter((one) => !one.startsWith(IDENTITY)))
      forEachInteger(run, [it.raw(key), key === CONTENT ? path : `${path}.${key}`], longest, visit);
  }
}

/**
 * Checks that no calculation of the finished `run` can be rounded, and that the numbers it stores
 * stay within their bounds.
 * @throws Unsupported otherwise, after setting `run.place` to the offending code.
 */
export function refuseRounding(run: Execution, inputs: InputBounds): void {
  const magnitudes = new Magnitudes(run, inputs);
  for (const note of run.notes) {
    if (!("place" in note)) continue;
    const demand = (value: Value, most: number, what: string): void => {
      if (integersOf([value]).every((it) => magnitudes.of(it) <= most)) return;
      run.place = note.place;
      refuse(what);
    };
    if (note.kind === "stored") {
      forEachInteger(run, [note.value, note.path], lastPosition(inputs), (it, path) => {
        demand(it, inputs.mostStored(path) ?? ANY, `a number that could be too large for ${path}`);
      });
    } else if (note.kind === "start of a vector") {
      demand(note.value, inputs.position + 1, "a vector that could begin beyond every index");
    } else {
      const most = note.kind === "exact" ? ANY : inputs.sumOfSizes;
      demand(note.value, most, inputs.sumOfSizes > ANY ? MISUSED_SIZE : ROUNDING);
    }
  }
}
