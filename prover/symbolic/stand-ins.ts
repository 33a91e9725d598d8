/**
 * A stand-in is a symbol that the run introduced in place of other values, its sources: for
 * example, a variable after any number of rounds of a loop. This file builds the graph from each
 * stand-in to its sources, so that `exactness.ts` can bound the stand-in.
 */
import { add, num, ROUNDED, Term, times, variable, ZERO } from "../smt/terms.ts";
import type { Note, PrefixSums, Round, StandIn } from "./provenance.ts";
import { Arr, CONTENT, casesOf, isOfFamily, Rec, typeOf, type Value } from "./values.ts";

/** A bound on the length of every array in JavaScript, and of every string in any engine. */
export const LONGEST_ARRAY = 2 ** 32;

type Sources = StandIn["sources"];

function alternativesOf(values: readonly Value[]): readonly Value[] {
  return values.flatMap(casesOf).map(([, it]) => it);
}

export function integersOf(values: readonly Value[]): readonly Term[] {
  return alternativesOf(values).filter((it): it is Term => typeOf(it) === "Int");
}

/** The names of the symbols that determine how large these integers are. */
export function symbolsIn(integers: readonly Term[]): readonly string[] {
  const terms = new Set(integers);
  const names: string[] = [];
  for (const { op, args, data } of terms) {
    if ((op === "app" && data !== ROUNDED) || op === "var") names.push(data as string);
    else for (const it of args) if (it.sort === "Int") terms.add(it);
  }
  return names;
}

interface Entry {
  readonly sources: Sources[];
  readonly round: Round | undefined;
  terms?: readonly Term[];
  symbols?: readonly string[];
}

export class StandIns {
  readonly #notes: readonly Note[];
  readonly #lastPosition: number;
  readonly #entries = new Map<string, Entry>();
  readonly #accumulators = new Map<string, Term>();
  #read = 0;

  constructor(notes: readonly Note[], lastPosition: number) {
    this.#notes = notes;
    this.#lastPosition = lastPosition;
  }

  has(name: string): boolean {
    // Computing sources may evaluate the rank of a loop, which adds notes. Read the new ones.
    while (this.#read < this.#notes.length) {
      const note = this.#notes[this.#read++] as Note;
      if (note.kind === "stand-in") this.#enter(note.symbols, note.sources, note.round);
      if (note.kind === "prefix sums") this.#enterSums(note);
    }
    return this.#entries.has(name);
  }

  sourcesOf(name: string): readonly Term[] {
    const entry = this.#entries.get(name) as Entry;
    entry.terms ??= integersOf(entry.sources.flatMap((it) => it()));
    return entry.terms;
  }

  roundOf(name: string): Round | undefined {
    return this.#entries.get(name)?.round;
  }

  /** The symbols on which `name` depends, and which depend on it. */
  cycleOf(name: string): readonly string[] {
    const reached = this.#behind(name);
    return reached.has(name) ? [...reached].filter((it) => this.#behind(it).has(name)) : [];
  }

  #behind(name: string): ReadonlySet<string> {
    const next = (from: string): readonly string[] => {
      const entry = this.#entries.get(from) as Entry;
      entry.symbols ??= symbolsIn(this.sourcesOf(from)).filter((it) => this.has(it));
      return entry.symbols;
    };
    const reached = new Set(next(name));
    for (const from of reached) for (const it of next(from)) reached.add(it);
    return reached;
  }

  /**
   * Bounds the prefix sums of a `reduce`, which occur only in differences. A difference is at most
   * twice the bound of the accumulator. If several calls share the prefix sums, their ranges may be
   * adjacent, so their bounds are added.
   */
  #enterSums({ upTo, accumulator }: PrefixSums): void {
    const name = upTo(ZERO).data as string;
    const all = add(this.#accumulators.get(name) ?? ZERO, accumulator);
    this.#accumulators.set(name, all);
    this.#enter(upTo(ZERO), () => [times(all, 2)]);
  }

  #enter(symbols: Value, sources: Sources, round?: Round, longest = LONGEST_ARRAY): void {
    for (const [, it] of casesOf(symbols)) {
      if (it instanceof Term && it.sort === "Int" && (it.op === "app" || it.op === "var")) {
        const earlier = this.#entries.get(it.data as string)?.sources ?? [];
        this.#entries.set(it.data as string, { sources: [...earlier, sources], round });
      } else if (it instanceof Arr && it.length !== ZERO) {
        const k = variable();
        const elements: Sources = () =>
          alternativesOf(sources()).map((one) => (one instanceof Arr ? one.at(k) : undefined));
        this.#enter(k, () => [num(longest)]);
        this.#enter(it.at(k), elements, round);
      } else if (it instanceof Rec && !isOfFamily(it)) this.#enterFields(it, sources, round);
    }
  }

  #enterFields(record: Rec, sources: Sources, round: Round | undefined): void {
    for (const key of record.keys) {
      const fields: Sources = () =>
        alternativesOf(sources()).map((it) =>
          it instanceof Rec && it.keys.includes(key) ? it.raw(key) : undefined,
        );
      // If `CONTENT` may be absent, the record may be an ordinary one, without a vector's bounds.
      const isVector = record.keys.includes(CONTENT) && record.raw(CONTENT) instanceof Arr;
      if (isVector && (key === "start" || key === "length"))
        this.#enter(record.raw(key), () => [num(this.#lastPosition)]);
      else
        this.#enter(
          record.raw(key),
          fields,
          round,
          key === CONTENT ? this.#lastPosition : undefined,
        );
    }
  }
}
