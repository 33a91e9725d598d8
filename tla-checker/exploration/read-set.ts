/** The read set of a state predicate: whole variables, or `x[s]` for a bound `s`. */

import type { Context } from "../evaluator/context.ts";
import { isImpure } from "../scopes/dependence.ts";
import { LET } from "../scopes/linker.ts";
import { type Apply, argumentMeaning, resolve, variableOf } from "../scopes/resolve.ts";
import { type Meaning, Scope } from "../scopes/scope.ts";
import { partsOf } from "../syntax/parts.ts";
import type { Expression } from "../syntax/tree.ts";

/** Whole variables by index, and variables read only at the argument in a slot of the frame. */
export interface ReadSet {
  readonly variables: readonly number[];
  readonly parts: readonly { readonly variable: number; readonly slot: number }[];
}

/** An argument is walked at each use, which can take exponential time. A read set is optional. */
const MAX_WALK = 200_000;

/** The read set of `e`; null if `e` is recursive or not a state predicate. */
export function readsOf(e: Expression, c: Context): ReadSet | null {
  const reader = new ReadSetCollector(c, false);
  if (!reader.read(e, c.scope)) return null;
  const { variables } = reader;
  const parts = [...reader.parts.values()].filter(({ variable }) => !variables.has(variable));
  return { variables: [...variables], parts };
}

/** The variable that a predicate or an action reads, primed or not; null unless it is just one. */
export function soleVariableOf(e: Expression, c: Context): number | null {
  const reader = new ReadSetCollector(c, true);
  if (!reader.read(e, c.scope) || reader.parts.size > 0 || reader.variables.size !== 1) return null;
  return [...reader.variables][0] as number;
}

class ReadSetCollector {
  readonly variables = new Set<number>();
  readonly parts = new Map<string, ReadSet["parts"][0]>();
  private readonly c: Context;
  private readonly allowsPrimes: boolean;
  private walked = 0;

  constructor(c: Context, allowsPrimes: boolean) {
    this.allowsPrimes = allowsPrimes;
    this.c = c;
  }

  /** Adds the read set of `e`; false if it cannot be determined. */
  read(e: Expression, scope: Scope): boolean {
    if (++this.walked > MAX_WALK) return false;
    switch (e.kind) {
      case "apply":
        return this.readApplied(e, scope);
      case "index": {
        const variable = variableOf(e.function, scope);
        const slot =
          e.arguments.length === 1 ? this.slotOf(e.arguments[0] as Expression, scope) : null;
        if (variable === null || slot === null) break;
        this.parts.set(`${variable} ${slot}`, { variable, slot });
        return true;
      }
      case "let": {
        const inside = new Scope(scope);
        this.c.linker.readUnits(e.definitions, inside, LET, null);
        return this.read(e.body, inside);
      }
      case "prime":
      case "unchanged":
      case "square-action":
      case "angle-action":
        if (this.allowsPrimes) break;
        return false;
      case "enabled":
      case "always":
      case "eventually":
      case "leads-to":
      case "fairness":
      case "unsupported":
        return false;
    }
    return partsOf(e).every(({ expression, bound }) => this.read(expression, hiding(scope, bound)));
  }

  private readApplied(e: Apply, scope: Scope): boolean {
    const meaning = resolve(e, scope);
    if (meaning === undefined) return this.readAll(e.arguments, scope);
    switch (meaning.kind) {
      case "variable":
        this.variables.add(meaning.index);
        return true;
      case "value":
      case "local":
      case "placeholder":
        return true;
      case "lazy":
        return !meaning.primed && this.read(meaning.expression, meaning.scope);
      case "standard":
        return !isImpure(meaning.operator.name) && this.readAll(e.arguments, scope);
      case "definition": {
        const { parameters, body, scope: home, isRecursive } = meaning.definition;
        if (isRecursive) return false;
        const names = parameters.map((parameter, i): readonly [string, Meaning] => {
          const expression = e.arguments[i];
          // An operator that is passed on has no arguments yet.
          if (expression === undefined) return [parameter.name, { kind: "placeholder" }];
          return [parameter.name, argumentMeaning(parameter, { expression, scope }, false, null)];
        });
        return this.read(body, home.with(names));
      }
      case "alias":
        return this.readAll(e.arguments, scope) && this.read(meaning.expression, meaning.scope);
      default:
        return false;
    }
  }

  private readAll(expressions: readonly Expression[], scope: Scope): boolean {
    return expressions.every((expression) => this.read(expression, scope));
  }

  /** The slot of a name that is bound outside the analysed expression. */
  private slotOf(e: Expression, scope: Scope): number | null {
    if (e.kind !== "apply") return null;
    const meaning = resolve(e, scope);
    if (meaning?.kind === "lazy") return this.slotOf(meaning.expression, meaning.scope);
    return meaning?.kind === "local" && meaning.routine === this.c.routine ? meaning.slot : null;
  }
}

/** `scope`, with `names` bound inside the analysed expression. */
function hiding(scope: Scope, names: readonly string[]): Scope {
  if (names.length === 0) return scope;
  return scope.with(names.map((name) => [name, { kind: "placeholder" }] as const));
}
