/**
 * The verification conditions of an inductive invariant: initiation (`Init => Inv`) and consecution
 * (`Inv /\ Next => Inv'`), with one condition for each action and each conjunct.
 */

import type { Linked } from "../scopes/link.ts";
import { type Span, TlaError } from "../syntax/tree.ts";
import { type Case, Cases, type Evaluation } from "./actions.ts";
import {
  type Conjunct,
  conjunctsOf,
  distinctConjuncts,
  type Formula,
  nonEmptyConstant,
  typed,
} from "./conjuncts.ts";
import { constantsOf } from "./constants.ts";
import { Definedness } from "./definedness.ts";
import type { State } from "./environment.ts";
import { located } from "./outside-subset.ts";
import type { Shape, Symbolic } from "./symbolic.ts";
import { type Term, TRUE } from "./term.ts";
import { type GroundTerm, Translator, type ValueOfConstant } from "./translate.ts";
import { uninterpretedValue } from "./uninterpreted.ts";
import { type Sorts, type Universe, Vocabulary } from "./vocabulary.ts";

/** The names of the formulas that a proof is about. */
export interface Statement {
  readonly init: string;
  readonly next: string;
  /** Formulas that must hold always. */
  readonly invariants: readonly string[];
  /** A formula whose conjuncts follow from the invariant, in any state; null for none. */
  readonly lemmas: string | null;
}

export interface NamedTerm {
  readonly name: string;
  readonly at: Span;
  readonly term: Term;
  /** It is a consequence of others, to be proved by itself. */
  readonly isLemma?: boolean;
}

export type ConditionKind = "init" | "lemma" | "action lemma" | "action" | "definedness";

/** A verification condition: the hypotheses and the guards imply the goal. */
export interface VerificationCondition {
  readonly kind: ConditionKind;
  /** The action, or "Init", or "Lemmas". */
  readonly action: string;
  readonly goal: NamedTerm;
  readonly hypotheses: readonly NamedTerm[];
  /** The step, where there is one. */
  readonly step: Case | null;
  /** The assumptions that may be used, if not all. */
  readonly assumptions?: readonly NamedTerm[];
}

/** The verification conditions of a module, with their declarations. */
export interface Obligations {
  readonly conditions: readonly VerificationCondition[];
  readonly assumptions: readonly NamedTerm[];
  readonly vocabulary: Vocabulary;
  readonly variables: readonly string[];
  readonly shapes: readonly Shape[];
  readonly now: State;
  readonly constants: readonly (readonly [name: string, value: Symbolic])[];
  readonly invariant: readonly NamedTerm[];
  /** The cases of the initial predicate, and those of the next-state relation. */
  readonly initial: readonly Case[];
  readonly steps: readonly Case[];
}

/** Selects the conditions to translate; the rest of the translation is unaffected. */
export type ConditionFilter = (action: string, goal: string) => boolean;

/** Translates a module. @throws TlaError if it is invalid or outside the subset. */
export function obligationsOf(
  linked: Linked,
  statement: Statement,
  sorts: Sorts,
  universe: Universe | null = null,
  wanted: ConditionFilter = () => true,
): Obligations {
  for (;;) {
    sorts.haveChanged = false;
    // If the sorts have changed, both a result and a refusal are stale.
    try {
      const result = new ConditionBuilder(linked, statement, sorts, universe, wanted).build();
      if (!sorts.haveChanged) return result;
    } catch (error) {
      if (!(error instanceof TlaError && sorts.haveChanged)) throw error;
    }
  }
}

class ConditionBuilder {
  private readonly linked: Linked;
  private readonly statement: Statement;
  private readonly wanted: ConditionFilter;
  private readonly c: Vocabulary;
  private readonly constant: ValueOfConstant;
  private readonly translator: Translator;
  private readonly definedness: Definedness;

  constructor(
    linked: Linked,
    statement: Statement,
    sorts: Sorts,
    universe: Universe | null,
    wanted: ConditionFilter,
  ) {
    this.linked = linked;
    this.statement = statement;
    this.wanted = wanted;
    this.c = new Vocabulary(sorts, universe);
    const { linker } = linked;
    this.constant = constantsOf(linker.assumptions, this.c, () => this.translator);
    this.translator = new Translator(this.c, linker, this.constant);
    this.definedness = new Definedness(this.translator);
  }

  build(): Obligations {
    const { linker } = this.linked;
    const { init, next, lemmas } = this.statement;
    const invariant = this.invariant();
    const types = this.types(invariant);
    const shapes = types.map(({ shape }) => shape);
    const now = new Map(types.map(({ value }, i) => [i, value]));
    const empty: State = new Map();
    const assumed = linker.assumptions.flatMap(({ name, body, scope }) =>
      conjunctsOf({ expression: body, scope }, name ?? "ASSUME"),
    );
    const assumptions = assumed.map((each) => this.named(each, empty));
    const before = invariant.map((each) => this.named(each, now));
    const starts = new Cases(this.translator, shapes, true);
    const initial = starts.of(this.formula(init), empty, init);
    const conditions: VerificationCondition[] = initial.flatMap((step) =>
      this.goals("init", init, invariant, step, []),
    );
    const known = [...before];
    for (const lemma of lemmas === null ? [] : conjunctsOf(this.formula(lemmas), lemmas)) {
      const goal = this.named(lemma, now);
      if (this.wanted(lemmas as string, goal.name)) {
        const hypotheses = [...known];
        conditions.push({ kind: "lemma", action: lemmas as string, goal, hypotheses, step: null });
      }
      known.push({ ...goal, isLemma: true });
    }
    const actions = new Cases(this.translator, shapes, false);
    const steps = this.steps(this.formula(next), now, actions);
    for (const step of steps) {
      conditions.push(...this.step(step, invariant, known, now));
    }
    const definedness = [
      ...this.definedConjuncts("ASSUME", assumed, assumptions, empty).map((each) => {
        return { ...each, hypotheses: [], assumptions: each.hypotheses };
      }),
      ...this.definedConjuncts("Invariant", invariant, before, now),
      ...starts.evaluations.flatMap((each) => this.definedIn(each, [])),
      ...actions.evaluations.flatMap((each) => this.definedIn(each, before)),
    ];
    for (const [name, { isOther: term, at }] of this.translator.others) {
      assumptions.push({ name: `ASSUME ${name}`, at, term });
    }
    return {
      conditions: [...definedness, ...conditions],
      assumptions: assumptions.filter(({ term }, i) => term !== TRUE || isNonEmptiness(assumed[i])),
      vocabulary: this.c,
      variables: linker.variables,
      shapes,
      now,
      invariant: before,
      initial,
      steps,
      constants: linker.unassigned.map(({ name }) => [name, this.constant(name)] as const),
    };
  }

  /** A conjunct may rely on those before it, and on those that always have a value. */
  private definedConjuncts(
    action: string,
    conjuncts: readonly Conjunct[],
    translated: readonly NamedTerm[],
    now: State,
  ): readonly VerificationCondition[] {
    const nameOf = ({ name }: Conjunct) => `${name} has a value`;
    if (!conjuncts.some((each) => this.wanted(action, nameOf(each)))) return [];
    const terms = conjuncts.map(({ expression, scope }) =>
      this.definedness.of(expression, { scope, now, next: null }),
    );
    return conjuncts.flatMap((each, i) => {
      const goal = { name: nameOf(each), at: each.at, term: terms[i] as Term };
      if (goal.term === TRUE || !this.wanted(action, goal.name)) return [];
      const hypotheses = translated.filter((_, j) => j < i || terms[j] === TRUE);
      return [{ kind: "definedness", action, goal, hypotheses, step: null }];
    });
  }

  private definedIn(
    { expression, env, before }: Evaluation,
    hypotheses: readonly NamedTerm[],
  ): readonly VerificationCondition[] {
    const { at } = expression;
    const name = `the expression at line ${at.line}, col ${at.column} has a value`;
    if (!this.wanted(before.action, name)) return [];
    const term = this.definedness.of(expression, env);
    if (term === TRUE || before.guards.some(({ text }) => text === term.text)) return [];
    // A counterexample shows the state that the expression is read in.
    const step = { ...before, next: env.now };
    return [
      { kind: "definedness", action: step.action, goal: { name, at, term }, hypotheses, step },
    ];
  }

  private formula(name: string): Formula {
    const { scope } = this.linked;
    const meaning = scope.lookup(name);
    if (meaning?.kind !== "definition") {
      throw new TlaError(`the module does not define ${name}: name yours by --init, --next`, null);
    }
    if (meaning.definition.parameters.length > 0) {
      throw new TlaError(`${name} takes arguments: name a formula without`, meaning.definition.at);
    }
    const { at } = meaning.definition;
    return { expression: { kind: "apply", instance: [], name, arguments: [], at }, scope };
  }

  /** All conjuncts, the type invariants first. */
  private invariant(): readonly Conjunct[] {
    const all = this.statement.invariants.flatMap((name) => conjunctsOf(this.formula(name), name));
    const isType = ({ expression, scope }: Conjunct) => typed(expression, scope) !== null;
    const each = distinctConjuncts(all);
    return [...each.filter(isType), ...each.filter((one) => !isType(one))];
  }

  /** For each variable, its shape and its value in an arbitrary state. */
  private types(invariant: readonly Conjunct[]): readonly { shape: Shape; value: Symbolic }[] {
    const { linker } = this.linked;
    return linker.variables.map((name, i) => {
      for (const { expression, scope } of invariant) {
        const found = typed(expression, scope);
        if (found?.variable !== i) continue;
        const env = { scope, now: new Map(), next: null };
        const { element } = this.translator.set(found.set, env);
        if (element === null) continue;
        const shape: Shape = found.isSubset ? { kind: "set", element } : element;
        return {
          shape,
          value: located(found.set.at, () => uninterpretedValue(shape, name, this.c)),
        };
      }
      const advice = `add a conjunct ${name} \\in S to the invariant, as in TypeOK`;
      throw new TlaError(`nothing says what values ${name} has: ${advice}`, null);
    });
  }

  private named({ name, at, expression, scope }: Conjunct, now: State): NamedTerm {
    this.c.startFormula();
    return { name, at, term: this.translator.truth(expression, { scope, now, next: null }) };
  }

  private steps(next: Formula, now: State, actions: Cases): readonly Case[] {
    const isBounded = this.c.universe !== null;
    const groundTerms: GroundTerm[] = [];
    this.translator.groundTerms = isBounded ? null : groundTerms;
    const cases = actions.of(next, now, this.statement.next);
    this.translator.groundTerms = null;
    return cases.map((each) => {
      const own = new Set(each.parameters.map(({ name }) => name));
      const isOwn = ({ term: { free } }: GroundTerm) =>
        free.size > 0 && [...free].every((name) => own.has(name));
      return { ...each, groundTerms: groundTerms.filter(isOwn) };
    });
  }

  private step(
    step: Case,
    invariant: readonly Conjunct[],
    before: readonly NamedTerm[],
    now: State,
  ): readonly VerificationCondition[] {
    const known = [...before];
    const { action, lemma } = step;
    const conditions: VerificationCondition[] = [];
    for (const each of lemma === null ? [] : conjunctsOf(lemma, `${action}Lemma`)) {
      const goal = this.named(each, now);
      const hypotheses = [...known];
      if (this.wanted(action, goal.name)) {
        conditions.push({ kind: "action lemma", action, goal, hypotheses, step });
      }
      known.push({ ...goal, isLemma: true });
    }
    return [...conditions, ...this.goals("action", action, invariant, step, known)];
  }

  /** The conjuncts after a step; those that it cannot change need no proof. */
  private goals(
    kind: ConditionKind,
    action: string,
    invariant: readonly Conjunct[],
    step: Case,
    hypotheses: readonly NamedTerm[],
  ): readonly VerificationCondition[] {
    const before = new Set(hypotheses.map(({ term }) => term.text));
    return invariant
      .filter(({ name }) => this.wanted(action, name))
      .map((each) => this.named(each, step.next))
      .filter(({ term }) => term !== TRUE && !before.has(term.text))
      .map((goal) => ({ kind, action, goal, hypotheses, step }));
  }
}

/** `S # {}` is built into the translation, so its term is TRUE. It is still an assumption. */
function isNonEmptiness(assumed: Conjunct | undefined): boolean {
  return assumed !== undefined && nonEmptyConstant(assumed) !== null;
}
