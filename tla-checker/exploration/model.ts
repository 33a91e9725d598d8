/**
 * A TLA+ model, ready to run: a module with what its configuration assigns and asks for.
 * Specifying Systems §14 (what TLC can handle and how a configuration is written).
 */

import { compileAction } from "../evaluator/context.ts";
import {
  type BranchOrder,
  type CompiledAction,
  Machine,
  type TlaState,
} from "../evaluator/machine.ts";
import { ACTION, dependence, TEMPORAL } from "../scopes/dependence.ts";
import { type Frame, Routine } from "../scopes/frames.ts";
import { link } from "../scopes/link.ts";
import type { Linker } from "../scopes/linker.ts";
import type { Scope } from "../scopes/scope.ts";
import { run } from "../standard/index.ts";
import type { ConfigName, ModelConfig } from "../syntax/config.ts";
import { mentionOf } from "../syntax/outline.ts";
import { type Expression, type FindModule, type Span, TlaError } from "../syntax/tree.ts";
import type { Value } from "../values/index.ts";
import type { Behaviour } from "./dead-actions.ts";
import {
  type Fingerprint,
  fingerprinting,
  orbitFingerprinting,
  permutationsIn,
} from "./fingerprint.ts";
import { restrictedStarts } from "./first-state.ts";
import { GoalCompiler, isEvaluationError } from "./goals.ts";
import { formulaContext, propertiesOf, type TlaProperties } from "./properties.ts";
import { readsOf } from "./read-set.ts";
import { type Requests, requestsOf } from "./requests.ts";
import { type ActionName, splitAction } from "./split.ts";
import { type Formula, type Goal, safetyPart } from "./temporal.ts";
import type { Witness } from "./witnesses.ts";

/** The name of an unnamed action, as in TLC's traces. */
export const UNNAMED = "Action";

/** A named part of the next-state relation. */
export interface TlaAction extends ActionName {
  /** The source location of the action's body. */
  readonly body: Span;
  /**
   * Calls `visit` for every successor until it returns true, in TLC's order unless `order` is
   * given. Only with an `order` may `visit` evaluate goals.
   */
  readonly successors: (
    state: TlaState,
    visit: (after: TlaState) => boolean,
    order?: BranchOrder,
  ) => boolean;
}

export interface ModelOptions {
  /** Check only the safety part of properties, and report what is left out. */
  readonly withoutLiveness?: boolean;
}

/** See `loadModel`. */
export interface TlaModel extends TlaProperties {
  readonly module: string;
  readonly variables: readonly string[];
  readonly actions: readonly TlaAction[];
  readonly initialStates: (visit: (state: TlaState) => boolean) => void;
  readonly assumptions: readonly { readonly name: string; readonly holds: () => boolean }[];
  /** Evaluated after every state was visited. */
  readonly postconditions: readonly { readonly name: string; readonly holds: () => boolean }[];
  /** Situations that a check must reach: `_POSSIBLE` in the configuration. */
  readonly witnesses?: readonly Witness[];
  /** Whether `after` satisfies the constraints; `before` is null for an initial state. */
  readonly isInside: (before: TlaState | null, after: TlaState) => boolean;
  /** The fingerprint of the state's VIEW, least under its SYMMETRY. */
  readonly fingerprint: (state: TlaState) => Fingerprint;
  /** The same without SYMMETRY, for formulas that tell symmetrical values apart. */
  readonly plainFingerprint: (state: TlaState) => Fingerprint;
  /** The statements by which different states count as one, such as `SYMMETRY Perms`. */
  readonly reductions?: readonly string[];
  /** The names of the constraints. */
  readonly constraints?: readonly string[];
  /** Variables that the subscript of `[][Next]_v` lacks: the specification leaves them free. */
  readonly freeVariables?: readonly string[];
  /** The ALIAS of a state in a trace, given its successor; null: show all variables. */
  readonly alias: ((state: TlaState, following: TlaState, level: number) => Value) | null;
  readonly checksDeadlock: boolean;
  /** For `gapsOf`. */
  readonly requests?: () => Requests;
}

/** Makes a model of `root`. @throws TlaError naming what is wrong, and where. */
export function loadModel(
  root: string,
  find: FindModule,
  config: ModelConfig,
  options: ModelOptions = {},
): TlaModel {
  const { linker, scope } = link(root, find, config);
  const builder = new ModelBuilder(root, linker, scope, config, options);
  let known: Requests | undefined;
  const requests = (): Requests =>
    (known ??= requestsOf(root, find, config, (it) => builder.named(it), builder.texts()));
  return { ...builder.assemble(), requests };
}

class ModelBuilder {
  private readonly root: string;
  private readonly linker: Linker;
  private readonly scope: Scope;
  private readonly config: ModelConfig;
  private readonly options: ModelOptions;
  private readonly machine: Machine;
  private readonly goals: GoalCompiler;

  constructor(
    root: string,
    linker: Linker,
    scope: Scope,
    config: ModelConfig,
    options: ModelOptions,
  ) {
    this.root = root;
    this.linker = linker;
    this.scope = scope;
    this.config = config;
    this.options = options;
    this.machine = new Machine(linker.variables);
    this.goals = new GoalCompiler(this.machine, linker);
  }

  assemble(): TlaModel {
    const { config } = this;
    const { init, next, free = [], restrictions = [] } = this.behaviour();
    const { withoutLiveness = false } = this.options;
    const properties = propertiesOf(config, (it) => this.named(it), this.goals, withoutLiveness);
    return {
      module: this.root,
      variables: this.linker.variables,
      actions: next.flatMap((goal) => this.actions(goal)),
      initialStates: restrictedStarts(this.initialStates(init), restrictions, this.goals),
      assumptions: this.linker.assumptions.map((assumption) => ({
        name: assumption.name ?? `ASSUME at line ${assumption.at.line}`,
        holds: this.goals.test({ expression: assumption.body, scope: assumption.scope }, "ASSUME"),
      })),
      postconditions: config.postconditions.map((named) => this.postcondition(named)),
      ...properties,
      witnesses: config.witnesses.map((named) => this.witness(named)),
      isInside: this.constraints(),
      ...this.fingerprints(),
      reductions: [
        ...(config.symmetry === null ? [] : [`SYMMETRY ${config.symmetry.name}`]),
        ...(config.view === null ? [] : [`VIEW ${config.view.name}`]),
      ],
      constraints: [...config.constraints, ...config.actionConstraints].map(({ name }) => name),
      freeVariables: free,
      alias: this.alias(),
      checksDeadlock: config.checkDeadlock ?? true,
    };
  }

  /** Resolves a name of the configuration. */
  named({ name, at }: ConfigName): Goal {
    if (this.scope.lookup(name) === undefined) {
      throw new TlaError(`${name} is not defined in module ${this.root}`, at);
    }
    return { expression: mentionOf({ name, at }), scope: this.scope };
  }

  texts(): Behaviour {
    const { init, next } = this.behaviour();
    const { constraints, actionConstraints } = this.config;
    return {
      init: init.map(({ expression }) => expression),
      next: next.map(({ expression }) => expression),
      constraints: [...constraints, ...actionConstraints].map(mentionOf),
    };
  }

  /** A constraint that excludes every state would make the check vacuous. */
  private constraint(named: ConfigName): Goal {
    const goal = this.named(named);
    if (dependence(goal.expression, goal.scope) === 0 && !this.goals.test(goal, named.name)()) {
      throw new TlaError(
        `the constraint ${named.name} is FALSE: it excludes every state`,
        named.at,
      );
    }
    return goal;
  }

  /** There is no state then: reading a variable is an error. */
  private postcondition(named: ConfigName): TlaModel["postconditions"][0] {
    const { machine } = this;
    const test = this.goals.test(this.named(named), named.name, { initial: true });
    const holds = (): boolean => {
      machine.current = machine.variables.map(() => undefined);
      return test();
    };
    return { name: named.name, holds };
  }

  private witness(named: ConfigName): Witness {
    const { name, at } = named;
    const goal = this.named(named);
    const level = dependence(goal.expression, goal.scope);
    if ((level & TEMPORAL) !== 0) {
      throw new TlaError(`the witness ${name} should be a state predicate or an action`, at);
    }
    if ((level & ACTION) === 0) {
      const { holds } = this.goals.state(name, goal);
      return { name, holds: (_, after) => holds(after, null) };
    }
    const { holds } = this.goals.step(name, goal);
    return { name, holds: (before, after) => before !== null && holds(before, after) };
  }

  private constraints(): TlaModel["isInside"] {
    const { constraints, actionConstraints } = this.config;
    const states = constraints.map((each) => this.goals.state(each.name, this.constraint(each)));
    const steps = actionConstraints.map((each) =>
      this.goals.step(each.name, this.constraint(each)),
    );
    return (before, after) =>
      states.every(({ holds }) => holds(after, before)) &&
      (before === null || steps.every(({ holds }) => holds(before, after)));
  }

  private behaviour(): {
    readonly init: readonly Goal[];
    readonly next: readonly Goal[];
    readonly free?: readonly string[];
    /** The conjuncts that cannot assign a variable, but may rule out an initial state. */
    readonly restrictions?: readonly Formula[];
  } {
    const { specification, init, next } = this.config;
    if (specification === null) {
      if (init === null && next === null && this.linker.variables.length === 0) {
        return { init: [], next: [] };
      }
      if (init === null || next === null) {
        throw new TlaError("the configuration needs SPECIFICATION, or INIT and NEXT", null);
      }
      return { init: [this.named(init)], next: [this.named(next)] };
    }
    if (init !== null || next !== null) {
      const message = "the configuration gives both SPECIFICATION and INIT or NEXT";
      throw new TlaError(message, specification.at);
    }
    const part = safetyPart(this.named(specification), formulaContext(this.goals));
    const [step] = part.steps;
    if (step?.expression.kind !== "square-action" || part.steps.length + part.always.length > 1) {
      throw new TlaError(
        `${specification.name} should have the form Init /\\ [][Next]_vars /\\ fairness`,
        specification.at,
      );
    }
    const { expression, scope } = step;
    const listed = readsOf(expression.subscript, this.goals.context(scope))?.variables ?? null;
    const free = this.linker.variables.filter((_, i) => listed !== null && !listed.includes(i));
    const negated = part.initial.filter(({ polarity }) => !polarity);
    return {
      init: part.initial.filter(({ polarity }) => polarity),
      next: [{ expression: expression.action, scope }],
      free,
      restrictions: [
        ...negated.map((condition): Formula => ({ kind: "state", condition })),
        ...part.monitored,
      ],
    };
  }

  private actions({ expression, scope }: Goal): readonly TlaAction[] {
    const c = this.goals.context(scope);
    const parts = splitAction(expression, c, {
      name: UNNAMED,
      label: UNNAMED,
      at: expression.at,
    });
    return parts.map((part) => {
      const emit: { visit: (after: TlaState) => boolean } = { visit: () => true };
      const act = compileAction(part.expression, part.context, () =>
        emit.visit(this.successor(part.name, part.at)),
      );
      const frame = c.routine.frame(null);
      const explain = (): void => {
        this.machine.clearNext();
        const traced = { ...part.context, traced: true, routine: new Routine(null) };
        compileAction(part.expression, traced, () => false)(traced.routine.frame(null));
      };
      const successors: TlaAction["successors"] = (state, visit, order) => {
        this.machine.current = state as Value[];
        this.machine.startNext();
        emit.visit = order ? (after) => this.machine.suspended(() => visit(after)) : visit;
        this.machine.order = order ?? null;
        try {
          return this.run(act, frame, explain);
        } finally {
          this.machine.order = null;
        }
      };
      const { name, label, at } = part;
      return { name, label, at, body: bodyOf(part.expression).at, successors };
    });
  }

  private run(act: CompiledAction, frame: Frame, explain: () => void): boolean {
    try {
      return act(frame);
    } catch (error) {
      if (isEvaluationError(error)) explain();
      throw error;
    }
  }

  /** The next state, complete. */
  private successor(action: string, at: Span): TlaState {
    const { machine } = this;
    if (machine.unassigned > 0) {
      const missing = machine.variables.filter((_, i) => machine.next[i] === undefined);
      throw new TlaError(
        `action ${action} leaves the next value of ${missing.join(", ")} unassigned`,
        at,
      );
    }
    return machine.next.slice() as Value[];
  }

  private initialStates(goals: readonly Goal[]): TlaModel["initialStates"] {
    const { machine } = this;
    const compileAll = (
      traced: boolean,
      then: CompiledAction,
    ): { act: CompiledAction; frame: Frame } => {
      const c = this.goals.context(this.scope, { traced, initial: true });
      const act = goals.reduceRight<CompiledAction>(
        (rest, { expression, scope }) => compileAction(expression, { ...c, scope }, rest),
        then,
      );
      return { act, frame: c.routine.frame(null) };
    };
    const reset = (): void => {
      machine.clearNext();
      machine.current = machine.variables.map(() => undefined);
    };
    return (visit) => {
      const { act, frame } = compileAll(false, () => {
        const missing = machine.variables.filter((_, i) => machine.current[i] === undefined);
        if (missing.length === 0) return visit(machine.current.slice() as Value[]);
        const at = goals[0]?.expression.at ?? null;
        throw new TlaError(`an initial state leaves ${missing.join(", ")} unassigned`, at);
      });
      reset();
      this.run(act, frame, () => {
        reset();
        const traced = compileAll(true, () => false);
        traced.act(traced.frame);
      });
    };
  }

  private alias(): TlaModel["alias"] {
    const { machine, config } = this;
    if (config.alias === null) return null;
    const evaluate = this.goals.evaluator(this.named(config.alias));
    return (state, following, level) => {
      run.level = level;
      machine.current = state as Value[];
      machine.next = following as Value[];
      machine.unassigned = 0;
      return evaluate();
    };
  }

  private fingerprints(): Pick<TlaModel, "fingerprint" | "plainFingerprint"> {
    const { view, symmetry } = this.config;
    const { machine } = this;
    const evaluate = view === null ? null : this.goals.evaluator(this.named(view));
    const seen = (state: TlaState): TlaState => {
      if (evaluate === null) return state;
      machine.current = state as Value[];
      return [evaluate()];
    };
    const plainFingerprint = fingerprinting(seen, []);
    if (symmetry === null) return { fingerprint: plainFingerprint, plainFingerprint };
    const value = this.goals.evaluator(this.named(symmetry))();
    const permutations = permutationsIn(value, symmetry);
    const fingerprint =
      view === null ? orbitFingerprinting(permutations) : fingerprinting(seen, permutations);
    return { fingerprint, plainFingerprint };
  }
}

/** The location of an action as TLC reports it: the body of a LET, not its definitions. */
function bodyOf(e: Expression): Expression {
  return e.kind === "let" ? bodyOf(e.body) : e;
}
