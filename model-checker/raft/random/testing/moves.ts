/** What the properties share: runs as flat data, and a check that returns its violation. */
import fc from "fast-check";
import { refuseUnknown, requireCount } from "./options.ts";

/** One number for the start of a run and one for each move, which resolves it against its state. */
export function moves(count: number): fc.Arbitrary<readonly number[]> {
  const numbers = fc.array(fc.integer(), { minLength: count + 1, maxLength: count + 1 });
  const text = { value: (): string => `a run of ${count} moves` };
  // A run ends at its first wrong step, and that step is the counterexample.
  return fc
    .noShrink(fc.noBias(numbers))
    .map((it) => Object.defineProperty(it, fc.toStringMethod, text));
}

export interface SeededRuns {
  readonly runs: number;
  readonly seed: number;
}

/** The first error of the class `Violation` in runs of `property`, or null. Throws others. */
export function checked<T, V>(
  property: fc.IProperty<[T]>,
  options: SeededRuns,
  Violation: abstract new (...args: never[]) => V,
): V | null {
  const { runs, seed } = options;
  refuseUnknown(options, ["runs", "seed"]);
  requireCount("runs", runs);
  if (!Number.isInteger(seed)) throw new RangeError(`seed must be a whole number, not ${seed}`);
  const { failed, errorInstance } = fc.check(property, { numRuns: runs, seed });
  if (!failed) return null;
  if (!(errorInstance instanceof Violation)) throw errorInstance;
  return errorInstance;
}
