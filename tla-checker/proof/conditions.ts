/**
 * The verification conditions of an inductive invariant: initiation (`Init => Inv`) and consecution
 * (`Inv /\ Next => Inv'`), with one condition for each action and each conjunct.
 */

import type { Linked } from "../scopes/link.ts";
import type { Scope } from "../scopes/scope.ts";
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
import { enabled } from "./enabled.ts";
import type { State } from "./environment.ts";
import { located } from "./outside-subset.ts";
import { Refinement } from "./refinement.ts";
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
  /** A formula whose conjuncts hold of every step from a state with the invariant. */
  readonly stepProperties?: string | null;
  /** An extended module whose proof is taken for granted. */
  readonly assumed?: AssumedStatement | null;
}

export interface AssumedStatement extends Statement {
  readonly module: string;
}

/** The statements that this one assumes, directly or indirectly, with the most basic first. */
export function assumedBy({ assumed = null }: Statement): readonly AssumedStatement[] {
  return assumed === null ? [] : [...assumedBy(assumed), assumed];
}

export interface NamedTerm {
  readonly name: string;
  readonly at: Span;
  readonly term: Term;
  /** The formula follows from other hypotheses, and has a condition of its own that proves it. */
  readonly isLemma?: boolean;
}

export type ConditionKind =
  "init" | "lemma" | "action lemma" | "action" | "step property" | "refinement" | "definedness";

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
export interface ConditionFilter {
  (action: string, goal: string): boolean;
  /** Omits the lemmas from the hypotheses, since translating them in a finite universe is slow. */
  readonly withoutLemmas?: boolean;
}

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
    // Translation infers the sorts. If they changed, its result or error is stale, so try again.
    try {
      const result = new ConditionBuilder(linked, statement, sorts, universe, wanted).build();
      if (!sorts.haveChanged) return result;
    } catch (error) {
      if (!(error instanceof TlaError && sorts.haveChanged)) throw error;
    }
  }
}

/** An assumed module, with the conjuncts that are proved of it. */
interface Base {
  readonly refinement: Refinement;
  readonly invariant: readonly Conjunct[];
  readonly lemmas: readonly Conjunct[];
}

/** @throws TlaError if the linked module does not extend the assumed one. */
function baseOf(statement: AssumedStatement, { linker }: Linked, translator: Translator): Base {
  const { module, init, next, invariants, lemmas } = statement;
  const scope = linker.extendedScope(module);
  if (scope === undefined) {
    throw new TlaError(`${module} cannot be assumed: the module does not extend it`, null);
  }
  const behaviour = { module, init: formulaNamed(init, scope), next: formulaNamed(next, scope) };
  return {
    refinement: new Refinement(behaviour, translator),
    invariant: invariants.flatMap((name) => conjunctsNamed(name, scope)),
    lemmas: conjunctsNamed(lemmas, scope),
  };
}

/** @throws TlaError unless the name is that of a definition without parameters. */
export function formulaNamed(name: string, scope: Scope): Formula {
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

function conjunctsNamed(name: string | null, scope: Scope): readonly Conjunct[] {
  return name === null ? [] : conjunctsOf(formulaNamed(name, scope), name);
}

function isAmong(all: readonly Formula[], { expression, scope }: Formula): boolean {
  return all.some((each) => each.expression === expression && each.scope === scope);
}

class ConditionBuilder {
  private readonly linked: Linked;
  private readonly statement: Statement;
  private readonly wanted: ConditionFilter;
  private readonly c: Vocabulary;
  private readonly constant: ValueOfConstant;
  private readonly translator: Translator;
  private readonly definedness: Definedness;
  private readonly bases: readonly Base[];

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
    this.translator = new Translator(this.c, linker, this.constant, enabled);
    this.definedness = new Definedness(this.translator);
    this.bases = assumedBy(statement).map((each) => baseOf(each, linked, this.translator));
  }

  build(): Obligations {
    const { linker, scope } = this.linked;
    const { init, next } = this.statement;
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
    const inherited = this.bases.flatMap((base) => base.invariant);
    const isOwn = invariant.map((each) => !isAmong(inherited, each));
    const own = invariant.filter((_, i) => isOwn[i]);
    const starts = new Cases(this.translator, shapes, "initial");
    const initial = starts.of(formulaNamed(init, scope), empty, init);
    const conditions: VerificationCondition[] = initial.flatMap((step) => [
      ...this.refinedStart(step),
      ...this.goals("init", init, own, step, []),
    ]);
    const lemmas = this.lemmas(before, now);
    conditions.push(...lemmas.conditions);
    const actions = new Cases(this.translator, shapes, "step");
    const steps = this.steps(formulaNamed(next, scope), now, actions);
    for (const step of steps) {
      conditions.push(...this.step(step, own, lemmas.known, now));
    }
    const [ownTerms, given] = [
      before.filter((_, i) => isOwn[i]),
      before.filter((_, i) => !isOwn[i]),
    ];
    const definedness = [
      ...this.definedConjuncts("ASSUME", assumed, assumptions, empty).map((each) => {
        return { ...each, hypotheses: [], assumptions: each.hypotheses };
      }),
      ...this.definedConjuncts("Invariant", own, ownTerms, now, given),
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

  /**
   * The definedness conditions of the conjuncts. Each may assume the conjuncts before it, and those
   * that always have a value.
   */
  private definedConjuncts(
    action: string,
    conjuncts: readonly Conjunct[],
    translated: readonly NamedTerm[],
    now: State,
    given: readonly NamedTerm[] = [],
  ): readonly VerificationCondition[] {
    const nameOf = ({ name }: Conjunct) => `${name} has a value`;
    if (!conjuncts.some((each) => this.wanted(action, nameOf(each)))) return [];
    const terms = conjuncts.map(({ expression, scope }) =>
      this.definedness.of(expression, { scope, now, next: null }),
    );
    return conjuncts.flatMap((each, i) => {
      const goal = { name: nameOf(each), at: each.at, term: terms[i] as Term };
      if (goal.term === TRUE || !this.wanted(action, goal.name)) return [];
      const hypotheses = [...given, ...translated.filter((_, j) => j < i || terms[j] === TRUE)];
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

  /** All conjuncts, the type invariants first. An assumed module's come before the others. */
  private invariant(): readonly Conjunct[] {
    const all = [
      ...this.bases.flatMap(({ invariant }) => invariant),
      ...this.statement.invariants.flatMap((name) => conjunctsNamed(name, this.linked.scope)),
    ];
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

  private named(conjunct: Conjunct, now: State, next: State | null = null): NamedTerm {
    const { name, at, expression, scope } = conjunct;
    this.c.startFormula();
    return { name, at, term: this.translator.truth(expression, { scope, now, next }) };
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

  /** The conditions of the lemmas, and all that is known of a state once they are proved. */
  private lemmas(invariant: readonly NamedTerm[], now: State) {
    const inherited = this.bases.flatMap(({ lemmas }) => lemmas);
    const action = this.statement.lemmas ?? "";
    const all = [...inherited, ...conjunctsNamed(this.statement.lemmas, this.linked.scope)];
    const known = [...invariant];
    const conditions: VerificationCondition[] = [];
    for (const lemma of distinctConjuncts(all)) {
      const isOwn = !isAmong(inherited, lemma);
      const claim = { kind: "lemma", action, hypotheses: [...known], step: null } as const;
      if (isOwn) conditions.push(...this.claimed(lemma, claim, now));
      if (this.wanted.withoutLemmas) continue;
      // A finite universe only gives hints, so it may lack a lemma that is too large for it.
      const fact = this.c.universe === null ? this.named(lemma, now) : this.ifSmall(lemma, now);
      if (fact !== null) known.push({ ...fact, isLemma: true });
    }
    return { conditions, known };
  }

  private ifSmall(lemma: Conjunct, now: State): NamedTerm | null {
    const { expanded } = this.c;
    try {
      return this.named(lemma, now);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      this.c.expanded = expanded;
      return null;
    }
  }

  /** The conditions that a lemma or a step property has a value, and that it holds. */
  private claimed(
    conjunct: Conjunct,
    claim: Omit<VerificationCondition, "goal">,
    now: State,
  ): readonly VerificationCondition[] {
    const { name, at, expression, scope } = conjunct;
    const next = claim.step?.next ?? null;
    const conditions: VerificationCondition[] = [];
    if (this.wanted(claim.action, `${name} has a value`)) {
      this.c.startFormula();
      const term = this.definedness.of(expression, { scope, now, next });
      const goal = { name: `${name} has a value`, at, term };
      // A counterexample shows the state before the step.
      const step = claim.step && { ...claim.step, next: now };
      if (term !== TRUE) conditions.push({ ...claim, kind: "definedness", goal, step });
    }
    if (!this.wanted(claim.action, name)) return conditions;
    return [...conditions, { ...claim, goal: this.named(conjunct, now, next) }];
  }

  /** The conditions that an initial state is also an initial state of each assumed module. */
  private refinedStart(step: Case): readonly VerificationCondition[] {
    const action = this.statement.init;
    return this.bases
      .map(({ refinement }) => refinement.ofStart(step))
      .filter(({ name, term }) => term !== TRUE && this.wanted(action, name))
      .map((goal) => ({ kind: "refinement", action, goal, hypotheses: [], step }));
  }

  /**
   * The conditions that each assumed module allows this step, and the lemmas of that module's
   * actions, which then hold of the step.
   */
  private refinedStep(step: Case, hypotheses: readonly NamedTerm[], now: State) {
    const { action } = step;
    const found = this.bases.map(({ refinement }) => refinement.ofStep(step, now));
    const conditions = found
      .filter(({ goal }) => goal.term !== TRUE && this.wanted(action, goal.name))
      .map(({ goal }) => ({ kind: "refinement" as const, action, goal, hypotheses, step }));
    const lemmas = this.wanted.withoutLemmas ? [] : found.flatMap((each) => each.lemmas);
    const known = lemmas.map((each) => ({ ...this.named(each, now), isLemma: true }));
    return { conditions, lemmas: known };
  }

  private step(
    step: Case,
    invariant: readonly Conjunct[],
    before: readonly NamedTerm[],
    now: State,
  ): readonly VerificationCondition[] {
    const { action, lemma } = step;
    const { withoutLemmas = false } = this.wanted;
    const refined = this.refinedStep(step, before, now);
    const known = [...before, ...refined.lemmas];
    const conditions: VerificationCondition[] = [...refined.conditions];
    for (const each of lemma === null ? [] : conjunctsOf(lemma, `${action}Lemma`)) {
      if (withoutLemmas && !this.wanted(action, each.name)) continue;
      const goal = this.named(each, now);
      if (refined.lemmas.some(({ term }) => term.text === goal.term.text)) continue;
      const hypotheses = [...known];
      if (this.wanted(action, goal.name)) {
        conditions.push({ kind: "action lemma", action, goal, hypotheses, step });
      }
      known.push({ ...goal, isLemma: true });
    }
    conditions.push(...this.goals("action", action, invariant, step, known));
    const claim = { kind: "step property", action, hypotheses: known, step } as const;
    const properties = conjunctsNamed(this.statement.stepProperties ?? null, this.linked.scope);
    const claimed = distinctConjuncts(properties).flatMap((each) => this.claimed(each, claim, now));
    return [...conditions, ...claimed];
  }

  /** The conditions that the conjuncts hold after a step. An unchanged conjunct needs none. */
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
