/**
 * Definedness (well-definedness) conditions. The translation gives `f[x]` some value outside the
 * domain, too; these conditions show that no formula depends on it. Operands are read from left to
 * right, as in TLC: in `Len(s) > 0 /\ Head(s) = 1`, the first conjunct guards the second.
 */

import type { Apply } from "../scopes/resolve.ts";
import { partsOf } from "../syntax/parts.ts";
import type { Bound, Expression, ExpressionOf, Selector } from "../syntax/tree.ts";
import { sortOf } from "./arbitrary.ts";
import { numberOf } from "./builtin.ts";
import { casesUnderEnabled } from "./enabled.ts";
import { bind, type Env, primed, withOld } from "./environment.ts";
import { applied, asFunction, asSequence, interval } from "./operations.ts";
import { located } from "./outside-subset.ts";
import type { Shape, Symbolic } from "./symbolic.ts";
import { all, and, compare, FALSE, implies, integer, not, or, type Term, TRUE } from "./term.ts";
import { fieldOf, type Translator } from "./translate.ts";
import { uninterpretedValue } from "./uninterpreted.ts";

/** An expression that is never evaluated needs no condition and no translation. */
function when(guard: Term, condition: () => Term): Term {
  return guard === FALSE ? TRUE : implies(guard, condition());
}

function isQuantifiable(shape: Shape): boolean {
  if (shape.kind === "tuple") return shape.elements.every(isQuantifiable);
  if (shape.kind !== "record") return sortOf(shape) !== null;
  return [...shape.fields.values()].every((field) => isQuantifiable(field.shape));
}

export class Definedness {
  private readonly translator: Translator;
  private unknowns = 0;

  constructor(translator: Translator) {
    this.translator = translator;
  }

  /** The condition under which `e` has a value. @throws TlaError outside the subset. */
  of(e: Expression, env: Env): Term {
    return located(e.at, () => this.read(e, env));
  }

  private all(parts: readonly Expression[], env: Env): Term {
    return and(...parts.map((part) => this.of(part, env)));
  }

  private read(e: Expression, env: Env): Term {
    const { translator } = this;
    switch (e.kind) {
      case "and":
      case "or":
        return this.shortCircuit(e.kind, e.operands, env);
      case "if":
        return this.arms([{ guard: e.condition, value: e.then }], e.else, env);
      case "case":
        return this.arms(e.arms, e.other, env);
      case "let":
        return this.of(e.body, translator.opened(e, env));
      case "forall":
      case "exists":
        return this.binder(e.bounds, e.body, env);
      case "set-map":
      case "function":
        return this.binder(e.bounds, e.value, env);
      case "set-filter":
        return this.filter(e, env);
      case "choose":
        // The translator takes only `CHOOSE x : x \notin S`.
        translator.evaluate(e, env);
        return this.all((e.body as Apply).arguments.slice(1), env);
      case "enabled":
        return this.enabled(e.operand, env);
      case "prime":
        return this.of(e.operand, primed(env));
      case "unchanged":
        return and(this.of(e.operand, env), this.of(e.operand, primed(env)));
      case "index": {
        const f = translator.evaluate(e.function, env);
        const isInDomain = this.isInDomain(f, translator.argument(e.arguments, env));
        return and(this.all([e.function, ...e.arguments], env), isInDomain);
      }
      case "field": {
        const { present } = fieldOf(translator.evaluate(e.record, env), e.name);
        return and(this.of(e.record, env), present);
      }
      case "except":
        return this.except(e, env);
      case "apply":
        return this.apply(e, env);
      default:
        return this.all(
          partsOf(e).map(({ expression }) => expression),
          env,
        );
    }
  }

  /** As in a step: each expression has a value where the guards before it hold. */
  private enabled(action: Expression, env: Env): Term {
    const { evaluations } = casesUnderEnabled(action, env, this.translator);
    const terms = evaluations.map(({ expression, env: inner, before }) => {
      const isDefined = when(and(...before.guards), () => this.of(expression, inner));
      return all(before.parameters, isDefined);
    });
    return and(...terms);
  }

  private shortCircuit(kind: "and" | "or", operands: readonly Expression[], env: Env): Term {
    return operands.reduceRight((rest, operand) => {
      const own = this.of(operand, env);
      if (rest === TRUE) return own;
      const truth = this.translator.truth(operand, env);
      return and(own, implies(kind === "and" ? truth : not(truth), rest));
    }, TRUE);
  }

  private arms(
    [arm, ...rest]: ExpressionOf<"case">["arms"],
    other: Expression | null,
    env: Env,
  ): Term {
    if (arm === undefined) return other === null ? FALSE : this.of(other, env);
    const guard = this.translator.truth(arm.guard, env);
    return and(
      this.of(arm.guard, env),
      when(guard, () => this.of(arm.value, env)),
      when(not(guard), () => this.arms(rest, other, env)),
    );
  }

  private binder(bounds: readonly Bound[], body: Expression, env: Env): Term {
    const sets = bounds.map(({ set }) => set);
    const inside = (inner: Env) => this.of(body, inner);
    return and(this.all(sets, env), this.translator.quantified("forall", bounds, env, inside));
  }

  /**
   * The definedness of `{T \in SUBSET S : P}` would need a quantifier over sets, which the
   * translation lacks. A new constant serves instead, because the condition is proved for all of
   * its values.
   */
  private filter({ pattern, set, condition, at }: ExpressionOf<"set-filter">, env: Env): Term {
    const { element, has, listed } = this.translator.set(set, env);
    if (element === null || listed !== undefined || isQuantifiable(element)) {
      return this.binder([{ patterns: [pattern], set, at }], condition, env);
    }
    this.unknowns += 1;
    const value = uninterpretedValue(element, `element:${this.unknowns}`, this.translator.c);
    const inside = () => this.of(condition, bind(env, pattern, value));
    return and(this.of(set, env), when(has(value), inside));
  }

  private isInDomain(f: Symbolic, argument: Symbolic): Term {
    if (f.kind === "tuple") return interval(integer(1), integer(f.elements.length)).has(argument);
    return asFunction(f, this.translator.c).domain.has(argument);
  }

  private except(e: ExpressionOf<"except">, env: Env): Term {
    const terms = [this.of(e.function, env)];
    let f = this.translator.evaluate(e.function, env);
    for (const { path, value } of e.updates) {
      terms.push(this.update(f, path, value, env));
      f = this.translator.update(f, path, value, env);
    }
    return and(...terms);
  }

  /** Outside the domain EXCEPT changes nothing, so the new value does not matter there. */
  private update(f: Symbolic, path: readonly Selector[], given: Expression, env: Env): Term {
    const [step, ...rest] = path;
    if (step === undefined) return this.of(given, withOld(env, f));
    if (step.kind === "field") {
      const { value, present } = fieldOf(f, step.name);
      return when(present, () => this.update(value, rest, given, env));
    }
    const key = this.translator.argument(step.arguments, env);
    const inside = () => this.update(applied(f, key, this.translator.c), rest, given, env);
    return and(this.all(step.arguments, env), when(this.isInDomain(f, key), inside));
  }

  private apply(e: Apply, env: Env): Term {
    const expansion = this.translator.expansion(e, env);
    if (expansion !== null) return this.of(...expansion);
    if (e.name === "=>") return this.shortCircuit("and", e.arguments, env);
    return and(this.all(e.arguments, env), this.precondition(e, env));
  }

  /** What a partial operator of `builtin.ts` demands of its arguments. */
  private precondition(e: Apply, env: Env): Term {
    if (e.arguments.length === 0) return TRUE;
    const given = (i: number) => this.translator.evaluate(e.arguments[i] as Expression, env);
    const length = () => asSequence(given(0), this.translator.c).length;
    switch (e.name) {
      case "Head":
      case "Tail":
        return compare(">", length(), integer(0));
      case "\\div":
      case "%":
        return compare(">", numberOf(given(1)), integer(0));
      case "SubSeq": {
        const [first, last] = [numberOf(given(1)), numberOf(given(2))];
        const isInside = and(compare("<=", integer(1), first), compare("<=", last, length()));
        return or(compare(">", first, last), isInside);
      }
      default:
        return TRUE;
    }
  }
}
