/**
 * The graph of the proof: a goal rests on the premises before it in its case, and a premise on the
 * goals that its grounds name. It compares names and clauses, not arguments.
 */
import { ALL_ASSUMPTIONS } from "../../spec/statement/assumptions.ts";
import { isPremise, type Line } from "./argument.ts";
import type { Ground, Name } from "./grounds.ts";

/** What a case has recorded. */
export interface Argued {
  readonly title: string;
  readonly lines: readonly Line[];
}

export interface Node {
  readonly title: string;
  readonly line: Line;
  /** The lines before it in its case. */
  readonly above: readonly Node[];
}

const keyOf = ({ file, name }: Name): string => `${file} ${name}`;
const inWords = ({ title, line }: Node): string => `${line.name} in "${title}"`;

export class Graph {
  readonly nodes: readonly Node[];
  readonly #byName: ReadonlyMap<string, readonly Node[]>;

  constructor(cases: readonly Argued[]) {
    this.nodes = cases.flatMap(({ title, lines }) => {
      const nodes: Node[] = [];
      for (const line of lines) nodes.push({ title, line, above: [...nodes] });
      return nodes;
    });
    this.#byName = Map.groupBy(this.nodes, ({ line }) => keyOf(line));
  }

  #goals(name: Name): readonly Node[] {
    return this.#byName.get(keyOf(name))?.filter(({ line }) => !isPremise(line)) ?? [];
  }

  /**
   * For each thing that a premise's ground needs, such as a base and a step, the lines that supply
   * it. An empty list is a fault.
   */
  sourcesOf({ line, above }: Node, ground: Ground): Readonly<Record<string, readonly Node[]>> {
    const goals = this.#goals(line).filter(
      (it) => it.line.args === null || line.clauses.every((c) => it.line.clauses.includes(c)),
    );
    switch (ground.kind) {
      case "proved": {
        const all = ground.as === null ? goals : this.#goals(ground.as);
        return { proof: all.filter(({ title }) => title.includes(ground.title)) };
      }
      case "above":
        return { proof: goals.filter((it) => above.includes(it)) };
      case "hypothesis":
        return {
          base: goals.filter((it) => it.line.baseOf === ground.induction),
          step: goals.filter((it) => it.line.baseOf !== ground.induction),
        };
      case "side": {
        const isOther = (it: Ground): boolean =>
          it.kind === "side" && it.split === ground.split && it.isTaken !== ground.isTaken;
        const alike = this.#byName.get(keyOf(line)) ?? [];
        return { "other side": alike.filter((it) => it.line.grounds.some(isOther)) };
      }
      case "assumed":
        return Object.hasOwn(ALL_ASSUMPTIONS, ground.assumption)
          ? {}
          : { "printed assumption": [] };
      case "rule":
      case "definition":
        return {};
    }
  }

  /** Reports each conclusion or premise that nothing supports, and a cycle if there is one. */
  faults(conclusions: readonly Name[]): readonly string[] {
    const faults = conclusions
      .filter((it) => this.#goals(it).length === 0)
      .map(({ name }) => `a loose end: the theorem's ${name} is no goal`);
    for (const node of this.nodes) {
      const needs = node.line.grounds.flatMap((it) => Object.entries(this.sourcesOf(node, it)));
      for (const [what, sources] of needs)
        if (sources.length === 0) faults.push(`a loose end: ${inWords(node)} has no ${what}`);
    }
    const cycle = this.#cycle()?.filter(({ line }) => !isPremise(line));
    if (cycle) faults.push(`a cycle: ${[...cycle.map(inWords), "the first"].join(" rests on ")}`);
    return faults;
  }

  /**
   * The edges for the search for cycles. An induction hypothesis depends on the base case only. So
   * a step may use the hypothesis, but a base case that uses it, even indirectly, forms a cycle.
   */
  #restsOn(node: Node): readonly Node[] {
    if (!isPremise(node.line)) return node.above.filter(({ line }) => isPremise(line));
    return node.line.grounds.flatMap((ground) => {
      const { proof = [], base = [] } = this.sourcesOf(node, ground);
      return [...proof, ...base];
    });
  }

  #cycle(): readonly Node[] | null {
    const cleared = new Set<Node>();
    const search = (nodes: readonly Node[], path: readonly Node[]): readonly Node[] | null => {
      for (const node of nodes) {
        if (cleared.has(node)) continue;
        if (path.includes(node)) return path.slice(path.indexOf(node));
        const found = search(this.#restsOn(node), [...path, node]);
        if (found !== null) return found;
        cleared.add(node);
      }
      return null;
    };
    return search(this.nodes, []);
  }
}
