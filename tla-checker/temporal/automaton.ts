/**
 * A generalised Büchi automaton for a formula, with acceptance on transitions (Couvreur, 1999).
 * It reads steps. Its states are sets of obligations, unfolded by `[]F = F /\ next []F` and
 * `<>F = F \/ next <>F`. A run is accepted if it postpones no `<>F` for ever. A Streett
 * pair is not unfolded: once it is an obligation it stays one, and the cycle must satisfy it.
 *
 * Only the states and transitions that a search meets are built, and a condition is evaluated only
 * where the formula asks for it, from left to right.
 */
import { type Atom, isPropositional, type Ltl, partsOf, type StreettPair } from "./formula.ts";

/** The truth of an atom on a step. */
export type Valuation = (atom: Atom, step: number) => boolean;

export interface Transition {
  readonly id: number;
  readonly target: number;
  /** The `<>F` that this step leaves to later ones. */
  readonly postponed: ReadonlySet<Ltl>;
  /** The same for all transitions of a cycle. */
  readonly pairs: readonly StreettPair[];
}

/** One way to meet obligations now: those that it leaves to the next step. */
type Choice = ReadonlySet<Ltl>;

/** A decision tree that grows with the steps that are read. */
interface Decision {
  atom: Atom | null;
  ifTrue: Decision | null;
  ifFalse: Decision | null;
  transitions: readonly Transition[] | null;
}

/** The state without obligations: every continuation is accepted. */
export const FULFILLED = 0;
/** More choices than this, on one step, would take minutes to compare. */
const MAX_CHOICES = 4096;
const MET: Choice = new Set();

export class FormulaTooLarge extends Error {
  override readonly name = "FormulaTooLarge";
  override readonly message = `one step can begin a counterexample in over ${MAX_CHOICES} ways`;
}

export function isTrueOn(formula: Ltl, step: number, value: Valuation): boolean {
  if (formula.kind === "atom") return value(formula.atom, step) === formula.polarity;
  if (!("parts" in formula)) throw new Error("one step does not decide a temporal formula");
  const decisive = formula.kind === "or";
  for (const part of formula.parts) if (isTrueOn(part, step, value) === decisive) return decisive;
  return !decisive;
}

export class Automaton {
  readonly initial: number;
  readonly transitions: Transition[] = [];
  private readonly value: Valuation;
  private readonly ids = new Map<string, number>();
  private readonly obligations: (readonly Ltl[])[] = [];
  private readonly decisions: Decision[] = [];

  constructor(formula: Ltl, value: Valuation) {
    this.value = value;
    this.stateOf([]);
    this.initial = this.stateOf(partsOf(formula, "and"));
  }

  /** The transitions of `state` on `step`. */
  read(state: number, step: number): readonly Transition[] {
    let at = this.decisions[state] as Decision;
    while (at.atom !== null) at = (this.value(at.atom, step) ? at.ifTrue : at.ifFalse) as Decision;
    return at.transitions ?? this.learn(state, step);
  }

  /** Unfolds the obligations, and adds the conditions that this asks for to the decision tree. */
  private learn(state: number, step: number): readonly Transition[] {
    let at = this.decisions[state] as Decision;
    const asked = new Set<Atom>();
    const recording: Valuation = (atom) => {
      const isTrue = this.value(atom, step);
      if (asked.has(atom)) return isTrue;
      asked.add(atom);
      if (at.atom === null) Object.assign(at, { atom, ifTrue: undecided(), ifFalse: undecided() });
      at = (isTrue ? at.ifTrue : at.ifFalse) as Decision;
      return isTrue;
    };
    const choices = unfoldAll(this.obligations[state] as readonly Ltl[], step, recording);
    at.transitions = choices.map((later) => {
      const postponed = new Set([...later].filter(({ kind }) => kind === "eventually"));
      const pairs = [...later].filter((it) => it.kind === "pair");
      const target = this.after(later);
      const transition = { id: this.transitions.length, target, postponed, pairs };
      this.transitions.push(transition);
      return transition;
    });
    return at.transitions;
  }

  /** `[]F` unfolds F again at the next step, so F need not be remembered beside it. */
  private after(later: Choice): number {
    const all = [...later];
    const implied = new Set(all.map((it) => (it.kind === "always" ? it.operand : null)));
    return this.stateOf(all.filter((it) => !implied.has(it)).sort((a, b) => a.id - b.id));
  }

  private stateOf(obligations: readonly Ltl[]): number {
    const key = obligations.map(({ id }) => id).join();
    const known = this.ids.get(key);
    if (known !== undefined) return known;
    this.ids.set(key, this.obligations.length);
    this.decisions.push(undecided());
    return this.obligations.push(obligations) - 1;
  }
}

function undecided(): Decision {
  return { atom: null, ifTrue: null, ifFalse: null, transitions: null };
}

function unfold(formula: Ltl, step: number, value: Valuation): readonly Choice[] {
  if (isPropositional(formula)) return isTrueOn(formula, step, value) ? [MET] : [];
  if (formula.kind === "pair") return [new Set([formula])];
  if (formula.kind === "and") return unfoldAll(formula.parts, step, value);
  if (formula.kind === "or") {
    const choices: Choice[] = [];
    for (const part of formula.parts) {
      choices.push(...unfold(part, step, value));
      if (choices.some((later) => later.size === 0)) return [MET];
    }
    return weakest(choices);
  }
  if (!("operand" in formula)) throw new Error("an atom is propositional");
  const now = unfold(formula.operand, step, value);
  const later = new Set([formula]);
  if (formula.kind === "eventually") return weakest([...now, later]);
  return now.map((choice) => both(choice, later));
}

function unfoldAll(parts: readonly Ltl[], step: number, value: Valuation): readonly Choice[] {
  const common = new Set<Ltl>();
  const open: (readonly Choice[])[] = [];
  for (const part of parts) {
    const choices = unfold(part, step, value);
    if (choices.length === 0) return [];
    if (choices.length > 1) open.push(choices);
    else for (const obligation of choices[0] as Choice) common.add(obligation);
  }
  return open.reduce(
    (choices, others) => {
      if (choices.length * others.length > MAX_CHOICES) throw new FormulaTooLarge();
      return weakest(choices.flatMap((one) => others.map((other) => both(one, other))));
    },
    [common],
  );
}

function both(a: Choice, b: Choice): Choice {
  return new Set([...a, ...b]);
}

/** Without the choices that ask for all that another one does. */
function weakest(choices: readonly Choice[]): readonly Choice[] {
  let kept: Choice[] = [];
  for (const choice of choices) {
    if (kept.some((other) => isSubset(other, choice))) continue;
    kept = [...kept.filter((other) => !isSubset(choice, other)), choice];
  }
  return kept;
}

function isSubset(a: Choice, b: Choice): boolean {
  if (a.size > b.size) return false;
  for (const formula of a) if (!b.has(formula)) return false;
  return true;
}
