/**
 * Which operands of an operator parameter are constants. A RECURSIVE operator passes them as
 * values, so only these may be primed, as in `Sum(LAMBDA i : x[i]', Procs)`.
 */
import { partsOf, partsOfUnits } from "../syntax/parts.ts";
import type { Expression } from "../syntax/tree.ts";
import { dependence, PARAMETER, STATE } from "./dependence.ts";
import type { Apply, Argument } from "./resolve.ts";
import type { Definition, Scope } from "./scope.ts";

/** By position, whether the operator parameter `name` only gets constants. In doubt: false. */
export function constantOperands(
  definition: Definition,
  given: readonly Argument[],
  name: string,
): readonly boolean[] {
  const { parameters, body, scope } = definition;
  const nodes = nodesOf(body);
  const units = nodes.flatMap((e) => (e.kind === "let" ? e.definitions : []));
  if (units.some(({ kind }) => kind === "instance")) return [];
  const usesOf = (used: string): readonly Apply[] =>
    nodes.filter((e): e is Apply => e.kind === "apply" && e.name === used);
  const position = parameters.findIndex((it) => it.name === name);
  const calls = usesOf(definition.name);
  const passedOn = calls.map((call) => call.arguments[position]);
  if (usesOf(name).some((use) => use.arguments.length === 0 && !passedOn.includes(use))) return [];
  if (calls.some((call) => call.arguments.length === 0 || call.instance.length > 0)) return [];

  // The names that may stand for something else in the next state, and what others stand for.
  const varying = new Set([
    ...parameters.filter((it, i) => it.arity > 0 || mayVary(given[i] as Argument)).map(nameOf),
    ...nodes.flatMap((e) => (e.kind === "lambda" ? e.parameters : [])),
    ...units.flatMap((unit) => (unit.kind === "operator" ? unit.parameters.map(nameOf) : [])),
  ]);
  const sources = [
    ...calls.flatMap((call) => call.arguments.map((e, i) => [parameters[i]?.name, e] as const)),
    ...units.flatMap((unit) =>
      partsOfUnits([unit]).map((it) => ["name" in unit ? unit.name : null, it.expression] as const),
    ),
  ];
  for (let size = -1; size !== varying.size; ) {
    size = varying.size;
    for (const [each, e] of sources) if (each && !isConstant(e, scope, varying)) varying.add(each);
  }
  const applications = usesOf(name).filter((use) => use.arguments.length > 0);
  return Array.from({ length: parameters[position]?.arity ?? 0 }, (_, i) =>
    applications.every((use) => isConstant(use.arguments[i] as Expression, scope, varying)),
  );
}

const nameOf = ({ name }: { readonly name: string }): string => name;

function mayVary({ expression, scope }: Argument): boolean {
  return (dependence(expression, scope) & (STATE | PARAMETER)) !== 0;
}

function isConstant(e: Expression, scope: Scope, varying: ReadonlySet<string>): boolean {
  const isVarying = (it: Expression): boolean => it.kind === "apply" && varying.has(it.name);
  return !nodesOf(e).some(isVarying) && !mayVary({ expression: e, scope });
}

/** An expression and all inside it. */
function nodesOf(e: Expression): readonly Expression[] {
  const parts = e.kind === "let" ? [...partsOf(e), ...partsOfUnits(e.definitions)] : partsOf(e);
  return [e, ...parts.flatMap(({ expression }) => nodesOf(expression))];
}
