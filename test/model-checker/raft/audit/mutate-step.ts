/** Mutates one random value of a step, as a bug in the kernel might. */
import type { Entry } from "../../../../kernel/index.ts";
import type { Transition } from "../../../../model-checker/raft/audit/replay.ts";

type Path = readonly string[];
type Fields = Readonly<Record<string, unknown>>;

/** Keys that are not mutated: the internal structure of a log, and the encoding of a write. */
const STRUCTURE = new Set(["start", "length", "shift", "baseTerm", "index", "kind", "effect"]);

const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null;

const isEntry = (value: unknown): boolean => isObject(value) && "payload" in value;

/** The ways to all entries in `value`, or to all plain values outside of entries. */
function pathsIn(value: unknown, ofEntries: boolean, path: Path = []): Path[] {
  if (isEntry(value)) return ofEntries ? [path] : [];
  if (!isObject(value)) return ofEntries ? [] : [path];
  return Object.entries(value).flatMap(([key, inner]) => {
    // Places of entries that were dropped.
    const isHole = inner === null && (path.includes("root") || path.includes("tail"));
    return STRUCTURE.has(key) || isHole ? [] : pathsIn(inner, ofEntries, [...path, key]);
  });
}

/** `whole` with another part at `path`. All other parts stay the same objects. */
function changed(whole: unknown, [key, ...rest]: Path, change: (it: unknown) => unknown): unknown {
  if (key === undefined) return change(whole);
  const copy: Record<string, unknown> = Array.isArray(whole)
    ? (whole.slice() as never)
    : { ...(whole as Fields) };
  copy[key] = changed(copy[key], rest, change);
  return copy;
}

function otherLeaf(value: unknown, random: () => number): unknown {
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") {
    return Math.max(0, value + ([-2, -1, 1, 2, 40][Math.floor(random() * 5)] ?? 1));
  }
  return ["n1", "n2", "n3", "v1", "v9"][Math.floor(random() * 5)];
}

function otherEntry(entry: Entry, random: () => number): Entry {
  if (random() < 0.5) return { ...entry, payload: { kind: "command", command: "v0" } };
  return { ...entry, term: entry.term + (random() < 0.5 ? 1 : -1) || 1 };
}

/** Parts of a step, of which one is chosen first: else logs, which are long, would be all. */
const PARTS: readonly Path[] = [
  ["after", "state"],
  ["after", "state"],
  ["after", "state", "log"],
  ["after", "state", "log"],
  ["after", "disk"],
  ["after", "writes"],
  ["before", "state"],
  ["before", "writes"],
  ["sent"],
  ["event"],
];

/** The step with one thing changed; null where the chosen part has nothing to change. */
export function mutated(step: Transition, random: () => number): Transition | null {
  const part = PARTS[Math.floor(random() * PARTS.length)] ?? [];
  const value = part.reduce<unknown>((at, key) => (at as Fields)[key], step);
  const ofEntries = part.at(-1) === "log" || random() < 0.2;
  const paths = pathsIn(value, ofEntries);
  const path = paths[Math.floor(random() * paths.length)];
  if (path === undefined) return null;
  let isSame = false;
  const other = changed(step, [...part, ...path], (it) => {
    const made = ofEntries ? otherEntry(it as Entry, random) : otherLeaf(it, random);
    isSame = JSON.stringify(made) === JSON.stringify(it);
    return made;
  });
  return isSame ? null : (other as Transition);
}
