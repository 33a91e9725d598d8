/** The variables that determine the value of a definition. */
import { partsOf, partsOfUnits } from "../syntax/parts.ts";
import type { Expression } from "../syntax/tree.ts";
import { isImpure, withPlaceholders } from "./dependence.ts";
import { type Apply, resolve } from "./resolve.ts";
import type { Definition, Lazy, Scope } from "./scope.ts";

export interface Inputs {
  /** By index. It may list a variable that is never read. */
  readonly variables: readonly number[];
  /** Whether the evaluation may iterate over a set, or recurse. */
  readonly hasLoop: boolean;
}

/** Forms that iterate over a set. */
export const LOOPS: ReadonlySet<Expression["kind"]> = new Set([
  "forall",
  "exists",
  "choose",
  "set-filter",
  "set-map",
  "function",
]);

/** Null if more may matter than one state: a bound name, the next state, or the run. */
export function inputsOf(definition: Definition): Inputs | null {
  const collector = new InputCollector();
  if (!collector.definition(definition)) return null;
  return { variables: [...collector.variables], hasLoop: collector.hasLoop };
}

/** Each method returns false where it meets something other than a function of the state. */
class InputCollector {
  readonly variables = new Set<number>();
  hasLoop = false;
  private readonly seen = new Set<Definition | Lazy>();

  definition(definition: Definition): boolean {
    const { parameters, body, scope, isRecursive } = definition;
    this.hasLoop ||= isRecursive;
    const names = parameters.map(({ name }) => name);
    return this.isSeen(definition) || this.expression(body, withPlaceholders(scope, names));
  }

  private isSeen(key: Definition | Lazy): boolean {
    return this.seen.size === this.seen.add(key).size;
  }

  private expression(e: Expression, scope: Scope): boolean {
    this.hasLoop ||= LOOPS.has(e.kind);
    switch (e.kind) {
      case "apply":
        return this.name(e, scope) && this.parts(e, scope);
      case "at":
        return scope.lookup("@")?.kind === "placeholder";
      case "except": {
        const inside = withPlaceholders(scope, ["@"]);
        return partsOf(e).every(({ expression }) => {
          const isValue = e.updates.some(({ value }) => value === expression);
          return this.expression(expression, isValue ? inside : scope);
        });
      }
      case "let":
        return this.let(e, scope);
      case "prime":
      case "unchanged":
      case "square-action":
      case "angle-action":
      case "enabled":
      case "always":
      case "eventually":
      case "leads-to":
      case "fairness":
      case "unsupported":
        return false;
      default:
        return this.parts(e, scope);
    }
  }

  private parts(e: Expression, scope: Scope, parts = partsOf(e)): boolean {
    return parts.every((it) => this.expression(it.expression, withPlaceholders(scope, it.bound)));
  }

  private let(e: Extract<Expression, { kind: "let" }>, scope: Scope): boolean {
    if (e.definitions.some(({ kind }) => kind === "instance")) return false;
    const names = e.definitions.flatMap((it) => ("name" in it && it.name !== null ? it.name : []));
    const parts = [...partsOf(e), ...partsOfUnits(e.definitions)];
    return this.parts(e, withPlaceholders(scope, names), parts);
  }

  private name(e: Apply, scope: Scope): boolean {
    // An instance with parameters has new definitions at each use, so `seen` would never end it.
    if (e.instance.some((step) => step.arguments.length > 0)) return false;
    const meaning = resolve(e, scope);
    switch (meaning?.kind) {
      case undefined:
        return e.name !== "\\cdot";
      case "variable":
        this.variables.add(meaning.index);
        return true;
      case "value":
      case "placeholder":
        return true;
      case "standard":
        return !isImpure(meaning.operator.name);
      case "definition":
        return this.definition(meaning.definition);
      case "alias":
        return this.expression(meaning.expression, meaning.scope);
      case "lazy":
        if (meaning.primed) return false;
        return this.isSeen(meaning) || this.expression(meaning.expression, meaning.scope);
      default:
        return false;
    }
  }
}
