/** Compares the checker with the meaning of a random module, in each state and on each step. */
import { show, TlaError, type TlaModel, type TlaState } from "../../../tla-checker/index.ts";
import { inlineModel } from "../inline-model.ts";
import { around } from "./definitions.ts";
import { generate } from "./forms.ts";
import { Generator, type Site } from "./generator.ts";
import { ALL } from "./sorts.ts";
import {
  and,
  budget,
  defineAll,
  EMPTY,
  literal,
  MODEL,
  NO_STATE,
  OverBudget,
  type State,
  someState,
  type Term,
  VARIABLES,
  type Variable,
} from "./terms.ts";

const GOALS = [0, 1];
const STATES = 36;
const BUDGET = 10_000;

/** The module of a seed, with invariants and action properties that need not hold. */
export function randomProblem(seed: number) {
  const g = new Generator(seed);
  const module = { units: [], names: [] };
  const site: Site = {
    g,
    module,
    generate,
    locals: [],
    isFramed: false,
    depth: 2,
    type: "truth",
    now: ALL,
    next: 0,
    assigns: 0,
  };
  const actions = GOALS.map(() => generate({ ...site, assigns: ALL }));
  const invariants = GOALS.map(() => generate({ ...site, now: g.pick([ALL, g.some(ALL)]) }));
  const properties = GOALS.map(() => {
    const read = g.pick([ALL, ALL, g.some(ALL)]);
    return { read, action: generate({ ...site, now: read, next: read }) };
  });
  const any = literal(`x \\in 0..2 /\\ y \\in 0..2 /\\ s \\in {${g.notation.shown.join(", ")}}`, 1);
  const init = around(site, (inside) => and(any, generate({ ...inside, depth: 1 })));
  const { units }: Site["module"] = module;
  const lines = [
    ...g.modules,
    "VARIABLES x, y, s",
    ...units.map(({ text }) => text),
    `Init == (${any.text}) \\/ ${init.text}`,
    // The first stays one action, and the checker splits the second.
    `Next == (TRUE /\\ ${actions.map(({ text }) => text).join(") \\/ ")}`,
    ...invariants.map(({ text }, i) => `Inv${i} == ${text}`),
    ...properties.map(({ read, action }, i) => {
      const subscript = VARIABLES.filter((_, at) => (read >> at) & 1);
      return `Prop${i} == [][${action.text}]_<<${subscript.join(", ")}>>`;
    }),
  ].map(wrapped);
  const goals = GOALS.map((i) => `INVARIANT Inv${i} PROPERTY Prop${i}`);
  const config = `INIT Init NEXT Next ${goals.join(" ")}`;
  return { g, lines, config, init, actions, invariants, properties, env: defineAll(units, EMPTY) };
}

/** Long lines are hard to read, and slow to parse. */
function wrapped(line: string): string {
  return line.replace(/(.{60}\S*) /g, "$1\n  ");
}

type Problem = ReturnType<typeof randomProblem>;

/** What the checker may answer instead of a value. Any other error is a disagreement. */
const REFUSAL =
  /is read before it is assigned|is not supported|is RECURSIVE: it cannot prime|inside a prime/;

export interface Comparison {
  /** The formulas that were compared everywhere: `Init`, actions, invariants and properties. */
  readonly compared: number;
  /** Why each of the others was not. */
  readonly refusals: readonly string[];
  readonly disagreement: string | null;
}

export const FORMULAS = 1 + 3 * GOALS.length;

export async function compare(seed: number): Promise<Comparison> {
  const problem = randomProblem(seed);
  const refusals: string[] = [];
  let compared = 0;
  const refused = (error: unknown): void => {
    const isRefusal = error instanceof TlaError && REFUSAL.test(error.message);
    if (!isRefusal && !(error instanceof OverBudget)) throw error;
    refusals.push(error.message);
  };
  try {
    const checks = await inlineModel(problem.lines, problem.config)
      .then((model) => new Comparer(problem, model).checks())
      .catch(refused);
    for (const check of checks ?? []) {
      try {
        budget.left = BUDGET;
        check();
        compared += 1;
      } catch (error) {
        refused(error);
      }
    }
    return { compared, refusals, disagreement: null };
  } catch (error) {
    return { compared, refusals, disagreement: `${error}\n${problem.lines.join("\n")}` };
  }
}

/** Compares `count` modules. Most formulas must be compared, not refused. */
export async function expectAgreement(count: number, seed: number): Promise<void> {
  let total = 0;
  for (let i = 0; i < count; i++) {
    const { compared, disagreement } = await compare(seed * count + i);
    if (disagreement !== null) throw new Error(`module ${seed * count + i}: ${disagreement}`);
    total += compared;
  }
  if (total < 0.6 * count * FORMULAS) throw new Error(`only ${total} formulas were compared`);
}

/** A state, for the checker and for the oracle. */
interface Both {
  readonly ours: TlaState;
  readonly values: readonly number[];
  readonly state: State;
}

class Comparer {
  private readonly problem: Problem;
  private readonly model: TlaModel;
  /** All states, by their values. One that an action made replaces the initial one. */
  private readonly states = new Map<string, Both>();

  constructor(problem: Problem, model: TlaModel) {
    this.problem = problem;
    this.model = model;
    model.initialStates((state) => this.note(state) !== "" && this.states.size === STATES);
  }

  checks(): readonly (() => void)[] {
    return [
      () => this.initialStates(),
      ...GOALS.flatMap((i) => [
        () => this.successors(i),
        () => this.invariant(i),
        () => this.property(i),
      ]),
    ];
  }

  private note(ours: TlaState): string {
    const values = ours.map((it, i) =>
      i < 2 ? (it as number) : this.problem.g.notation.shown.indexOf(show(it)),
    );
    const state: State = (it) => it.mapping?.(state) ?? (values[MODEL.indexOf(it)] as number);
    this.states.set(values.join(""), { ours, values, state });
    return values.join("");
  }

  private holds(term: Term, now: State, next: State): boolean {
    return term.value(this.problem.env, now, next) === 1;
  }

  /** The first disjunct of `Init` gives all states, and the second some of them again. */
  private initialStates(): void {
    const found: string[] = [];
    this.model.initialStates((state) => found.push(this.note(state)) === 0);
    const expected = [...this.states].filter(([, it]) =>
      this.holds(this.problem.init, it.state, NO_STATE),
    );
    agree(
      "Init",
      [...new Set(found.slice(STATES))].sort().join(),
      expected
        .map(([key]) => key)
        .sort()
        .join(),
    );
  }

  private successors(index: number): void {
    const actions = this.model.actions.slice(index, index === 0 ? 1 : undefined);
    for (const [key, { ours, state }] of this.states) {
      const [found, expected] = [new Set<string>(), new Set<string>()];
      someState([], (next) => {
        if (this.holds(this.problem.actions[index] as Term, state, next))
          expected.add(MODEL.map((it: Variable) => next(it)).join(""));
        return false;
      });
      for (const action of actions) {
        action.successors(ours, (after) => found.add(this.note(after)).size === 0);
      }
      agree(`Action ${index} in ${key}`, [...found].sort().join(), [...expected].sort().join());
    }
  }

  /** Each state is checked alone, and after one in which the invariant holds. */
  private invariant(index: number): void {
    const { holds } = this.model.invariants[index] as TlaModel["invariants"][0];
    const good: TlaState[] = [];
    for (const [key, { ours, state }] of this.states) {
      const expected = this.holds(this.problem.invariants[index] as Term, state, NO_STATE);
      for (const before of [good.at(-1), this.problem.g.pick(good), null]) {
        agree(`Inv${index} in ${key}`, holds(ours, before ?? null), expected);
      }
      if (expected) good.push(ours);
    }
  }

  /** On a sample of all pairs of states, whether they are steps or not. */
  private property(index: number): void {
    const { holds } = this.model.stepGoals[index] as TlaModel["stepGoals"][0];
    const { read, action } = this.problem.properties[index] as Problem["properties"][0];
    const states = [...this.states.values()];
    for (const from of [...states, ...states]) {
      const to = this.problem.g.pick(states);
      const isSame = from.values.every((it, i) => !((read >> i) & 1) || it === to.values[i]);
      const what = `Prop${index} from ${from.values.join("")} to ${to.values.join("")}`;
      agree(what, holds(from.ours, to.ours), isSame || this.holds(action, from.state, to.state));
    }
  }
}

function agree<T>(what: string, found: T, expected: T): void {
  if (found !== expected)
    throw new Error(`${what}: the checker has ${found}, TLA+ has ${expected}`);
}
