/**
 * When an expression has a value. The translation gives `f[x]` some value outside the domain, too;
 * these conditions show that no formula depends on it. Operands are read from left to right, as TLC
 * reads them: in `Len(s) > 0 /\ Head(s) = 1`, the first conjunct guards the second.
 */

import type { Apply } from "../scopes/resolve.ts";
import { partsOf } from "../syntax/parts.ts";
import type { Bound, Expression, Selector } from "../syntax/tree.ts";
import { sortOf } from "./arbitrary.ts";
import { numberOf } from "./builtin.ts";
import { applied, asFunction, asSequence, interval } from "./operations.ts";
import { located } from "./outside-subset.ts";
import { bind, type Place, primed, withOld } from "./place.ts";
import type { Shape, Symbolic } from "./symbolic.ts";
import { and, compare, FALSE, implies, integer, not, or, type Term, TRUE } from "./term.ts";
import { fieldOf, type Translator } from "./translate.ts";
import { unknownValue } from "./unknown.ts";

type Of<K extends Expression["kind"]> = Extract<Expression, { kind: K }>;

/** What is never evaluated needs no value, and no translation. */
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
  of(e: Expression, place: Place): Term {
    return located(e.at, () => this.read(e, place));
  }

  private all(parts: readonly Expression[], place: Place): Term {
    return and(...parts.map((part) => this.of(part, place)));
  }

  private read(e: Expression, place: Place): Term {
    const { translator } = this;
    switch (e.kind) {
      case "and":
      case "or":
        return this.shortCircuit(e.kind, e.operands, place);
      case "if":
        return this.arms([{ guard: e.condition, value: e.then }], e.else, place);
      case "case":
        return this.arms(e.arms, e.other, place);
      case "let":
        return this.of(e.body, translator.opened(e, place));
      case "forall":
      case "exists":
        return this.binder(e.bounds, e.body, place);
      case "set-map":
      case "function":
        return this.binder(e.bounds, e.value, place);
      case "set-filter":
        return this.filter(e, place);
      case "choose":
        // The translator takes only `CHOOSE x : x \notin S`.
        translator.evaluate(e, place);
        return this.all((e.body as Apply).arguments.slice(1), place);
      case "prime":
        return this.of(e.operand, primed(place));
      case "unchanged":
        return and(this.of(e.operand, place), this.of(e.operand, primed(place)));
      case "index": {
        const f = translator.evaluate(e.function, place);
        const isInDomain = this.isInDomain(f, translator.argument(e.arguments, place));
        return and(this.all([e.function, ...e.arguments], place), isInDomain);
      }
      case "field": {
        const { present } = fieldOf(translator.evaluate(e.record, place), e.name);
        return and(this.of(e.record, place), present);
      }
      case "except":
        return this.except(e, place);
      case "apply":
        return this.apply(e, place);
      default:
        return this.all(
          partsOf(e).map(({ expression }) => expression),
          place,
        );
    }
  }

  private shortCircuit(kind: "and" | "or", operands: readonly Expression[], place: Place): Term {
    return operands.reduceRight((rest, operand) => {
      const own = this.of(operand, place);
      if (rest === TRUE) return own;
      const truth = this.translator.truth(operand, place);
      return and(own, implies(kind === "and" ? truth : not(truth), rest));
    }, TRUE);
  }

  private arms([arm, ...rest]: Of<"case">["arms"], other: Expression | null, place: Place): Term {
    if (arm === undefined) return other === null ? FALSE : this.of(other, place);
    const guard = this.translator.truth(arm.guard, place);
    return and(
      this.of(arm.guard, place),
      when(guard, () => this.of(arm.value, place)),
      when(not(guard), () => this.arms(rest, other, place)),
    );
  }

  private binder(bounds: readonly Bound[], body: Expression, place: Place): Term {
    const sets = bounds.map(({ set }) => set);
    const inside = (inner: Place) => this.of(body, inner);
    return and(this.all(sets, place), this.translator.quantified("forall", bounds, place, inside));
  }

  /**
   * No quantifier ranges over sets or functions, as `{T \in SUBSET S : P}` would need. An unknown
   * does the same, because a definedness condition is proved for all values of its unknowns.
   */
  private filter({ pattern, set, condition, at }: Of<"set-filter">, place: Place): Term {
    const { element, has, listed } = this.translator.set(set, place);
    if (element === null || listed !== undefined || isQuantifiable(element)) {
      return this.binder([{ patterns: [pattern], set, at }], condition, place);
    }
    this.unknowns += 1;
    const value = unknownValue(element, `element:${this.unknowns}`, this.translator.c);
    const inside = () => this.of(condition, bind(place, pattern, value));
    return and(this.of(set, place), when(has(value), inside));
  }

  private isInDomain(f: Symbolic, argument: Symbolic): Term {
    if (f.kind === "tuple") return interval(integer(1), integer(f.elements.length)).has(argument);
    return asFunction(f, this.translator.c).domain.has(argument);
  }

  private except(e: Of<"except">, place: Place): Term {
    const terms = [this.of(e.function, place)];
    let f = this.translator.evaluate(e.function, place);
    for (const { path, value } of e.updates) {
      terms.push(this.update(f, path, value, place));
      f = this.translator.update(f, path, value, place);
    }
    return and(...terms);
  }

  /** Outside the domain EXCEPT changes nothing, so the new value does not matter there. */
  private update(f: Symbolic, path: readonly Selector[], given: Expression, place: Place): Term {
    const [step, ...rest] = path;
    if (step === undefined) return this.of(given, withOld(place, f));
    if (step.kind === "field") {
      const { value, present } = fieldOf(f, step.name);
      return when(present, () => this.update(value, rest, given, place));
    }
    const key = this.translator.argument(step.arguments, place);
    const inside = () => this.update(applied(f, key, this.translator.c), rest, given, place);
    return and(this.all(step.arguments, place), when(this.isInDomain(f, key), inside));
  }

  private apply(e: Apply, place: Place): Term {
    const expansion = this.translator.expansion(e, place);
    if (expansion !== null) return this.of(...expansion);
    if (e.name === "=>") return this.shortCircuit("and", e.arguments, place);
    return and(this.all(e.arguments, place), this.precondition(e, place));
  }

  /** What a partial operator of `builtin.ts` demands of its arguments. */
  private precondition(e: Apply, place: Place): Term {
    if (e.arguments.length === 0) return TRUE;
    const given = (i: number) => this.translator.evaluate(e.arguments[i] as Expression, place);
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
