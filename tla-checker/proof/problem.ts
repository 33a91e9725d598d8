/**
 * A verification condition as an SMT-LIB query, which is unsatisfiable if the condition is valid.
 */

import type { Obligations, VerificationCondition } from "./conditions.ts";
import { STRING_SORT } from "./symbolic.ts";
import { FALSE, not, type Term, TRUE } from "./term.ts";
import { type Declaration, symbolOf, type Vocabulary } from "./vocabulary.ts";

export interface Problem {
  readonly text: string;
  /** The hypotheses by their labels in the text, if an unsat core is wanted; else empty. */
  readonly hypotheses: ReadonlyMap<string, string>;
  /** The constants to read from the model, if the query is satisfiable. */
  readonly asked: readonly string[];
}

export interface ProblemOptions {
  /** The hypotheses to include; null for all. Type invariants are always included. */
  readonly using?: readonly string[] | null;
  /** Omit the lemmas: a false lemma would hide the counterexample. */
  readonly withoutLemmas?: boolean;
  /** Ask for an unsat core, which changes how Z3 searches. */
  readonly withCore?: boolean;
  /** Further assertions. */
  readonly also?: readonly Term[];
  /** Terms to evaluate in the model, with their sorts. */
  readonly asked?: readonly { readonly term: Term; readonly sort: string }[];
}

/** The parts of a condition that the solver sees. */
type Query = Pick<VerificationCondition, "hypotheses" | "step" | "assumptions"> & {
  readonly goal: { readonly term: Term };
};

/** Builds the query. Omitting a hypothesis can make a proof fail, but is never unsound. */
export function problemOf(
  { goal, hypotheses, step, assumptions: own }: Query,
  { vocabulary, assumptions }: Obligations,
  options: ProblemOptions = {},
): Problem {
  const { using = null, withoutLemmas = false, also = [], asked = [] } = options;
  const taken = hypotheses.filter(({ name, term, isLemma = false }) => {
    if (term === TRUE || (isLemma && withoutLemmas)) return false;
    return using === null || isTypeInvariant(name) || using.includes(name);
  });
  const names = new Map(taken.map(({ name }, i) => [`h${i}`, name]));
  const parameters = step?.parameters ?? [];
  const groundTerms = step?.groundTerms ?? [];
  const lines = [
    ...sortLines(vocabulary, parameters),
    ...[...vocabulary.declarations.values()].map(declared),
    ...parameters.map(({ name, sort }) => `(declare-const ${name} ${sort})`),
    ...(own ?? assumptions).filter(({ term }) => term !== TRUE).map(({ term }) => assertion(term)),
    // Named assertions give an unsat core, and are faster.
    ...taken.map(({ term }, i) => `(assert (! ${term.text} :named h${i}))`),
    ...(step?.guards ?? []).filter((term) => term !== TRUE).map(assertion),
    ...also.filter((term) => term !== TRUE).map(assertion),
    // An uninterpreted predicate, which only offers the term for quantifier instantiation.
    ...[...new Set(groundTerms.map(({ sort }) => sort))].map(
      (sort) => `(declare-fun ${mentionOf(sort)} (${sort}) Bool)`,
    ),
    ...groundTerms.map(({ term, sort }) => `(assert (${mentionOf(sort)} ${term.text}))`),
    goal.term === FALSE ? "" : assertion(not(goal.term)),
    ...asked.map(
      ({ term, sort }, i) => `(declare-const ask${i} ${sort})
(assert (= ask${i} ${term.text}))`,
    ),
  ];
  return {
    text: lines.filter((line) => line !== "").join("\n"),
    hypotheses: options.withCore ? names : new Map(),
    asked: asked.map((_, i) => `ask${i}`),
  };
}

/** Whether a hypothesis is a type invariant. */
export function isTypeInvariant(name: string): boolean {
  return / of \w+(?: \(\d+\))?$/.test(name);
}

function mentionOf(sort: string): string {
  return `mention.${sort.replace(/\W/g, "")}`;
}

function assertion({ text }: Term): string {
  return `(assert ${text})`;
}

function declared({ name, parameters, result }: Declaration): string {
  return `(declare-fun ${name} (${parameters.join(" ")}) ${result})`;
}

/** The sort declarations: enumerated in a finite universe, else uninterpreted. */
function sortLines(
  vocabulary: Vocabulary,
  parameters: Parameters<Vocabulary["usedSorts"]>[0],
): readonly string[] {
  return vocabulary.usedSorts(parameters).flatMap((sort) => {
    const isStrings = sort === symbolOf(STRING_SORT);
    const elements = vocabulary.elements(sort.slice(1)).map(({ text }) => text);
    if (vocabulary.universe !== null) {
      const cases = elements.map((element) => `(${element})`).join(" ");
      return [`(declare-datatypes ((${sort} 0)) ((${cases})))`];
    }
    if (!isStrings || elements.length === 0) return [`(declare-sort ${sort} 0)`];
    const constants = elements.map((element) => `(declare-const ${element} ${sort})`);
    const areDistinct = elements.length > 1 ? [`(assert (distinct ${elements.join(" ")}))`] : [];
    return [`(declare-sort ${sort} 0)`, ...constants, ...areDistinct];
  });
}
