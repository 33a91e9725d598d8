/** Why a case may take a premise. `graph.ts` checks each kind. */
import type { ALL_ASSUMPTIONS } from "../../spec/assumptions.ts";

type Assumption = keyof typeof ALL_ASSUMPTIONS;

/** A function or a definition of TLA+ with its file, or without one a sentence of the prover. */
export interface Name {
  readonly file: string | null;
  readonly name: string;
}

export type Ground =
  /** It is a goal of cases with `title` in theirs. With `as`, it is an instance of that goal. */
  | { readonly kind: "proved"; readonly title: string; readonly as: Name | null }
  /** It is an earlier goal of this case. */
  | { readonly kind: "above" }
  /** It is a goal of the base of this induction, and of a step. */
  | { readonly kind: "hypothesis"; readonly induction: string }
  /** A hypothesis about things of which there are none at first. Who makes one shows `as`. */
  | { readonly kind: "earlier"; readonly as: readonly Name[] }
  /** Another case with the same `split` takes the other side. */
  | { readonly kind: "side"; readonly split: string; readonly isTaken: boolean }
  /** It says what the fresh values of this case stand for. */
  | { readonly kind: "definition" }
  /** The rule of `induction/` grants it, and has made all that this needs a goal. */
  | { readonly kind: "rule"; readonly reason: string }
  /** The theorem is printed with this assumption. */
  | { readonly kind: "assumed"; readonly assumption: Assumption };

export function proved(title = "", as: Name | null = null): Ground {
  return { kind: "proved", title, as };
}

export const ABOVE: Ground = { kind: "above" };
export const DEFINITION: Ground = { kind: "definition" };
export const hypothesis = (induction: string): Ground => ({ kind: "hypothesis", induction });
export const earlier = (...as: readonly Name[]): Ground => ({ kind: "earlier", as });
export const side = (split: string, isTaken: boolean): Ground => ({ kind: "side", split, isTaken });
export const byRule = (reason: string): Ground => ({ kind: "rule", reason });
export const assumed = (assumption: Assumption): Ground => ({ kind: "assumed", assumption });

/** The goal for which the rule of `induction/` checks the whole induction. */
export const PROPERTIES = { file: "spec/induction/cluster.ts", name: "properties" };
export const BY_STATEMENT = proved("induction: ", PROPERTIES);

/** The induction of `spec/cluster/README.md`. */
export const RUN = "the events of a run";
export const BEFORE = hypothesis(RUN);
/** The titles of the kernel's cases of `step` are "EVENT to ROLE". */
export const BY_STEP = proved(" to ");
