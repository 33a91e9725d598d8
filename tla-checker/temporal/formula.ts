/**
 * Temporal formulas, and their negation normal form. Specifying Systems §8.1 to §8.6. Negation
 * stands only inside conditions, and `~>`, WF and SF are written with `[]` and `<>`.
 */
import type { TlaState } from "../evaluator/machine.ts";

/** `State` and `Step` are the types of its state predicates and actions. */
export type TemporalFormula<State, Step> =
  /** Holds in the first state. */
  | { readonly kind: "state"; readonly condition: State }
  /** `step`: holds for the first step. `steps`: for every step. */
  | { readonly kind: "step" | "steps"; readonly condition: Step }
  /** Holds for every suffix of the behaviour, or for some. */
  | { readonly kind: "always" | "eventually"; readonly demand: TemporalFormula<State, Step> }
  | { readonly kind: "and" | "or"; readonly parts: readonly TemporalFormula<State, Step>[] };

export interface StatePredicate {
  readonly holds: (state: TlaState, before: null) => boolean;
}

export interface StepPredicate {
  readonly holds: (before: TlaState, after: TlaState) => boolean;
}

export type CompiledFormula = TemporalFormula<StatePredicate, StepPredicate>;

/** A condition, shared by all formulas that have it, so that it is evaluated once. */
export type Atom =
  | { readonly id: number; readonly kind: "state"; readonly condition: StatePredicate }
  | { readonly id: number; readonly kind: "step"; readonly condition: StepPredicate };

/** A formula in normal form. Equal formulas of one `NormalForms` are the same object. */
export type Ltl = { readonly id: number } & (
  | { readonly kind: "atom"; readonly atom: Atom; readonly polarity: boolean }
  | { readonly kind: "always" | "eventually"; readonly operand: Ltl }
  | { readonly kind: "and" | "or"; readonly parts: readonly Ltl[] }
  | StreettPair
);

/** `<>[]stable \/ []<>recurring`, both propositional, as WF and SF are. No prefix matters to it. */
export interface StreettPair {
  readonly kind: "pair";
  readonly stable: Ltl;
  readonly recurring: Ltl;
}

export class NormalForms {
  private readonly atoms = new Map<StatePredicate | StepPredicate, Atom>();
  private readonly known = new Map<string, Ltl>();

  /** `formula`, or its negation if `polarity` is false. */
  of(formula: CompiledFormula, polarity: boolean): Ltl {
    switch (formula.kind) {
      case "state":
      case "step": {
        const { condition } = formula;
        const atom = this.atoms.get(condition) ?? ({ ...formula, id: this.atoms.size } as Atom);
        this.atoms.set(condition, atom);
        return this.intern(`${polarity} ${atom.id}`, (id) => ({
          id,
          kind: "atom",
          atom,
          polarity,
        }));
      }
      case "steps":
        return this.of({ kind: "always", demand: { ...formula, kind: "step" } }, polarity);
      case "always":
      case "eventually": {
        const isAlways = (formula.kind === "always") === polarity;
        return this.temporal(isAlways ? "always" : "eventually", this.of(formula.demand, polarity));
      }
      default: {
        const parts = formula.parts.map((part) => this.of(part, polarity));
        return this.joined((formula.kind === "and") === polarity ? "and" : "or", parts);
      }
    }
  }

  /** Flat, and in the order given: an earlier part may guard the evaluation of a later one. */
  joined(kind: "and" | "or", given: readonly Ltl[]): Ltl {
    const flat = [...new Set(given.flatMap((part) => partsOf(part, kind)))];
    const parts = kind === "or" ? this.withPairsMerged(flat) : flat;
    const decisive = parts.find(isConstant);
    if (decisive !== undefined) return decisive;
    if (parts.length === 1) return parts[0] as Ltl;
    return this.intern(`${kind} ${parts.map(({ id }) => id)}`, (id) => ({ id, kind, parts }));
  }

  /** `[]<>P \/ []<>Q` is `[]<>(P \/ Q)`. Two `<>[]` stay apart. */
  private withPairsMerged(disjuncts: readonly Ltl[]): readonly Ltl[] {
    const pairs = disjuncts.filter((it) => it.kind === "pair");
    if (pairs.length < 2) return disjuncts;
    const never = this.joined("or", []);
    const [first = never, ...others] = pairs.map((it) => it.stable).filter((it) => it !== never);
    const recurring = this.joined(
      "or",
      pairs.map((it) => it.recurring),
    );
    return [
      ...disjuncts.filter((it) => it.kind !== "pair"),
      this.pair(first, recurring),
      ...others.map((stable) => this.pair(stable, never)),
    ];
  }

  private pair(stable: Ltl, recurring: Ltl): Ltl {
    const key = `pair ${stable.id} ${recurring.id}`;
    return this.intern(key, (id) => ({ id, kind: "pair", stable, recurring }));
  }

  private temporal(kind: "always" | "eventually", operand: Ltl): Ltl {
    if (operand.kind === kind || isConstant(operand) || isAboutTheLimit(operand)) return operand;
    if ("operand" in operand && isPropositional(operand.operand)) {
      const [inner, never] = [operand.operand, this.joined("or", [])];
      return kind === "always" ? this.pair(never, inner) : this.pair(inner, never);
    }
    if ("parts" in operand && distributes(kind, operand.kind, operand.parts)) {
      const parts = operand.parts.map((part) => this.temporal(kind, part));
      return this.joined(operand.kind, parts);
    }
    return this.intern(`${kind} ${operand.id}`, (id) => ({ id, kind, operand }));
  }

  private intern(key: string, make: (id: number) => Ltl): Ltl {
    const formula = this.known.get(key) ?? make(this.known.size);
    this.known.set(key, formula);
    return formula;
  }
}

/** The conjuncts or the disjuncts of a formula. */
export function partsOf(formula: Ltl, kind: "and" | "or"): readonly Ltl[] {
  return formula.kind === kind ? formula.parts : [formula];
}

/**
 * Whether to move an operator inside a junction, which brings `[]<>` and `<>[]` to light:
 * `[](F /\ G) = []F /\ []G`, `[](<>F \/ <>G) = []<>F \/ []<>G`, and their duals.
 */
function distributes(
  kind: "always" | "eventually",
  junction: "and" | "or",
  parts: readonly Ltl[],
): boolean {
  if ((kind === "always") === (junction === "and")) return !parts.every(isPropositional);
  return parts.every((part) => isAboutTheLimit(part) || ("operand" in part && part.kind !== kind));
}

/** TRUE is the empty conjunction, and FALSE the empty disjunction. */
function isConstant(formula: Ltl): boolean {
  return "parts" in formula && formula.parts.length === 0;
}

/** Whether one step decides it. */
export function isPropositional(formula: Ltl): boolean {
  return formula.kind === "atom" || ("parts" in formula && formula.parts.every(isPropositional));
}

/** Whether it is made of `[]<>F` and `<>[]F`. No finite prefix matters to it then. */
function isAboutTheLimit(formula: Ltl): boolean {
  if ("parts" in formula) return formula.parts.every(isAboutTheLimit);
  return formula.kind === "pair" || ("operand" in formula && "operand" in formula.operand);
}
