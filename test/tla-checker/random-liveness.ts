/**
 * Random graphs with random temporal formulas, as TLA+ text and as functions on lassos. The
 * functions are the definitions of Specifying Systems §8, and share no code with the checker.
 */
import * as fc from "fast-check";

const STATES = 4;
const ACTIONS = 3;
/** Every lasso with at most so many states is tried. */
const LONGEST = 7;

/** An operator with the operands that it needs. */
interface Formula {
  readonly kind: string;
  readonly states?: readonly number[];
  /** `isCoarse`: the subscript is not the variable, but its half. */
  readonly step?: { readonly action: number; readonly isCoarse: boolean };
  readonly a?: Formula;
  readonly b?: Formula;
}

type Relation = readonly (readonly [number, number])[];

export interface Problem {
  readonly initial: readonly number[];
  readonly actions: readonly Relation[];
  /** `Next` has the first so many actions. Fairness to another need not be machine closed. */
  readonly inNext: number;
  /** The state that the constraint excludes. */
  readonly excluded: number;
  readonly fairness: readonly Formula[];
  readonly property: Formula;
}

/** The last state of `xs` is followed by the one at `loop`. */
interface Lasso {
  readonly xs: readonly number[];
  readonly loop: number;
}

type Truths = readonly boolean[];

const state = fc.nat(STATES - 1);
const states = fc.uniqueArray(state, { minLength: 1, maxLength: STATES - 1 });
const relation = fc.array(fc.tuple(state, state), { minLength: 1, maxLength: 4 });
/** Under a quantifier, `k` shifts sets and actions. */
const step = fc.record({ action: fc.nat(ACTIONS - 1), isCoarse: fc.nat(3).map((n) => n === 0) });
const withKind = (kinds: readonly string[], rest: object): fc.Arbitrary<Formula> =>
  fc.record({ kind: fc.constantFrom(...kinds), ...rest });
const fair = withKind(["WF", "SF"], { step });

function formulas(depth: number): fc.Arbitrary<Formula> {
  const leaf = fc.oneof(
    { weight: 5, arbitrary: withKind(["in"], { states }) },
    withKind(["enabled", "always-step", "some-step"], { step }),
    fair,
  );
  if (depth === 0) return leaf;
  const inner = formulas(depth - 1);
  return fc.oneof(
    leaf,
    { weight: 3, arbitrary: withKind(["[]", "<>", "[]<>", "<>[]", "~"], { a: inner }) },
    { weight: 3, arbitrary: withKind(["/\\", "\\/", "=>", "~>", "<=>"], { a: inner, b: inner }) },
    withKind(["\\A", "\\E"], { a: inner }),
  );
}

const assumption = fc.oneof(
  { weight: 6, arbitrary: fair },
  withKind(["\\A"], { a: fair }),
  withKind(["<>", "[]<>"], { a: formulas(1) }),
);

export const problems: fc.Arbitrary<Problem> = fc.record({
  initial: fc.uniqueArray(state, { minLength: 1, maxLength: 2 }),
  actions: fc.array(relation, { minLength: ACTIONS, maxLength: ACTIONS }),
  inNext: fc.constantFrom(ACTIONS, ACTIONS, ACTIONS, ACTIONS - 1),
  excluded: fc.constantFrom(STATES, STATES, STATES, STATES - 1),
  fairness: fc.array(assumption, { maxLength: 3 }),
  property: formulas(3),
});

const setText = (all: readonly unknown[]) => `{${all.join(", ")}}`;

function text(f: Formula, k = "0", depth = 0): string {
  const of = (g?: Formula) => `(${text(g as Formula, k, depth)})`;
  const action = f.step && `A((${f.step.action} + ${k}) % ${ACTIONS})`;
  const v = f.step?.isCoarse ? "half" : "x";
  switch (f.kind) {
    case "in":
      return `(x + ${k}) % ${STATES} \\in ${setText(f.states ?? [])}`;
    case "enabled":
      return `ENABLED <<${action}>>_${v}`;
    case "always-step":
      return `[][${action}]_${v}`;
    case "some-step":
      return `<><<${action}>>_${v}`;
    case "WF":
    case "SF":
      return `${f.kind}_${v}(${action})`;
    case "\\A":
    case "\\E":
      return `${f.kind} k${depth} \\in 0..1 : ${text(f.a as Formula, `k${depth}`, depth + 1)}`;
    default:
      return f.b === undefined ? f.kind + of(f.a) : `${of(f.a)} ${f.kind} ${of(f.b)}`;
  }
}

/** The lines of the module, and its configuration. */
export function sourceOf({ initial, actions, inNext, excluded, fairness, property }: Problem) {
  const relations = actions.map((pairs) => setText(pairs.map((pair) => `<<${pair}>>`)));
  const assumed = fairness.map((it) => ` /\\ (${text(it)})`).join("");
  const lines = [
    "VARIABLE x",
    "half == x \\div 2",
    `A(i) == \\E p \\in <<${relations.join(", ")}>>[i + 1] : x = p[1] /\\ x' = p[2]`,
    `Spec == x \\in ${setText(initial)} /\\ [][\\E i \\in 0..${inNext - 1} : A(i)]_x${assumed}`,
    `Inside == x # ${excluded}`,
    `P == ${text(property)}`,
  ];
  return { lines, config: "SPECIFICATION Spec CONSTRAINT Inside PROPERTY P CHECK_DEADLOCK FALSE" };
}

/** The truth of `f` at each position of the lasso. */
function truths(f: Formula, lasso: Lasso, actions: Problem["actions"], k: number): Truths {
  const { xs, loop } = lasso;
  const of = (g?: Formula, shift = k) => truths(g as Formula, lasso, actions, shift);
  const always = (p: Truths) => p.map((_, i) => p.slice(Math.min(i, loop)).every(Boolean));
  const eventually = (p: Truths) => p.map((_, i) => p.slice(Math.min(i, loop)).some(Boolean));
  const not = (p: Truths) => p.map((it) => !it);
  const or = (p: Truths, q: Truths) => p.map((it, i) => it || q[i] === true);
  const and = (p: Truths, q: Truths) => p.map((it, i) => it && q[i] === true);
  const byKind = (cases: Record<string, () => Truths>) => (cases[f.kind] as () => Truths)();
  if (f.step !== undefined) {
    const { action, isCoarse } = f.step;
    const pairs = actions[(action + k) % ACTIONS] as Relation;
    const changes = (x: number, y: number) => (isCoarse ? x >> 1 !== y >> 1 : x !== y);
    const next = (i: number) => (xs[i + 1] ?? xs[loop]) as number;
    const enabled = xs.map((x) => pairs.some(([a, b]) => a === x && changes(a, b)));
    const changed = xs.map((x, i) => changes(x, next(i)));
    const isStep = xs.map((x, i) => pairs.some(([a, b]) => a === x && b === next(i)));
    const taken = and(isStep, changed);
    const often = (p: Truths) => always(eventually(p));
    return byKind({
      enabled: () => enabled,
      "always-step": () => always(or(isStep, not(changed))),
      "some-step": () => eventually(taken),
      WF: () => or(often(not(enabled)), often(taken)),
      SF: () => or(not(often(enabled)), often(taken)),
    });
  }
  return byKind({
    in: () => xs.map((x) => (f.states ?? []).includes((x + k) % STATES)),
    "[]": () => always(of(f.a)),
    "<>": () => eventually(of(f.a)),
    "[]<>": () => always(eventually(of(f.a))),
    "<>[]": () => eventually(always(of(f.a))),
    "~": () => not(of(f.a)),
    "/\\": () => and(of(f.a), of(f.b)),
    "\\/": () => or(of(f.a), of(f.b)),
    "=>": () => or(not(of(f.a)), of(f.b)),
    "~>": () => always(or(not(of(f.a)), eventually(of(f.b)))),
    "<=>": () => or(and(of(f.a), of(f.b)), not(or(of(f.a), of(f.b)))),
    "\\A": () => and(of(f.a, 0), of(f.a, 1)),
    "\\E": () => or(of(f.a, 0), of(f.a, 1)),
  });
}

/** What the definitions say of one problem. */
export function oracleOf({ initial, actions, inNext, excluded, fairness, property }: Problem) {
  const pairs = actions.slice(0, inNext).flat();
  const isStep = (x?: number, y?: number) =>
    y !== excluded && pairs.some(([a, b]) => a === x && b === y && a !== b);
  const isStart = (x: number) => x !== excluded && initial.includes(x);
  const closes = ({ xs, loop }: Lasso) => loop === xs.length - 1 || isStep(xs.at(-1), xs[loop]);
  /** The lassos that begin with `xs`, and have at most `more` further states. */
  function* lassosFrom(xs: readonly number[], more = LONGEST - 1): Generator<Lasso> {
    yield* xs.map((_, loop) => ({ xs, loop })).filter(closes);
    for (let y = 0; y < STATES && more > 0; y++) {
      if (isStep(xs.at(-1), y)) yield* lassosFrom([...xs, y], more - 1);
    }
  }
  return {
    lassosFrom,
    lassos: () => initial.filter(isStart).flatMap((x) => [...lassosFrom([x])]),
    isBehaviour: (lasso: Lasso) =>
      lasso.xs.every((x, i) => (i === 0 ? isStart(x) : isStep(lasso.xs[i - 1], x))) &&
      closes(lasso),
    isFair: (lasso: Lasso) => fairness.every((it) => truths(it, lasso, actions, 0)[0]),
    satisfies: (lasso: Lasso) => truths(property, lasso, actions, 0)[0],
  };
}
