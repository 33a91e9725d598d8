/** Model-checks a proved invariant on one instance: the evaluator does not use the translation. */

import { explore } from "../exploration/explore.ts";
import { loadModel } from "../exploration/model.ts";
import type { Modules } from "../load.ts";
import { type Limits, Preempted, preemptible } from "../preemption.ts";
import type { Linked } from "../scopes/link.ts";
import { emptyConfig, type ModelConfig } from "../syntax/config.ts";
import { type Module, TlaError } from "../syntax/tree.ts";
import { EvaluationError } from "../values/index.ts";
import type { Statement } from "./conditions.ts";

/** The model checker's verdict on the instance. */
export interface CrossCheck {
  readonly verdict: "agrees" | "incomplete" | "violated" | "not checked";
  readonly detail: string;
}

/** A proved module, and its configuration. */
export interface Instance {
  readonly modules: Modules;
  readonly linked: Linked;
  readonly statement: Statement;
  readonly readConfig: () => Promise<ModelConfig>;
  /** The user named Init or Next: they replace the behaviour that the configuration names. */
  readonly isBehaviourGiven: boolean;
}

const MAX_STATES = 100_000;
const MAX_SECONDS = 5;

/** Explores the instance within a budget, and within `limits`. */
export async function crossCheck(instance: Instance, limits: Limits): Promise<CrossCheck> {
  const { root, find } = instance.modules;
  const maxSeconds = Math.min(MAX_SECONDS, limits.maxSeconds ?? MAX_SECONDS);
  const budget = { ...limits, maxSeconds, maxStates: MAX_STATES };
  try {
    const config = configFor(instance, await instance.readConfig());
    const model = preemptible(budget, 0, () => loadModel(root, find, config));
    const { verdict, violation, distinct } = await explore(model, budget);
    if (violation === null) {
      return verdict === "exhausted"
        ? { verdict: "agrees", detail: `no violation in all ${distinct} reachable states` }
        : { verdict: "incomplete", detail: `no violation in the first ${distinct} states` };
    }
    const detail = violation.error?.message ?? `${violation.name} is violated`;
    if (violation.kind !== "invariant") return { verdict: "not checked", detail };
    const replaced = replacedDefinition(instance.linked, config);
    if (replaced === undefined) return { verdict: "violated", detail };
    return { verdict: "not checked", detail: `${detail}, but with another ${replaced}` };
  } catch (error) {
    if (![TlaError, EvaluationError, Preempted].some((kind) => error instanceof kind)) throw error;
    return { verdict: "not checked", detail: (error as Error).message };
  }
}

function configFor(
  { modules, statement, isBehaviourGiven }: Instance,
  config: ModelConfig,
): ModelConfig {
  const { at } = modules.find(modules.root) as Module;
  const named = (name: string) => ({ name, at });
  const { constants, replacements, constraints, actionConstraints, specification, init, next } =
    config;
  const behaviour =
    isBehaviourGiven || (specification ?? next) === null
      ? { init: named(statement.init), next: named(statement.next) }
      : { specification, init, next };
  return {
    ...emptyConfig(),
    ...behaviour,
    constants,
    replacements,
    constraints,
    actionConstraints,
    invariants: statement.invariants.map(named),
    checkDeadlock: false,
  };
}

/** With `Nat <- 0..3` the instance is of another module. A model value for a CHOOSE is harmless. */
function replacedDefinition({ scope }: Linked, config: ModelConfig): string | undefined {
  return [...config.constants, ...config.replacements].find(({ name }) => {
    const meaning = scope.lookup(name);
    if (meaning?.kind === "definition") return meaning.definition.body.kind !== "choose";
    return meaning?.kind === "standard";
  })?.name;
}
