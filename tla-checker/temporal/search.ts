/**
 * Searches the state graph for a behaviour that satisfies a formula: the fairness of the
 * specification, and the negation of a property. Conjuncts of the form `<>[]P \/ []<>Q`, such as WF
 * and SF, become constraints on cycles, at a linear cost each. The rest becomes an automaton.
 */
import {
  type EdgeLasso,
  type FairnessConstraint,
  fairLasso,
  hasFairCycle,
  ShortestPaths,
  type Unfairness,
} from "../../lib/tables/fair-cycles.ts";
import { Automaton, isTrueOn } from "./automaton.ts";
import { type Ltl, type NormalForms, partsOf, type StreettPair } from "./formula.ts";
import { Product } from "./product.ts";
import type { StateGraph } from "./state-graph.ts";

/** A behaviour from the state `root`, as steps that do not stutter. After them, it stutters. */
export type StepLasso = EdgeLasso;

const ALWAYS = (): boolean => true;

export class BehaviourSearch {
  private readonly graph: StateGraph;
  private readonly forms: NormalForms;

  constructor(graph: StateGraph, forms: NormalForms) {
    this.graph = graph;
    this.forms = forms;
  }

  /** A behaviour that satisfies `formula`, or null. */
  *lasso(formula: Ltl): Generator<void, StepLasso | null> {
    const { product, unfairness } = yield* this.problem(formula);
    const found = yield* fairLasso(product, unfairness);
    return found === null ? null : stepsOf(found, product, this.graph);
  }

  *isSatisfiable(formula: Ltl): Generator<void, boolean> {
    const { product, unfairness } = yield* this.problem(formula);
    return yield* hasFairCycle(product, unfairness);
  }

  /** A shortest prefix after which `formula` holds, whatever follows. Null if there is none. */
  *prefix(formula: Ltl): Generator<void, StepLasso | null> {
    const { graph } = this;
    const product = new Product(graph, new Automaton(formula, graph.value), upTo(graph.roots));
    yield* product.build(true);
    if (product.fulfilled === null) return null;
    const path = new ShortestPaths(product).stemTo(product.fulfilled);
    return stepsOf({ ...path, cycle: [] }, product, graph);
  }

  /**
   * Whether every prefix can be continued fairly, as far as steps are known: wherever a constraint
   * is enabled, it can be taken. That is sufficient for machine closure, not necessary.
   */
  *isMachineClosed(fairness: Ltl): Generator<void, boolean> {
    const { graph } = this;
    const { pairs, rest } = split(fairness);
    if (rest.length > 0) return false;
    const cutOff = new Set(graph.cutOff.toArray());
    for (let state = 0; state < graph.expanded; state++) {
      if (cutOff.has(state)) continue;
      const first = graph.firstStep(state);
      const count = graph.firstStep(state + 1) - first;
      const steps = [~state, ...Array.from({ length: count }, (_, i) => first + i)];
      const isMet = ({ stable, recurring }: StreettPair): boolean =>
        steps.every((step) => isTrueOn(stable, step, graph.value)) ||
        steps.some((step) => isTrueOn(recurring, step, graph.value));
      if (!pairs.every(isMet)) return false;
      yield;
    }
    return true;
  }

  private *problem(formula: Ltl): Generator<void, { product: Product; unfairness: Unfairness }> {
    const { pairs, rest } = split(formula);
    const { value } = this.graph;
    const product = yield* this.productWith(this.forms.joined("and", rest));
    const constraintOf = ({ stable, recurring }: StreettPair): FairnessConstraint => ({
      isEnabled: (edge: number) => !isTrueOn(stable, product.stepOf(edge), value),
      isTaken: (edge: number) => isTrueOn(recurring, product.stepOf(edge), value),
    });
    const constraints = pairs.map(constraintOf);
    const unfairness: Unfairness = (edges) => {
      const { postponed, pairs: chosen } = product.transitionOf(edges[0] as number);
      for (const eventuality of postponed) {
        const isTaken = (edge: number) => !product.transitionOf(edge).postponed.has(eventuality);
        if (!edges.some(isTaken)) return { isEnabled: ALWAYS, isTaken };
      }
      const isUnmet = (it: FairnessConstraint) =>
        !edges.some(it.isTaken) && edges.some(it.isEnabled);
      return chosen.map(constraintOf).find(isUnmet) ?? constraints.find(isUnmet) ?? null;
    };
    return { product, unfairness };
  }

  /** For `<>F`, as in every violation of `~>`, F begins anywhere. That halves the product. */
  private *productWith(formula: Ltl): Generator<void, Product> {
    const { graph } = this;
    const isAnywhere = formula.kind === "eventually";
    const automaton = new Automaton(isAnywhere ? formula.operand : formula, graph.value);
    const product = new Product(graph, automaton, upTo(isAnywhere ? graph.size : graph.roots));
    yield* product.build(false);
    return product;
  }
}

function split(formula: Ltl): { readonly pairs: StreettPair[]; readonly rest: Ltl[] } {
  const conjuncts = partsOf(formula, "and");
  return {
    pairs: conjuncts.filter((it) => it.kind === "pair"),
    rest: conjuncts.filter((it) => it.kind !== "pair"),
  };
}

function* upTo(count: number): Iterable<number> {
  for (let i = 0; i < count; i++) yield i;
}

/** Drops the stuttering steps, and the end of a stem that is the end of the cycle too. */
function stepsOf(lasso: EdgeLasso, product: Product, graph: StateGraph): StepLasso {
  const [rest, cycle] = [lasso.stem, lasso.cycle].map((edges) =>
    edges.map((edge) => product.stepOf(edge)).filter((step) => step >= 0),
  ) as [number[], number[]];
  const { root, steps } = graph.pathTo(product.stateOf(lasso.root));
  const stem = [...steps, ...rest];
  let shift = 0;
  while (cycle.length > 0 && stem.at(-1) === cycle.at(-1 - (shift % cycle.length))) {
    stem.pop();
    shift += 1;
  }
  const cut = cycle.length - (shift % cycle.length || 0);
  return { root, stem, cycle: [...cycle.slice(cut), ...cycle.slice(0, cut)] };
}
