/** Values that TypeScript allows and the prover does not model, at each place of some plain data. */
import * as fc from "fast-check";

/** A value that differs from a valid one at one place. */
export interface Variant<T> {
  readonly place: string;
  readonly value: T;
}

/** What becomes of a valid number: it is replaced, or gets a fraction added. */
export type NumberChange = { readonly to: number } | { readonly plus: number };

export const numberChanges: fc.Arbitrary<NumberChange> = fc.oneof(
  fc.record({ to: fc.double().filter((it) => !Number.isSafeInteger(it)) }),
  fc.record({ plus: fc.double({ min: 0.001, max: 0.999, noNaN: true }) }),
);

/** The changes that every run tries. */
export const EDGES: readonly NumberChange[] = [
  ...[NaN, Infinity, -Infinity, 2 ** 53, -(2 ** 53), Number.MAX_VALUE].map((to) => ({ to })),
  { plus: 0.5 },
  { plus: -0.5 },
];

/** The prover models the absence of these fields. */
const OPTIONAL = ["force", "removedAt", "leasePromise", "minimumElectionTimeout"];

/** `value` with each of its parts, at any depth, replaced by each result of `change`. */
function* variants<T>(
  value: T,
  change: (part: unknown) => Variant<unknown>[],
): Generator<Variant<T>> {
  if (typeof value !== "object" || value === null) return;
  for (const [key, part] of Object.entries(value)) {
    for (const it of [...change(part), ...variants(part, change)]) {
      yield {
        place: `.${key}${it.place}`,
        value: Object.assign(shallow(value), { [key]: it.value }),
      };
    }
  }
}

function shallow<T extends object>(value: T): T {
  return (Array.isArray(value) ? [...value] : { ...value }) as T;
}

/** Changes each number in turn. */
export function withNumber<T>(value: T, change: NumberChange): Variant<T>[] {
  const changed = (part: unknown): Variant<unknown>[] => {
    if (typeof part !== "number") return [];
    const number = "to" in change ? change.to : part + change.plus;
    return [{ place: ` = ${number}`, value: number }];
  };
  return [...variants(value, changed)];
}

/** Deletes each field and element in turn, or makes it `undefined`. Adds a hole to each list. */
export function withGap<T>(value: T): Variant<T>[] {
  return [...variants(value, gapsIn)];
}

function gapsIn(part: unknown): Variant<unknown>[] {
  if (typeof part !== "object" || part === null) return [];
  const found: Variant<unknown>[] = [];
  for (const key of Object.keys(part).filter((it) => !OPTIONAL.includes(it))) {
    const [absent, blank] = [shallow(part), Object.assign(shallow(part), { [key]: undefined })];
    Reflect.deleteProperty(absent, key);
    found.push({ place: `.${key} is absent`, value: absent });
    found.push({ place: `.${key} = undefined`, value: blank });
  }
  if (Array.isArray(part)) found.push({ place: " ends in a hole", value: part.concat(Array(1)) });
  return found;
}
