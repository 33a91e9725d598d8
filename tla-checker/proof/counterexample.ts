/**
 * Finite instances of a verification condition, with quantifiers expanded. They yield either a
 * counterexample to induction, or an unsat core that shows which hypotheses matter.
 */

import type { Linked } from "../scopes/link.ts";
import { type Span, TlaError } from "../syntax/tree.ts";
import type { Value } from "../values/index.ts";
import {
  type Obligations,
  obligationsOf,
  type Statement,
  type VerificationCondition,
} from "./conditions.ts";
import type { State } from "./environment.ts";
import { isWithin, ModelDecoder, type Read } from "./model-decoder.ts";
import { OutsideSubset } from "./outside-subset.ts";
import { problemOf } from "./problem.ts";
import type { Answer, Solver } from "./solver.ts";
import { type Shape, type Symbolic, shapeOf } from "./symbolic.ts";
import { and, compare, integer, summand, type Term, variable } from "./term.ts";
import type { Sorts, Universe } from "./vocabulary.ts";

/** Names with their values, as a state of a trace has them. */
export type Assigned = readonly (readonly [name: string, value: Value])[];

/** A counterexample to induction; without `after`, a single state that violates the condition. */
export interface Counterexample {
  readonly world: Universe;
  readonly constants: Assigned;
  readonly before: Assigned;
  readonly after: Assigned | null;
  /** The action with its arguments; null for a single state. */
  readonly step: {
    readonly action: string;
    readonly given: readonly Value[];
    readonly at: Span;
  } | null;
}

/** From small to larger, since small counterexamples are easier to read. */
const UNIVERSES: readonly Universe[] = [
  { atoms: 2, numbers: 2 },
  { atoms: 2, numbers: 3 },
  { atoms: 2, numbers: 4 },
  { atoms: 3, numbers: 3 },
];

/** A module and the statement to prove. */
export interface ProofTask {
  readonly linked: Linked;
  readonly statement: Statement;
  readonly sorts: Sorts;
  /** Runs a long translation within the limits of the proof. */
  readonly limited?: <T>(work: () => T) => T;
}

/** An SMT query for each case of a condition; null if the universe is too large to expand. */
function queriesIn<T>(
  world: Universe,
  { linked, statement, sorts, limited = (work) => work() }: ProofTask,
  { action, goal }: VerificationCondition,
  question: (condition: VerificationCondition, obligations: Obligations) => T,
  withoutLemmas = false,
): readonly T[] | null {
  const isIt = (own: string, name: string) => own === action && name === goal.name;
  const wanted = Object.assign(isIt, { withoutLemmas });
  try {
    return limited(() => {
      const obligations = obligationsOf(linked, statement, sorts, world, wanted);
      return obligations.conditions.map((condition) => question(condition, obligations));
    });
  } catch (error) {
    // A RangeError: the text is longer than a string can be.
    if ([TlaError, OutsideSubset, RangeError].some((kind) => error instanceof kind)) return null;
    throw error;
  }
}

export async function findCounterexample(
  subject: ProofTask,
  condition: VerificationCondition,
  solver: Solver,
  steps: number,
): Promise<Counterexample | null> {
  for (const world of UNIVERSES) {
    const questions = queriesIn(world, subject, condition, counterexampleQuery, true);
    if (questions === null) break;
    for (const { problem, read } of questions) {
      const answer = await solver.check(problem, steps);
      if (answer.verdict === "sat") return read(answer);
    }
  }
  return null;
}

/** The unsat core of a condition in a small universe; null if unknown. */
export async function unsatCoreIn(
  subject: ProofTask,
  condition: VerificationCondition,
  solver: Solver,
  steps: number,
): Promise<readonly string[] | null> {
  const problems = queriesIn(UNIVERSES[0] as Universe, subject, condition, (each, obligations) =>
    problemOf(each, obligations, { also: [within(each, obligations)], withCore: true }),
  );
  if (problems === null) return null;
  const needed = new Set<string>();
  for (const problem of problems) {
    const answer = await solver.check(problem, steps);
    if (answer.verdict !== "unsat") return null;
    for (const name of answer.unsatCore) needed.add(name);
  }
  return [...needed];
}

/** The SMT query, and a decoder from its model to a counterexample. */
function counterexampleQuery(condition: VerificationCondition, obligations: Obligations) {
  const { vocabulary, now, shapes, variables } = obligations;
  const reader = new ModelDecoder(vocabulary);
  const { step, kind } = condition;
  const assigned = (state: State): (() => Assigned) => {
    const reads = variables.flatMap((name, i) => {
      const value = state.get(i);
      return value === undefined ? [] : [[name, reader.value(value, shapes[i] as Shape)] as const];
    });
    return () => reads.map(([name, read]) => [name, read()] as const);
  };
  const constants = obligations.constants.map(([name, value]): readonly [string, Read] => {
    reader.name(name, value);
    return [name, reader.value(value, shapeOf(value))];
  });
  const isStart = obligations.initial.some((each) => each === step);
  const before = assigned(step !== null && (isStart || kind === "definedness") ? step.next : now);
  const isStep = step !== null && !isStart && kind !== "definedness" && kind !== "action lemma";
  const after = isStep ? assigned(step.next) : null;
  const given = (step?.given ?? []).map((value) => reader.value(value, shapeOf(value)));
  const also = [within(condition, obligations)];
  const options = { withoutLemmas: true, also, asked: reader.asked };
  const read = (answer: Answer): Counterexample => {
    reader.answer(answer.values);
    const { universe } = vocabulary;
    return {
      world: universe as Universe,
      constants: constants.map(([name, read]) => [name, read()] as const),
      before: before(),
      after: after === null ? null : after(),
      step:
        step === null || isStart
          ? null
          : { action: step.action, given: given.map((read) => read()), at: step.at },
    };
  };
  return { problem: problemOf(condition, obligations, options), read };
}

/** Bounds every number in the condition to the universe. */
function within({ step }: VerificationCondition, obligations: Obligations): Term {
  const { vocabulary: c, now, shapes, constants } = obligations;
  const most = integer(c.universe?.numbers ?? 0);
  const parameters = (step?.parameters ?? []).flatMap((each) =>
    each.sort === "Int" ? [compare("<=", summand(variable(each)), most)] : [],
  );
  const ofState = (state: State) =>
    shapes.flatMap((shape, i) =>
      state.has(i) ? [isWithin(state.get(i) as Symbolic, shape, c)] : [],
    );
  const ofConstants = constants.map(([, value]) => isWithin(value, shapeOf(value), c));
  const next = step === null ? [] : ofState(step.next);
  return and(...parameters, ...ofConstants, ...ofState(now), ...next);
}
