/**
 * What Standard Schema has no way to ask about a schema. So this looks into those of Zod, Valibot,
 * Effect and ArkType. It finds nothing in one of another library, or behind a lazy one.
 */

/** The names of the fields that lead to a part of a command. Items and dynamic keys have none. */
export type Place = readonly string[];

type Node = Readonly<Record<string, unknown>>;
type Part = readonly [names: Place, node: unknown];
type Test = (node: Node) => boolean;
type Search = (schema: object) => readonly Place[];

/** The kinds of node that convert, in Zod 4, Valibot, Zod 3 and Effect 3. */
const CONVERTING = /^(pipe|transform|transformation|preprocess|ZodPipeline|Transformation)$/;
const KIND_FIELDS = ["type", "kind", "typeName", "_tag"];
/** These lead to no part of the schema. */
const SKIPPED = ["~standard", "annotations", "defaultValue", "default"];
/** A recursive schema may make new nodes without end. */
const MAX_DEPTH = 24;

/** Where a schema converts a value, so that its output need not be a valid input. */
export const conversionsOf: Search = searchFor(converts);

/** Where a schema of Zod 4 calls a function of the program, which may return a promise. */
export const callbacksOf: Search = searchFor(
  ({ type, check }) =>
    check === "custom" || type === "pipe" || type === "transform" || type === "lazy",
);

function searchFor(isWanted: Test): Search {
  const found = new WeakMap<object, readonly Place[]>();
  return (schema) => {
    if (!found.has(schema)) found.set(schema, placesIn(schema, isWanted, new Map(), 0));
    return found.get(schema) as readonly Place[];
  };
}

/** `known` has the places below each node that was met. A cycle adds none. */
function placesIn(
  given: unknown,
  isWanted: Test,
  known: Map<Node, Place[]>,
  depth: number,
): Place[] {
  if (Object(given) !== given || depth > MAX_DEPTH) return [];
  const { _zod, _def, ast } = given as Node;
  const node = (Object(_zod).def ?? _def ?? ast ?? given) as Node;
  if (isWanted(node)) return [[]];
  if (!known.has(node)) {
    known.set(node, []);
    const below = ([names, part]: Part): Place[] =>
      placesIn(part, isWanted, known, depth + 1).map((place) => [...names, ...place]);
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
