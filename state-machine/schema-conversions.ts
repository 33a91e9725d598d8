/**
 * Where a schema converts a value, so that its output need not be a valid input. Standard Schema
 * has no way to ask that, so this looks into the schemas of Zod, Valibot, Effect and ArkType.
 */

/** The names of the fields that lead to a part of a command. Items and dynamic keys have none. */
export type Place = readonly string[];

type Node = Readonly<Record<string, unknown>>;
type Part = readonly [names: Place, node: unknown];

/** The kinds of node that convert, in Zod 4, Valibot, Zod 3 and Effect 3. */
const CONVERTING = /^(pipe|transform|transformation|preprocess|ZodPipeline|Transformation)$/;
const KIND_FIELDS = ["type", "kind", "typeName", "_tag"];
/** These lead to no part of the schema. */
const SKIPPED = ["~standard", "annotations", "defaultValue", "default"];
/** A recursive schema may make new nodes without end. */
const MAX_DEPTH = 24;

const found = new WeakMap<object, readonly Place[]>();

/** It does not look behind a lazy schema, and finds nothing in one of another library. */
export function conversionsOf(schema: object): readonly Place[] {
  const places = found.get(schema) ?? placesIn(schema, 0, new Map());
  found.set(schema, places);
  return places;
}

/** `known` has the places below each node that was met. A cycle adds none. */
function placesIn(given: unknown, depth: number, known: Map<Node, Place[]>): Place[] {
  if (Object(given) !== given || depth > MAX_DEPTH) return [];
  const { _zod, _def, ast } = given as Node;
  const node = (Object(_zod).def ?? _def ?? ast ?? given) as Node;
  if (converts(node)) return [[]];
  if (!known.has(node)) {
    known.set(node, []);
    const below = ([names, part]: Part): Place[] =>
      placesIn(part, depth + 1, known).map((place) => [...names, ...place]);
    known.set(node, partsOf(node).flatMap(below));
  }
  return known.get(node) as Place[];
}

function converts(node: Node): boolean {
  if (node["encoding"] !== undefined || node["includesTransform"] === true) return true;
  return KIND_FIELDS.some((it) => typeof node[it] === "string" && CONVERTING.test(node[it]));
}

function partsOf(node: Node): Part[] {
  if (typeof node === "function") return [];
  // A property signature of Effect.
  if (typeof node["name"] === "string" && "type" in node) return [[[node["name"]], node["type"]]];
  return Object.keys(node).flatMap((key): Part[] => {
    if (SKIPPED.includes(key)) return [];
    const part = node[key];
    if (key !== "shape" && key !== "entries") return [[[], part]];
    const fields = Object.entries(Object(typeof part === "function" ? part() : part));
    return fields.map(([name, field]) => [[name], field]);
  });
}
