/**
 * Named subexpressions: `Inv!2` is the second conjunct of Inv. Each such part that a module uses
 * becomes an operator next to its definition, so that it sees the same names. Operands are counted
 * as in SANY, the reference parser. Lamport, "TLA+2: A Preliminary Guide", on naming
 * subexpressions.
 */

import { boundNames, namesOf, partsOf } from "../syntax/parts.ts";
import type { Expression, FindModule, Parameter, Unit } from "../syntax/tree.ts";

/** The name of a definition, and the names of its parts that are asked for. */
type Asked = ReadonlyMap<string, ReadonlySet<string>>;

/** The modules of `find`, with the parts of definitions that `root` and what it needs ask for. */
export function withNamedParts(root: string, find: FindModule): FindModule {
  const asked = askedFrom(root, find);
  if (asked.size === 0) return find;
  const known = new Map<string, ReturnType<FindModule>>();
  return (name) => {
    if (!known.has(name)) known.set(name, withParts(find(name), asked));
    return known.get(name);
  };
}

function askedFrom(root: string, find: FindModule): Asked {
  const asked = new Map<string, Set<string>>();
  const modules = new Set([root]);
  const visit = (node: unknown): void => {
    if (typeof node !== "object" || node === null) return;
    if (Array.isArray(node)) return node.forEach(visit);
    const { kind, name, module, extends: extended } = node as Readonly<Record<string, unknown>>;
    if (kind === "apply" && isPart(name as string)) {
      const [definition] = (name as string).split("!") as [string];
      asked.set(definition, (asked.get(definition) ?? new Set()).add(name as string));
    }
    if (kind === "instance") modules.add(module as string);
    for (const each of (extended ?? []) as readonly { readonly name: string }[]) {
      modules.add(each.name);
    }
    for (const [key, part] of Object.entries(node)) if (key !== "at") visit(part);
  };
  // The loop also reaches the modules that `visit` adds to the set.
  for (const name of modules) visit(find(name));
  return asked;
}

/** Whether a name is that of a part; `!!` is an operator. */
function isPart(name: string): boolean {
  return name.indexOf("!") > 0;
}

/** A copy of the tree in which each definition, also in a LET, is followed by its used parts. */
function withParts<T>(node: T, asked: Asked): T {
  if (typeof node !== "object" || node === null) return node;
  if (Array.isArray(node)) {
    return node.flatMap((each) => {
      const whole = withParts(each, asked);
      return [whole, ...partsOfUnit(whole, asked)];
    }) as T;
  }
  const entries = Object.entries(node);
  return Object.fromEntries(
    entries.map(([key, part]) => [key, key === "at" ? part : withParts(part, asked)]),
  ) as T;
}

function partsOfUnit(unit: Unit, asked: Asked): readonly Unit[] {
  switch (unit?.kind) {
    case "operator":
    case "function-definition":
    case "assume":
    case "theorem":
      return [...(asked.get(unit.name ?? "") ?? [])].map((name) => partOf(unit, name));
    default:
      return [];
  }
}

type Defining = Extract<Unit, { kind: "operator" | "function-definition" | "assume" | "theorem" }>;

function partOf(unit: Defining, name: string): Unit {
  const { at } = unit;
  const local = "local" in unit && unit.local;
  const parameters: Parameter[] = unit.kind === "operator" ? [...unit.parameters] : [];
  const around: (readonly Unit[])[] = [];
  const part = select(bodyOf(unit), name.split("!").slice(1), parameters, around);
  const body =
    part === null
      ? ({
          kind: "unsupported",
          what: `${name}, which names no part of the definition,`,
          at,
        } as const)
      : around.reduceRight<Expression>(
          (inner, definitions) => ({ kind: "let", definitions, body: inner, at: inner.at }),
          part,
        );
  return { kind: "operator", name, parameters, body, local, at };
}

function bodyOf(unit: Defining): Expression {
  if (unit.kind !== "function-definition") return unit.body;
  const { name: self, bounds, body: value, at } = unit;
  return { kind: "function", self, bounds, value, at };
}

/**
 * The part of `whole` to which the steps lead, or null. Adds the names bound on the way to
 * `parameters`, and the definitions of each LET to `around`.
 */
function select(
  whole: Expression,
  steps: readonly string[],
  parameters: Parameter[],
  around: (readonly Unit[])[],
): Expression | null {
  if (steps[0] === ":") return steps.length === 1 ? whole : null;
  let part: Expression | undefined = whole;
  for (let i = 0; i < steps.length && part !== undefined; i += 1) {
    const step = steps[i] as string;
    const binder = binderOf(part);
    if (step === "@" || step.startsWith("(")) {
      if (binder === null || (step !== "@" && step !== `(${binder.names.length})`)) return null;
      parameters.push(...binder.names.map((name) => ({ name, arity: 0 })));
      part = binder.body;
    } else if (part.kind === "case") {
      // An arm is no expression: `!2!1` is the guard of the second, `!2!2` its value.
      const arms: (readonly (Expression | undefined)[])[] = part.arms.map((arm) => [
        arm.guard,
        arm.value,
      ]);
      if (part.other !== null) arms.push([undefined, part.other]);
      i += 1;
      part = operand(operand(arms, step) ?? [], steps[i] ?? "");
    } else {
      if (part.kind === "let") around.push(part.definitions);
      part = operand(binder?.sets ?? operandsOf(part), step);
    }
  }
  return part ?? null;
}

/** The operand that `<<`, `>>` or a number names. */
function operand<T>(operands: readonly T[], step: string): T | undefined {
  if (step === "<<") return operands[0];
  if (step === ">>") return operands.length === 2 ? operands[1] : undefined;
  return operands[Number(step) - 1];
}

/** The binder in `e`: `!(e)` substitutes for its names, and a number selects one of its sets. */
function binderOf(e: Expression): {
  readonly names: readonly string[];
  readonly sets: readonly Expression[];
  readonly body: Expression;
} | null {
  switch (e.kind) {
    case "forall":
    case "exists":
    case "function":
    case "set-map":
      return {
        names: boundNames(e.bounds),
        sets: e.bounds.map(({ set }) => set),
        body: "body" in e ? e.body : e.value,
      };
    case "choose":
    case "set-filter":
      return {
        names: namesOf(e.pattern),
        sets: e.set === null ? [] : [e.set],
        body: e.kind === "choose" ? e.body : e.condition,
      };
    case "lambda":
      return { names: e.parameters, sets: [], body: e.body };
    default:
      return null;
  }
}

function operandsOf(e: Expression): readonly Expression[] {
  switch (e.kind) {
    case "apply":
      // The arguments of another part are not its operands.
      if (isPart(e.name)) return [];
      return [...e.instance.flatMap((step) => step.arguments), ...e.arguments];
    case "and":
    case "or": {
      if (e.isInfix !== true) return e.operands;
      // `a /\ b /\ c` is `(a /\ b) /\ c`.
      const { kind, at, operands } = e;
      const first = operands.slice(0, -1);
      const isInfix = first.length > 2;
      return [{ kind, operands: first, at, ...(isInfix && { isInfix }) }, ...operands.slice(-1)];
    }
    case "index": {
      const [key, ...more] = e.arguments;
      const { at } = e;
      if (key !== undefined && more.length === 0) return [e.function, key];
      return [e.function, { kind: "tuple", elements: e.arguments, at }];
    }
    case "field":
      return [e.record, { kind: "string", value: e.name, at: e.at }];
    case "except":
      // The new values cannot be selected: they may contain `@`, which needs its EXCEPT.
      return [e.function];
    case "fairness":
      return [e.subscript, e.action];
    default:
      return partsOf(e).map(({ expression }) => expression);
  }
}
