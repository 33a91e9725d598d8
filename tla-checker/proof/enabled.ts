/**
 * `ENABLED A`, for an action that gives each primed variable a value before it reads it. Then A is
 * enabled if and only if the guards of one of its cases hold for some parameters. So the
 * translation is exact, and may stand under a negation.
 */

import type { Expression } from "../syntax/tree.ts";
import { type Case, Cases, type Evaluation } from "./actions.ts";
import type { Env } from "./environment.ts";
import { OutsideSubset } from "./outside-subset.ts";
import { and, or, some, type Term } from "./term.ts";
import type { Translator } from "./translate.ts";

export function enabled(action: Expression, env: Env, translator: Translator): Term {
  const { cases } = casesUnderEnabled(action, env, translator);
  return or(...cases.map(({ parameters, guards }) => some(parameters, and(...guards))));
}

export function casesUnderEnabled(
  expression: Expression,
  { scope, now }: Env,
  translator: Translator,
): { readonly cases: readonly Case[]; readonly evaluations: readonly Evaluation[] } {
  // In an instantiated module, ENABLED binds that module's variables, not their substitutes.
  if (scope.instantiation !== null) throw new OutsideSubset("ENABLED in an instantiated module");
  const splitter = new Cases(translator, [], "enabled");
  const cases = splitter.of({ expression, scope }, now, "ENABLED");
  return { cases, evaluations: splitter.evaluations };
}
