/**
 * A compact encoding of the syntax trees of `tla/Raft.tla`, since the page has no parser. Nodes
 * with the same keys share one list of them. The page also has the source text, so positions count
 * tokens, and a name that equals its token is omitted.
 */
import type { Specification } from "../../model-checker/raft/conformance/specification.ts";

type Place = Specification["modules"][number]["at"];

/** A specification with its trees as text. */
export interface Packed {
  readonly trees: string;
  readonly text: string;
}

interface Trees {
  /** Each node as the number of its shape and then its parts, without its place. */
  readonly nodes: unknown;
  /** The names of the parts of a node. */
  readonly shapes: readonly string[];
  /** Where nodes begin and end, depth first: how many tokens after the position before. */
  readonly distances: readonly number[];
  /** For each: how far it is from that token's first or last character. Mostly 0. */
  readonly offsets: readonly number[];
}

/** In place of the number of a shape: a list; the text of the node's first token; of its last. */
const LIST = -1;
const FIRST_TOKEN = -2;
const LAST_TOKEN = -3;
/** More columns than a line has, so that a line and a column make one number. */
const WIDTH = 1000;

interface Token {
  readonly text: string;
  readonly first: number;
  readonly last: number;
}

function tokensOf(text: string): readonly Token[] {
  return text.split("\n").flatMap((line, i) =>
    [...line.matchAll(/\w+|\S/g)].map(({ 0: word, index }) => {
      const first = (i + 1) * WIDTH + index + 1;
      return { text: word, first, last: first + word.length - 1 };
    }),
  );
}

export function packed({ modules, text }: Specification): Packed {
  const tokens = tokensOf(text);
  const shapes: string[] = [];
  const [distances, offsets]: [number[], number[]] = [[], []];
  let current = 0;
  const moveTo = (position: number, side: "first" | "last"): void => {
    const before = current;
    while (current > 0 && (tokens[current] as Token).first > position) current--;
    while ((tokens[current + 1]?.first ?? Infinity) <= position) current++;
    distances.push(current - before);
    offsets.push(position - (tokens[current] as Token)[side]);
  };
  const pack = (tree: unknown): unknown => {
    if (typeof tree !== "object" || tree === null) return tree;
    if (Array.isArray(tree)) return [LIST, ...tree.map(pack)];
    const shape = Object.keys(tree).join(" ");
    if (!shapes.includes(shape)) shapes.push(shape);
    const { at, ...others } = tree as { readonly at?: Place };
    if (at !== undefined) moveTo(at.line * WIDTH + at.column, "first");
    const first = tokens[current]?.text;
    const parts = Object.values(others).map(pack);
    if (at !== undefined) moveTo(at.endLine * WIDTH + at.endColumn, "last");
    const last = tokens[current]?.text;
    const short = parts.map((it) =>
      it === first ? [FIRST_TOKEN] : it === last ? [LAST_TOKEN] : it,
    );
    return [shapes.indexOf(shape), ...short];
  };
  const nodes = pack(modules);
  return { trees: JSON.stringify({ nodes, shapes, distances, offsets } satisfies Trees), text };
}

/** The inverse of `packed`. */
export function unpacked({ trees, text }: Packed): Specification {
  const { nodes, shapes, distances, offsets }: Trees = JSON.parse(trees);
  const tokens = tokensOf(text);
  let [moves, current] = [0, 0];
  const nextPosition = (side: "first" | "last"): number => {
    current += distances[moves] as number;
    return (tokens[current] as Token)[side] + (offsets[moves++] as number);
  };
  const unpack = (tree: unknown): unknown => {
    if (!Array.isArray(tree)) return tree;
    const [shape, ...parts] = tree;
    if (shape === LIST) return parts.map(unpack);
    if (shape === FIRST_TOKEN || shape === LAST_TOKEN) return undefined;
    const names = (shapes[shape] as string).split(" ");
    const start = names.includes("at") ? nextPosition("first") : 0;
    const first = tokens[current]?.text;
    const values = parts.map(unpack);
    const end = names.includes("at") ? nextPosition("last") : 0;
    const last = tokens[current]?.text;
    const whole = values.map((value, i) => {
      const mark = Array.isArray(parts[i]) ? parts[i][0] : null;
      return mark === FIRST_TOKEN ? first : mark === LAST_TOKEN ? last : value;
    });
    return Object.fromEntries(
      names.map((name) => [name, name === "at" ? placeOf(start, end) : whole.shift()]),
    );
  };
  return { modules: unpack(nodes) as Specification["modules"], text };
}

function placeOf(start: number, end: number): Place {
  return {
    file: "tla/Raft.tla",
    line: Math.floor(start / WIDTH),
    column: start % WIDTH,
    endLine: Math.floor(end / WIDTH),
    endColumn: end % WIDTH,
  };
}
