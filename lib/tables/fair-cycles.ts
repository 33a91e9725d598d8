/**
 * Finds fair cycles in a finite graph: the emptiness check of a Streett automaton (Emerson and Lei,
 * 1987). Every check of liveness in this project ends here.
 *
 * An infinite run ends within one strongly connected component. If a constraint is enabled on an
 * edge of a component and taken on none, no fair run uses that edge for ever. Such edges are
 * removed, and the rest is decomposed again. A component that survives has a fair cycle.
 */
import { Int32List } from "./growable.ts";

/** Nodes and edges are numbers. Nodes are numbered breadth first; the first `roots` are initial. */
export interface Digraph {
  readonly roots: number;
  /** The edges of a node run from `first[node]` up to `first[node + 1]`. */
  readonly first: Int32List;
  /** A negative target leaves the graph. */
  readonly targets: Int32List;
}

/** Strong fairness: a run that is enabled infinitely often takes it infinitely often. */
export interface FairnessConstraint {
  isEnabled(edge: number): boolean;
  isTaken(edge: number): boolean;
}

/** A constraint that is enabled on one of `edges` and taken on none of them, or null. */
export type Unfairness = (edges: Int32Array) => FairnessConstraint | null;

/** A run, as edges: `stem` leads from `root` to `cycle`, which is not empty and repeats. */
export interface EdgeLasso {
  readonly root: number;
  readonly stem: readonly number[];
  readonly cycle: readonly number[];
}

/** Nodes between two pauses. */
const SLICE = 256;
const UNSEEN = 0;
const DONE = 2 ** 31 - 1;

/** A fair lasso into the fair component that is nearest to a root, or null. Pauses often. */
export function* fairLasso(
  graph: Digraph,
  unfairness: Unfairness,
): Generator<void, EdgeLasso | null> {
  const decomposition = new Decomposition(graph, unfairness);
  const start = yield* decomposition.nearestFairNode(false);
  if (start === null) return null;
  const paths = new ShortestPaths(graph);
  const cycle = yield* fairCycle(start, paths, decomposition.isRemoved, unfairness);
  return { ...paths.stemTo(start), cycle };
}

/** Whether the graph has a fair cycle at all. */
export function* hasFairCycle(graph: Digraph, unfairness: Unfairness): Generator<void, boolean> {
  return (yield* new Decomposition(graph, unfairness).nearestFairNode(true)) !== null;
}

/** Extends a path by the nearest edge that it still owes, and closes it, until it is fair. */
function* fairCycle(
  start: number,
  paths: ShortestPaths,
  isRemoved: Uint8Array,
  unfairness: Unfairness,
): Generator<void, readonly number[]> {
  const isBack = (edge: number): boolean => paths.targetOf(edge) === start;
  const shortest = paths.find([start], isBack, isRemoved).edges;
  let owed = unfairness(Int32Array.from(shortest));
  if (owed === null) return shortest;
  const cycle: number[] = [];
  for (let at = start; owed !== null || at !== start;) {
    for (const edge of paths.find([at], owed?.isTaken ?? isBack, isRemoved).edges) {
      cycle.push(edge);
      at = paths.targetOf(edge);
    }
    owed = unfairness(Int32Array.from(cycle));
    yield;
  }
  return cycle;
}

/** Tarjan's algorithm, applied again to what is left of each unfair component. */
class Decomposition {
  /** Edges that no fair cycle uses. Those that are left of a fair component stay within it. */
  readonly isRemoved: Uint8Array;
  private readonly first: Int32Array;
  private readonly targets: Int32Array;
  private readonly unfairness: Unfairness;
  /** By node: when it was entered, the earliest open node that it reaches, its next edge. */
  private readonly order: Int32Array;
  private readonly low: Int32Array;
  private readonly next: Int32Array;
  private readonly path = new Int32List();
  private readonly open = new Int32List();
  private readonly edges = new Int32List();
  private readonly undecided: Int32Array[];
  private entered = 0;
  private nearest = DONE;

  constructor({ first, targets }: Digraph, unfairness: Unfairness) {
    const nodes = first.length - 1;
    this.first = first.data;
    this.targets = targets.data;
    this.unfairness = unfairness;
    this.isRemoved = new Uint8Array(targets.length);
    this.order = new Int32Array(nodes);
    this.low = new Int32Array(nodes);
    this.next = new Int32Array(nodes);
    this.undecided = [new Int32Array(nodes).map((_, node) => node)];
  }

  *nearestFairNode(isAnyEnough: boolean): Generator<void, number | null> {
    const { order, path, undecided } = this;
    let work = 0;
    for (let nodes = undecided.pop(); nodes !== undefined; nodes = undecided.pop()) {
      this.entered = 0;
      for (const node of nodes) order[node] = UNSEEN;
      for (const root of nodes) {
        if (order[root] === UNSEEN) this.enter(root);
        while (path.length > 0) {
          this.advance();
          if (isAnyEnough && this.nearest !== DONE) return this.nearest;
          if (++work % SLICE === 0) yield;
        }
      }
    }
    return this.nearest === DONE ? null : this.nearest;
  }

  private enter(node: number): void {
    this.entered += 1;
    this.order[node] = this.entered;
    this.low[node] = this.entered;
    this.next[node] = this.first[node] as number;
    this.path.push(node);
    this.open.push(node);
  }

  /** Enters the next unseen successor of the last node of the path, or leaves that node. */
  private advance(): void {
    const { order, low, next, path, targets, isRemoved } = this;
    const node = path.data[path.length - 1] as number;
    const end = this.first[node + 1] as number;
    for (let edge = next[node] as number; edge < end; edge++) {
      const target = targets[edge] as number;
      if (target < 0 || isRemoved[edge] === 1) continue;
      if (order[target] === UNSEEN) {
        next[node] = edge + 1;
        this.enter(target);
        return;
      }
      low[node] = Math.min(low[node] as number, order[target] as number);
    }
    path.length -= 1;
    if (low[node] === order[node]) {
      this.close(node);
      return;
    }
    const parent = path.data[path.length - 1] as number;
    low[parent] = Math.min(low[parent] as number, low[node] as number);
  }

  /** Takes the component of `root` from the open nodes, and removes the edges that leave it. */
  private close(root: number): void {
    const { open, edges, order, first, targets, isRemoved } = this;
    const from = open.data.lastIndexOf(root, open.length - 1);
    let least = root;
    edges.length = 0;
    for (let i = from; i < open.length; i++) {
      const node = open.data[i] as number;
      least = Math.min(least, node);
      for (let edge = first[node] as number; edge < (first[node + 1] as number); edge++) {
        const target = targets[edge] as number;
        if (target < 0 || order[target] === DONE) isRemoved[edge] = 1;
        else if (isRemoved[edge] === 0) edges.push(edge);
      }
    }
    if (edges.length > 0 && least < this.nearest) this.judge(from, least);
    while (open.length > from) order[open.data[--open.length] as number] = DONE;
  }

  private judge(from: number, least: number): void {
    const edges = this.edges.data.subarray(0, this.edges.length);
    const constraint = this.unfairness(edges);
    if (constraint === null) {
      this.nearest = least;
      return;
    }
    let left = edges.length;
    for (const edge of edges) {
      if (!constraint.isEnabled(edge)) continue;
      this.isRemoved[edge] = 1;
      left -= 1;
    }
    if (left === edges.length) throw new Error("an unfair constraint is enabled somewhere");
    if (left > 0) this.undecided.push(this.open.toArray(from));
  }
}

/** Breadth-first searches in one graph. */
export class ShortestPaths {
  private readonly graph: Digraph;
  /** By node: the search that last reached it, and the edge and node from which. */
  private readonly seenBy: Int32Array;
  private readonly edgeInto: Int32Array;
  private readonly parent: Int32Array;
  private searches = 0;

  constructor(graph: Digraph) {
    const nodes = graph.first.length - 1;
    this.graph = graph;
    this.seenBy = new Int32Array(nodes);
    this.edgeInto = new Int32Array(nodes);
    this.parent = new Int32Array(nodes);
  }

  targetOf(edge: number): number {
    return this.graph.targets.data[edge] as number;
  }

  /** A shortest path from a root to `node`. */
  stemTo(node: number): Omit<EdgeLasso, "cycle"> {
    if (node < this.graph.roots) return { root: node, stem: [] };
    const roots = Array.from({ length: this.graph.roots }, (_, root) => root);
    const { start, edges } = this.find(roots, (edge) => this.targetOf(edge) === node, null);
    return { root: start, stem: edges };
  }

  /** A shortest path from one of `starts` that ends with a wanted edge. There must be one. */
  find(
    starts: readonly number[],
    isWanted: (edge: number) => boolean,
    isRemoved: Uint8Array | null,
  ): { readonly start: number; readonly edges: readonly number[] } {
    const { seenBy, edgeInto, parent } = this;
    const first = this.graph.first.data;
    const queue = new Int32List();
    const reach = (node: number, edge: number, from: number): void => {
      seenBy[node] = this.searches;
      edgeInto[node] = edge;
      parent[node] = from;
      queue.push(node);
    };
    this.searches += 1;
    for (const start of starts) reach(start, -1, -1);
    for (let i = 0; i < queue.length; i++) {
      const node = queue.data[i] as number;
      for (let edge = first[node] as number; edge < (first[node + 1] as number); edge++) {
        const target = this.targetOf(edge);
        if (target < 0 || isRemoved?.[edge] === 1) continue;
        if (isWanted(edge)) return this.pathTo(node, edge);
        if (seenBy[target] !== this.searches) reach(target, edge, node);
      }
    }
    throw new Error("the wanted edge is not reachable");
  }

  private pathTo(node: number, last: number): ReturnType<ShortestPaths["find"]> {
    const edges = [last];
    let start = node;
    for (; this.parent[start] !== -1; start = this.parent[start] as number) {
      edges.push(this.edgeInto[start] as number);
    }
    return { start, edges: edges.reverse() };
  }
}
