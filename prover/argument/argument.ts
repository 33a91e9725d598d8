/**
 * The one place where a case of the proof takes a premise or sets a goal. A premise becomes facts
 * of the symbolic run, and a goal becomes conditions. Each is also recorded as a `Line`, which
 * `graph.ts` checks and `quorate prove --explain` prints.
 */

import { type Clause, clausesOf } from "../interpreter/clauses.ts";
import { and, implies, Term } from "../smt/terms.ts";
import type { Execution } from "../symbolic/execution.ts";
import { type Callable, Rec, rec, refuse, type Value } from "../symbolic/values.ts";
import type { Ground, Name } from "./grounds.ts";

/** A call of a function that gives a truth value, or a record of them. */
export interface Formula extends Name {
  readonly file: string;
  readonly args: readonly Value[];
  /** If it is absent, the function is looked up by its file and name. */
  readonly callable?: Callable;
}

/** A claim whose clauses have already been evaluated to SMT terms. */
export interface Sentence extends Name {
  readonly clauses: readonly Clause[];
  /** The arguments, if these are the clauses of a formula. */
  readonly args?: readonly Value[];
  /** As a premise, the sentence is stated for all paths, not only for the current one. */
  readonly isGlobal?: true;
}

export type Claim = Formula | Sentence;

export interface Premise {
  readonly claim: Claim;
  readonly grounds: readonly [Ground, ...Ground[]];
}

export interface GoalOptions {
  /** Premises of this goal alone. */
  readonly from?: readonly Premise[];
  /** An antecedent: the goal becomes "`when` implies the claim". */
  readonly when?: Claim;
  /** The name of the induction whose base case this goal is. */
  readonly baseOf?: string;
  /** Makes each conjunct a condition with this label. Small conditions solve more reliably. */
  readonly inParts?: string;
}

/** The record of a premise or a goal, as plain data. A goal is a line without grounds. */
export interface Line extends Name {
  readonly grounds: readonly Ground[];
  /** The names of the formula's arguments. Null if the case has built the terms itself. */
  readonly args: readonly string[] | null;
  readonly clauses: readonly string[];
  /** The conditions under which it is stated. */
  readonly where: readonly string[];
  readonly baseOf: string | null;
}

export const IS_DEFINED = "is defined";
const NAMES = new WeakMap<object, string>();

/** Sets the name under which `value` appears in `Line.args`. */
export function named<T extends Value>(name: string, value: T): T {
  if (value instanceof Object && !(value instanceof Term)) NAMES.set(value, name);
  return value;
}

function wordFor(value: Value): string {
  if (value instanceof Term) return value.args.length === 0 ? `${value.data}` : "_";
  return value instanceof Object ? (NAMES.get(value) ?? "_") : `${value}`;
}

export function sentence(words: string, holds: Term, label = words): Sentence {
  return { file: null, name: words, clauses: [[label, holds]] };
}

/** A premise that a case has built into its fresh values, so that it needs no fact. */
export const builtIn = (words: string): Sentence => ({ file: null, name: words, clauses: [] });

export const by = (claim: Claim, ...grounds: Premise["grounds"]): Premise => ({ claim, grounds });

export const conjunction = ({ clauses }: Sentence): Term => and(...clauses.map(([, it]) => it));

export class Argument {
  readonly #run: Execution;
  readonly #find: (file: string, name: string) => Callable;
  /** Keyed by their JSON to drop duplicates: cases repeat lines for each kind of effect. */
  readonly #lines = new Map<string, Line>();
  readonly #where: string[] = [];

  constructor(run: Execution, find: (file: string, name: string) => Callable) {
    this.#run = run;
    this.#find = find;
  }

  /** The lines in the order in which they were stated. A goal may use all premises before it. */
  get lines(): readonly Line[] {
    return [...this.#lines.values()];
  }

  /** Takes a premise for all later goals. */
  given(claim: Claim, ...grounds: Premise["grounds"]): void {
    const { clauses, isGlobal } = this.#premise({ claim, grounds });
    for (const [label, holds] of clauses) {
      if (isGlobal) this.#run.state(holds, label);
      else this.#run.assume(holds, label);
    }
  }

  /** Sets a goal, and returns it so that it can be a later premise with the ground `ABOVE`. */
  show(claim: Claim, { from = [], when, baseOf, inParts }: GoalOptions = {}): Sentence {
    const goal = this.evaluate(claim, "claim");
    const antecedents = when === undefined ? [] : [this.evaluate(when)];
    const premise = and(
      ...[...from.map((it) => this.#premise(it)), ...antecedents].map(conjunction),
    );
    for (const [label, holds] of conditionsOf(goal, inParts))
      this.#run.require(implies(premise, holds), label);
    this.#record(goal, [], antecedents, baseOf);
    const clauses = goal.clauses
      .filter(([label]) => label !== IS_DEFINED)
      .map(([label, holds]): Clause => [label, implies(premise, holds)]);
    return { ...goal, clauses };
  }

  /** The premises and goals of `work` are stated only where `when` holds. */
  where(when: Claim, work: () => void): void {
    const run = this.#run;
    const toItsEnd = (): Value =>
      (run.attempt(() => void work()) ?? refuse("a case that ends early")).value;
    const holds = conjunction(this.evaluate(when));
    this.#where.push(when.name);
    run.branch(holds, toItsEnd, () => undefined);
    this.#where.pop();
  }

  /**
   * Evaluates a claim without assuming or requiring it. In the mode `claim`, a formula gets a last
   * clause, which says that the others are defined.
   */
  evaluate(claim: Claim, mode: "claim" | "assumption" = "assumption"): Sentence {
    if ("clauses" in claim) return claim;
    const { file, name, args, callable = this.#find(file, name) } = claim;
    const { clauses, isDefined } = clausesOf(this.#run, mode, () => {
      const result = callable(...args);
      return result instanceof Rec ? result : rec({ [name]: result });
    });
    const last: Clause[] = mode === "claim" ? [[IS_DEFINED, isDefined]] : [];
    return { file, name, args, clauses: [...clauses, ...last] };
  }

  #premise({ claim, grounds }: Premise): Sentence {
    const evaluated = this.evaluate(claim);
    this.#record(evaluated, grounds, []);
    return evaluated;
  }

  #record(it: Sentence, grounds: Line["grounds"], when: readonly Name[], baseOf?: string): void {
    // The run discards all of a trial.
    if (this.#run.isInTrial) return;
    const labels = it.args === undefined ? [] : it.clauses.map(([label]) => label);
    const line: Line = {
      file: it.file,
      name: it.name,
      grounds,
      args: it.args?.map(wordFor) ?? null,
      clauses: labels.filter((label) => label !== it.name && label !== IS_DEFINED),
      where: [...this.#where, ...when.map(({ name }) => name)],
      baseOf: baseOf ?? null,
    };
    // A goal that is repeated after a further premise is a new line, since it may use that premise.
    const premises = grounds.length > 0 ? 0 : this.lines.filter(isPremise).length;
    this.#lines.set(JSON.stringify([line, premises]), line);
  }
}

export const isPremise = ({ grounds }: Pick<Line, "grounds">): boolean => grounds.length > 0;

function conditionsOf(goal: Sentence, inParts: string | undefined): readonly Clause[] {
  const { name, args, clauses } = goal;
  if (inParts !== undefined) {
    const whole = conjunction(goal);
    return (whole.op === "and" ? whole.args : [whole]).map((it) => [inParts, it]);
  }
  if (args === undefined) return clauses;
  return clauses.map(([label, holds]) => [label === name ? name : `${name} ${label}`, holds]);
}
