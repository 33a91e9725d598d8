/**
 * Translates TLA+ expressions to symbolic values, with the evaluator's syntax tree and scopes.
 * Operators are inlined.
 */

import { dependence } from "../scopes/dependence.ts";
import { LET, type Linker } from "../scopes/linker.ts";
import { type Apply, argumentMeaning, checkArity, resolve } from "../scopes/resolve.ts";
import { type Definition, type Meaning, Scope } from "../scopes/scope.ts";
import { namesOf } from "../syntax/parts.ts";
import {
  type Bound,
  type Expression,
  type ExpressionOf,
  type Selector,
  type Span,
  TlaError,
} from "../syntax/tree.ts";
import { arbitrary, belongs, leafSorts, leavesOf, quantify, type Range } from "./arbitrary.ts";
import { builtinOperators, number, truth } from "./builtin.ts";
import { BoundValue, bind, bindAll, type Env, partsOf, primed, withOld } from "./environment.ts";
import {
  applied,
  asFunction,
  asSequence,
  asSet,
  choose,
  coerce,
  equal,
  join,
  partAt,
  product,
} from "./operations.ts";
import { located, OutsideSubset } from "./outside-subset.ts";
import {
  type Field,
  type Shape,
  STRING_SORT,
  type Symbolic,
  type SymbolicSet,
  shapeOf,
  wordFor,
} from "./symbolic.ts";
import { and, FALSE, integer, not, or, type Term, TRUE } from "./term.ts";
import { elementNamed } from "./uninterpreted.ts";
import type { Vocabulary } from "./vocabulary.ts";

export type ValueOfConstant = (name: string) => Symbolic;

/** Translates `ENABLED action`. It is passed in, because it depends on the translator itself. */
type Enabled = (action: Expression, env: Env, translator: Translator) => Term;

/** A ground term of an action, with its sort. */
export interface GroundTerm {
  readonly term: Term;
  readonly sort: string;
}

/** A value chosen from outside a set. */
export interface Other {
  readonly scope: Scope;
  readonly isOther: Term;
  readonly at: Span;
}

export class Translator {
  readonly c: Vocabulary;
  readonly linker: Linker;
  /** New ground terms of an action, which the solver needs for quantifier instantiation. */
  groundTerms: GroundTerm[] | null = null;
  /**
   * The constants that stand for `CHOOSE x : x \notin S`, each with the fact that it is not in S.
   */
  readonly others = new Map<string, Other>();
  private readonly constant: ValueOfConstant;
  private readonly enabled: Enabled;

  constructor(c: Vocabulary, linker: Linker, constant: ValueOfConstant, enabled: Enabled) {
    this.enabled = enabled;
    this.c = c;
    this.linker = linker;
    this.constant = constant;
  }

  /** @throws TlaError for what is outside the subset, with its place. */
  evaluate(e: Expression, env: Env): Symbolic {
    return located(e.at, () => this.read(e, env));
  }

  truth(e: Expression, env: Env): Term {
    const value = this.evaluate(e, env);
    if (value.kind === "truth") return value.term;
    throw new TlaError(`expected TRUE or FALSE, but this is ${wordFor(value)}`, e.at);
  }

  private read(e: Expression, env: Env): Symbolic {
    switch (e.kind) {
      case "number":
        return number(integer(e.value));
      case "string":
        return { kind: "atom", term: this.c.string(e.value), sort: STRING_SORT, members: null };
      case "apply":
        return this.apply(e, env);
      case "at":
        return this.meaning(env.scope.lookup("@"), "@", env);
      case "and":
        return truth(and(...e.operands.map((operand) => this.truth(operand, env))));
      case "or":
        return truth(or(...e.operands.map((operand) => this.truth(operand, env))));
      case "if":
        return this.choose(e.condition, e.then, () => this.evaluate(e.else, env), env);
      case "case":
        return this.cases(e, env);
      case "let":
        return this.evaluate(e.body, this.opened(e, env));
      case "forall":
      case "exists":
        return truth(this.quantified(e.kind, e.bounds, env, (inner) => this.truth(e.body, inner)));
      case "enabled":
        return truth(this.enabled(e.operand, env, this));
      case "prime":
        return this.evaluate(e.operand, primed(env));
      case "unchanged": {
        const after = primed(env);
        const [now, next] = [this.evaluate(e.operand, env), this.evaluate(e.operand, after)];
        return truth(equal(next, now, this.c));
      }
      default:
        return this.collection(e, env);
    }
  }

  /** Sets, functions, records and tuples. */
  private collection(e: Expression, env: Env): Symbolic {
    switch (e.kind) {
      case "set":
        return this.listedSet(e.elements.map((element) => this.evaluate(element, env)));
      case "set-filter": {
        const set = this.set(e.set, env);
        const has = (value: Symbolic) =>
          and(set.has(value), this.truth(e.condition, bind(env, e.pattern, value)));
        const { element, isNatural = false } = set;
        return { kind: "set", element, has, isNatural };
      }
      case "set-map":
        return this.setMap(e, env);
      case "function":
        return this.functionOver(e, env);
      case "function-set":
        return this.functionSet(e, env);
      case "index":
        return this.index(e, env);
      case "record": {
        const fields = e.fields.map(({ name, value }): [string, Field] => [
          name,
          { value: this.evaluate(value, env), present: TRUE },
        ]);
        return { kind: "record", fields: new Map(fields) };
      }
      case "record-set":
        return this.recordSet(e, env);
      case "field":
        return fieldOf(this.evaluate(e.record, env), e.name).value;
      case "except":
        return e.updates.reduce(
          (value, { path, value: given }) => this.update(value, path, given, env),
          this.evaluate(e.function, env),
        );
      case "tuple":
        return { kind: "tuple", elements: e.elements.map((each) => this.evaluate(each, env)) };
      case "product":
        return product(
          e.factors.map((factor) => this.set(factor, env)),
          this.c,
        );
      case "choose":
        return this.chooseOther(e, env);
      case "unsupported":
        throw new OutsideSubset(e.what);
      default:
        throw new OutsideSubset(FORMS[e.kind] ?? e.kind);
    }
  }

  /** `CHOOSE x : x \notin S`, the usual way to name something that is no element of S. */
  private chooseOther({ pattern, set, body, at }: ExpressionOf<"choose">, env: Env): Symbolic {
    const [left, base] = body.kind === "apply" && body.name === "\\notin" ? body.arguments : [];
    const isOther =
      set === null && left?.kind === "apply" && pattern.kind === "identifier" && base !== undefined;
    if (!isOther || left.name !== pattern.name || dependence(base, env.scope) !== 0) {
      throw new OutsideSubset("CHOOSE: declare a CONSTANT, and ASSUME what is known of it");
    }
    const name = `other:${at.line}.${at.column}`;
    const value = elementNamed(name, this.c);
    const known = this.others.get(name);
    if (known?.scope === env.scope) return value;
    // One constant stands for the value, so every use must be about the same set.
    const term = not(this.set(base, env).has(value));
    if (term.free.size > 0 || (known !== undefined && known.isOther.text !== term.text)) {
      throw new OutsideSubset("CHOOSE outside a set that depends on a parameter");
    }
    this.others.set(name, { scope: env.scope, at, isOther: term });
    return value;
  }

  set(e: Expression, env: Env): SymbolicSet {
    const value = this.evaluate(e, env);
    try {
      return asSet(value, this.c);
    } catch (error) {
      throw error instanceof OutsideSubset ? new TlaError(error.message, e.at) : error;
    }
  }

  private choose(test: Expression, yes: Expression, no: () => Symbolic, env: Env): Symbolic {
    const condition = this.truth(test, env);
    if (condition === TRUE) return this.evaluate(yes, env);
    return condition === FALSE ? no() : choose(condition, this.evaluate(yes, env), no(), this.c);
  }

  private cases({ arms, other }: ExpressionOf<"case">, env: Env): Symbolic {
    const next = (i: number): Symbolic => {
      const arm = arms[i];
      if (arm === undefined) return this.evaluate(other as Expression, env);
      // Without OTHER, a definedness condition shows that some arm is true.
      if (i === arms.length - 1 && other === null) return this.evaluate(arm.value, env);
      return this.choose(arm.guard, arm.value, () => next(i + 1), env);
    };
    return next(0);
  }

  /** The environment inside a LET. */
  opened(e: ExpressionOf<"let">, env: Env): Env {
    const scope = new Scope(env.scope);
    this.linker.readUnits(e.definitions, scope, LET, null);
    return { ...env, scope };
  }

  /** What a defined operator or a parameter stands for; null for other names. */
  expansion(e: Apply, env: Env): readonly [Expression, Env] | null {
    const meaning = resolve(e, env.scope);
    switch (meaning?.kind) {
      case "definition":
        return [meaning.definition.body, this.entered(meaning.definition, e, env)];
      case "alias":
        return this.applyGiven(meaning, e, env);
      case "lazy":
        return [meaning.expression, { ...env, scope: meaning.scope }];
      default:
        return null;
    }
  }

  private apply(e: Apply, env: Env): Symbolic {
    const expansion = this.expansion(e, env);
    if (expansion !== null) return this.evaluate(...expansion);
    const meaning = resolve(e, env.scope);
    if (meaning !== undefined && meaning.kind !== "standard") {
      return this.meaning(meaning, e.name, env);
    }
    const operator = builtinOperators[e.name];
    if (operator === undefined) throw new OutsideSubset(`the operator ${e.name}`);
    if (this.groundTerms !== null && e.name === "\\cup") this.mentionAdded(e, env);
    return operator(
      e.arguments.map((argument) => this.evaluate(argument, env)),
      this.c,
    );
  }

  /** The environment inside an operator: its parameters stand for the arguments. */
  entered(definition: Definition, e: Apply, env: Env): Env {
    const { name, parameters, isRecursive, body, scope } = definition;
    if (isRecursive || (body.kind === "function" && body.self !== undefined)) {
      throw new OutsideSubset(`the recursive definition of ${name}`);
    }
    checkArity(name, parameters.length, e.arguments.length, e.at);
    const given = parameters.map((parameter, i): readonly [string, Meaning] => {
      const argument = { expression: e.arguments[i] as Expression, scope: env.scope };
      return [parameter.name, argumentMeaning(parameter, argument, false, null)];
    });
    return { ...env, scope: given.length === 0 ? scope : scope.with(given) };
  }

  private applyGiven(
    { expression, scope }: Extract<Meaning, { kind: "alias" }>,
    e: Apply,
    env: Env,
  ): readonly [Expression, Env] {
    const names =
      expression.kind === "lambda"
        ? expression.parameters
        : e.arguments.map((_, i) => `argument ${i + 1}`);
    // Pass the arguments unevaluated, because the operator may prime its parameter.
    const given = names.map((name, i): readonly [string, Meaning] => {
      const argument = { expression: e.arguments[i] as Expression, scope: env.scope };
      return [name, argumentMeaning({ name, arity: 0 }, argument, false, null)];
    });
    const inner = { ...env, scope: scope.with(given) };
    if (expression.kind === "lambda") return [expression.body, inner];
    if (expression.kind !== "apply" || names.length === 0) return [expression, inner];
    const applied = names.map((name, i) => {
      const { at } = e.arguments[i] as Expression;
      return { kind: "apply", instance: [], name, arguments: [], at } as const;
    });
    return [{ ...expression, arguments: applied }, inner];
  }

  private meaning(meaning: Meaning | undefined, name: string, env: Env): Symbolic {
    switch (meaning?.kind) {
      case "placeholder":
        if (!(meaning instanceof BoundValue)) break;
        if (meaning.state === null || meaning.state === env.now) return meaning.value;
        throw new OutsideSubset(`${name} under a prime`);
      case "variable": {
        const value = env.now.get(meaning.index);
        if (value !== undefined) return value;
        throw new OutsideSubset(`${name} before it has a value`);
      }
      case "constant":
        if (meaning.arity === 0) return this.constant(meaning.name);
        break;
    }
    throw new OutsideSubset(name);
  }

  // Sets.

  private listedSet(listed: readonly Symbolic[]): SymbolicSet {
    const { c } = this;
    const shapes = listed.map(shapeOf);
    const element = shapes.reduce<Shape | null>((known, each) => join(known, each, c), null);
    const has = (value: Symbolic) => or(...listed.map((each) => equal(value, each, c)));
    return { kind: "set", element, has, listed };
  }

  private recordSet({ fields }: ExpressionOf<"record-set">, env: Env): SymbolicSet {
    const sets = fields.map(({ name, value }) => ({ name, set: this.set(value, env) }));
    const shapes = sets.map(({ name, set }) => {
      if (set.element === null) throw new OutsideSubset(`the field ${name} without values`);
      return [name, { shape: set.element, isOptional: false }] as const;
    });
    const has = (value: Symbolic): Term => {
      if (value.kind !== "record") throw new OutsideSubset(`${wordFor(value)} among records`);
      const own = sets.map(({ name, set }) => {
        const field = value.fields.get(name);
        return field === undefined ? FALSE : and(field.present, set.has(field.value));
      });
      const others = [...value.fields].filter(([name]) => sets.every((set) => set.name !== name));
      return and(...own, ...others.map(([, { present }]) => not(present)));
    };
    return { kind: "set", element: { kind: "record", fields: new Map(shapes) }, has };
  }

  /** `{e : x \in S}`: if `e` contains x unchanged, membership reads x off the candidate element. */
  private setMap(e: ExpressionOf<"set-map">, env: Env): SymbolicSet {
    const { c } = this;
    const ranges = this.ranges(e.bounds, env);
    if (ranges.some(({ set }) => set.element === null)) return this.listedSet([]);
    const made = ranges.map(({ set, name }) => arbitrary(set, name, c));
    const inside = (values: readonly Symbolic[]) => bindAll(env, e.bounds, values);
    const element = shapeOf(this.evaluate(e.value, inside(made.map(({ value }) => value))));
    const pattern = this.evaluate(e.value, inside(made.map(({ value }) => value)));
    const has = (value: Symbolic): Term => {
      const found = made.map((each) => partAt(each.value, pattern, value));
      const isIt = (values: readonly Symbolic[]) =>
        equal(value, this.evaluate(e.value, inside(values)), c);
      if (found.some((each) => each === null)) return quantify("exists", ranges, isIt, c);
      const values = found as readonly Symbolic[];
      const guards = values.map((each, i) => belongs(each, (ranges[i] as Range).set, c));
      return and(...guards, isIt(values));
    };
    return { kind: "set", element, has };
  }

  private ranges(bounds: readonly Bound[], env: Env): readonly Range[] {
    return bounds.flatMap(({ patterns, set }) => {
      const value = this.set(set, env);
      return patterns.map((pattern) => ({ set: value, name: namesOf(pattern).join("_") }));
    });
  }

  quantified(
    quantifier: "forall" | "exists",
    bounds: readonly Bound[],
    env: Env,
    body: (env: Env) => Term,
  ): Term {
    const ranges = this.ranges(bounds, env);
    return quantify(quantifier, ranges, (values) => body(bindAll(env, bounds, values)), this.c);
  }

  /** The parameters of an action, with their guards: Skolem constants, or names to be bound. */
  parameters(bounds: readonly Bound[], env: Env, areConstants: boolean) {
    const ranges = this.ranges(bounds, env);
    const made = ranges.map(({ set, name }) => arbitrary(set, name, this.c, areConstants));
    const guards = made.map(({ value }, i) => belongs(value, (ranges[i] as Range).set, this.c));
    const values = made.map(({ value }) => value);
    return {
      env: bindAll(env, bounds, values),
      variables: made.flatMap(({ variables }) => variables),
      guard: and(...guards),
    };
  }

  // Functions.

  private functionOver({ bounds, value, self }: ExpressionOf<"function">, env: Env): Symbolic {
    if (self !== undefined) throw new OutsideSubset(`the recursive function ${self}`);
    const ranges = this.ranges(bounds, env);
    const [only] = ranges as [Range];
    const domain =
      ranges.length === 1
        ? only.set
        : product(
            ranges.map(({ set }) => set),
            this.c,
          );
    const apply = (argument: Symbolic): Symbolic => {
      const given = ranges.length === 1 ? [argument] : partsOf(argument);
      return this.evaluate(value, bindAll(env, bounds, given));
    };
    const { value: some } = arbitrary(domain, "x", this.c);
    return { kind: "function", domain, range: shapeOf(apply(some)), apply };
  }

  private functionSet(e: ExpressionOf<"function-set">, env: Env): SymbolicSet {
    const [domain, range] = [this.set(e.domain, env), this.set(e.range, env)];
    if (range.element === null) throw new OutsideSubset("functions without values");
    const element: Shape = { kind: "function", domain, range: range.element, isDomainFixed: true };
    const has = (value: Symbolic): Term => {
      const f = asFunction(value, this.c);
      const isIn = ([x]: readonly Symbolic[]) => range.has(f.apply(x as Symbolic));
      const values = quantify("forall", [{ set: domain, name: "x" }], isIn, this.c);
      return f.domain === domain ? values : and(equal(f.domain, domain, this.c), values);
    };
    return { kind: "set", element, has };
  }

  private index(e: ExpressionOf<"index">, env: Env): Symbolic {
    const f = this.evaluate(e.function, env);
    return applied(f, this.argument(e.arguments, env), this.c);
  }

  /** The argument of `f[a]`, or of `f[a, b]`, which is `f[<<a, b>>]`. */
  argument(given: readonly Expression[], env: Env): Symbolic {
    const elements = given.map((each) => this.evaluate(each, env));
    return elements.length === 1 ? (elements[0] as Symbolic) : { kind: "tuple", elements };
  }

  /** `[f EXCEPT !path = given]`. */
  update(f: Symbolic, [step, ...rest]: readonly Selector[], given: Expression, env: Env): Symbolic {
    if (step === undefined) {
      return this.evaluate(given, withOld(env, f));
    }
    if (step.kind === "field") {
      const { value, present } = fieldOf(f, step.name);
      const updated = { value: this.update(value, rest, given, env), present };
      const { fields } = f as Extract<Symbolic, { kind: "record" }>;
      return { kind: "record", fields: new Map([...fields, [step.name, updated]]) };
    }
    const key = this.argument(step.arguments, env);
    const value = this.update(applied(f, key, this.c), rest, given, env);
    this.mentionLast(value);
    if (f.kind === "sequence" || f.kind === "tuple") {
      const sequence = asSequence(f, this.c);
      const at = (index: ReturnType<typeof integer>) =>
        choose(equal(number(index), key, this.c), value, sequence.at(index), this.c);
      return { ...sequence, element: join(sequence.element, shapeOf(value), this.c), at };
    }
    const old = asFunction(f, this.c);
    const apply = (x: Symbolic) => choose(equal(x, key, this.c), value, old.apply(x), this.c);
    return { ...old, range: join(old.range, shapeOf(value), this.c), apply };
  }

  // Ground terms. They assert nothing, and only give the solver instances for its quantifiers.

  /** For `S \cup {x}` in an action, offers the ground term `x \in S`. */
  private mentionAdded(e: Apply, env: Env): void {
    const [set, added] = e.arguments as [Expression, Expression];
    if (added.kind !== "set") return;
    const before = this.set(set, env);
    for (const element of added.elements) {
      const term = before.has(this.evaluate(element, env));
      this.groundTerms?.push({ term, sort: "Bool" });
    }
  }

  /** For `Append(s, x)` in an action, offers the ground term `s[Len(s) + 1]`. */
  private mentionLast(value: Symbolic): void {
    if (this.groundTerms === null || value.kind !== "sequence" || value.element === null) return;
    if (value.before === undefined || value.before.element === null) return;
    const old = coerce(value.element, value.before.at(value.length), this.c);
    const sorts = leafSorts(value.element);
    const terms = leavesOf(old, value.element);
    this.groundTerms.push(...terms.map((term, i) => ({ term, sort: sorts[i] as string })));
  }
}

const FORMS: Readonly<Partial<Record<Expression["kind"], string>>> = {
  always: "the temporal operator []",
  eventually: "the temporal operator <>",
  "leads-to": "the temporal operator ~>",
  fairness: "fairness",
  lambda: "LAMBDA here",
  "square-action": "[A]_v here",
  "angle-action": "<<A>>_v here",
};

/** @throws OutsideSubset where no value of this shape has the field. */
export function fieldOf(record: Symbolic, name: string): Field {
  const field = record.kind === "record" ? record.fields.get(name) : undefined;
  if (field !== undefined) return field;
  throw new OutsideSubset(`the field ${name} of ${wordFor(record)}`);
}
