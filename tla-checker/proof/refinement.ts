/**
 * A proof may assume what is proved of an extended module M only if each of its behaviours is also
 * one of M: `Init => M!Init` and `Inv /\ Next => [M!Next]_vars`. This file makes those goals. A
 * step that changes no variable of M, or that applies `M!Next` itself, needs no solver. For any
 * other, the form of the action only selects the disjunct of `M!Next` to try, and its parameters.
 */

import { type Apply, resolve } from "../scopes/resolve.ts";
import type { Definition, Scope } from "../scopes/scope.ts";
import type { Bound, Span } from "../syntax/tree.ts";
import { type Call, type Case, lemmaOf } from "./actions.ts";
import { type Conjunct, conjunctsOf, type Formula } from "./conjuncts.ts";
import { bindAll, type Env, type State } from "./environment.ts";
import { equal } from "./operations.ts";
import { located } from "./outside-subset.ts";
import type { Symbolic } from "./symbolic.ts";
import { and, or, type Term, TRUE } from "./term.ts";
import type { Translator } from "./translate.ts";

/** The initial predicate and next-state relation of a module, as names in its own scope. */
interface Behaviour {
  readonly module: string;
  readonly init: Formula;
  readonly next: Formula;
}

/** A disjunct `\E x \in S, y \in T : A(y, x)`, whose bound names are all arguments of A. */
interface Disjunct {
  readonly bounds: readonly Bound[];
  readonly action: Apply;
  readonly definition: Definition;
  readonly scope: Scope;
}

interface Goal {
  readonly name: string;
  readonly at: Span;
  readonly term: Term;
}

/** The goal that the module allows a step, and the lemmas that the module proves of such steps. */
interface Refined {
  readonly goal: Goal;
  readonly lemmas: readonly Conjunct[];
}

export class Refinement {
  private readonly behaviour: Behaviour;
  private readonly translator: Translator;
  private readonly disjuncts: readonly Disjunct[];
  private readonly variables: readonly number[];

  constructor(behaviour: Behaviour, translator: Translator) {
    this.behaviour = behaviour;
    this.translator = translator;
    this.disjuncts = disjunctsOf(behaviour.next, []);
    this.variables = [...behaviour.next.scope.exported()].flatMap(([, meaning]) =>
      meaning.kind === "variable" ? [meaning.index] : [],
    );
  }

  ofStart(start: Case): Goal {
    const { expression, scope } = this.behaviour.init;
    this.translator.c.startFormula();
    const term = this.translator.truth(expression, { scope, now: start.next, next: null });
    return { name: `${this.behaviour.module} allows the initial state`, at: start.at, term };
  }

  ofStep(step: Case, now: State): Refined {
    this.translator.c.startFormula();
    const { term, lemmas = [] } = located(step.at, () => this.allows(step, now));
    const name = `${this.behaviour.module} allows the step`;
    return { goal: { name, at: step.at, term }, lemmas };
  }

  private allows({ calls, next }: Case, now: State): { term: Term; lemmas?: readonly Conjunct[] } {
    if (this.variables.every((i) => next.get(i) === now.get(i))) return { term: TRUE };
    const ways = this.disjuncts.flatMap((disjunct) =>
      calls
        .filter(({ definition }) => definition === disjunct.definition)
        .map((call) => this.instantiated(disjunct, call, { scope: disjunct.scope, now, next })),
    );
    const [only, other] = ways;
    if (only !== undefined && other === undefined) return only;
    if (only !== undefined) return { term: or(...ways.map(({ term }) => term)) };
    const { expression, scope } = this.behaviour.next;
    const whole = definitionOf(this.behaviour.next);
    if (calls.some(({ definition }) => definition === whole)) return { term: TRUE };
    const { translator } = this;
    const kept = this.variables.map((i) =>
      equal(next.get(i) as Symbolic, now.get(i) as Symbolic, translator.c),
    );
    return { term: or(and(...kept), translator.truth(expression, { scope, now, next })) };
  }

  /** The disjunct for the values that the arguments of a call have before the step. */
  private instantiated({ bounds, action, definition }: Disjunct, call: Call, outer: Env) {
    const { translator } = this;
    const names = action.arguments.map((each) => (each as Apply).name);
    const given = call.arguments.map((each) =>
      translator.evaluate(each, { ...outer, scope: call.scope }),
    );
    const terms: Term[] = [];
    let env = outer;
    for (const bound of bounds) {
      const set = translator.set(bound.set, env);
      const values = boundNames([bound]).map((name) => given[names.indexOf(name)] as Symbolic);
      terms.push(...values.map((value) => set.has(value)));
      env = bindAll(env, [bound], values);
    }
    // Use the lemma only if the action is a conjunction. Otherwise the module's proof may have
    // split it into inner actions, and proved only their lemmas.
    const isNamed = definition.body.kind === "and";
    const lemma = isNamed ? lemmaOf(definition, action, env, translator) : null;
    return {
      term: and(...terms, translator.truth(action, env)),
      lemmas: lemma === null ? [] : conjunctsOf(lemma, `${definition.name}Lemma`),
    };
  }
}

/** The names that the bounds declare; "" for a tuple of names. */
function boundNames(bounds: readonly Bound[]): readonly string[] {
  return bounds.flatMap(({ patterns }) =>
    patterns.map((pattern) => (pattern.kind === "identifier" ? pattern.name : "")),
  );
}

function definitionOf({ expression, scope }: Formula): Definition | null {
  const isName = expression.kind === "apply" && expression.instance.length === 0;
  const meaning = isName ? resolve(expression, scope) : undefined;
  return meaning?.kind === "definition" ? meaning.definition : null;
}

function disjunctsOf(formula: Formula, bounds: readonly Bound[]): readonly Disjunct[] {
  const { expression: e, scope } = formula;
  if (e.kind === "or") {
    return e.operands.flatMap((expression) => disjunctsOf({ expression, scope }, bounds));
  }
  if (e.kind === "exists") {
    return disjunctsOf({ expression: e.body, scope }, [...bounds, ...e.bounds]);
  }
  const definition = definitionOf(formula);
  if (e.kind !== "apply" || definition === null || definition.isRecursive) return [];
  const { body, parameters } = definition;
  if (bounds.length === 0 && parameters.length === 0 && ["or", "exists"].includes(body.kind)) {
    return disjunctsOf({ expression: body, scope: definition.scope }, []);
  }
  const names = e.arguments.map((each) => (each.kind === "apply" ? each.name : null));
  const declared = boundNames(bounds);
  const isPlain = names.length === declared.length && declared.every((x) => names.includes(x));
  return isPlain ? [{ bounds, action: e, definition, scope }] : [];
}
