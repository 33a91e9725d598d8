/**
 * TLA+ expressions, each with its text and its meaning by Specifying Systems §16 and §17. A name
 * is evaluated again at each use, and nothing here is shared with the checker. All values are small
 * numbers: a truth value is 0 or 1, and a subset of 0..1 is a bit mask.
 */

export interface Variable {
  /** The number of its values. */
  readonly size: number;
  /** For a variable of an instance: what stands for it. */
  readonly mapping?: (state: State) => number;
}

export type State = (variable: Variable) => number;
export type Meaning = (given: readonly Meaning[], now: State, next: State) => number;

export interface Environment {
  readonly lookup: (name: string) => Meaning;
  /** x, y and s of this module. */
  readonly variables: readonly Variable[];
  /** The variables of the instances around: ENABLED and `\cdot` bind them (§17.8). */
  readonly bound: readonly Variable[];
}

export interface Term {
  readonly text: string;
  readonly value: (env: Environment, now: State, next: State) => number;
}

/** Definitions, of a module or a LET. */
export interface Unit {
  readonly text: string;
  readonly define: (env: Environment) => Environment;
}

export const VARIABLES = ["x", "y", "s"] as const;
export const MODEL: readonly Variable[] = [{ size: 3 }, { size: 3 }, { size: 4 }];

function fail(what: string): never {
  throw new Error(`the generator is wrong: ${what}`);
}

/** Substitution and nested ENABLED take exponential time, so a comparison has a budget of steps. */
export const budget = { left: 0 };
export class OverBudget extends Error {}

function spend(): void {
  if (--budget.left < 0) throw new OverBudget("too costly for the oracle");
}

export const NO_STATE: State = () => fail("a prime without a next state");
export const EMPTY: Environment = { lookup: fail, variables: MODEL, bound: [] };

export function withName(env: Environment, name: string, meaning: Meaning): Environment {
  const { lookup, variables, bound } = env;
  return { lookup: (other) => (other === name ? meaning : lookup(other)), variables, bound };
}

export function withNames(env: Environment, names: readonly string[], given: readonly Meaning[]) {
  return names.reduce((inner, name, i) => withName(inner, name, given[i] as Meaning), env);
}

export function defineAll(units: readonly Unit[], env: Environment): Environment {
  return units.reduce((inner, unit) => unit.define(inner), env);
}

/** An expression as an argument, or with parameters as an operator. */
export function closure(body: Term, env: Environment, names: readonly string[] = []): Meaning {
  return (given, now, next) => {
    spend();
    return body.value(withNames(env, names, given), now, next);
  };
}

/** Whether `holds` for some state. A variable gets its value when it is first read. */
export function someState(bound: readonly Variable[], holds: (state: State) => boolean): boolean {
  const choices: { readonly variable: Variable; value: number }[] = [];
  const state: State = (variable) => {
    if (variable.mapping && !bound.includes(variable)) return variable.mapping(state);
    const known = choices.find((choice) => choice.variable === variable);
    if (known === undefined) choices.push({ variable, value: 0 });
    return known?.value ?? 0;
  };
  while (!holds(state)) {
    spend();
    let last = choices.at(-1);
    while (last !== undefined && ++last.value === last.variable.size) {
      choices.pop();
      last = choices.at(-1);
    }
    if (last === undefined) return false;
  }
  return true;
}

export const literal = (text: string, value: number): Term => ({ text, value: () => value });

export const variable = (index: number): Term => ({
  text: VARIABLES[index] as string,
  value: (env, now) => now(env.variables[index] as Variable),
});

/** A constant operator. `#0` and so on in the template are the operands. */
export function operation(
  template: string,
  operands: readonly Term[],
  apply: (operand: (index: number) => number) => number | boolean,
): Term {
  return {
    text: `(${template.replace(/#(\d)/g, (_, i) => (operands[i] as Term).text)})`,
    value: (env, now, next) => +apply((i) => (operands[i] as Term).value(env, now, next)),
  };
}

export const and = (a: Term, b: Term) => operation("#0 /\\ #1", [a, b], (v) => v(0) && v(1));
export const or = (a: Term, b: Term) => operation("#0 \\/ #1", [a, b], (v) => v(0) || v(1));
export const not = (a: Term) => operation("~#0", [a], (v) => !v(0));
export const equals = (a: Term, b: Term) => operation("#0 = #1", [a, b], (v) => v(0) === v(1));

export const conditional = (test: Term, yes: Term, no: Term, isCase = false): Term =>
  operation(
    isCase ? "CASE #0 -> #1 [] OTHER -> #2" : "IF #0 THEN #1 ELSE #2",
    [test, yes, no],
    (v) => v(v(0) ? 1 : 2),
  );

export const prime = (e: Term): Term => ({
  text: `(${e.text}')`,
  value: (env, _, next) => e.value(env, next, NO_STATE),
});

export const unchanged = (e: Term): Term => ({
  text: `(UNCHANGED ${e.text})`,
  value: equals(prime(e), e).value,
});

export const square = (action: Term, v: Term): Term => ({
  text: `([${action.text}]_(${v.text}))`,
  value: or(action, unchanged(v)).value,
});

export const angle = (action: Term, v: Term): Term => ({
  text: `(<<${action.text}>>_(${v.text}))`,
  value: and(action, not(unchanged(v))).value,
});

export const enabled = (action: Term): Term => ({
  text: `(ENABLED ${action.text})`,
  value: (env, now) => Number(someState(env.bound, (next) => action.value(env, now, next) === 1)),
});

export const composed = (a: Term, b: Term): Term => ({
  text: `(${a.text} \\cdot ${b.text})`,
  value: (env, now, next) =>
    Number(someState(env.bound, (it) => !!a.value(env, now, it) && !!b.value(env, it, next))),
});

export const letIn = (unit: Unit, body: Term): Term => ({
  text: `(LET ${unit.text} IN ${body.text})`,
  value: (env, now, next) => body.value(unit.define(env), now, next),
});

/** A form that binds `name` in `body`. In the template they are `$` and the last operand. */
export function binder(
  template: string,
  name: string,
  [body, ...operands]: readonly [Term, ...Term[]],
  apply: (at: (value: number) => number, operand: (index: number) => number) => number | boolean,
): Term {
  return {
    text: operation(template.replaceAll("$", name), [...operands, body], () => 0).text,
    value: (env, now, next) => {
      const at = (value: number) =>
        body.value(
          withName(env, name, () => value),
          now,
          next,
        );
      return Number(apply(at, (i) => (operands[i] as Term).value(env, now, next)));
    },
  };
}

/**
 * The environment of a module in one use of an instance. A number names a variable outside. A mere
 * renaming has those variables, as in TLC. Any other instance has its own, also for `s <- s`.
 */
export function instantiated(env: Environment, mappings: readonly (Term | number)[]): Environment {
  if (mappings.every((it) => typeof it === "number")) {
    const variables = mappings.map((it) => env.variables[it] as Variable);
    return { lookup: fail, variables, bound: env.bound };
  }
  const variables = mappings.map((mapping, i): Variable => {
    const image = typeof mapping === "number" ? variable(mapping) : mapping;
    const { size } = MODEL[i] as Variable;
    return { size, mapping: (state) => image.value(env, state, NO_STATE) };
  });
  return { lookup: fail, variables, bound: [...env.bound, ...variables] };
}
