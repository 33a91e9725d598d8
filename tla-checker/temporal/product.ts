/** The product of the state graph and an automaton: its runs are behaviours that the two share. */
import type { Digraph } from "../../lib/tables/fair-cycles.ts";
import { Int32List } from "../../lib/tables/growable.ts";
import { PairTable } from "../../lib/tables/pair-table.ts";
import { type Automaton, FULFILLED, type Transition } from "./automaton.ts";
import type { StateGraph } from "./state-graph.ts";

/** Nodes between two pauses. */
const SLICE = 256;
/** So many states of the automaton index their nodes by array, which is faster than hashing. */
const DENSE = 6;

export class Product implements Digraph {
  readonly roots: number;
  readonly first = new Int32List();
  readonly targets = new Int32List();
  /** By edge: its step of the state graph, and its transition of the automaton. */
  private readonly steps = new Int32List();
  private readonly transitions = new Int32List();
  /** By node: its state of the state graph, and of the automaton. */
  private readonly states = new Int32List();
  private readonly automatonStates = new Int32List();
  /** Nodes by automaton state and state, counted from 1. */
  private readonly dense: Int32Array[] = [];
  private readonly sparse = new PairTable();
  private readonly graph: StateGraph;
  private readonly automaton: Automaton;
  /** The first node that has no obligations, or null. */
  fulfilled: number | null = null;

  /** The automaton begins to read in each of `starts`. */
  constructor(graph: StateGraph, automaton: Automaton, starts: Iterable<number>) {
    this.graph = graph;
    this.automaton = automaton;
    for (const state of starts) this.nodeOf(state, automaton.initial);
    this.roots = this.states.length;
    this.first.push(0);
  }

  /** Adds the edges of all reachable nodes, or only until one is fulfilled. */
  *build(isUntilFulfilled: boolean): Generator<void> {
    const { graph, states } = this;
    for (let node = 0; node < states.length; node++) {
      if (!isUntilFulfilled || this.fulfilled === null) {
        const state = states.data[node] as number;
        const from = this.automatonStates.data[node] as number;
        const end = graph.firstStep(state + 1);
        // Stuttering comes first, so that of two equally short paths, that one is found.
        this.addEdges(from, ~state);
        for (let step = graph.firstStep(state); step < end; step++) this.addEdges(from, step);
      }
      this.first.push(this.targets.length);
      if (node % SLICE === SLICE - 1) yield;
    }
  }

  stateOf(node: number): number {
    return this.states.data[node] as number;
  }

  stepOf(edge: number): number {
    return this.steps.data[edge] as number;
  }

  transitionOf(edge: number): Transition {
    return this.automaton.transitions[this.transitions.data[edge] as number] as Transition;
  }

  private addEdges(from: number, step: number): void {
    for (const { id, target } of this.automaton.read(from, step)) {
      this.targets.push(this.nodeOf(this.graph.targetOf(step), target));
      this.steps.push(step);
      this.transitions.push(id);
    }
  }

  private nodeOf(state: number, automatonState: number): number {
    if (automatonState < DENSE) this.dense[automatonState] ??= new Int32Array(this.graph.size);
    const dense = this.dense[automatonState];
    const known = dense === undefined ? this.sparse.get(state, automatonState, 0) : dense[state];
    if (known !== 0) return (known as number) - 1;
    const node = this.states.length;
    if (dense === undefined) this.sparse.add(state, automatonState, node + 1);
    else dense[state] = node + 1;
    this.states.push(state);
    this.automatonStates.push(automatonState);
    if (automatonState === FULFILLED) this.fulfilled ??= node;
    return node;
  }
}
