/**
 * Opaque predicates, whose bodies the solver sees only where a proof unfolds them. A predicate
 * means that its body is defined and true for all values of the further parameters in `all`.
 */
import type { Formula } from "../argument/argument.ts";
import { byRule } from "../argument/grounds.ts";
import { recordOf } from "../cluster/values.ts";
import type { Clause } from "../interpreter/clauses.ts";
import { app, forAllValues, type Term, variable } from "../smt/terms.ts";
import { Builtin, type Callable, refuse, type Value } from "../symbolic/values.ts";
import { call, SORTS, textOf, wordsIn } from "./kinds.ts";
import { type Exports, formula, type Reasoning } from "./reasoning.ts";

interface Predicate {
  /** The number of predicates that were declared before this one. */
  readonly position: number;
  readonly takes: string;
  readonly all: string;
  readonly body: Value;
}

const ALL = new Builtin("every value");

export class Predicates {
  readonly #reasoning: Reasoning;
  readonly #declared = new Map<Value, Predicate>();
  /** A body may use only earlier predicates. Otherwise one could be defined as its own negation. */
  #usableBelow = Number.POSITIVE_INFINITY;

  constructor(reasoning: Reasoning) {
    this.#reasoning = reasoning;
  }

  get tactics(): Exports {
    return {
      ALL,
      predicate: (declaration) => this.#declare(declaration),
      fold: this.#reasoning.tactic((predicate, ...values) => this.#fold(predicate, values)),
      unfold: this.#reasoning.tactic((predicate, ...values) => this.#unfold(predicate, values)),
    };
  }

  #declare(declaration: Value): Callable {
    this.#reasoning.assertMayDeclare();
    const of = recordOf(declaration);
    const position = this.#declared.size;
    const takes = textOf(of.raw("takes"));
    const all = of.keys.includes("all") ? textOf(of.raw("all")) : "";
    const predicate: Callable = (...args) => {
      // A constant would carry the result into a body, past the check of the order.
      if (!this.#reasoning.isLoaded) refuse("a predicate in the value of a constant");
      if (position >= this.#usableBelow) refuse("a predicate that rests on itself or a later one");
      return app(`predicate ${position}`, "Bool", this.#reasoning.kinds.termsOf(takes, args));
    };
    this.#declared.set(predicate, { position, takes, all, body: of.raw("body") });
    return predicate;
  }

  #find(predicate: Value): Predicate & { readonly name: string } {
    const found = this.#declared.get(predicate) ?? refuse("this as a predicate");
    return { ...found, name: this.#reasoning.nameOf(predicate) ?? "a predicate" };
  }

  #bodyOf(predicate: Value, args: readonly Value[]): Formula {
    const { name, position, body } = this.#find(predicate);
    const guarded: Callable = (...values) => {
      this.#usableBelow = position;
      try {
        return call(body, ...values);
      } finally {
        this.#usableBelow = Number.POSITIVE_INFINITY;
      }
    };
    return formula(name, guarded, args, this.#reasoning.proof);
  }

  #fold(predicate: Value, values: readonly Value[]): void {
    const reasoning = this.#reasoning;
    const { name, takes, all } = this.#find(predicate);
    const count = wordsIn(takes).length;
    const args = reasoning.kinds.castAll(takes, values.slice(0, count));
    const arbitrary = reasoning.kinds.fresh(all);
    if (values.length > count) call(values[count], ...arbitrary);
    reasoning.show(this.#bodyOf(predicate, [...args, ...arbitrary]));
    reasoning.grant(
      formula(name, predicate, args, reasoning.proof),
      byRule("its body is a goal before it is used"),
    );
  }

  #unfold(predicate: Value, values: readonly Value[]): void {
    const reasoning = this.#reasoning;
    const { run, kinds, link } = reasoning;
    const { name, takes, all } = this.#find(predicate);
    const count = wordsIn(takes).length;
    const bound: Term[] = [];
    const instances = values.slice(count).map((it, at) => {
      if (it !== ALL) return it;
      bound.push(variable(SORTS.get(wordsIn(all)[at] ?? "") ?? refuse("ALL for this kind")));
      return bound.at(-1);
    });
    const args = kinds.castAll(takes, values.slice(0, count));
    const whole = this.#bodyOf(predicate, [...args, ...kinds.castAll(all, instances)]);
    reasoning.show(formula(`unfolds ${name}`, predicate, args, reasoning.proof));
    const before = run.symbols + run.facts.length;
    const body = link.evaluate(whole);
    // A symbol that the body creates would wrongly have one value for all values of `bound`.
    if (bound.length > 0 && run.symbols + run.facts.length > before) refuse("ALL in this formula");
    const clauses = body.clauses.map(([label, it]): Clause => [label, forAllValues(bound, it)]);
    reasoning.grant({ ...body, clauses }, byRule("it is the body of a predicate that was shown"));
  }
}
