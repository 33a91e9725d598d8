/**
 * Reads expressions of TLA+ as terms. So the two provers meet in one text: what `tla prove` shows
 * of a definition is what this reader assumes of it. It refuses what it does not know.
 */
import type { Scope } from "../../tla-checker/scopes/scope.ts";
import type { Bound, Expression, ExpressionOf, Span } from "../../tla-checker/syntax/tree.ts";
import {
  add,
  and,
  eq,
  every,
  FALSE,
  forAllNames,
  implies,
  le,
  lt,
  not,
  num,
  ONE,
  or,
  str,
  sub,
  Term,
  TRUE,
  ZERO,
} from "../smt/terms.ts";
import { list, Rec, rec, same, truthy, type Value } from "../symbolic/values.ts";
import { choice, Fn, isTuple, Members, notRead, plain, Sequence, type Tla } from "./tla-values.ts";

/** A state of the modules. */
export interface TlaState {
  /** The value of a variable or a constant. */
  readonly valueOf: (name: string) => Tla | undefined;
  /** The definitions that are not opened, because the state gives their value. */
  readonly operatorOf: (name: string) => ((...args: Term[]) => Term) | undefined;
}

/** By the name of a set, the elements of which a hypothesis is used. Fewer only weaken it. */
export type Instances = Readonly<Record<string, readonly Value[]>>;

/** 1: the formula is assumed, and may be read as a weaker one. Else it is read exactly. */
type Polarity = number;

export interface Context {
  readonly now: TlaState;
  readonly next?: TlaState | undefined;
  readonly instances: Instances;
  readonly bound: ReadonlyMap<string, Tla>;
  /** The bound names that mean the same in every state. Only these may stand under a prime. */
  readonly rigid: readonly string[];
}

export interface Meanings {
  readonly sameRecord: (a: Rec, b: Rec) => Term;
  /** An element of the set with this name, of which nothing is known. */
  readonly someOf: (set: string) => Value;
  /** Told each place that is read. */
  readonly visit: (place: Span) => void;
}

const ARITHMETIC = new Map<string, (a: Term, b: Term) => Term>([
  ["+", add],
  ["-", sub],
  ["<", lt],
  ["<=", le],
  [">", (a, b) => lt(b, a)],
  [">=", (a, b) => le(b, a)],
]);

const STANDARD = new Map<string, Tla>([
  ["TRUE", TRUE],
  ["FALSE", FALSE],
  ["Nat", new Members((it) => le(ZERO, typed(it, "Int")))],
  ["BOOLEAN", new Members((it) => or(typed(it, "Bool"), not(typed(it, "Bool"))))],
]);

function typed(value: Tla, sort: Term["sort"]): Term {
  return value instanceof Term && value.sort === sort
    ? value
    : notRead(`a value that is no ${sort}`);
}

function of<T>(kind: new (...args: never[]) => T, value: Tla): T {
  return value instanceof kind ? value : notRead(`a value that is no ${kind.name}`);
}

const binding = (context: Context, name: string, value: Tla): Context => ({
  ...context,
  bound: new Map(context.bound).set(name, value),
});

export const rigidBinding = (context: Context, name: string, value: Tla): Context => ({
  ...binding(context, name, value),
  rigid: [...context.rigid, name],
});

function underPrime({ next, instances, bound, rigid }: Context): Context {
  const kept = new Map([...bound].filter(([name]) => rigid.includes(name)));
  return { now: next ?? notRead("a prime"), instances, bound: kept, rigid };
}

/** The names of a binder, each with its set. */
export function namesOf(bounds: readonly Bound[]): readonly (readonly [string, Expression])[] {
  return bounds.flatMap(({ patterns, set }) =>
    patterns.map((it) => [it.kind === "identifier" ? it.name : notRead("a pattern"), set] as const),
  );
}

const nameOf = (set: Expression): string =>
  set.kind === "apply" && set.arguments.length === 0 ? set.name : notRead("a set without a name");

function asSequence(value: Tla): Tla {
  if (!isTuple(value)) return value;
  const { length, at } = list(value.map(plain));
  return new Sequence(length, (i) => at(sub(i, ONE)));
}

export class TlaReader {
  readonly #scope: Scope;
  readonly #meanings: Meanings;

  constructor(scope: Scope, meanings: Meanings) {
    this.#scope = scope;
    this.#meanings = meanings;
  }

  formula(e: Expression, context: Context, polarity: Polarity): Term {
    return typed(this.value(e, context, polarity), "Bool");
  }

  isIn(element: Tla, set: Expression, context: Context): Term {
    return this.#members(this.value(set, context)).has(element);
  }

  #members(set: Tla): Members {
    return typeof set === "function"
      ? new Members((it) => truthy(set(plain(it))))
      : of(Members, set);
  }

  value(e: Expression, context: Context, polarity: Polarity = 0): Tla {
    this.#meanings.visit(e.at);
    const value = (it: Expression): Tla => this.value(it, context);
    const operands = (all: readonly Expression[]): Term[] =>
      all.map((it) => this.formula(it, context, polarity));
    const primed = (it: Expression): Tla => this.value(it, underPrime(context));
    switch (e.kind) {
      case "number":
        return num(e.value);
      case "string":
        return str(e.value);
      case "and":
        return and(...operands(e.operands));
      case "or":
        return or(...operands(e.operands));
      case "if": {
        const [yes, no] = [e.then, e.else].map((it) => this.value(it, context, polarity));
        return choice(this.formula(e.condition, context, 0), asSequence(yes), asSequence(no));
      }
      case "prime":
        return primed(e.operand);
      case "unchanged":
        return this.#equal(primed(e.operand), value(e.operand), context, polarity);
      case "forall":
      case "exists":
        return this.#quantified(e, namesOf(e.bounds), context, polarity);
      case "let":
        return this.value(e.body, e.definitions.reduce(this.#defined, context), polarity);
      case "apply":
        return this.#applied(e, context, polarity);
      case "at":
        return context.bound.get("@");
      default:
        return this.#structure(e, context);
    }
  }

  readonly #defined = (
    context: Context,
    it: ExpressionOf<"let">["definitions"][number],
  ): Context =>
    it.kind === "operator" && it.parameters.length === 0
      ? binding(context, it.name, this.value(it.body, context))
      : notRead("a LET with parameters");

  #structure(e: Expression, context: Context): Tla {
    const value = (it: Expression): Tla => this.value(it, context);
    const fieldOf = (record: Tla, name: string): Value =>
      of(Rec, record).keys.includes(name)
        ? of(Rec, record).raw(name)
        : notRead(`the field ${name}`);
    switch (e.kind) {
      case "tuple":
        return e.elements.map(value);
      case "record":
        return rec(Object.fromEntries(e.fields.map((it) => [it.name, plain(value(it.value))])));
      case "field":
        return fieldOf(value(e.record), e.name);
      case "set":
        return new Members((x) => or(...e.elements.map((it) => same(plain(x), plain(value(it))))));
      case "record-set":
        return new Members((x) => {
          if (of(Rec, x).keys.length !== e.fields.length) notRead("a record with other fields");
          return and(...e.fields.map((it) => this.isIn(fieldOf(x, it.name), it.value, context)));
        });
      case "function": {
        const [[name, set], other] = namesOf(e.bounds) as [[string, Expression], unknown];
        if (other !== undefined) notRead("a function of two arguments");
        return new Fn(nameOf(set), (x) => this.value(e.value, binding(context, name, x)));
      }
      case "index": {
        const [f, x] = [value(e.function), this.#argument(e.arguments, context)];
        return f instanceof Fn ? f.at(x) : of(Sequence, f).at(typed(x, "Int"));
      }
      case "except":
        return e.updates.reduce(
          (f, { path, value: to }) => this.#except(f, path, to, context),
          value(e.function),
        );
      default:
        return notRead(`an expression of the kind "${e.kind}"`);
    }
  }

  #argument([only, other]: readonly Expression[], context: Context): Value {
    if (only === undefined || other !== undefined) return notRead("a function of two arguments");
    return plain(this.value(only, context));
  }

  #except(
    old: Tla,
    [first, ...path]: ExpressionOf<"except">["updates"][number]["path"],
    to: Expression,
    context: Context,
  ): Tla {
    if (first === undefined) return this.value(to, binding(context, "@", old));
    if (first.kind === "field") {
      const record = of(Rec, old);
      const changed = plain(this.#except(record.raw(first.name), path, to, context));
      return record.with(first.name, changed);
    }
    const [f, at] = [of(Fn, old), this.#argument(first.arguments, context)];
    const changed = this.#except(f.at(at), path, to, context);
    return new Fn(f.domain, (x) => choice(same(x, at), changed, f.at(x)));
  }

  #quantified(
    e: Extract<Expression, { kind: "forall" | "exists" }>,
    [first, ...others]: ReturnType<typeof namesOf>,
    context: Context,
    polarity: Polarity,
  ): Term {
    if (first === undefined) return this.formula(e.body, context, polarity);
    const [name, set] = first;
    const at = (x: Value): Term =>
      this.#quantified(e, others, rigidBinding(context, name, x), polarity);
    if (e.kind === "exists") {
      const isRead = polarity === 1 && context.bound.size === 0;
      return isRead ? at(this.#meanings.someOf(nameOf(set))) : notRead("\\E here");
    }
    if (set.kind === "apply" && set.name === "..") {
      const [from, to] = set.arguments.map((it) => typed(this.value(it, context), "Int"));
      return every(from as Term, add(to as Term, ONE), at);
    }
    const isOfNames =
      typeof context.bound.get(nameOf(set)) === "function" ||
      (nameOf(set) === "Server" && polarity !== 1);
    if (!isOfNames) return this.#over([nameOf(set)], context, polarity, ([x]) => at(x));
    return forAllNames((v) => implies(this.isIn(v, set, context), at(v)));
  }

  /** A consequence of: `body` holds for all elements of the named sets. */
  #over(
    [set, ...others]: readonly string[],
    context: Context,
    polarity: Polarity,
    body: (elements: readonly Value[]) => Term,
  ): Term {
    if (set === undefined) return body([]);
    if (polarity !== 1) notRead(`a claim about all of ${set}`);
    const isMember = (x: Value): Term => this.#members(this.#named(set, [], context, 0)).has(x);
    const at = (x: Value): Term =>
      this.#over(others, context, polarity, (rest) => body([x, ...rest]));
    return and(...(context.instances[set] ?? []).map((x) => implies(isMember(x), at(x))));
  }

  #equal(one: Tla, other: Tla, context: Context, polarity: Polarity): Term {
    const equal = (x: Tla, y: Tla): Term => this.#equal(x, y, context, polarity);
    if (isTuple(one) && isTuple(other) && one.length === other.length) {
      return and(...one.map((it, at) => equal(it, other[at])));
    }
    const [a, b] = [asSequence(one), asSequence(other)];
    if (a instanceof Fn) {
      return this.#over([a.domain], context, polarity, ([x]) => equal(a.at(x), of(Fn, b).at(x)));
    }
    if (a instanceof Sequence) {
      const { length, at } = of(Sequence, b);
      if (length === ZERO) return eq(a.length, ZERO);
      const elements = every(ONE, add(a.length, ONE), (i) => equal(a.at(i), at(i)));
      return and(eq(a.length, length), elements);
    }
    if (a instanceof Members) return this.#forElements(a, b, eq, context, polarity);
    if (a instanceof Rec) return this.#meanings.sameRecord(a, of(Rec, b));
    return eq(of(Term, a), typed(b, of(Term, a).sort));
  }

  #forElements(a: Tla, b: Tla, relation: typeof eq, context: Context, polarity: Polarity): Term {
    const [{ has, factors }, other] = [of(Members, a), of(Members, b)];
    const sets = factors ?? notRead("a comparison of these sets");
    return this.#over(sets, context, polarity, (x) => relation(has(x), other.has(x)));
  }

  #applied(e: ExpressionOf<"apply">, context: Context, polarity: Polarity): Tla {
    if (e.instance.length > 0) notRead("an instance");
    const [x, y] = e.arguments as readonly [Expression, Expression];
    const value = (it: Expression): Tla => this.value(it, context);
    const formula = (it: Expression, sign: number): Term =>
      this.formula(it, context, sign * polarity);
    const arithmetic = ARITHMETIC.get(e.name);
    if (arithmetic) return arithmetic(typed(value(x), "Int"), typed(value(y), "Int"));
    switch (e.name) {
      case "~":
        return not(formula(x, -1));
      case "=>":
        return implies(formula(x, -1), formula(y, 1));
      case "<=>":
        return eq(formula(x, 0), formula(y, 0));
      case "=":
        return this.#equal(value(x), value(y), context, polarity);
      case "#":
        return not(this.#equal(value(x), value(y), context, 0));
      case "\\in":
        return this.isIn(value(x), y, context);
      case "\\notin":
        return not(this.isIn(value(x), y, context));
      case "\\subseteq":
        return this.#forElements(value(x), value(y), implies, context, polarity);
      case "Len":
        return of(Sequence, value(x)).length;
      default:
        return this.#named(e.name, e.arguments, context, polarity);
    }
  }

  #named(name: string, given: readonly Expression[], context: Context, polarity: Polarity): Tla {
    if (context.bound.has(name)) return context.bound.get(name);
    const meaning = this.#scope.lookup(name);
    if (meaning?.kind !== "definition") {
      const isOfState = meaning?.kind === "variable" || meaning?.kind === "constant";
      return (isOfState ? context.now.valueOf(name) : STANDARD.get(name)) ?? notRead(name);
    }
    const args = given.map((it) => this.value(it, context));
    const operator = context.now.operatorOf(name);
    if (operator !== undefined) return operator(...args.map((it) => typed(it, "Int")));
    const { parameters, body, isRecursive } = meaning.definition;
    if (isRecursive) notRead("a recursion");
    const bound = new Map(parameters.map((it, at) => [it.name, args[at]]));
    const isRigid = (it?: Expression): boolean =>
      it?.kind === "apply" && context.rigid.includes(it.name);
    const rigid = parameters.flatMap((it, at) => (isRigid(given[at]) ? it.name : []));
    return this.value(body, { ...context, bound, rigid }, polarity);
  }
}
