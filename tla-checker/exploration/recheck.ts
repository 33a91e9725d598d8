/**
 * Incremental evaluation of invariants and constraints. A subformula that held before a step, and
 * whose read set the step left unchanged, is not evaluated again. Most steps change one server and
 * the messages, so `\A s \in Server : P(s)` mostly needs one instance.
 */

import { assign, type Generator, generators } from "../evaluator/binders.ts";
import { type Context, compile } from "../evaluator/context.ts";
import type { CompiledAction, Machine } from "../evaluator/machine.ts";
import { clearingCaches, compileLet, inline } from "../evaluator/substitution.ts";
import { ACTION, dependence, dependenceOfDefinition, STATE } from "../scopes/dependence.ts";
import { type Apply, resolve, variableOf } from "../scopes/resolve.ts";
import type { Expression, Quantifier } from "../syntax/tree.ts";
import { asSet, EnumeratedFunction, truth, type Value } from "../values/index.ts";
import { type ReadSet, readsOf } from "./read-set.ts";

/** Whether `e` is true in the current state, given that it was in `machine.before`. */
export function compileRecheck(e: Expression, c: Context): CompiledAction {
  const recheck = recheckParts(e, c);
  const reads = readsOf(e, c);
  if (reads === null) return recheck;
  const isSame = sameReads(reads, c.machine);
  return (frame) => isSame(frame) || recheck(frame);
}

function recheckParts(e: Expression, c: Context): CompiledAction {
  switch (e.kind) {
    case "and":
      return e.operands
        .map((operand) => compileRecheck(operand, c))
        .reduceRight((rest, first) => (frame) => first(frame) && rest(frame));
    case "forall":
      return recheckForall(e, c) ?? evaluateAgain(e, c);
    case "let":
      return compileLet(e, c, compileRecheck);
    case "apply":
      return recheckApplied(e, c) ?? evaluateAgain(e, c);
    default:
      return evaluateAgain(e, c);
  }
}

function evaluateAgain(e: Expression, c: Context): CompiledAction {
  const evaluate = compile(e, c);
  return (frame) => truth(evaluate(frame), "a part of an invariant");
}

/** Inlines an operator that reads the state. */
function recheckApplied(e: Apply, c: Context): CompiledAction | null {
  const meaning = resolve(e, c.scope);
  if (meaning?.kind !== "definition" || meaning.definition.isRecursive) return null;
  const { parameters, body, scope } = meaning.definition;
  if (dependenceOfDefinition(meaning.definition) === 0) return null;
  if (parameters.length !== e.arguments.length) return null;
  const given = e.arguments.map((expression) => ({ expression, scope: c.scope }));
  const { inside, memos } = inline(parameters, body, scope, given, c);
  return clearingCaches(memos, compileRecheck(body, inside));
}

/** `\A` over sets that are the same in all states, or over a variable; else null. */
function recheckForall(e: Quantifier, c: Context): CompiledAction | null {
  const isFixed = ({ set }: { readonly set: Expression }): boolean =>
    (dependence(set, c.scope) & (STATE | ACTION)) === 0;
  if (e.bounds.every(isFixed)) {
    const { inside, all } = generators(e.bounds, c);
    return all.reduceRight<CompiledAction>(
      (rest, generator) => forEach(generator, rest),
      compileRecheck(e.body, inside),
    );
  }
  const [bound] = e.bounds as [Quantifier["bounds"][0]];
  const variable = variableOf(bound.set, c.scope);
  if (variable === null || e.bounds.length > 1 || bound.patterns.length > 1) return null;
  return forEachOfVariable(e, variable, c);
}

function forEach(generator: Generator, body: CompiledAction): CompiledAction {
  return (frame) => {
    const elements = asSet(generator.set(frame), "\\A").elements();
    for (let i = 0; i < elements.length; i++) {
      assign(generator, elements[i] as Value, frame);
      if (!body(frame)) return false;
    }
    return true;
  };
}

/** The body already held for the elements of the previous state. */
function forEachOfVariable(e: Quantifier, variable: number, c: Context): CompiledAction {
  const { machine } = c;
  const { inside, all } = generators(e.bounds, c);
  const generator = all[0] as Generator;
  const recheck = compileRecheck(e.body, inside);
  const evaluate = evaluateAgain(e.body, inside);
  return (frame) => {
    const elements = asSet(machine.current[variable] as Value, "\\A").elements();
    const known = asSet(machine.before[variable] as Value, "\\A").elements();
    let next = 0;
    for (let i = 0; i < elements.length; i++) {
      const element = elements[i] as Value;
      assign(generator, element, frame);
      // Both are sorted, and a step keeps most elements as they are.
      const at = known.indexOf(element, next);
      if (at !== -1) next = at + 1;
      if (!(at === -1 ? evaluate(frame) : recheck(frame))) return false;
    }
    return true;
  };
}

/** Whether both states agree on the read set, by `===` in constant time. */
function sameReads({ variables, parts }: ReadSet, machine: Machine): CompiledAction {
  return (frame) => {
    const { current, before } = machine;
    for (let i = 0; i < variables.length; i++) {
      const variable = variables[i] as number;
      if (current[variable] !== before[variable]) return false;
    }
    for (let i = 0; i < parts.length; i++) {
      const { variable, slot } = parts[i] as ReadSet["parts"][0];
      const after = current[variable] as Value;
      if (after === before[variable]) continue;
      if (!agreeAt(after, before[variable] as Value, frame[slot] as Value)) return false;
    }
    return true;
  };
}

/** Whether two functions on one domain have the same value for `argument`. */
function agreeAt(f: Value, g: Value, argument: Value): boolean {
  if (!(f instanceof EnumeratedFunction && g instanceof EnumeratedFunction)) return false;
  const domain = f.domain();
  if (domain !== g.domain()) return false;
  const index = domain.elements().indexOf(argument);
  return index !== -1 && f.values[index] === g.values[index];
}
