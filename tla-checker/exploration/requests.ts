/** What a configuration asks for, as far as that shows whether a pass means anything. */
import { ACTION, dependence, STATE, TEMPORAL } from "../scopes/dependence.ts";
import type { ConfigName, ConfigValue, ModelConfig } from "../syntax/config.ts";
import { partsOfUnits, usesOf } from "../syntax/parts.ts";
import type { Expression, FindModule, Unit } from "../syntax/tree.ts";
import type { Goal } from "./temporal.ts";

export interface Requests {
  /** Why the configuration checks less than it seems to, as sentences without a full stop. */
  readonly gaps: readonly string[];
  /** Whether it is no mistake if this action never happens. */
  readonly mayNeverHappen: (action: string) => boolean;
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
): Requests {
  const levelOf = (named: ConfigName): number => {
    const { expression, scope } = goalOf(named);
    return dependence(expression, scope);
  };
  const { invariants, properties, postconditions, witnesses, constants, never } = config;
  const units = unitsOf(root, find);
  const isEmpty = [invariants, properties, postconditions, witnesses].flat().length === 0;
  const forgotten =
    isEmpty && config.checkDeadlock !== true ? unusedFormulas(units, config, levelOf) : [];
  const gaps = [
    ...invariants
      .filter((it) => levelOf(it) === 0)
      .map(({ name }) => `the invariant ${name} reads no variable`),
    ...properties
      .filter((it) => (levelOf(it) & TEMPORAL) === 0)
      .map(({ name }) => `the PROPERTY ${name} is only about initial states: make it an INVARIANT`),
    ...(forgotten.length === 0 ? [] : [forgottenGap(forgotten)]),
  ];
  // Such a constant usually turns a feature off, and with it any number of actions.
  const hasSwitch =
    constants.some(({ value }) => isOff(value)) ||
    config.replacements.some(({ replacement }) =>
      units.some((it) => it.kind === "operator" && it.name === replacement && isOff(it.body)),
    );
  // PlusCal adds `Terminating`, also to an algorithm that never ends.
  const excused = ["Terminating", ...never.map(({ name }) => name)];
  return { gaps, isEmpty, mayNeverHappen: (action) => hasSwitch || excused.includes(action) };
}

function forgottenGap(names: readonly string[]): string {
  const some = names.slice(0, 5).join(", ");
  return (
    `the configuration has no INVARIANT or PROPERTY, so nothing checks ${some}: ` +
    "add one, or ask for deadlocks alone with CHECK_DEADLOCK TRUE"
  );
}

/** Those of a module, and of all that it extends. */
function unitsOf(name: string, find: FindModule): readonly Unit[] {
  const { units = [], extends: parents = [] } = find(name) ?? {};
  return [...new Set([...units, ...parents.flatMap((it) => unitsOf(it.name, find))])];
}

/** The formulas over variables that nothing mentions, other than specifications. */
function unusedFormulas(
  units: readonly Unit[],
  config: ModelConfig,
  levelOf: (named: ConfigName) => number,
): readonly string[] {
  const { specification, init, next, view, alias, constraints } = config;
  const named = [specification, init, next, view, alias, ...constraints].map((it) => it?.name);
  const bodies = partsOfUnits(units).map(({ expression }) => expression);
  const isUnused = ({ name, parameters, local, body }: Definition): boolean =>
    parameters.length === 0 &&
    !local &&
    body.kind !== "tuple" &&
    !named.includes(name) &&
    bodies.every((it) => usesOf(name, it) === 0);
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

/** Whether it is 0, FALSE or the empty set. */
function isOff(it: ConfigValue | Expression): boolean {
  if (it.kind === "set") return it.elements.length === 0;
  if (it.kind === "apply") return it.name === "FALSE";
  return (it.kind === "number" || it.kind === "boolean") && !it.value;
}
