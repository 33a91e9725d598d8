/** The parts that an expression is made of, and the names that are bound in each. */
import type { Bound, Expression, Pattern, Unit } from "./tree.ts";

export interface Part {
  readonly expression: Expression;
  readonly bound: readonly string[];
}

export function namesOf(pattern: Pattern): readonly string[] {
  return pattern.kind === "tuple" ? pattern.names : [pattern.name];
}

export function boundNames(bounds: readonly Bound[]): readonly string[] {
  return bounds.flatMap(({ patterns }) => patterns.flatMap(namesOf));
}

function free(...expressions: readonly Expression[]): Part[] {
  return expressions.map((expression) => ({ expression, bound: [] }));
}

function under(bounds: readonly Bound[], body: Expression): Part[] {
  return [
    ...free(...bounds.map(({ set }) => set)),
    { expression: body, bound: boundNames(bounds) },
  ];
}

/** The direct parts of an expression; those of a LET's definitions are not among them. */
export function partsOf(e: Expression): readonly Part[] {
  switch (e.kind) {
    case "apply":
      return free(...e.instance.flatMap((step) => step.arguments), ...e.arguments);
    case "and":
    case "or":
      return free(...e.operands);
    case "if":
      return free(e.condition, e.then, e.else);
    case "case":
      return free(
        ...e.arms.flatMap(({ guard, value }) => [guard, value]),
        ...(e.other === null ? [] : [e.other]),
      );
    case "forall":
    case "exists":
      return under(e.bounds, e.body);
    case "choose":
      return [
        ...(e.set === null ? [] : free(e.set)),
        { expression: e.body, bound: namesOf(e.pattern) },
      ];
    case "set":
    case "tuple":
      return free(...e.elements);
    case "set-filter":
      return [...free(e.set), { expression: e.condition, bound: namesOf(e.pattern) }];
    case "set-map":
      return under(e.bounds, e.value);
    case "function": {
      const self = e.self === undefined ? [] : [e.self];
      return under(e.bounds, e.value).map(({ expression, bound }) => ({
        expression,
        bound: [...bound, ...self],
      }));
    }
    case "lambda":
      return [{ expression: e.body, bound: e.parameters }];
    default:
      return simpleParts(e);
  }
}

function simpleParts(e: Expression): readonly Part[] {
  switch (e.kind) {
    case "let":
      return free(e.body);
    case "function-set":
      return free(e.domain, e.range);
    case "index":
      return free(e.function, ...e.arguments);
    case "record":
    case "record-set":
      return free(...e.fields.map(({ value }) => value));
    case "field":
      return free(e.record);
    case "except": {
      const keys = e.updates.flatMap(({ path }) =>
        path.flatMap((selector) => (selector.kind === "index" ? selector.arguments : [])),
      );
      return free(e.function, ...keys, ...e.updates.map(({ value }) => value));
    }
    case "product":
      return free(...e.factors);
    case "prime":
    case "unchanged":
    case "enabled":
    case "always":
    case "eventually":
      return free(e.operand);
    case "square-action":
    case "angle-action":
    case "fairness":
      return free(e.action, e.subscript);
    case "leads-to":
      return free(e.left, e.right);
    default:
      return [];
  }
}

/** The expressions inside a LET's definitions, each with the names its parameters bind. */
export function partsOfUnits(units: readonly Unit[]): readonly Part[] {
  return units.flatMap((unit): readonly Part[] => {
    if (unit.kind === "operator") {
      return [{ expression: unit.body, bound: unit.parameters.map(({ name }) => name) }];
    }
    if (unit.kind === "function-definition") {
      return under(unit.bounds, unit.body);
    }
    return unit.kind === "instance" ? free(...unit.substitutions.map(({ value }) => value)) : [];
  });
}

/** How often `name` is used in `e`: 0, 1, or 2 for more often or inside a loop. */
export function usesOf(name: string, e: Expression): 0 | 1 | 2 {
  if (e.kind === "apply" && e.name === name && e.instance.length === 0) {
    return e.arguments.some((argument) => usesOf(name, argument) > 0) ? 2 : 1;
  }
  let uses = 0;
  const parts = e.kind === "let" ? [...partsOf(e), ...partsOfUnits(e.definitions)] : partsOf(e);
  for (const { expression, bound } of parts) {
    const inside = usesOf(name, expression);
    if (inside > 0 && (bound.length > 0 || e.kind === "let")) return 2;
    uses += inside;
  }
  return uses > 1 ? 2 : (uses as 0 | 1);
}
