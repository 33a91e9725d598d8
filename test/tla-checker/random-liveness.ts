/**
 * Random graphs with random temporal formulas, as TLA+ text and as functions on lassos. The
 * functions are the definitions of Specifying Systems §8, and share no code with the checker.
 */
import fc from "fast-check";

const STATES = 4;
const ACTIONS = 3;
/** Every lasso with at most so many states is tried. */
const LONGEST = 7;

const state = fc.nat(STATES - 1);
const states = fc.uniqueArray(state, { minLength: 1, maxLength: STATES - 1 });
const relation = fc.array(fc.tuple(state, state), { minLength: 1, maxLength: 4 });
/** Under a quantifier, `k` shifts sets and actions. */
const step = fc.record({ action: fc.nat(ACTIONS - 1), isCoarse: fc.nat(3).map((n) => n === 0) });
const withKind = (kinds, rest) => fc.record({ kind: fc.constantFrom(...kinds), ...rest });
const fair = withKind(["WF", "SF"], { step });

function formulas(depth) {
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

export const problems = fc.record({
  initial: fc.uniqueArray(state, { minLength: 1, maxLength: 2 }),
  actions: fc.array(relation, { minLength: ACTIONS, maxLength: ACTIONS }),
  /** Sometimes `Next` lacks the last action: then fairness need not be machine closed. */
  inNext: fc.constantFrom(ACTIONS, ACTIONS, ACTIONS, ACTIONS - 1),
  excluded: fc.constantFrom(STATES, STATES, STATES, STATES - 1),
  fairness: fc.array(assumption, { maxLength: 3 }),
  property: formulas(3),
});

const setText = (all) => `{${all.join(", ")}}`;

function text(f, k = "0", depth = 0) {
  const of = (g) => `(${text(g, k, depth)})`;
  const action = f.step && `A((${f.step.action} + ${k}) % ${ACTIONS})`;
  const v = f.step?.isCoarse ? "half" : "x";
  switch (f.kind) {
    case "in":
      return `(x + ${k}) % ${STATES} \\in ${setText(f.states)}`;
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
      return `${f.kind} k${depth} \\in 0..1 : ${text(f.a, `k${depth}`, depth + 1)}`;
    default:
      return f.b === undefined ? f.kind + of(f.a) : `${of(f.a)} ${f.kind} ${of(f.b)}`;
  }
}

/** The lines of the module, and its configuration. */
export function sourceOf({ initial, actions, inNext, excluded, fairness, property }) {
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

/** The truth of `f` at each position of the lasso `xs`, whose last state is followed by `loop`. */
function truths(f, lasso, actions, k) {
  const { xs, loop } = lasso;
  const of = (g, shift = k) => truths(g, lasso, actions, shift);
  const always = (p) => p.map((_, i) => p.slice(Math.min(i, loop)).every(Boolean));
  const eventually = (p) => p.map((_, i) => p.slice(Math.min(i, loop)).some(Boolean));
  const not = (p) => p.map((it) => !it);
  const or = (p, q) => p.map((it, i) => it || q[i]);
  const and = (p, q) => p.map((it, i) => it && q[i]);
  if (f.step !== undefined) {
    const pairs = actions[(f.step.action + k) % ACTIONS];
    const changes = (x, y) => (f.step.isCoarse ? x >> 1 !== y >> 1 : x !== y);
    const next = (i) => xs[i + 1] ?? xs[loop];
    const enabled = xs.map((x) => pairs.some(([a, b]) => a === x && changes(a, b)));
    const changed = xs.map((x, i) => changes(x, next(i)));
    const isStep = xs.map((x, i) => pairs.some(([a, b]) => a === x && b === next(i)));
    const taken = and(isStep, changed);
    const often = (p) => always(eventually(p));
    return {
      enabled: () => enabled,
      "always-step": () => always(or(isStep, not(changed))),
      "some-step": () => eventually(taken),
      WF: () => or(often(not(enabled)), often(taken)),
      SF: () => or(not(often(enabled)), often(taken)),
    }[f.kind]();
  }
  return {
    in: () => xs.map((x) => f.states.includes((x + k) % STATES)),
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
  }[f.kind]();
}

/** What the definitions say of one problem. */
export function oracleOf({ initial, actions, inNext, excluded, fairness, property }) {
  const pairs = actions.slice(0, inNext).flat();
  const isStep = (x, y) => y !== excluded && pairs.some(([a, b]) => a === x && b === y && a !== b);
  const isStart = (x) => x !== excluded && initial.includes(x);
  const closes = ({ xs, loop }) => loop === xs.length - 1 || isStep(xs.at(-1), xs[loop]);
  /** The lassos that begin with `xs`, and have at most `more` further states. */
  function* lassosFrom(xs, more = LONGEST - 1) {
    yield* xs.map((_, loop) => ({ xs, loop })).filter(closes);
    for (let y = 0; y < STATES && more > 0; y++) {
      if (isStep(xs.at(-1), y)) yield* lassosFrom([...xs, y], more - 1);
    }
  }
  return {
    lassosFrom,
    lassos: () => initial.filter(isStart).flatMap((x) => [...lassosFrom([x])]),
    isBehaviour: (lasso) =>
      lasso.xs.every((x, i) => (i === 0 ? isStart(x) : isStep(lasso.xs[i - 1], x))) &&
      closes(lasso),
    isFair: (lasso) => fairness.every((it) => truths(it, lasso, actions, 0)[0]),
    satisfies: (lasso) => truths(property, lasso, actions, 0)[0],
  };
}
