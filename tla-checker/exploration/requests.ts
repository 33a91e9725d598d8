/** What a configuration asks for, as far as that shows whether a pass means anything. */
import { ACTION, dependence, STATE, TEMPORAL } from "../scopes/dependence.ts";
import type { ConfigName, ModelConfig } from "../syntax/config.ts";
import { childrenOf, closure, namesIn, Outline } from "../syntax/outline.ts";
import { partsOfUnits, usesOf } from "../syntax/parts.ts";
import type { FindModule, Unit } from "../syntax/tree.ts";
import { type Behaviour, explainedByConstants } from "./dead-actions.ts";
import {
  checksTypesOnly,
  constraintsWithoutBound,
  strayTexts,
  undoneAssignments,
} from "./slips.ts";
import type { Goal } from "./temporal.ts";

export interface Requests {
  /** Why the configuration checks less than it seems to, as sentences without a full stop. */
  readonly gaps: readonly string[];
  /** Those of `actions` for which it is a mistake if they never happen. */
  readonly unexplained: (actions: readonly string[]) => readonly string[];
  /** The formulas of the module that nothing uses. */
  readonly unchecked: readonly string[];
  /** Constraints that look like the invariant which the configuration lacks. */
  readonly assumed: readonly string[];
  /** Whether it asks for nothing but the absence of deadlocks and of failed assertions. */
  readonly isEmpty: boolean;
}

type GoalOf = (named: ConfigName) => Goal;
type Definition = Extract<Unit, { kind: "operator" }>;

export function requestsOf(
  root: string,
  find: FindModule,
  config: ModelConfig,
  goalOf: GoalOf,
  behaviour: Behaviour,
): Requests {
  const levelOf = (named: ConfigName): number => {
    const { expression, scope } = goalOf(named);
    return dependence(expression, scope);
  };
  const { invariants, properties, postconditions, witnesses, never } = config;
  const units = unitsOf(root, find);
  const isEmpty = [invariants, properties, postconditions, witnesses].flat().length === 0;
  const unchecked = unusedFormulas(units, config, levelOf);
  const isForgotten = isEmpty && config.checkDeadlock !== true && unchecked.length > 0;
  const outline = new Outline(root, find, config);
  const fixed = invariants.filter((it) => levelOf(it) === 0);
  const gaps = [
    ...(fixed.length === invariants.length + properties.length ? fixed : []).map(
      ({ name }) => `the invariant ${name} reads no variable`,
    ),
    ...properties
      .filter((it) => (levelOf(it) & TEMPORAL) === 0)
      .map(({ name }) => `the PROPERTY ${name} is only about initial states: make it an INVARIANT`),
    ...(isForgotten ? [forgottenGap(unchecked)] : []),
    ...strayTexts(outline, config, behaviour),
    ...undoneAssignments(outline, behaviour),
  ];
  // PlusCal adds `Terminating`, also to an algorithm that never ends.
  const excused = ["Terminating", ...never.map(({ name }) => name)];
  let isExplained: ((action: string) => boolean) | undefined;
  const unexplained = (actions: readonly string[]): readonly string[] =>
    actions.filter((it) => {
      if (excused.includes(it)) return false;
      isExplained ??= explainedByConstants(outline, config, behaviour);
      return !isExplained(it);
    });
  const isTypesOnly = invariants.length > 0 && checksTypesOnly(outline, config);
  const assumed = isTypesOnly ? constraintsWithoutBound(outline, config) : [];
  return { gaps, isEmpty, unchecked, assumed, unexplained };
}

function forgottenGap(names: readonly string[]): string {
  const some = names.slice(0, 5).join(", ");
  return (
    `the configuration has no INVARIANT or PROPERTY, so nothing checks ${some}: ` +
    "add one, or ask for deadlocks alone with CHECK_DEADLOCK TRUE"
  );
}

/** Those of a module, and of all that it extends. */
function unitsOf(name: string, find: FindModule, seen = new Set<string>()): readonly Unit[] {
  if (seen.has(name)) return [];
  seen.add(name);
  const { units = [], extends: parents = [] } = find(name) ?? {};
  return [...units, ...parents.flatMap((it) => unitsOf(it.name, find, seen))];
}

/** The formulas over variables that nothing mentions, other than specifications. */
function unusedFormulas(
  units: readonly Unit[],
  config: ModelConfig,
  levelOf: (named: ConfigName) => number,
): readonly string[] {
  const { specification, init, next, view, alias, constraints } = config;
  const named = [specification, init, next, view, alias, ...constraints].map((it) => it?.name);
  const { invariants, properties, postconditions, witnesses, replacements } = config;
  const asked = [
    ...[...invariants, ...properties, ...postconditions, ...witnesses].map(({ name }) => name),
    ...replacements.map(({ replacement }) => replacement),
  ];
  const bodies = partsOfUnits(units).map(({ expression }) => expression);
  const used = new Set(namesIn(closure(bodies, childrenOf)));
  const isUnused = ({ name, parameters, local, body }: Definition): boolean =>
    parameters.length === 0 &&
    !local &&
    body.kind !== "tuple" &&
    !named.includes(name) &&
    !asked.includes(name) &&
    !used.has(name);
  const isDemand = (unit: Definition): boolean => {
    const level = levelOf(unit);
    if ((level & TEMPORAL) === 0) return (level & (STATE | ACTION)) === STATE;
    return named.every((it) => it === undefined || usesOf(it, unit.body) === 0);
  };
  return units
    .filter((it) => it.kind === "operator")
    .filter((it) => isUnused(it) && isDemand(it))
    .map(({ name }) => name);
}
