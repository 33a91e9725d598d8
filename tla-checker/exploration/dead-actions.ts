/** Whether the values of the constants can explain that an action is never enabled. */
import type { ConfigValue, ModelConfig } from "../syntax/config.ts";
import { childrenOf, closure, namesIn, type Outline } from "../syntax/outline.ts";
import { boundNames } from "../syntax/parts.ts";
import type { Expression } from "../syntax/tree.ts";

/** The parts of a specification. */
export interface Behaviour {
  readonly init: readonly Expression[];
  readonly next: readonly Expression[];
  readonly constraints: readonly Expression[];
}

/** A disjunct of the next-state relation. */
interface Step {
  /** The definitions that lead to it, and the sets and arguments on that way. */
  readonly names: readonly string[];
  readonly ranges: readonly Expression[];
  readonly arguments: readonly Expression[];
  readonly way: readonly Expression[];
  readonly conjuncts: readonly Expression[];
}

/** Expressions that decide which values some variables get. */
interface Source {
  readonly step?: Step;
  readonly variables: readonly string[];
  readonly reads: readonly string[];
  readonly expressions: readonly Expression[];
}

const START: Step = { names: [], ranges: [], arguments: [], way: [], conjuncts: [] };

/**
 * An action depends on the constants of its guard, and on those that decide the values of the
 * variables that it reads. One of these explains it in three cases:
 * - It is a switch, or as small as can be.
 * - Only the guard has it, or only the variables. Raising a bound that both have moves both.
 * - The guard counts, and a quantifier ranges over the constant.
 */
export function explainedByConstants(
  outline: Outline,
  config: ModelConfig,
  { init, next, constraints }: Behaviour,
): (action: string) => boolean {
  const settings = settingsOf(outline, config);
  const steps = next.flatMap((it) => stepsOf(outline, it, START));
  const sources: readonly Source[] = [
    ...[...init, ...constraints]
      .flatMap((it) => outline.conjunctsOf(it))
      .map((it) => ({ variables: outline.variablesIn([it]), expressions: [it] }))
      .map((it) => ({ ...it, reads: it.variables })),
    ...steps.flatMap((step) => sourcesIn(outline, step)),
  ];
  const settingsIn = (expressions: readonly Expression[], children = partsRead) =>
    namesIn(outline.within(expressions, children)).filter((it) => settings.has(it));
  const isExplained = (step: Step): boolean => {
    const guard = [...step.arguments, ...step.conjuncts.filter((it) => !isAssignment(it))];
    const foreign = sources.filter((it) => it.step?.names.at(-1) !== step.names.at(-1));
    const sourcesOf = (variable: string): readonly Source[] =>
      foreign.filter(({ variables }) => variables.includes(variable));
    const read = closure(outline.variablesIn([...guard, ...step.ranges], partsRead), (variable) =>
      sourcesOf(variable).flatMap(({ reads }) => reads),
    );
    const found = [...new Set(read.flatMap(sourcesOf))];
    const behind = found.flatMap(({ expressions }) => expressions);
    const ranges = [step, ...found.map((it) => it.step)].flatMap((it) => it?.ranges ?? []);
    const all = settingsIn([...guard, ...behind, ...ranges]);
    if (all.some((it) => settings.get(it) === "small")) return true;
    const [own, others] = [settingsIn(guard, outsideRanges), settingsIn(behind, outsideRanges)];
    const isCounting = counts(outline, guard, step);
    return all.some((it) =>
      own.includes(it) ? !others.includes(it) : others.includes(it) || isCounting,
    );
  };
  return (action) => {
    const name = action.split("!").at(-1) as string;
    return steps.filter(({ names }) => names.includes(name)).some(isExplained);
  };
}

/** The constants, and the definitions that serve as such: `N == 3`. */
function settingsOf(outline: Outline, config: ModelConfig): ReadonlyMap<string, "small" | "large"> {
  const isSetting = (it: Expression): boolean =>
    it.kind === "number" || (it.kind === "set" && it.elements.length <= 1) || isBoolean(it);
  const replacing = config.replacements.map(({ replacement }) => replacement);
  const defined = outline.units
    .filter((it) => it.kind === "operator")
    .filter(({ name, body }) => replacing.includes(name) || isSetting(body))
    .map(({ name, body }) => ({ name, value: body }));
  // `Nil = Nil` only names a value.
  const given = config.constants.filter(
    ({ name, value }) => value.kind !== "model-value" || value.name !== name,
  );
  return new Map([...defined, ...given].map((it) => [it.name, sizeOf(it.value)]));
}

function isBoolean(it: Expression): boolean {
  return it.kind === "apply" && ["TRUE", "FALSE"].includes(it.name);
}

function sizeOf(it: ConfigValue | Expression): "small" | "large" {
  if (it.kind === "set") return it.elements.length <= 1 ? "small" : "large";
  if (it.kind === "number") return it.value <= 1 ? "small" : "large";
  if (it.kind === "apply") return isBoolean(it) ? "small" : "large";
  return ["boolean", "string", "model-value"].includes(it.kind) ? "small" : "large";
}

function stepsOf(outline: Outline, e: Expression, step: Step): readonly Step[] {
  if (e.kind === "or") return e.operands.flatMap((it) => stepsOf(outline, it, step));
  if (e.kind === "exists") {
    const ranges = [...step.ranges, ...e.bounds.map(({ set }) => set)];
    return stepsOf(outline, e.body, { ...step, ranges });
  }
  const all = outline.bodiesOf(e).filter((it) => !step.way.includes(it));
  // A module and its instances often use the same names for their actions.
  const near = all.filter(({ at }) => at.file === e.at.file);
  const bodies = near.length > 0 ? near : all;
  if (e.kind !== "apply" || bodies.length === 0) {
    return [{ ...step, conjuncts: outline.conjunctsOf(e).filter((it) => !prints(it)) }];
  }
  return bodies.flatMap((body) =>
    stepsOf(outline, body, {
      ...step,
      names: [...step.names, e.name],
      arguments: [...step.arguments, ...childrenOf(e)],
      way: [...step.way, body],
    }),
  );
}

function sourcesIn(outline: Outline, step: Step): readonly Source[] {
  const written = step.conjuncts.map((conjunct) => {
    const primed = outline.within([conjunct], partsRead).filter(({ kind }) => kind === "prime");
    return { conjunct, variables: outline.variablesIn(primed) };
  });
  const guard = written.filter((it) => it.variables.length === 0).map((it) => it.conjunct);
  const changing = step.ranges.filter((it) => outline.variablesIn([it]).length > 0);
  return written
    .filter(({ variables }) => variables.length > 0)
    .map(({ conjunct, variables }) => {
      const expressions = [conjunct, ...guard, ...step.arguments, ...changing];
      return { step, variables, expressions, reads: outline.variablesIn(expressions, partsRead) };
    });
}

/** Whether it is like `IF Debug THEN PrintT(x) ELSE TRUE`, which decides nothing. */
function prints(e: Expression): boolean {
  const parts = closure([e], childrenOf);
  return namesIn(parts).includes("PrintT") && parts.every(({ kind }) => kind !== "prime");
}

function isAssignment(e: Expression): boolean {
  return e.kind === "apply" && e.name === "=" && e.arguments[0]?.kind === "prime";
}

function partsRead(e: Expression): readonly Expression[] {
  return e.kind === "unchanged" ? [] : childrenOf(e);
}

function outsideRanges(e: Expression): readonly Expression[] {
  const ranges = "bounds" in e ? e.bounds.map(({ set }) => set) : [];
  return partsRead(e).filter((it) => !ranges.includes(it));
}

/** Whether the guard may need more elements than a set has: it has a number, or picks three. */
function counts(outline: Outline, guard: readonly Expression[], step: Step): boolean {
  const parts = outline.within(guard, outsideRanges);
  const picked = [...step.way, ...parts].flatMap((it) =>
    it.kind === "exists" ? boundNames(it.bounds) : [],
  );
  const isMany = (it: Expression): boolean => it.kind === "number" && it.value > 1;
  return new Set(picked).size > 2 || parts.some(isMany) || namesIn(parts).includes("Cardinality");
}
