/** The SMT signature of a proof: its sorts and uninterpreted functions. */

import { OutsideSubset } from "./outside-subset.ts";
import { STRING_SORT } from "./symbolic.ts";
import { application, type Term, TRUE, type Variable } from "./term.ts";

/** A finite universe, in which quantifiers are expanded: for counterexamples. */
export interface Universe {
  /** The number of elements of each sort. */
  readonly atoms: number;
  /** The largest number. The smallest is 0, or `-numbers` if the module uses Int. */
  readonly numbers: number;
}

/** An uninterpreted function. */
export interface Declaration {
  readonly name: string;
  readonly parameters: readonly string[];
  readonly result: string;
}

/**
 * A union-find of the constants that share a sort. `Server` and `Client` are different sorts until
 * the module compares their elements, or puts them into one set.
 */
export class Sorts {
  /** Constants without a declared kind that the module uses as sets. */
  readonly sets = new Set<string>();
  private readonly parents = new Map<string, string>();
  /** Two sorts became one, or a constant became a set: earlier translations are void. */
  haveChanged = false;

  /** The name of the sort that the constant's elements are of. */
  of(constant: string): string {
    const parent = this.parents.get(constant);
    if (parent === undefined) this.parents.set(constant, constant);
    return parent === undefined || parent === constant ? constant : this.of(parent);
  }

  useAsSet(constant: string): void {
    this.haveChanged ||= !this.sets.has(constant);
    this.sets.add(constant);
  }

  join(a: string, b: string): void {
    const [first, second] = [this.of(a), this.of(b)];
    if (first === second) return;
    // Strings keep their name, so that messages can refer to them.
    const [kept, gone] = second === STRING_SORT ? [second, first] : [first, second];
    this.parents.set(gone, kept);
    this.haveChanged = true;
  }

  /** Whether no other constant has elements of this one's sort. */
  isAlone(constant: string): boolean {
    const sort = this.of(constant);
    return [...this.parents.keys()].every((other) => other === constant || this.of(other) !== sort);
  }
}

export class Vocabulary {
  readonly sorts: Sorts;
  readonly universe: Universe | null;
  readonly declarations = new Map<string, Declaration>();
  /** Strings that the module writes, as constants of one sort. */
  readonly strings = new Set<string>();
  /** The module uses negative numbers. */
  usesInt = false;
  /** Constants with `ASSUME S # {}`. */
  readonly nonEmpty = new Set<string>();
  /** How many values a finite universe has enumerated. */
  expanded = 0;
  private readonly boundSorts = new Set<string>();
  private names = 0;

  constructor(sorts: Sorts, universe: Universe | null) {
    this.sorts = sorts;
    this.universe = universe;
  }

  /** Restarts the numbering of bound variables, so that equal formulas get equal texts. */
  startFormula(): void {
    this.names = 0;
  }

  /** A new name for a bound variable, or with `isParameter` for one of an action. */
  fresh(name: string, sort: string, isParameter = false): Variable {
    this.names += 1;
    this.boundSorts.add(sort);
    const mark = isParameter ? "?" : "!";
    return { name: `${name.replace(/^\d|\W/g, "_")}${mark}${this.names}`, sort };
  }

  /** `name(terms)`, declared at its first use. */
  apply(name: string, terms: readonly Term[], parameters: readonly string[], result: string): Term {
    const symbol = symbolOf(name);
    const known = this.declarations.get(symbol);
    if (known === undefined) this.declarations.set(symbol, { name: symbol, parameters, result });
    else if (known.result !== result || known.parameters.join() !== parameters.join()) {
      if (!this.sorts.haveChanged) throw new OutsideSubset(`values of two kinds in ${name}`);
    }
    return application(symbol, terms);
  }

  /**
   * `element \in constant`. A set that is alone in its sort is the whole sort, or else empty: a
   * sort of SMT-LIB always has elements.
   */
  isIn(element: Term, constant: string): Term {
    if (!this.sorts.isAlone(constant)) {
      return this.apply(`is:${constant}`, [element], [symbolOf(this.sorts.of(constant))], "Bool");
    }
    return this.nonEmpty.has(constant) ? TRUE : this.apply(`nonempty:${constant}`, [], [], "Bool");
  }

  /** The elements of a sort in a finite universe. */
  elements(sort: string): readonly Term[] {
    const strings = sort === STRING_SORT ? [...this.strings].map((text) => this.string(text)) : [];
    if (sort === STRING_SORT && this.sorts.isAlone(sort)) return strings;
    const size = this.universe?.atoms ?? 0;
    const atoms = Array.from({ length: size }, (_, i) => application(`$${sort}@${i + 1}`, []));
    return [...strings, ...atoms];
  }

  string(text: string): Term {
    this.strings.add(text);
    this.boundSorts.add(symbolOf(STRING_SORT));
    const escaped = text.replace(/\W/g, (unit) => `%${unit.charCodeAt(0)}.`);
    return application(symbolOf(`"${escaped}"`), []);
  }

  /** The sorts that were declared by use, in the order of their names. */
  usedSorts(parameters: readonly Variable[]): readonly string[] {
    const used = [...this.declarations.values()].flatMap((each) => [
      ...each.parameters,
      each.result,
    ]);
    const sorts = new Set([...used, ...this.boundSorts, ...parameters.map(({ sort }) => sort)]);
    return [...sorts].filter((sort) => sort !== "Int" && sort !== "Bool").sort();
  }
}

/** The SMT-LIB symbol for a name. The `$` keeps a TLA+ name such as `and` apart from built-ins. */
export function symbolOf(name: string): string {
  return /^[\w.]+$/.test(name) ? `$${name}` : `|$${name}|`;
}

/** The string that a symbol stands for; undefined for other symbols. */
export function stringOf(symbol: string): string | undefined {
  const escaped = /^\|\$"(.*)"\|$/.exec(symbol)?.[1];
  return escaped?.replace(/%(\d+)\./g, (_, code) => String.fromCharCode(Number(code)));
}
